package io.covey.local;

import io.covey.control.SteadyClock;

/**
 * The process-wide {@link SteadyClock}, which never jumps once the process has started. Used by a standalone node, and
 * by Hazelcast in a cluster.
 */
public final class ProcessClock {
    private static final SteadyClock TIME = new SteadyClock(System::currentTimeMillis, System::nanoTime);

    static {
        TIME.hold();
    }

    private ProcessClock() {}

    /** Returns the process clock. Set it, if at all, before using buckets or joining the cluster. */
    public static SteadyClock time() {
        return TIME;
    }
}
