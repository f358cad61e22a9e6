package io.covey.control;

import java.util.function.LongSupplier;

/**
 * The clock for session and message expiry, in epoch milliseconds. It starts from a reference clock and then advances
 * with the monotonic clock, so nothing expires early if the reference clock jumps [monotonic expiry]. Thread-safe.
 *
 * <table><caption>States</caption>
 * <tr><td>free</td><td>not in use yet; returns the time of the reference clock</td></tr>
 * <tr><td>{@link #hold held}</td><td>slews towards the reference clock by at most 3.6 seconds per
 * hour</td></tr></table>
 */
public final class SteadyClock {
    /** The maximum slew rate: a held clock corrects by at most one part in this many of the elapsed time. */
    static final int SLEW = 1_000;

    private static final long RESYNC_NANOS = 1_000_000_000;
    private static final long NANOS_PER_MICRO = 1_000;
    private static final long MICROS_PER_MILLI = 1_000;

    private final LongSupplier referenceMillis;
    private final LongSupplier nanos;
    private volatile ReferencePoint point;

    /**
     * A reference point from which the current time is extrapolated.
     *
     * @param behindMicros how far the clock was behind the reference clock at that point; negative if it was ahead
     */
    private record ReferencePoint(boolean held, long atNanos, long micros, long behindMicros) {
        long microsAt(long nowNanos) {
            long passed = (nowNanos - atNanos) / NANOS_PER_MICRO;
            long most = Math.abs(passed) / SLEW;
            return micros + passed + Math.max(-most, Math.min(most, behindMicros));
        }
    }

    /**
     * Creates a clock in the free state.
     *
     * @param referenceMillis the reference clock, which may jump
     * @param nanos the monotonic clock
     */
    public SteadyClock(LongSupplier referenceMillis, LongSupplier nanos) {
        this.referenceMillis = referenceMillis;
        this.nanos = nanos;
        this.point = new ReferencePoint(false, nanos.getAsLong(), 0, 0);
    }

    /** Returns the current time in epoch milliseconds. */
    public long millis() {
        ReferencePoint known = point;
        long now = nanos.getAsLong();
        if (!known.held) {
            return referenceMillis.getAsLong();
        }
        if (now - known.atNanos >= RESYNC_NANOS) {
            long micros = known.microsAt(now);
            // Losing this race is harmless: the other thread's reference point yields the same time.
            replace(known, new ReferencePoint(true, now, micros, behind(micros)));
        }
        return known.microsAt(now) / MICROS_PER_MILLI;
    }

    private long behind(long micros) {
        return referenceMillis.getAsLong() * MICROS_PER_MILLI - micros;
    }

    private synchronized boolean replace(ReferencePoint known, ReferencePoint next) {
        boolean first = point.equals(known);
        point = first ? next : point;
        return first;
    }

    /** Switches to the held state, in which the time never jumps. */
    public synchronized void hold() {
        if (!point.held) {
            set(millis());
        }
    }

    /** Like {@link #hold}, but first advances a free clock to this time if it is behind. */
    public synchronized void holdAtLeast(long millis) {
        if (!point.held) {
            set(Math.max(millis, millis()));
        }
    }

    /** Switches to the free state, in which the time may jump. Call it only when nothing depends on the time. */
    public synchronized void release() {
        point = new ReferencePoint(false, nanos.getAsLong(), 0, 0);
    }

    /** Sets the time and switches to the held state. Call it before anything depends on the time. */
    public synchronized void set(long millis) {
        long micros = millis * MICROS_PER_MILLI;
        point = new ReferencePoint(true, nanos.getAsLong(), micros, behind(micros));
    }
}
