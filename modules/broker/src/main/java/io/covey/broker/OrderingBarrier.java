package io.covey.broker;

import java.util.ArrayList;
import java.util.List;

/**
 * The steps that a client's earlier packets have begun and that are not complete: wills of its earlier connections are being published, its
 * subscriptions are being stored and made known. The client's later publishes wait for these steps, but for a bounded time: a node that stands still
 * must not keep clients of other nodes from publishing. Owned by the shard's loop.
 */
final class OrderingBarrier {
    /** How long publishes wait for what a bucket is to do: as long as a client waits for its session. */
    static final int BUCKETS_MILLIS_MAX = SessionOpener.MILLIS_MAX;

    /** How long publishes wait until all nodes know a new subscription. Those that answer take some milliseconds. */
    static final int ROUTES_MILLIS_MAX = 1_000;

    /**
     * How long publishes wait for a will that is being published. After that, {@link WillQueues}, lanes and channels keep the order on its topic;
     * the wait is for messages of another QoS, which go other ways. Buckets of a node that has died are back after two to three seconds.
     */
    static final int WILLS_MILLIS_MAX = 5_000;

    /** How long publishes wait until all nodes know where the session is now. Its bucket knows, so this is for messages of QoS 0. */
    static final int MOVED_MILLIS_MAX = 100;

    private final Shard shard;
    private final Runnable over;
    private final List<Step> steps = new ArrayList<>(1);
    private final TimerWheel.Timer timer = new TimerWheel.Timer(this::expire);
    private boolean awaited;

    /** A step that is not complete. */
    private final class Step implements Runnable {
        private final long untilMillis;

        private Step(long untilMillis) {
            this.untilMillis = untilMillis;
        }

        /** The step is complete. Has no effect when the publishes have stopped waiting for it. */
        @Override
        public void run() {
            if (!steps.remove(this)) {
                return;
            }
            if (steps.isEmpty()) {
                shard.wheel.clear(timer);
                over.run();
            } else if (awaited) {
                await(); // the remaining steps may time out earlier than this one
            }
        }
    }

    /** @param over runs once, when no step is left; the object is of no use after that */
    OrderingBarrier(Shard shard, Runnable over) {
        this.shard = shard;
        this.over = over;
    }

    /**
     * Adds a step.
     *
     * @param millisMax how long later publishes wait for it at most
     * @return to be run when the step is complete, never from inside a call of the connection
     */
    Runnable begin(int millisMax) {
        Step step = new Step(shard.lastMillis() + millisMax);
        steps.add(step);
        return step;
    }

    /** Sees to it that {@code over} runs when the last step is complete or has taken too long. Called when a publish begins to wait. */
    void await() {
        awaited = true;
        long lastMillis = 0;
        for (int i = 0; i < steps.size(); i++) {
            lastMillis = Math.max(lastMillis, steps.get(i).untilMillis);
        }
        shard.wheel.atLatest(timer, lastMillis);
    }

    private void expire() {
        long now = shard.nowMillis();
        steps.removeIf(step -> step.untilMillis <= now);
        if (steps.isEmpty()) {
            over.run();
        } else {
            await();
        }
    }
}
