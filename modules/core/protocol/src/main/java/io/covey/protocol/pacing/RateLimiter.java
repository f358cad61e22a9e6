package io.covey.protocol.pacing;

/**
 * Limits events and bytes per second with the generic cell rate algorithm: each event adds the time that it takes at the
 * permitted rate to a debt, which passing time repays. The caller decides whether a debt rejects or delays. Not
 * thread-safe.
 */
public final class RateLimiter {
    /** The debt that is tolerated as a burst: one second's allowance. */
    public static final long BURST_NANOS = 1_000_000_000;

    private static final long SECOND = 1_000_000_000;

    private final int eventsPerSecond;
    private final int bytesPerSecond;
    private boolean charged;
    private long eventsPaidNanos;
    private long bytesPaidNanos;

    /** What rounding has left of the costs so far, so that a burst has exactly {@link #eventsPerSecond} events. */
    private long remainder;

    /** A rate of 0 or {@link Integer#MAX_VALUE} is unlimited. */
    public RateLimiter(int eventsPerSecond, int bytesPerSecond) {
        this.eventsPerSecond = eventsPerSecond == Integer.MAX_VALUE ? 0 : eventsPerSecond;
        this.bytesPerSecond = bytesPerSecond == Integer.MAX_VALUE ? 0 : bytesPerSecond;
    }

    public boolean isUnlimited() {
        return eventsPerSecond == 0 && bytesPerSecond == 0;
    }

    /** Returns how long it takes until the events so far are within the rates. */
    public long debtNanos(long nowNanos) {
        return Math.max(debt(eventsPaidNanos, nowNanos), debt(bytesPaidNanos, nowNanos));
    }

    private long debt(long paidNanos, long nowNanos) {
        return charged ? Math.max(0, paidNanos - nowNanos) : 0;
    }

    /** Counts one event of this size, whatever the debt. */
    public void charge(long bytes, long nowNanos) {
        long bytesCost = bytesPerSecond == 0 ? 0 : (bytes * SECOND + bytesPerSecond - 1) / bytesPerSecond;
        eventsPaidNanos = nowNanos + debt(eventsPaidNanos, nowNanos) + eventCost();
        bytesPaidNanos = nowNanos + debt(bytesPaidNanos, nowNanos) + bytesCost;
        remainder = eventsPerSecond == 0 ? 0 : (SECOND + remainder) % eventsPerSecond;
        charged = true;
    }

    private long eventCost() {
        return eventsPerSecond == 0 ? 0 : (SECOND + remainder) / eventsPerSecond;
    }

    /** Counts one event if it fits into the burst, and returns whether it did. */
    public boolean tryAcquire(long nowNanos) {
        boolean fits = debtNanos(nowNanos) + eventCost() <= BURST_NANOS;
        if (fits) {
            charge(0, nowNanos);
        }
        return fits;
    }

    /** Returns a limiter with another byte rate, which owes as many bytes as this one. */
    public RateLimiter withByteRate(int perSecond, long nowNanos) {
        RateLimiter changed = new RateLimiter(eventsPerSecond, perSecond);
        changed.charged = true;
        changed.eventsPaidNanos = nowNanos + debt(eventsPaidNanos, nowNanos);
        double scale = changed.bytesPerSecond == 0 ? 0 : (double) bytesPerSecond / changed.bytesPerSecond;
        changed.bytesPaidNanos = nowNanos + (long) (scale * debt(bytesPaidNanos, nowNanos));
        return changed;
    }
}
