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
    /** The oldest version that this release writes, and can share a cluster with. */
    public static final int OLDEST = 14;

    /** The newest version of the previous release. */
    public static final int RELEASED = 15;

    /** Groups have an owner. A session can pass to another name of its owner, be rebound, or be replaced if empty. */
    public static final int OWNERS = 15;

    /** Delayed messages carry what is needed to authorize them when they are due. */
    public static final int DELAYED_SUBJECTS = 15;

    /** A stronger hash of the same password may replace a user's hash. Earlier nodes would disconnect its clients. */
    public static final int REHASHED_PASSWORDS = 15;

    /** A CONNECT that could harm an offline session is applied only after its shard has confirmed it. */
    public static final int CONFIRMED_CONNECTS = 15;

    /** Buckets record each client's last connection, and searches can select by it. */
    public static final int LAST_CONNECTIONS = 15;

    /** Buckets store the sessions and retained messages of another broker, each once. */
    public static final int IMPORTS = 15;

    /** A purge can end at the messages that its preview has counted, and operators can page queues and read delayed payloads. */
    public static final int BOUNDED_PURGES = 15;

    /** A queue rejects a purge while a step of a move is in flight. */
    public static final int FENCED_PURGES = 15;

    /** A session that moves into a tenant keeps the Packet Identifiers of its unfinished QoS 2 flows. */
    public static final int ADOPTED_FLOWS = 15;

    /** The optional sections of a snapshot have small tags and an end tag. */
    public static final int TAGGED_SECTIONS = 15;

    /** The active log segment may end with padding. Earlier releases would report it as corruption. */
    public static final int PADDED_LOG = 15;

    /** From this version, a write needs only a majority of the replicas. Before, a recovery relies on all of them. */
    public static final int MAJORITY_WRITES = 15;

    /** An owner can tell a sender that a batch needs no sync. */
    public static final int OPTIONAL_SYNCS = 15;

    /** Nodes announce a shortage of space, measure the receivers of a publish, and name the queues to evict from memory. */
    public static final int FAIR_QUEUES = 15;

    /** A persistent session records how far the retained messages of its new subscriptions are queued. */
    public static final int RETAINED_CURSORS = 15;

    /** Retained reads and retained wills carry the version of the retained store. */
    public static final int RETAINED_VERSIONS = 15;
    /** What nobody could send again exceeds the limits that reject publishes, and CONNECT gets the back-pressure. */
    public static final int ACCEPTED_MESSAGES = 15;

    /** Deduplication ids are kept until their flows are complete, and a full table rejects new ones. */
    public static final int KEPT_IDS = 15;

    /** A shard can ask the shards of other nodes to pause the publishers of its slow consumers. */
    public static final int FULL_QUEUES = 15;

    /** A retained message stays tracked in its store, and a receipt can have the reason {@code retained}. */
    public static final int RETAINED_RECEIPTS = 15;

    /** A session can withhold the queued messages that the ACL denies. */
    public static final int WITHHELD_MESSAGES = 15;
    /** A dead letter can hold any MQTT message with its reason, and has a deduplication id. Groups keep their backlogs as such. */
    public static final int DEAD_LETTERS = 15;

    /** Every group keeps a message as a dead letter if its member may have it, and no other member may get it. */
    public static final int INTERRUPTED_JOBS = 15;

    /** A member that subscribes at QoS 0 leaves the backlog of its group to the others. */
    public static final int WITHHELD_BACKLOGS = 15;

    /** A declared group can keep a history, and be rewound. */
    public static final int GROUP_HISTORY = 15;

    /** A group reports that it has a later connection of a joining client, and can forget that connection's epoch. */
    public static final int LOST_MEMBERS = 15;

    /** A purge of one tenant's dead letters leaves the others in place, instead of moving them to the end. */
    public static final int ORDERED_PURGES = 15;

    /** A stored token can expire, or have the support role. Earlier nodes would ignore the first, and fail on the second. */
    public static final int SUPPORT_TOKENS = 15;

    /** Queued messages can be recalled, which splits runs on disk. */
    public static final int RECALLS = 15;

    /** Nodes enforce bans of client certificates. Earlier nodes would ignore them. */
    public static final int CERTIFICATE_BANS = 15;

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

    /** The newest version that this release reads and writes. */
    public static final int NEWEST = 16;

    private FormatVersion() {}
}
