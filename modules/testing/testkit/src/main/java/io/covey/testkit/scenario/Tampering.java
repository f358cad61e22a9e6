package io.covey.testkit.scenario;

import io.covey.testkit.scenario.Scenario.Feature;

/** A deliberate bug injected at an interface of the core. The simulation's checks must detect each one. */
public enum Tampering {
    /** No bug is injected. */
    NONE,
    /** A batch counts as confirmed as soon as the owner has applied it. */
    CONFIRMED_BEFORE_BACKUP,
    /**
     * The owner assumes that its backups are present, and needs no agreement on a member's departure. New backups are
     * assigned late.
     */
    BACKUP_SKIPPED,
    /** Epochs in commands are replaced by the current one: a superseded connection still writes. */
    STALE_EPOCH_ACCEPTED,
    /** Hints are sent as soon as the owner has applied the batch, before backups confirm. */
    HINT_BEFORE_CONFIRMATION,
    /** Publishes lose their deduplication id. */
    DEDUPLICATION_LOST,
    /** The lease clock pauses while the process is frozen. */
    CLOCK_STOPS_WHILE_FROZEN,
    /** Nodes use their wall clocks, so sessions and messages expire too early. */
    WALL_CLOCK_FOLLOWED,
    /**
     * The messages of a resumed session are renumbered, which reuses Packet Identifiers that the client still holds.
     */
    PACKET_ID_REUSED,
    /** Wills lose their deduplication id and stay in the outbox. */
    WILL_PUBLISHED_AGAIN,
    /** A retained message is stored only when the next one for its topic arrives. */
    RETAINED_LATE,
    /** A takeover proceeds without closing the client id's earlier connection. */
    TAKEOVER_WITHOUT_KICK,
    /** Buckets deduplicate a resent publish only if it comes from the same shard. */
    DEDUPLICATION_LOST_AT_TAKEOVER,
    /**
     * A hint goes to the session's newest connection even if it was meant for an earlier one, and carries the previous
     * sequence number.
     */
    HINT_FOR_ANOTHER_EPOCH,
    /** Route changes are dropped but still confirmed. */
    ROUTES_CONFIRMED_UNSEEN,
    /** A backup that times out counts as having confirmed. */
    SILENCE_IS_CONFIRMATION,
    /** A normal DISCONNECT does not discard the will. */
    WILL_KEPT_AT_DISCONNECT,
    /** The result of opening a session omits pending wills, so they are published late. */
    WILL_UNTOLD,
    /**
     * Reads of retained messages return wrong publish times, so shards cannot distinguish old messages from new ones.
     */
    RETAINED_UNKNOWN,
    /** Messages that a group assigns to a member lose their deduplication id. */
    HANDED_OVER_AGAIN,
    /** Messages that a member did not acknowledge are not returned to the group. */
    GIVEN_BACK_NEVER,
    /** Late in the run, a PUBACK no longer frees a group member's capacity. */
    GROUP_STALLED,
    /** One member gets its SUBACK but no messages. The others receive them all, so nothing is lost. */
    MEMBER_STARVED,
    /** Sticky and hashed groups distribute their messages round-robin, which reorders them. */
    STRATEGY_IGNORED,
    /** Ordered groups wait for a member for only a millisecond. */
    STALL_TIMEOUT_TOO_SHORT,
    /** Just after a node's departure, a group of transient members loses QoS 1 messages although members remain. */
    GROUP_LOSS_AT_FAILOVER,
    /** Some batches for the transient sessions of another node are confirmed but not delivered. */
    CHANNEL_BATCH_LOST,
    /** A client event has no deduplication id, so a second attempt delivers it again. */
    EVENT_PUBLISHED_AGAIN,
    /** A bucket records no client events when it disconnects the clients of a departed node. */
    DEPARTURE_WITHOUT_EVENTS,
    /** A publish that a full queue has rejected counts as queued. */
    REFUSAL_IGNORED,
    /** Owners do not agree on a term with a majority, so a bucket's generation only counts its owners. */
    TERM_CONSTANT,
    /** A new owner keeps its predecessor's generation, and there are no terms. */
    GENERATION_NOT_RAISED,
    /** A replica counts as complete as soon as it has the bucket, before it has copied the chunks. */
    REPLICA_WITHOUT_CHUNKS,
    /** A load omits one of the messages that it removes from disk. */
    LOAD_SKIPS_MESSAGE,
    /** A stale load is applied again, at the new front of its run. */
    STALE_LOAD_APPLIED,
    /** Chunks are deleted before every replica has confirmed the batch that released them. */
    GARBAGE_DELETED_EARLY,
    /** Stalled consumers keep their whole part of the delivery budget. */
    STALLED_CONSUMERS_COUNTED,
    /** A message that a member has skipped keeps its key locked. */
    SKIPPED_LOAN_LOCKS,
    /** The format version is raised while a node with the previous release is down or isolated. */
    ABSENT_RELEASE_IGNORED,
    /** One tenant's retained messages are stored under the prefix of another. */
    TENANT_LEAK,
    /** A dead letter of a declared group is confirmed without being stored. */
    DEAD_LETTER_LOST,
    /** The backlog of a group without members is confirmed as dead letters without being stored. */
    BACKLOG_LOST,

    /** A rewind leaves out most topics. */
    REWIND_SHORTENED,
    /** A group counts every interrupted delivery as a failure of its message. */
    NEIGHBOURS_BLAMED,
    /** A session that is created in advance lacks its subscriptions. */
    PREPARED_UNSUBSCRIBED,
    /** A bucket queues the previous broadcast in place of a new one. */
    BROADCAST_REPLACED,
    /** The tracked messages that expire on disk or are deleted from it get no outcomes. */
    OUTCOME_OMITTED,
    /** A delivery that the receiver has rejected counts as acknowledged. */
    REJECTION_ACKNOWLEDGED,
    /** Results are used before their batch is synced. */
    SYNC_SKIPPED,
    /** A merging node gives a quorum to a side that another quorum has left behind. */
    STALE_SIDE_RESUMES,
    /** A full transient queue drops new messages, and its client stays connected. */
    TRANSIENT_QUEUE_DROPS;

    /** Returns whether a run of this scenario can trigger the bug. */
    public boolean mayShowIn(Scenario scenario) {
        return switch (this) {
            case WILL_PUBLISHED_AGAIN, WILL_KEPT_AT_DISCONNECT -> scenario.has(Feature.WILLS);
            case SYNC_SKIPPED -> !scenario.has(Feature.CLOCKS);
            case WALL_CLOCK_FOLLOWED -> scenario.has(Feature.CLOCKS);
            case WILL_UNTOLD -> scenario.has(Feature.HASTE);
            case RETAINED_LATE, RETAINED_UNKNOWN -> scenario.has(Feature.RETAINED);
            case HANDED_OVER_AGAIN -> scenario.has(Feature.SHARED_BY_SESSIONS) || scenario.has(Feature.SHARED_BY_ALL);
            case GIVEN_BACK_NEVER -> scenario.has(Feature.SHARED_BY_ALL);
            case GROUP_STALLED, MEMBER_STARVED ->
                scenario.has(Feature.SHARED_BY_SESSIONS) && !scenario.has(Feature.SMALL_QUEUES);
            case GROUP_LOSS_AT_FAILOVER -> scenario.has(Feature.SHARED_BY_CONNECTIONS);
            case STRATEGY_IGNORED, STALL_TIMEOUT_TOO_SHORT ->
                scenario.has(Feature.SHARED_BY_SESSIONS) && scenario.strategy().isOrdered();
            case HINT_BEFORE_CONFIRMATION -> scenario.has(Feature.SLOW_BACKUPS);
            case REFUSAL_IGNORED -> scenario.rejectsPublishes();
            case TRANSIENT_QUEUE_DROPS -> hasSlowConsumersIn(scenario);
            case STALE_SIDE_RESUMES -> scenario.hasTwoSplits();
            case STALLED_CONSUMERS_COUNTED ->
                scenario.spill() != null && scenario.spill().deliveryBytes() > 0;
            case TERM_CONSTANT -> scenario.has(Feature.OWNERS_CUT_OFF);
            default -> !concernsDisks() || scenario.spill() != null;
        };
    }

    /** Returns whether transient subscribers stall until their queues are full. The other bugs are injected without that. */
    public boolean hasSlowConsumersIn(Scenario scenario) {
        return (this == NONE || this == TRANSIENT_QUEUE_DROPS)
                && scenario.has(Feature.SMALL_QUEUES)
                && scenario.has(Feature.TRANSIENT_SUBSCRIBERS);
    }

    /** Returns whether the bug shows only in client events. The other bugs are injected without them. */
    public boolean concernsEvents() {
        return this == EVENT_PUBLISHED_AGAIN || this == DEPARTURE_WITHOUT_EVENTS;
    }

    /** Returns whether the bug shows only beside misbehaving clients. The other bugs are injected without them. */
    public boolean concernsNeighbours() {
        return this == STALLED_CONSUMERS_COUNTED || this == SKIPPED_LOAN_LOCKS;
    }

    /** Returns whether the bug is in the handling of queues on disk. The other bugs are injected without spilling. */
    public boolean concernsDisks() {
        return switch (this) {
            case REPLICA_WITHOUT_CHUNKS,
                    OUTCOME_OMITTED,
                    LOAD_SKIPS_MESSAGE,
                    STALE_LOAD_APPLIED,
                    GARBAGE_DELETED_EARLY,
                    STALLED_CONSUMERS_COUNTED -> true;
            default -> false;
        };
    }

    /** Returns whether the bug must be visible to clients. If so, the simulation skips its checks of internal state. */
    public boolean isForClientsToSee() {
        return this != NONE
                && this != TERM_CONSTANT
                && this != GENERATION_NOT_RAISED
                && this != GARBAGE_DELETED_EARLY
                && this != STALE_SIDE_RESUMES;
    }
}
