package io.covey.server;

import io.covey.observability.Health;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this machine's clock with the cluster's time, by which sessions and messages expire [no wall clock counts]. Tells the operator when they differ,
 * and lets the disk remember how far. Otherwise the next start could take a corrected clock for time that has passed.
 */
final class ClockSkewMonitor {
    /** A smaller difference is ignored. */
    static final long OFF_MILLIS = 2_000;

    static final long LOOK_MILLIS = 1_000;
    private static final long TELL_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** If the clock says that the node was down for longer, the clock is probably wrong. */
    private static final long DOWN_MILLIS_MAX = TimeUnit.DAYS.toMillis(30);

    private static final Logger LOG = LoggerFactory.getLogger(ClockSkewMonitor.class);

    private final LongSupplier wallMillis;
    private final LongSupplier countedMillis;
    private final LongSupplier nanos;
    private final LongConsumer ahead;
    private volatile long offMillis;
    /** The difference that was logged last, less what the cluster's time has caught up since. */
    private long toldMillis;

    private long toldNanos;

    /**
     * @param wallMillis this machine's clock
     * @param countedMillis the cluster's time
     * @param ahead learns how far this machine's clock is ahead whenever that has changed much; it may block
     */
    ClockSkewMonitor(LongSupplier wallMillis, LongSupplier countedMillis, LongSupplier nanos, LongConsumer ahead) {
        this.wallMillis = wallMillis;
        this.countedMillis = countedMillis;
        this.nanos = nanos;
        this.ahead = ahead;
        toldNanos = nanos.getAsLong() - TELL_AGAIN_NANOS;
    }

    /**
     * The time with which a node begins: the machine's clock, less what it was ahead before. But the time is never earlier than the latest one on the disk, and
     * at most 30 days later: a clock that is years ahead must not let all sessions expire.
     *
     * @param aheadMillis how far the clock was ahead of the cluster's time when the disk noted it last
     * @param storedMillis the latest time on the disk, or 0 if there is none
     */
    static long startMillis(long wallMillis, long aheadMillis, long storedMillis) {
        long millis = wallMillis - Math.max(0, aheadMillis);
        return storedMillis == 0
                ? wallMillis
                : millis - storedMillis > DOWN_MILLIS_MAX ? storedMillis : Math.max(millis, storedMillis);
    }

    /** Compares the two clocks. To be called every {@link #LOOK_MILLIS}, by one thread at a time. */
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
            LOG.info("this machine's clock is right again");
        } else {
            LOG.warn(
                    "{}. Clients, sessions and messages are not affected. Have the clocks of all nodes set by NTP;"
                            + " where covey_clock_offset_seconds differs from that of the other nodes, the clock is wrong",
                    describe(off));
        }
    }

    private static boolean isRight(long off) {
        return Math.abs(off) < OFF_MILLIS;
    }

    private static String describe(long off) {
        return "this machine's clock is " + Math.abs(off) / 1_000 + " s " + (off > 0 ? "ahead of" : "behind")
                + " the time by which this node counts what expires";
    }

    /** How far this machine's clock is ahead of the cluster's time, or behind if negative. Any thread may ask. */
    double offsetSeconds() {
        return offMillis / 1_000.0;
    }

    /** A condition that is always met and only informs the operator, since a wrong clock harms nobody. Any thread may ask. */
    Health.Condition condition() {
        long off = offMillis;
        return new Health.Condition("clock", true, isRight(off) ? "right" : describe(off) + "; nobody is affected");
    }
}
