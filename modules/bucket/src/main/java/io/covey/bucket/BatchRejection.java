package io.covey.bucket;

/** Why an owner did not apply a batch. The bucket is unchanged, and the sender repeats the same batch later. */
public enum BatchRejection {
    /** The bucket does not know the sender's batch before this one, because it counts the sender's node as gone. The node must begin a new incarnation. */
    SEQUENCE_GAP,
    /** The sender is not a current member. */
    SENDER_NOT_MEMBER,
    /** The owner does not hold its lease. */
    LEASE_LOST,
    /** Fewer backups than configured are assigned to current members. */
    REPLICAS_MISSING,
    /** The batch's time is ahead of the owner's. Only owners of the first release refuse a batch for that. */
    CLOCK_SKEW,
    /** The owner cannot write to its disk. */
    DISK_UNWRITABLE
}
