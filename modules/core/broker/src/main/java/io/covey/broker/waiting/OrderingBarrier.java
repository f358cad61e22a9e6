package io.covey.broker.waiting;

import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.TimerWheel;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds back a client's publishes until the effects of its earlier packets are complete: the wills of its previous
 * connections are published, and its subscriptions are stored and propagated. Each wait has a timeout, so that a
 * stalled node cannot block publishers on other nodes. Confined to the shard's event loop.
 */
public final class OrderingBarrier {
    /** The timeout for a bucket operation, equal to the timeout for opening a session. */
    public static final int BUCKETS_MILLIS_MAX = SessionHandle.OPEN_MILLIS_MAX;

    /** The timeout for propagating a new subscription to all nodes. Responsive nodes take a few milliseconds. */
    public static final int ROUTES_MILLIS_MAX = 1_000;

    /**
     * The timeout for publishing a will. After it, {@code WillQueues}, lanes and channels keep the order on the will's
     * topic; the wait is for messages of another QoS, which take other paths. The buckets of a failed node are
     * available again after two to three seconds.
     */
    public static final int WILLS_MILLIS_MAX = 5_000;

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
     * @param millisMax the longest that later publishes wait for it
     * @return the callback that completes the step. It must not run from within a call of the connection
     */
    Runnable begin(PublishWait reason, int millisMax) {
        Step step = new Step(reason, clock.lastMillis() + millisMax);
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
        wheel.atLatest(timer, lastMillis);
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
