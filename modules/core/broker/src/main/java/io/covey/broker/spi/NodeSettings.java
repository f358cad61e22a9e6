package io.covey.broker.spi;

import io.covey.bucket.model.BucketLimits;
import io.covey.connection.settings.SessionSettings;
import io.covey.control.MembershipSettings;

/**
 * The configured settings of a node.
 *
 * @param membership the cluster size and lease duration
 * @param batching how bucket commands are batched
 * @param waiting limits for data that waits for buckets or slow consumers
 * @param maintenance the intervals of background maintenance
 * @param queue the limits of a persistent session's queue
 * @param session the limits of connections
 * @param subscriptionBytesMax the memory for the subscriptions of one shard's transient sessions
 */
public record NodeSettings(
        MembershipSettings membership,
        Batching batching,
        BufferLimits waiting,
        Maintenance maintenance,
        QueueSettings queue,
        SessionSettings session,
        SharedPolicies shared,
        long subscriptionBytesMax) {

    /**
     * Batching of bucket commands.
     *
     * @param lingerMicros the longest that an urgent command waits for others while the event loop is under load. At 0,
     *     or without load, it is sent at the end of the loop iteration
     * @param lazyLingerMicros how long a non-urgent command waits
     * @param commandsMax the number of commands that fill a batch. Under backlog, a batch takes up to 16 times as many
     * @param bytesMax the maximum bytes in a batch, although one command always fits
     */
    public record Batching(int lingerMicros, int lazyLingerMicros, int commandsMax, int bytesMax) {}

    /**
     * Limits for data that waits for buckets or slow consumers.
     *
     * @param laneCommandsMax commands queued in one lane. At half of it publishers are paused, and at the limit new
     *     clients are refused
     * @param laneBytesMax bytes queued in one lane before publishers are paused
     * @param shardBytesMax bytes queued in all lanes of a shard before publishers are paused. At twice this, new
     *     clients are refused
     * @param unreadBytesMax QoS 0 bytes that a shard buffers for all its slow consumers together
     */
    public record BufferLimits(int laneCommandsMax, long laneBytesMax, long shardBytesMax, long unreadBytesMax) {}

    /**
     * Intervals of background maintenance.
     *
     * @param tickMillis how often a bucket's time advances
     * @param reconcileMillis how often the messages that buckets handed out are compared with those that arrived
     * @param stuckMillis how long a session may have deliverable messages without progress before it counts as stuck
     * @param lastSeen what buckets keep about clients' last connections
     */
    public record Maintenance(int tickMillis, int reconcileMillis, int stuckMillis, LastSeenSettings lastSeen) {
        public Maintenance(int tickMillis, int reconcileMillis, int stuckMillis) {
            this(tickMillis, reconcileMillis, stuckMillis, LastSeenSettings.DEFAULT);
        }
    }

    /**
     * The limits of a persistent session's queue.
     *
     * @param messagesMax the maximum number of messages
     * @param bytesMax the maximum number of bytes
     */
    public record QueueSettings(int messagesMax, long bytesMax) {
        /** Returns the limits by which retained messages are paced, so that a wildcard does not spill all of them. */
        public QueueSettings forRetained() {
            return new QueueSettings(
                    Math.min(messagesMax, BucketLimits.DEFAULT.queueMessagesMax()),
                    Math.min(bytesMax, BucketLimits.DEFAULT.queueBytesMax()));
        }
    }

    /** The defaults of a standalone node. */
    public static final NodeSettings SINGLE = new NodeSettings(
            MembershipSettings.SINGLE,
            new Batching(
                    /* lingerMicros= */ 4_000,
                    /* lazyLingerMicros= */ 30_000,
                    /* commandsMax= */ 64,
                    /* bytesMax= */ 256 << 10),
            new BufferLimits(
                    /* laneCommandsMax= */ 16_384,
                    /* laneBytesMax= */ 16L << 20,
                    /* shardBytesMax= */ 64L << 20,
                    /* unreadBytesMax= */ 64L << 20),
            new Maintenance(/* tickMillis= */ 500, /* reconcileMillis= */ 5_000, /* stuckMillis= */ 10_000),
            new QueueSettings(BucketLimits.DEFAULT.queueMessagesMax(), BucketLimits.DEFAULT.queueBytesMax()),
            SessionSettings.DEFAULT,
            SharedPolicies.ROUND_ROBIN,
            /* subscriptionBytesMax= */ Long.MAX_VALUE);

    /** Returns the defaults of a node in a cluster of this size. */
    public static NodeSettings clustered(int configuredMembers, int minimumMembers) {
        return SINGLE.with(MembershipSettings.clustered(configuredMembers, minimumMembers));
    }

    /** Returns a copy with other membership settings. */
    public NodeSettings with(MembershipSettings other) {
        return new NodeSettings(other, batching, waiting, maintenance, queue, session, shared, subscriptionBytesMax);
    }

    /** Returns a copy with other batching settings. */
    public NodeSettings with(Batching other) {
        return new NodeSettings(membership, other, waiting, maintenance, queue, session, shared, subscriptionBytesMax);
    }

    /** Returns a copy with other buffer limits. */
    public NodeSettings with(BufferLimits other) {
        return new NodeSettings(membership, batching, other, maintenance, queue, session, shared, subscriptionBytesMax);
    }

    /** Returns a copy with other maintenance intervals. */
    public NodeSettings with(Maintenance other) {
        return new NodeSettings(membership, batching, waiting, other, queue, session, shared, subscriptionBytesMax);
    }

    /** Returns a copy with other queue limits. */
    public NodeSettings with(QueueSettings other) {
        return new NodeSettings(
                membership, batching, waiting, maintenance, other, session, shared, subscriptionBytesMax);
    }

    /** Returns a copy with other connection limits. */
    public NodeSettings with(SharedPolicies other) {
        return new NodeSettings(
                membership, batching, waiting, maintenance, queue, session, other, subscriptionBytesMax);
    }

    public NodeSettings with(SessionSettings other) {
        return new NodeSettings(membership, batching, waiting, maintenance, queue, other, shared, subscriptionBytesMax);
    }

    /** Returns a copy with other linger times. */
    public NodeSettings withLingering(int urgentMicros, int lazyMicros) {
        return with(new Batching(urgentMicros, lazyMicros, batching.commandsMax, batching.bytesMax));
    }

    /** Returns a copy with another limit for the bytes queued in a shard's lanes. */
    public NodeSettings withWaitingBytesMax(long bytes) {
        return with(new BufferLimits(waiting.laneCommandsMax, waiting.laneBytesMax, bytes, waiting.unreadBytesMax));
    }

    /** Returns a copy with another limit for the bytes that a shard buffers for slow consumers. */
    public NodeSettings withUnreadBytesMax(long bytes) {
        return with(new BufferLimits(waiting.laneCommandsMax, waiting.laneBytesMax, waiting.shardBytesMax, bytes));
    }

    /** Returns a copy with another limit for the subscriptions of a shard's transient sessions. */
    public NodeSettings withSubscriptionBytesMax(long bytes) {
        return new NodeSettings(membership, batching, waiting, maintenance, queue, session, shared, bytes);
    }

    /** Returns a copy with this lease duration, renewed five times per duration. */
    public NodeSettings withLease(int millis) {
        return with(membership.withLease(millis));
    }

    /** Returns a copy with another stuck timeout, and a reconcile interval that is short enough for it. */
    public NodeSettings withStuckAfter(int millis) {
        int reconcileMillis = Math.max(1, Math.min(maintenance.reconcileMillis, millis / 2));
        return with(new Maintenance(maintenance.tickMillis, reconcileMillis, millis, maintenance.lastSeen));
    }

    /** Returns a copy with other settings for the records of clients' last connections. */
    public NodeSettings with(LastSeenSettings other) {
        return with(
                new Maintenance(maintenance.tickMillis, maintenance.reconcileMillis, maintenance.stuckMillis, other));
    }
}
