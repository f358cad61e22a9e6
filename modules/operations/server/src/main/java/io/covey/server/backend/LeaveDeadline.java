package io.covey.server.backend;

import java.util.function.LongSupplier;

/**
 * The time by which a stop or a drain must be complete. Progress postpones the deadline, up to a limit that follows from
 * the grace period. A node that is stuck therefore does not use up a long grace period. Thread-safe.
 */
final class LeaveDeadline {
    /** The initial time for the steps of a stop. With the two margins, it makes up {@link #GRACE_MILLIS_MIN}. */
    private static final long STOP_MILLIS = 22_000;

    /** The time after the deadline for closing the storage. */
    private static final long CLOSE_MILLIS = 4_000;

    private static final long GRACE_MILLIS_MIN = 30_000;

    /** A tenth of any further grace period is left for the exit, which is slow with a large heap. */
    private static final int EXIT_SHARE = 10;

    private final LongSupplier clockMillis;
    private long deadline;
    private long limit;
    private long initialMillis;

    /** The latest time at which a stop must begin to be within the grace period. */
    private long latestStop;

    private boolean signalled;
    private boolean stopping;

    LeaveDeadline(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
        deadline = clockMillis.getAsLong();
        limit = deadline;
        latestStop = deadline;
    }

    /** Starts the grace period. A second signal reduces the rest of it to the minimum. */
    synchronized void signal(long graceMillis) {
        long now = clockMillis.getAsLong();
        if (signalled) {
            latestStop = Math.min(latestStop, now);
            limit = Math.min(limit, now + STOP_MILLIS);
            deadline = Math.min(deadline, limit);
        } else {
            long further = Math.max(0, graceMillis - GRACE_MILLIS_MIN);
            latestStop = now + further - further / EXIT_SHARE;
            signalled = true;
        }
    }

    /** Sets the deadline of a drain. Only a drain that follows a signal may exceed it. */
    synchronized void beginDrain(long millis) {
        if (!stopping) {
            initialMillis = millis;
            deadline = clockMillis.getAsLong() + millis;
            limit = Math.max(deadline, latestStop);
        }
    }

    /** Sets the deadline of a stop, which replaces that of a drain. Idempotent. */
    synchronized void beginStop() {
        if (!stopping) {
            stopping = true;
            initialMillis = STOP_MILLIS;
            deadline = clockMillis.getAsLong() + STOP_MILLIS;
            limit = Math.max(deadline, latestStop + STOP_MILLIS);
        }
    }

    /** Postpones the deadline until three quarters of the initial time and the extra time are left, up to the limit. */
    synchronized void renew(long extraMillis) {
        long millis = initialMillis - initialMillis / 4 + extraMillis;
        deadline = Math.max(deadline, Math.min(limit, clockMillis.getAsLong() + millis));
    }

    synchronized long millisLeft() {
        return Math.max(0, deadline - clockMillis.getAsLong());
    }

    /** Returns how far the deadline can still be postponed. */
    synchronized long spareMillis() {
        return limit - deadline;
    }

    /** Returns the time beyond which the deadline cannot be postponed. */
    synchronized long limit() {
        return limit;
    }

    /** Returns whether the process must exit although the stop is not complete. */
    synchronized boolean isOverdue() {
        return clockMillis.getAsLong() >= deadline + CLOSE_MILLIS;
    }
}
