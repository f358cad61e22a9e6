package io.covey.bucket.memory;

import io.covey.bucket.batch.DeliveryBudget;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that a bucket's consumers have in flight, and enforces the owner's {@link DeliveryBudget}. Each
 * consumer stores the time of its last progress, which is an acknowledgement or its first message after a pause.
 */
public final class DeliveryAccount {
    /** A consumer without progress for this long is stalled. */
    private static final long STALLED_MILLIS = 4_000;

    private static final long PERIOD_MILLIS = STALLED_MILLIS / 2;

    private @Nullable DeliveryBudget budget;
    private long nowMillis;
    private long bytes;
    private long inFlightBytes;
    private boolean throttled;

    // The bytes of the consumers whose last progress was in the latest period, and in the one before. They are only
    // reported to the node, so replicas need not agree on them.
    private long period;
    private long periodBytes;
    private long previousBytes;

    /**
     * Prepares for the next batch.
     *
     * @param next the budget, or null for none
     * @param timeMillis the batch's time, or 0 at a format version whose snapshots do not store the progress
     */
    public void beginBatch(@Nullable DeliveryBudget next, long timeMillis) {
        budget = next;
        nowMillis = timeMillis;
        throttled = false;
        addRecent(timeMillis, 0);
    }

    public long nowMillis() {
        return nowMillis;
    }

    /** Returns whether the budget has delayed a message since the batch began. */
    public boolean hasThrottled() {
        return throttled;
    }

    /** Adjusts a consumer's bytes in flight, and the part of them that counts towards the budget. */
    public void add(long inFlight, long budgeted) {
        inFlightBytes += inFlight;
        bytes += budgeted;
    }

    /** Records the progress of a consumer with this many recent bytes. Returns the time that it must store. */
    public long progressed(long recent, long previousAtMillis) {
        if (recent != 0 && previousAtMillis != nowMillis) {
            addRecent(previousAtMillis, -recent);
            addRecent(nowMillis, recent);
        }
        return nowMillis;
    }

    /** Adjusts the part of a consumer's budgeted bytes that counts in full until the consumer stalls. */
    public void addRecent(long progressAtMillis, long added) {
        long at = progressAtMillis / PERIOD_MILLIS;
        if (at > period) {
            previousBytes = at == period + 1 ? periodBytes : 0;
            periodBytes = 0;
            period = at;
        }
        periodBytes += at == period ? added : 0;
        previousBytes += at == period - 1 ? added : 0;
    }

    public long inFlightBytes() {
        return inFlightBytes;
    }

    public long bytes() {
        return bytes;
    }

    /** Estimates the part of {@link #bytes} that stalled consumers hold. */
    public long stalledBytes() {
        return bytes - periodBytes - previousBytes;
    }

    /** Returns how much a consumer with more than one message in flight may hold. */
    public long sessionBytesMax(long progressAtMillis) {
        return budget == null
                ? Long.MAX_VALUE
                : budget.sessionBytesMax(bytes, nowMillis - progressAtMillis >= STALLED_MILLIS);
    }

    /** Returns whether a consumer may have this much in flight. */
    public boolean admits(long sessionBytes, long progressAtMillis) {
        boolean admitted = sessionBytes <= sessionBytesMax(progressAtMillis);
        throttled |= !admitted;
        return admitted;
    }
}
