package io.covey.bucket.memory;

import io.covey.bucket.batch.DeliveryBudget;
import org.jspecify.annotations.Nullable;

/** Counts the bytes that a bucket's sessions have in flight, and enforces the owner's {@link DeliveryBudget}. */
public final class DeliveryAccount {

    private @Nullable DeliveryBudget budget;
    private long bytes;
    private long inFlightBytes;
    private boolean throttled;

    /** Sets the budget for the next batch, or null for none. */
    public void beginBatch(@Nullable DeliveryBudget next) {
        budget = next;
        throttled = false;
    }

    /** Returns whether the budget has delayed a message since the batch began. */
    public boolean hasThrottled() {
        return throttled;
    }

    /** Adjusts the bytes in flight, and the part of them that counts towards the budget. */
    public void add(long inFlight, long budgeted) {
        inFlightBytes += inFlight;
        bytes += budgeted;
    }

    public long inFlightBytes() {
        return inFlightBytes;
    }

    public long bytes() {
        return bytes;
    }

    /** Returns how much a session with more than one message in flight may hold. */
    public long sessionBytesMax() {
        return budget == null ? Long.MAX_VALUE : budget.sessionBytesMax(bytes);
    }

    /** Returns whether a session may have this much in flight. */
    public boolean admits(long sessionBytes) {
        return record(sessionBytes <= sessionBytesMax());
    }

    private boolean record(boolean admitted) {
        throttled |= !admitted;
        return admitted;
    }
}
