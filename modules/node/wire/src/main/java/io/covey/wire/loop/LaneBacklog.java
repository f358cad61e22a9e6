package io.covey.wire.loop;

/** Estimates how long the commands that an event loop has queued in its lanes will take. Confined to that loop. */
final class LaneBacklog {
    /** A backlog above this is an overload once it has lasted for {@link #SUSTAINED_NANOS}. */
    private static final long OVERLOAD_NANOS = 250_000_000;

    private static final long SUSTAINED_NANOS = 500_000_000;

    /** Throttled publishers wait while the backlog is above this. It keeps the lanes busy until they are resumed. */
    private static final long TARGET_NANOS = 30_000_000;

    /** A lane reports its backlog with each batch, so an older estimate is outdated. */
    private static final long VALID_NANOS = 100_000_000;

    private long endsAtNanos;
    private long estimatedAtNanos;
    private long smallAtNanos;
    /** The largest report of the current iteration. */
    private long reportedNanos;

    LaneBacklog(long nowNanos) {
        endsAtNanos = nowNanos;
        estimatedAtNanos = nowNanos;
        smallAtNanos = nowNanos;
    }

    void report(long nanos) {
        reportedNanos = Math.max(reportedNanos, nanos);
    }

    void idleUntil(long nowNanos) {
        smallAtNanos = nowNanos;
    }

    /** Applies the reports of an iteration, and returns whether a large backlog has lasted. */
    boolean update(long nowNanos) {
        long validNanos = reportedNanos > 0 ? VALID_NANOS : 2 * VALID_NANOS;
        if (reportedNanos > endsAtNanos - nowNanos || nowNanos - estimatedAtNanos > validNanos) {
            endsAtNanos = nowNanos + reportedNanos;
            estimatedAtNanos = nowNanos;
        }
        reportedNanos = 0;
        if (endsAtNanos - nowNanos < OVERLOAD_NANOS / 2) {
            smallAtNanos = nowNanos;
        }
        return endsAtNanos - nowNanos > OVERLOAD_NANOS && nowNanos - smallAtNanos > SUSTAINED_NANOS;
    }

    boolean exceedsTarget(long nowNanos) {
        return endsAtNanos - nowNanos > TARGET_NANOS;
    }
}
