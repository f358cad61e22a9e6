package io.covey.control;

import java.util.function.LongSupplier;

/**
 * The time by which sessions and messages expire, in milliseconds of the epoch. The clock begins with the time of another clock, and goes on with the monotonic
 * one. So nothing expires early where that other clock is set, or shows another decade for a second [no wall clock counts]. From any thread.
 *
 * <table><caption>States</caption>
 * <tr><td>free</td><td>nobody depends on the clock yet; it shows the time of the followed clock</td></tr>
 * <tr><td>{@link #hold held}</td><td>the clock approaches the followed one so slowly that an hour is 3.6 seconds longer or shorter at most</td></tr></table>
 */
public final class SteadyClock {
    /** A held clock approaches the followed one by one part in this many of the time that goes by. */
    static final int SLEW = 1_000;

    private static final long LOOK_NANOS = 1_000_000_000;
    private static final long NANOS_PER_MICRO = 1_000;
    private static final long MICROS_PER_MILLI = 1_000;

    private final LongSupplier followedMillis;
    private final LongSupplier nanos;
    private volatile Line line;

    /**
     * The clock's time since a moment.
     *
     * @param behindMicros how far the clock was behind the followed one at that moment; negative where it was ahead
     */
    private record Line(boolean held, long atNanos, long micros, long behindMicros) {
        long microsAt(long nowNanos) {
            long passed = (nowNanos - atNanos) / NANOS_PER_MICRO;
            long most = Math.abs(passed) / SLEW;
            return micros + passed + Math.max(-most, Math.min(most, behindMicros));
        }
    }

    /**
     * A free clock.
     *
     * @param followedMillis the clock to follow; it may be set
     * @param nanos the monotonic clock
     */
    public SteadyClock(LongSupplier followedMillis, LongSupplier nanos) {
        this.followedMillis = followedMillis;
        this.nanos = nanos;
        this.line = new Line(false, nanos.getAsLong(), 0, 0);
    }

    /** The time in milliseconds of the epoch. */
    public long millis() {
        Line known = line;
        long now = nanos.getAsLong();
        if (!known.held) {
            return followedMillis.getAsLong();
        }
        if (now - known.atNanos >= LOOK_NANOS) {
            long micros = known.microsAt(now);
            // Another thread may have been faster; its line shows the same time.
            replace(known, new Line(true, now, micros, behind(micros)));
        }
        return known.microsAt(now) / MICROS_PER_MILLI;
    }

    private long behind(long micros) {
        return followedMillis.getAsLong() * MICROS_PER_MILLI - micros;
    }

    private synchronized boolean replace(Line known, Line next) {
        boolean first = line.equals(known);
        line = first ? next : line;
        return first;
    }

    /** From now on the time must not jump, since somebody depends on it. */
    public synchronized void hold() {
        if (!line.held) {
            set(millis());
        }
    }

    /** Like {@link #hold}, but first advances a free clock to this time if it is behind. */
    public synchronized void holdAtLeast(long millis) {
        if (!line.held) {
            set(Math.max(millis, millis()));
        }
    }

    /** From now on the time may jump, since nobody depends on it. */
    public synchronized void release() {
        line = new Line(false, nanos.getAsLong(), 0, 0);
    }

    /** Sets the time and holds the clock. To be called before anybody depends on the time. */
    public synchronized void set(long millis) {
        long micros = millis * MICROS_PER_MILLI;
        line = new Line(true, nanos.getAsLong(), micros, behind(micros));
    }
}
