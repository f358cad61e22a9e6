package io.covey.bucket.model;

/**
 * Versions what the nodes of a cluster store and send each other. A cluster uses one version, and raises it once all
 * its nodes support the next, unless the operator holds it back. The version never decreases.
 *
 * <p>A release that adds a command, a message or a stored field raises {@link #NEWEST}, names the new version with a
 * constant here, and uses the addition only from that version on.
 *
 * <p>Every release must open what an earlier one stored, so all readers stay. The behaviour of buckets at earlier
 * versions stays too, because recovery applies the logged commands again and must reach the state that clients saw.
 * Only a check that chooses what a node <em>sends</em> may be deleted, once {@link #OLDEST} has reached its constant.
 */
public final class FormatVersion {
    /** The oldest version that this release writes, and can share a cluster with. Covey 0.1 uses it. */
    public static final int OLDEST = 8;

    /** Batches carry the owner's delivery budget, nodes limit the copying of backlogs, and backups pause buckets. */
    public static final int BACKLOG_BUDGETS = 9;

    /** Buckets exempt a bridge's dead letters from eviction, expiry limits and cleanups. */
    public static final int PROTECTED_DEAD_LETTERS = 9;

    /** Shared Subscription groups lend their messages to connections, and spread over the partitions. */
    public static final int GROUP_LOANS = 9;

    /** Wills carry the user name and address of their client, and what is needed to authorize them again. */
    public static final int WILL_SENDERS = 9;

    /** Nodes read routes in pages, and close gaps with the missing changes. */
    public static final int PAGED_ROUTES = 10;

    /** A large bucket is sent with its position, and a planned migration sends only the batches after an earlier copy. */
    public static final int BACKGROUND_COPIES = 10;

    /** An outbox has capacity for the wills of all sessions, and lists a backlog of them on request. */
    public static final int WILL_BACKLOGS = 10;

    /** Buckets publish the shapes of their retained topics as a route, so that a wildcard reads few partitions. */
    public static final int RETAINED_SHAPES = 10;

    /** Buckets list the connected sessions with pending messages, so that a shard reconciles only those. */
    public static final int PENDING_SESSIONS = 10;

    /** Buckets run an operator's scans in slices. */
    public static final int SLICED_QUERIES = 10;

    /** The unacknowledged messages of an offline session return to its backlog, so that they can spill. */
    public static final int PARKED_MESSAGES = 11;

    /** A queue skips a Packet Identifier that an old message still uses, instead of waiting for it. */
    public static final int SKIPPED_PACKET_IDS = 11;

    /** Buckets record when each consumer last made progress, and stalled ones use only a part of the delivery budget. */
    public static final int STALLED_CONSUMERS = 11;

    /** Members report single messages as overdue, and messages that only an overdue member could take are set aside. */
    public static final int OVERDUE_LOANS = 11;

    /** Batches state which kinds of stored data have used up their share of the memory. */
    public static final int MEMORY_SHARES = 11;

    /** Buckets report what a consumer with a free window waits for. */
    public static final int NAMED_WAITS = 11;

    /** The rows of a sink carry the expiry time of their source. */
    public static final int EXPIRING_ROWS = 11;

    /** Wills, delayed messages and client events store the claimed user name and the attributes of their client. */
    public static final int STORED_IDENTITIES = 11;

    /** API tokens can have the roles monitor and publish, which an earlier release would take for read. */
    public static final int SCOPED_TOKENS = 11;

    /** Clients can belong to tenants, whose usage the buckets count and trim. */
    public static final int TENANTS = 11;

    /** A group can be declared, so that it exists without members, and can limit the deliveries of a message. */
    public static final int DECLARED_GROUPS = 12;

    /** A session can be created before its client's first connection. */
    public static final int PREPARED_SESSIONS = 12;

    /** A message for many offline sessions is stored once, in a log in which each of them has a position. */
    public static final int BROADCAST_LOGS = 13;

    /** A spill moves a slice of the queues to disk, and never increases the bucket's size. */
    public static final int SLICED_SPILLS = 13;

    /** An administrative record has the time of the last online backup. */
    public static final int LAST_BACKUP = 13;

    /** A Tick publishes due wills before it expires other sessions and messages. */
    public static final int WILLS_FIRST = 13;

    /** An offline session's part of a snapshot is self-contained, so replicas keep it encoded and count less for it. */
    public static final int DORMANT_SESSIONS = 13;

    /** New sessions are rejected before messages, and no kind of data has a fixed share of a bucket. */
    public static final int MEMORY_ACCOUNT = 13;

    /** Runs count their messages by tenant, small tenants are rejected last, and tenants have deferred queues. */
    public static final int FAIR_TENANTS = 13;

    /** The nodes share a key with which they sign dashboard sessions. */
    public static final int SIGNED_SESSIONS = 13;

    /** Users can be spread over all partitions, from which nodes read them on demand. */
    public static final int SPREAD_USERS = 13;

    /** Groups count only the failures that a message has caused itself, and can delay a retry. */
    public static final int ATTRIBUTED_FAILURES = 13;

    /** Messages can be tracked, and buckets record their outcomes for delivery receipts. */
    public static final int RECEIPTS = 13;

    /** Stored rows and deferred messages can end with the Sparkplug metrics that they use. */
    public static final int SPARKPLUG_ALIASES = 13;

    /** Sources record which topics they have read, and name their cluster in their commits. */
    public static final int SOURCE_HISTORY = 13;

    /** A bucket that has rejected a source's message rejects the later ones of its partition until the retry. */
    public static final int ORDERED_REJECTIONS = 13;

    /** A group with a high threshold is also spread when its backlog has as many KiB, and earlier if it is ordered. */
    public static final int SPREAD_BY_SIZE = 13;

    /** A part of a spread group rejects a connection that attaches after its successor. */
    public static final int FENCED_ATTACHMENTS = 13;

    /** A route confirmation omits its list of lease holders if that has not changed. */
    public static final int SHORT_CONFIRMATIONS = 14;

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

    /** Stored Sparkplug declarations can have the members of Templates. */
    public static final int SPARKPLUG_MEMBERS = 14;

    /** Small updates of retained messages may use a reserve, and a rejected update can delete the old value. */
    public static final int RETAINED_UPDATES = 14;

    /** A bucket rejects the rest of a batch after a republished message that it has rejected, or a retained one. */
    public static final int ORDERED_REPUBLISHING = 14;

    /** A bucket disconnects the sessions of a departed node in slices. */
    public static final int SLICED_DEPARTURES = 14;

    /** The owner of a bucket responds to a poll without replicating or logging it. */
    public static final int OWNER_READS = 14;

    /** A log record omits the limits if they are those of the partition's previous record. */
    public static final int IMPLIED_LIMITS = 14;

    /** After a full restart, a member activates the replica on its own disk if that equals the chosen one. */
    public static final int LOCAL_RECOVERY = 14;

    /** The destination of a migration fetches a large snapshot in chunks. */
    public static final int STREAMED_SNAPSHOTS = 14;

    /** A snapshot has the digest of the routes, so that a new owner need not visit every subscription for it. */
    public static final int STORED_ROUTE_DIGEST = 14;

    /** The log records when the chunks of a partition's earlier batches are on disk. */
    public static final int CHUNK_MARKERS = 14;

    /** A message that may have arrived ends as unconfirmed, and cancelled or rejected ones have outcomes too. */
    public static final int COMPLETE_OUTCOMES = 14;

    /** A full queue takes delivery receipts, and slows down the publishers of tracked messages instead. */
    public static final int RECEIPT_READERS = 14;

    /** Buckets number the message ids of REST publishes, and lock the response topics of waiting ones. */
    public static final int REST_CLAIMS = 14;

    /** An administrative record names the cluster that a restored one descends from. */
    public static final int BACKUP_LINEAGE = 14;

    /** The offset metadata of a source has the fingerprint of its rule, and another rule starts a new generation. */
    public static final int SOURCE_RULES = 14;

    /** A bucket rejects an administrative record whose fencing token is lower than that of an earlier one. */
    public static final int FENCED_RECORDS = 14;

    /** Messages move between sessions through the outbox, so that the target can deduplicate them. */
    public static final int OUTBOX_MOVES = 14;

    /** Outbox and QoS 2 numbers come from one counter. It and the epochs skip ahead in each generation. */
    public static final int TIMED_NUMBERS = 14;

    /** Groups have an owner. A session can pass to another name of its owner, be rebound, or be replaced if empty. */
    public static final int OWNERS = 15;

    /** Delayed messages carry what is needed to authorize them when they are due. */
    public static final int DELAYED_SUBJECTS = 15;

    /** A stronger hash of the same password may replace a user's hash. Earlier nodes would disconnect its clients. */
    public static final int REHASHED_PASSWORDS = 15;

    /** A purge can end at the messages that its preview has counted, and operators can page queues and read delayed payloads. */
    public static final int BOUNDED_PURGES = 15;

    /** The newest version that this release reads and writes. */
    public static final int NEWEST = 15;

    private FormatVersion() {}
}
