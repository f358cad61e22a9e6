package io.covey.server;

import io.covey.observability.Health;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the system clock with the cluster clock, which determines when sessions and messages expire
 * [no wall clock counts]. Logs any skew and persists it, so that the next startup does not mistake a clock correction
 * for elapsed time.
 */
final class ClockSkewMonitor {
    /** A skew below this threshold is ignored. */
    static final long OFF_MILLIS = 2_000;

    static final long LOOK_MILLIS = 1_000;
    private static final long TELL_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The longest plausible downtime. If the system clock implies a longer one, the clock is assumed to be wrong. */
    private static final long DOWN_MILLIS_MAX = TimeUnit.DAYS.toMillis(30);

    private static final Logger LOG = LoggerFactory.getLogger(ClockSkewMonitor.class);

    private final LongSupplier wallMillis;
    private final LongSupplier countedMillis;
    private final LongSupplier nanos;
    private final LongConsumer ahead;
    private volatile long offMillis;
    /** The skew that was last logged, adjusted for gradual drift since then. */
    private long toldMillis;

    private long toldNanos;

    /**
     * @param wallMillis the system clock
     * @param countedMillis the cluster clock
     * @param ahead receives how far the system clock is ahead after each check; may block
     */
    ClockSkewMonitor(LongSupplier wallMillis, LongSupplier countedMillis, LongSupplier nanos, LongConsumer ahead) {
        this.wallMillis = wallMillis;
        this.countedMillis = countedMillis;
        this.nanos = nanos;
        this.ahead = ahead;
        toldNanos = nanos.getAsLong() - TELL_AGAIN_NANOS;
    }

    /**
     * Returns the initial cluster time: the system clock minus its last known lead. The result is never earlier than
     * the latest stored time and at most 30 days later, so that a clock that is years ahead cannot expire all sessions.
     *
     * @param aheadMillis the last persisted lead of the system clock over the cluster clock
     * @param storedMillis the latest time found on disk, or 0 if there is none
     */
    static long startMillis(long wallMillis, long aheadMillis, long storedMillis) {
        long millis = wallMillis - Math.max(0, aheadMillis);
        return storedMillis == 0
                ? wallMillis
                : millis - storedMillis > DOWN_MILLIS_MAX ? storedMillis : Math.max(millis, storedMillis);
    }

    /** Compares the two clocks. Call it every {@link #LOOK_MILLIS}, from one thread at a time. */
    void look() {
        long before = offMillis;
        long off = wallMillis.getAsLong() - countedMillis.getAsLong();
        offMillis = off;
        if (Math.abs(off - before) < OFF_MILLIS) {
            toldMillis += off - before;
        }
        long now = nanos.getAsLong();
        if (Math.abs(off - toldMillis) >= OFF_MILLIS && now - toldNanos >= TELL_AGAIN_NANOS) {
            toldMillis = off;
            toldNanos = now;
            tell(off);
        }
        ahead.accept(off);
    }

    private static void tell(long off) {
        if (isRight(off)) {
            LOG.info("the system clock is in sync with the cluster clock again");
        } else {
            LOG.warn(
                    "clock skew detected: {}; clients, sessions and messages are not affected; synchronize"
                            + " all nodes with NTP, and compare covey_clock_offset_seconds to find the wrong clock",
                    describe(off));
        }
    }

    private static boolean isRight(long off) {
        return Math.abs(off) < OFF_MILLIS;
    }

    private static String describe(long off) {
        return "the system clock is " + Math.abs(off) / 1_000 + " s " + (off > 0 ? "ahead of" : "behind")
                + " the cluster clock";
    }

    /** Returns how far the system clock is ahead of the cluster clock; negative if it is behind. Thread-safe. */
    double offsetSeconds() {
        return offMillis / 1_000.0;
    }

    /**
     * Returns an informational health condition. It is always met, because clock skew does not affect clients.
     * Thread-safe.
     */
    Health.Condition condition() {
        long off = offMillis;
        return new Health.Condition(
                "clock", true, isRight(off) ? "in sync" : describe(off) + "; clients are not affected");
    }
}
