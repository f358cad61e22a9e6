package io.covey.control;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Converts cluster time to the system's time, for every timestamp that leaves the broker. The two differ after the
 * system clock was corrected, because the {@link SteadyClock} does not follow. Thread-safe.
 */
public final class WallClock {
    /** A smaller change of the offset is ignored, so that converting a time twice gives the same result. */
    private static final long JITTER_MILLIS = 20;

    private final LongSupplier systemMillis;
    private final LongSupplier clusterMillis;
    private final Supplier<ClockHistory> history;
    private volatile long offsetMillis;

    public WallClock(LongSupplier systemMillis, LongSupplier clusterMillis, Supplier<ClockHistory> history) {
        this.systemMillis = systemMillis;
        this.clusterMillis = clusterMillis;
        this.history = history;
    }

    /** Returns the system time, in epoch milliseconds, of an event at this cluster time. */
    public long millisAt(long eventMillis) {
        return eventMillis + history.get().offsetAt(eventMillis, offsetMillis());
    }

    private long offsetMillis() {
        long known = offsetMillis;
        if (Math.abs(measure() - known) <= JITTER_MILLIS) {
            return known;
        }
        long measured = measure(); // the thread may have paused between the two clocks
        if (Math.abs(measured - known) > JITTER_MILLIS) {
            known = Math.abs(measured) <= JITTER_MILLIS ? 0 : measured;
            offsetMillis = known;
        }
        return known;
    }

    private long measure() {
        return systemMillis.getAsLong() - clusterMillis.getAsLong();
    }
}
