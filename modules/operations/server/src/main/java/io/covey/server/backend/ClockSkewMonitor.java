package io.covey.server.backend;

import io.covey.observability.Health;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the system clock with the cluster clock, which determines when sessions and messages expire
 * [monotonic expiry]. Logs any skew and persists it, so that the next startup does not mistake a clock correction
 * for elapsed time.
 */
public final class ClockSkewMonitor {
    /** A skew below this threshold is ignored. */
    static final long SKEW_THRESHOLD_MILLIS = 2_000;

    public static final long POLL_MILLIS = 1_000;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The longest plausible downtime. If the system clock implies a longer one, the clock is assumed to be wrong. */
    private static final long DOWN_MILLIS_MAX = TimeUnit.DAYS.toMillis(30);

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.ClockSkewMonitor");

    private final LongSupplier wallMillis;
    private final LongSupplier clusterMillis;
    private final LongSupplier nanos;
    private final LongConsumer skewListener;
    private volatile long skewMillis;
    /** The skew that was last logged, adjusted for gradual drift since then. */
    private long loggedSkewMillis;

    private long loggedAtNanos;

    /**
     * @param wallMillis the system clock
     * @param clusterMillis the cluster clock
     * @param skewListener receives how far the system clock is ahead after each check; may block
     */
    public ClockSkewMonitor(
            LongSupplier wallMillis, LongSupplier clusterMillis, LongSupplier nanos, LongConsumer skewListener) {
        this.wallMillis = wallMillis;
        this.clusterMillis = clusterMillis;
        this.nanos = nanos;
        this.skewListener = skewListener;
        loggedAtNanos = nanos.getAsLong() - LOG_INTERVAL_NANOS;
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

    /**
     * Limits the initial cluster time to the downtime that the monotonic clock has measured, which is known unless the
     * machine has rebooted. A smaller excess than the recorded offsets can hide is no clock error.
     *
     * @param startMillis the result of {@link #startMillis}
     * @param measuredMillis the cluster time according to the monotonic clock
     */
    static long checkAgainstUptime(long startMillis, long measuredMillis, long storedMillis) {
        return startMillis - measuredMillis > 2 * SKEW_THRESHOLD_MILLIS
                ? Math.max(measuredMillis, storedMillis)
                : startMillis;
    }

    /** Compares the two clocks. Call it every {@link #POLL_MILLIS}, from one thread at a time. */
    public void poll() {
        long before = skewMillis;
        long skew = wallMillis.getAsLong() - clusterMillis.getAsLong();
        skewMillis = skew;
        if (Math.abs(skew - before) < SKEW_THRESHOLD_MILLIS) {
            loggedSkewMillis += skew - before;
        }
        long now = nanos.getAsLong();
        if (Math.abs(skew - loggedSkewMillis) >= SKEW_THRESHOLD_MILLIS && now - loggedAtNanos >= LOG_INTERVAL_NANOS) {
            loggedSkewMillis = skew;
            loggedAtNanos = now;
            logSkew(skew);
        }
        skewListener.accept(skew);
    }

    private static void logSkew(long skew) {
        if (isInSync(skew)) {
            LOG.info("the system clock is in sync with the cluster clock again");
        } else {
            LOG.warn(
                    "clock skew detected: {}; clients, sessions and messages are not affected; synchronize"
                            + " all nodes with NTP, and compare covey_clock_offset_seconds to find the wrong clock",
                    describe(skew));
        }
    }

    private static boolean isInSync(long skew) {
        return Math.abs(skew) < SKEW_THRESHOLD_MILLIS;
    }

    private static String describe(long skew) {
        return "the system clock is " + Math.abs(skew) / 1_000 + " s " + (skew > 0 ? "ahead of" : "behind")
                + " the cluster clock";
    }

    /** Returns how far the system clock is ahead of the cluster clock; negative if it is behind. Thread-safe. */
    public double offsetSeconds() {
        return skewMillis / 1_000.0;
    }

    /**
     * Returns an informational health condition. It is always met, because clock skew does not affect clients.
     * Thread-safe.
     */
    public Health.Condition condition() {
        long skew = skewMillis;
        return new Health.Condition(
                "clock", true, isInSync(skew) ? "in sync" : describe(skew) + "; clients are not affected");
    }
}
