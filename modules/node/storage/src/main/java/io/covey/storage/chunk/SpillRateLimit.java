package io.covey.storage.chunk;

import java.util.concurrent.TimeUnit;

/**
 * Slows spills down as the free space shrinks. Eviction and compaction return space only after several seconds, in
 * which a fast publisher could fill a small volume. It never stops them, because an eviction waits in the same lanes as
 * publishes. Thread-safe.
 */
final class SpillRateLimit {
    /** Spills may use the free space within this time. Each of their bytes is in the log too. */
    private static final int HORIZON_SECONDS = 10;

    private static final long BYTES_PER_SECOND_MIN = 1 << 20;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Bounds how long one very large spill delays the publishers. */
    private static final long WAIT_NANOS_MAX = 3 * SECOND_NANOS;

    private volatile long resumeAtNanos;

    SpillRateLimit(long nowNanos) {
        resumeAtNanos = nowNanos - SECOND_NANOS;
    }

    /** Counts a spill. A burst may use the rate of the past second. */
    synchronized void spilled(long bytes, long spareBytes, long nowNanos) {
        double seconds = (double) bytes / Math.max(BYTES_PER_SECOND_MIN, spareBytes / HORIZON_SECONDS);
        long waitNanos = Math.max(resumeAtNanos - nowNanos, -SECOND_NANOS) + (long) (seconds * SECOND_NANOS);
        resumeAtNanos = nowNanos + Math.min(waitNanos, WAIT_NANOS_MAX);
    }

    boolean isExceeded(long nowNanos) {
        return resumeAtNanos - nowNanos > 0;
    }
}
