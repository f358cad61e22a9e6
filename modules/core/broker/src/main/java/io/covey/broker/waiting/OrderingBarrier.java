package io.covey.broker.waiting;

import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.TimerWheel;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds back a client's publishes until the effects of its earlier packets are complete: the wills of its previous
 * connections are published, and its subscriptions are stored and propagated. Only that client waits, and for as
 * long as a step takes. Confined to the shard's event loop.
 */
public final class OrderingBarrier {
    /** The timeout of a step that must not be overtaken. */
    public static final int NO_TIMEOUT = -1;

    /**
     * The timeout for propagating the session's new location. Its bucket already knows it, so this only affects QoS 0.
     */
    public static final int MOVED_MILLIS_MAX = 100;

    private final ShardClock clock;
    private final TimerWheel wheel;
    private final Runnable over;
    private final List<Step> steps = new ArrayList<>(1);
    private final TimerWheel.Timer timer = new TimerWheel.Timer(this::expire);
    private boolean awaited;

    /** A pending step. */
    private final class Step implements Runnable {
        private final PublishWait reason;
        private final long untilMillis;

        private Step(PublishWait reason, long untilMillis) {
            this.reason = reason;
            this.untilMillis = untilMillis;
        }

        /** Completes the step. Has no effect after it has timed out. */
        @Override
        public void run() {
            if (!steps.remove(this)) {
                return;
            }
            if (steps.isEmpty()) {
                wheel.clear(timer);
                over.run();
            } else if (awaited) {
                await(); // the remaining steps may time out earlier than this one
            }
        }
    }

    /** @param over runs once, when no step is left. The barrier must not be used afterwards */
    OrderingBarrier(ShardClock clock, TimerWheel wheel, Runnable over) {
        this.clock = clock;
        this.wheel = wheel;
        this.over = over;
    }

    /**
     * Adds a step.
     *
     * @param millisMax the longest that later publishes wait for it, or {@link #NO_TIMEOUT}
     * @return the callback that completes the step. It must not run from within a call of the connection
     */
    Runnable begin(PublishWait reason, int millisMax) {
        Step step = new Step(reason, millisMax == NO_TIMEOUT ? Long.MAX_VALUE : clock.lastMillis() + millisMax);
        steps.add(step);
        return step;
    }

    /**
     * Starts the timer, so that {@code over} runs when the last step completes or times out. Called when a publish
     * starts waiting.
     *
     * @return the reason of the oldest step
     */
    PublishWait await() {
        awaited = true;
        long lastMillis = 0;
        for (int i = 0; i < steps.size(); i++) {
            lastMillis = Math.max(lastMillis, steps.get(i).untilMillis);
        }
        if (lastMillis != Long.MAX_VALUE) {
            wheel.atLatest(timer, lastMillis);
        }
        return steps.get(0).reason;
    }

    private void expire() {
        long now = clock.nowMillis();
        steps.removeIf(step -> step.untilMillis <= now);
        if (steps.isEmpty()) {
            over.run();
        } else {
            await();
        }
    }
}
