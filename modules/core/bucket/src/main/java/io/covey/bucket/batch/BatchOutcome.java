package io.covey.bucket.batch;

/** The outcome of submitting a batch to a bucket's owner: applied, read or rejected. */
public sealed interface BatchOutcome {
    /**
     * The owner applied the batch, now or on an earlier attempt. Either way it must replicate the batch to the backups.
     *
     * @param result the reply for the sender, to be sent only after the backups have confirmed
     * @param step how the owner applied the batch on the first attempt
     * @param syncNeed what depends on the batch surviving a power loss
     */
    record Applied(BatchResult result, ReplicationStep step, SyncNeed syncNeed) implements BatchOutcome {}

    /** The owner executed a {@linkplain Batch#isRead read}, which changed nothing. */
    record Read(BatchResult result) implements BatchOutcome {}

    /** The owner did not apply the batch, and nothing changed. */
    record Rejected(BatchRejection rejection) implements BatchOutcome {}
}
