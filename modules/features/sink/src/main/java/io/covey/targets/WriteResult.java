package io.covey.targets;

import java.time.Duration;

/** The outcome of {@link SinkWriter#write}. Reasons are single lines without credentials. */
public sealed interface WriteResult {
    WriteResult DELIVERED = new Delivered();

    /** The target has accepted every record. */
    record Delivered() implements WriteResult {}

    /**
     * The write failed for a reason that may pass, such as an outage or a wrong password.
     *
     * @param delivered the number of leading records that the target has accepted
     * @param delay the minimum delay that the target has requested, or zero
     */
    record Retry(int delivered, String reason, Duration delay, Cause cause) implements WriteResult {
        public Retry(int delivered, String reason) {
            this(delivered, reason, Cause.TARGET);
        }

        public Retry(int delivered, String reason, Cause cause) {
            this(delivered, reason, Duration.ZERO, cause);
        }
    }

    /** What may have caused a {@link Retry}. */
    enum Cause {
        /** This node has no connection to the target. */
        UNREACHABLE,
        /** The state of the target, whatever the records. */
        TARGET,
        /** The first record that was not delivered. */
        RECORD,
        /** Any record that was not delivered. */
        BATCH,
        /** The size of the batch: the target did not finish in time. */
        TIMEOUT
    }

    /**
     * The target has rejected a record permanently.
     *
     * @param delivered the number of leading records that the target has accepted
     * @param isolated true if the rejected record is the one at index {@code delivered}. If false, the cause is
     *     somewhere in the remaining records, or in their combination, and the caller bisects them. Always true if only
     *     one record remains.
     */
    record Rejected(int delivered, boolean isolated, String reason) implements WriteResult {}

    /** A writer with a higher epoch has taken over the queue. Nothing was written, and the caller must stop. */
    record Fenced(String reason) implements WriteResult {}
}
