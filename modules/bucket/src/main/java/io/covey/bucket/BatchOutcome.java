package io.covey.bucket;

/** What the owner did with a batch. */
public sealed interface BatchOutcome {
    /**
     * The owner applied the batch, now or when it came the first time. In both cases it must send batch and step to the backups.
     *
     * @param result the answer for the sender, who may get it only after the backups have confirmed
     * @param step how the owner applied the batch the first time
     */
    record Applied(BatchResult result, ReplicationStep step) implements BatchOutcome {}

    /** The owner did not apply the batch, and nothing changed. */
    record Refused(BatchRejection refusal) implements BatchOutcome {}
}
