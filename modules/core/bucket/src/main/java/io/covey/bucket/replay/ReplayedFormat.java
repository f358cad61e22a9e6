package io.covey.bucket.replay;

/** The format versions from which a bucket has a rule or a stored field. Every upgraded bucket has all of them. */
public final class ReplayedFormat {
    /** The version of Covey 0.1. Earlier snapshots are read as this one. */
    public static final int FIRST = 8;

    /** Buckets exempt a bridge's dead letters from eviction, expiry limits and cleanups. */
    public static final int PROTECTED_DEAD_LETTERS = 9;

    /** Shared Subscription groups lend their messages to connections, and spread over the partitions. */
    public static final int GROUP_LOANS = 9;

    /** Wills carry the user name and address of their client, and what is needed to authorize them again. */
    public static final int WILL_SENDERS = 9;

    /** An outbox has capacity for the wills of all sessions, and lists a backlog of them on request. */
    public static final int WILL_BACKLOGS = 10;

    /** The unacknowledged messages of an offline session return to its backlog, so that they can spill. */
    public static final int PARKED_MESSAGES = 11;

    /** A queue skips a Packet Identifier that an old message still uses, instead of waiting for it. */
    public static final int SKIPPED_PACKET_IDS = 11;

    /** Buckets record when each consumer last made progress, and stalled ones use only a part of the delivery budget. */
    public static final int STALLED_CONSUMERS = 11;

    /** Members report single messages as overdue, and messages that only an overdue member could take are set aside. */
    public static final int OVERDUE_LOANS = 11;

    /** Buckets report what a consumer with a free window waits for. */
    public static final int NAMED_WAITS = 11;

    /** Clients can belong to tenants, whose usage the buckets count and trim. */
    public static final int TENANTS = 11;

    /** A group can be declared, so that it exists without members, and can limit the deliveries of a message. */
    public static final int DECLARED_GROUPS = 12;

    /** A message for many offline sessions is stored once, in a log in which each of them has a position. */
    public static final int BROADCAST_LOGS = 13;

    /** A spill moves a slice of the queues to disk, and never increases the bucket's size. */
    public static final int SLICED_SPILLS = 13;

    /** A Tick publishes due wills before it expires other sessions and messages. */
    public static final int WILLS_FIRST = 13;

    /** An offline session's part of a snapshot is self-contained, so replicas keep it encoded and count less for it. */
    public static final int DORMANT_SESSIONS = 13;

    /** New sessions are rejected before messages, and no kind of data has a fixed share of a bucket. */
    public static final int MEMORY_ACCOUNT = 13;

    /** Runs count their messages by tenant, small tenants are rejected last, and tenants have deferred queues. */
    public static final int FAIR_TENANTS = 13;

    /** Groups count only the failures that a message has caused itself, and can delay a retry. */
    public static final int ATTRIBUTED_FAILURES = 13;

    /** A bucket that has rejected a source's message rejects the later ones of its partition until the retry. */
    public static final int ORDERED_REJECTIONS = 13;

    /** A group with a high threshold is also spread when its backlog has as many KiB, and earlier if it is ordered. */
    public static final int SPREAD_BY_SIZE = 13;

    /** A part of a spread group rejects a connection that attaches after its successor. */
    public static final int FENCED_ATTACHMENTS = 13;

    /** A spill charges each queue its share of a message that several queues hold. */
    public static final int PAYLOAD_SHARES = 14;

    /** Overlapping filters and unique subscription options keep fewer sessions out of their audiences. */
    public static final int STABLE_AUDIENCES = 14;

    /** A tracked message has its sender, and an outcome has the details of its receiver's connection. */
    public static final int RECEIPT_PARTIES = 14;

    /** A slice of a sweep also ends after a number of outcomes. */
    public static final int BOUNDED_SWEEPS = 14;

    /** Eviction from memory takes broadcasts only where that frees memory. */
    public static final int EFFECTIVE_EVICTION = 14;

    /** A group's dead letter names the member, and the dead letters of one tenant can be purged. */
    public static final int DEAD_LETTER_OWNERS = 14;

    /** A queue that has overflowed while its broadcasts were on disk drops the oldest before it dispatches any. */
    public static final int DROPS_BEFORE_DISPATCH = 14;

    /** Small updates of retained messages may use a reserve, and a rejected update can delete the old value. */
    public static final int RETAINED_UPDATES = 14;

    /** A bucket rejects the rest of a batch after a republished message that it has rejected, or a retained one. */
    public static final int ORDERED_REPUBLISHING = 14;

    /** A bucket disconnects the sessions of a departed node in slices. */
    public static final int SLICED_DEPARTURES = 14;

    /** A message that may have arrived ends as unconfirmed, and cancelled or rejected ones have outcomes too. */
    public static final int COMPLETE_OUTCOMES = 14;

    /** A full queue takes delivery receipts, and slows down the publishers of tracked messages instead. */
    public static final int RECEIPT_READERS = 14;

    /** Groups have an owner. A session can pass to another name of its owner, be rebound, or be replaced if empty. */
    public static final int OWNERS = 15;

    /** A queue rejects a purge while a step of a move is in flight. */
    public static final int FENCED_PURGES = 15;

    /** A session that moves into a tenant keeps the Packet Identifiers of its unfinished QoS 2 flows. */
    public static final int ADOPTED_FLOWS = 15;

    /** The optional sections of a snapshot have small tags and an end tag. */
    public static final int TAGGED_SECTIONS = 15;

    /** What nobody could send again exceeds the limits that reject publishes, and CONNECT gets the back-pressure. */
    public static final int ACCEPTED_MESSAGES = 15;

    /** Deduplication ids are kept until their flows are complete, and a full table rejects new ones. */
    public static final int KEPT_IDS = 15;

    /** A dead letter can hold any MQTT message with its reason, and has a deduplication id. Groups keep their backlogs as such. */
    public static final int DEAD_LETTERS = 15;

    /** Every group keeps a message as a dead letter if its member may have it, and no other member may get it. */
    public static final int INTERRUPTED_JOBS = 15;

    /** A member that subscribes at QoS 0 leaves the backlog of its group to the others. */
    public static final int WITHHELD_BACKLOGS = 15;

    /** A group reports that it has a later connection of a joining client, and can forget that connection's epoch. */
    public static final int LOST_MEMBERS = 15;

    /** A purge of one tenant's dead letters leaves the others in place, instead of moving them to the end. */
    public static final int ORDERED_PURGES = 15;

    private ReplayedFormat() {}
}
