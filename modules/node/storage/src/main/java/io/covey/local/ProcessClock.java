package io.covey.local;

import io.covey.control.ClockHistory;
import io.covey.control.SteadyClock;

/**
 * The process-wide {@link SteadyClock}, which never jumps once the process has started. Used by a standalone node, and
 * by Hazelcast in a cluster.
 */
public final class ProcessClock {
    private static final SteadyClock TIME = new SteadyClock(System::currentTimeMillis, System::nanoTime);

    private static volatile ClockHistory history = ClockHistory.EMPTY;

    static {
        TIME.hold();
    }

    private ProcessClock() {}

    /** Returns the process clock. Set it, if at all, before using buckets or joining the cluster. */
    public static SteadyClock time() {
        return TIME;
    }

    /** Returns the offsets of the system clock in the node's earlier runs. Thread-safe. */
    public static ClockHistory history() {
        return history;
    }

    public static void setHistory(ClockHistory earlier) {
        history = earlier;
    }
}
