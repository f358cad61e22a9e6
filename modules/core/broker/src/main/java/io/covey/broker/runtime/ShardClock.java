package io.covey.broker.runtime;

import io.covey.control.EventLoop;

/** A shard's view of the cluster time. Confined to the shard's event loop. */
public final class ShardClock {

    private final EventLoop loop;
    private long nowMillis;
    /** The latest publish timestamp received from another shard, by that node's clock. */
    private long newestArrivedMillis;

    public ShardClock(EventLoop loop) {
        this.loop = loop;
    }

    /** Reads the cluster time. The result never decreases. */
    public long nowMillis() {
        nowMillis = Math.max(nowMillis, loop.clusterMillis());
        return nowMillis;
    }

    /** Returns the last result of {@link #nowMillis}, which is the time of the input being handled. */
    public long lastMillis() {
        return nowMillis;
    }

    /**
     * Returns a time no earlier than any message that has arrived here, even if this node's clock lags after a pause.
     */
    public long notBeforeArrivedMillis() {
        return Math.max(nowMillis(), newestArrivedMillis);
    }

    /** Records another shard's time, which may be ahead of this one's. */
    public void heardOf(long millis) {
        newestArrivedMillis = Math.max(newestArrivedMillis, millis);
    }

    /** Reads the monotonic clock, for measuring latencies. */
    public long monotonicMicros() {
        return loop.monotonicMicros();
    }
}
