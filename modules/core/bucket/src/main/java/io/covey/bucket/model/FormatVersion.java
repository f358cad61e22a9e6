package io.covey.bucket.model;

/**
 * Versions what the nodes of a cluster store and send each other. A cluster uses one version, and raises it once all
 * its nodes support the next, unless the operator holds it back. The version never decreases.
 *
 * <p>A release writes two versions: that of the previous release, and its own. An addition to a command, a message or a
 * stored field gets a constant here, and is used only from that version on. The next release deletes the checks of what
 * a node sends, and moves the constants that buckets check to {@code ReplayedFormat}.
 */
public final class FormatVersion {
    /** The newest version of the previous release: the oldest that this one writes, and can share a cluster with. */
    public static final int OLDEST = 15;

    /** A client id can stay with its user while it has no session. */
    public static final int RESERVED_CLIENT_IDS = 16;

    /** A message that the ACL denies can be a dead letter of its user. */
    public static final int DENIED_LETTERS = 16;

    /** Buckets can list the data of users, and a deleted user stays hidden until its data is deleted too. */
    public static final int USER_DELETIONS = 16;

    /** A subscription queues only the topics that the ACL has allowed it, and withheld messages block no publisher. */
    public static final int READ_SCOPES = 16;

    /** An operator's deletion of a retained message spares a value that has been replaced since it was selected. */
    public static final int CONDITIONAL_RETAINED_DELETIONS = 16;

    /** An administrative record has the limits and targets under which the stored messages were accepted. */
    public static final int RECORDED_RETENTION = 16;

    /** A group keeps its owner while it has dead letters, and an operator can change the owner. */
    public static final int KEPT_GROUP_OWNERS = 16;

    /** A session records that its client's QoS 2 state may differ from its own, and fingerprints incoming publishes. */
    public static final int UNCERTAIN_QOS_2 = 16;

    /** A recall takes effect with its first command, covers groups, and leaves its rule where it would need many gaps. */
    public static final int RECALL_RULES = 16;

    /** The messages of a rewind can be counted after it has started. */
    public static final int COUNTED_REWINDS = 16;

    /** A member that subscribes at QoS 0 takes no job of a declared group, and a job that a member rejects is kept. */
    public static final int KEPT_JOBS = 16;

    /** The newest version that this release reads and writes. */
    public static final int NEWEST = 16;

    private FormatVersion() {}
}
