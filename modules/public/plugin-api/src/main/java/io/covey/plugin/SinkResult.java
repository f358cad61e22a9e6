package io.covey.plugin;

import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

/** The outcome of {@link Sink#write}. Reasons are logged and stored, so they must not contain secrets. Immutable. */
public final class SinkResult {
    private static final int NO_INDEX = -1;
    private static final SinkResult DELIVERED = new SinkResult(Kind.DELIVERED, "", NO_INDEX, Duration.ZERO);

    private enum Kind {
        DELIVERED,
        RETRY,
        REJECTED
    }

    private final Kind kind;
    private final String reason;
    private final int index;
    private final Duration delay;

    private SinkResult(Kind kind, String reason, int index, Duration delay) {
        this.kind = kind;
        this.reason = Objects.requireNonNull(reason, "reason");
        this.index = index;
        this.delay = delay;
    }

    /** Reports that the target has accepted every row. */
    public static SinkResult delivered() {
        return DELIVERED;
    }

    /** Reports a temporary failure, such as an outage. Covey retries all rows with exponential back-off. */
    public static SinkResult retry(String reason) {
        return retry(reason, Duration.ZERO);
    }

    /**
     * Reports a temporary failure, and the minimum delay before all rows are retried. Covey caps it at one hour.
     *
     * @throws IllegalArgumentException if the delay is negative
     */
    public static SinkResult retry(String reason, Duration delay) {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("the delay is negative: " + delay);
        }
        return new SinkResult(Kind.RETRY, reason, NO_INDEX, delay);
    }

    /**
     * Reports that the target will never accept some row of the batch. Covey bisects the batch, moves each row that is
     * rejected on its own to the dead letters, and delivers the others.
     */
    public static SinkResult rejected(String reason) {
        return new SinkResult(Kind.REJECTED, reason, NO_INDEX, Duration.ZERO);
    }

    /**
     * Reports that the target <em>has accepted all rows before</em> this index, and will never accept the row at it. That
     * row becomes a dead letter, and the later ones arrive in another batch.
     *
     * @throws IllegalArgumentException if the index is negative
     */
    public static SinkResult rejectedAt(int index, String reason) {
        if (index < 0) {
            throw new IllegalArgumentException("the index is negative: " + index);
        }
        return new SinkResult(Kind.REJECTED, reason, index, Duration.ZERO);
    }

    /** Returns whether this is the result of {@link #delivered}. */
    public boolean isDelivered() {
        return kind == Kind.DELIVERED;
    }

    /** Returns whether this is a result of {@link #rejected} or {@link #rejectedAt}. */
    public boolean isRejected() {
        return kind == Kind.REJECTED;
    }

    /** Returns the reason for a retry or rejection, or the empty string. */
    public String reason() {
        return reason;
    }

    /** Returns the index that was passed to {@link #rejectedAt}, or -1. */
    public int rejectedIndex() {
        return index;
    }

    /** Returns the minimum delay before a retry, or zero. */
    public Duration delay() {
        return delay;
    }

    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT) + "(" + reason + ")";
    }
}
