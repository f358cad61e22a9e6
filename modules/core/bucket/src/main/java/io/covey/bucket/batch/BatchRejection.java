package io.covey.bucket.batch;

/** The reason why an owner rejected a batch. The bucket is unchanged, and the sender retries the same batch later. */
public enum BatchRejection {
    /**
     * The bucket has no record of the sender's previous batch, because it considers the sender's node removed. The node
     * must rejoin as a new incarnation.
     */
    SEQUENCE_GAP,
    /** The sender is not a current member. */
    SENDER_NOT_MEMBER,
    /** The owner does not hold its lease. */
    LEASE_LOST,
    /** Fewer backups than configured are assigned to current members. */
    REPLICAS_MISSING,
    /** The batch's timestamp is ahead of the owner's clock. Sent only by owners that run the first release. */
    CLOCK_SKEW,
    /** The owner cannot write to its disk. */
    DISK_UNWRITABLE,
    /** The partition waits until an online backup has copied its bucket. */
    BACKUP_PAUSE
}
