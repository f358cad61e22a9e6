package io.covey.bucket;

import io.covey.bucket.group.GroupInspector;

/**
 * The contents and drop counters of one bucket replica, for metrics.
 *
 * @param outbox the number of outbox entries
 * @param bytes the estimated size of the whole bucket
 * @param delayed the number of delayed messages that have not entered the outbox
 */
public record BucketStatistics(
        SessionCounts sessions,
        SubscriptionCounts subscriptions,
        QueueTotals queues,
        RetainedTotals retained,
        DropCounts losses,
        int outbox,
        long bytes,
        int delayed,
        GroupInspector.Totals groups) {
    /** Creates the statistics of a bucket without delayed messages and groups. */
    public BucketStatistics(
            SessionCounts sessions,
            SubscriptionCounts subscriptions,
            QueueTotals queues,
            RetainedTotals retained,
            DropCounts losses,
            int outbox,
            long bytes) {
        this(sessions, subscriptions, queues, retained, losses, outbox, bytes, 0, GroupInspector.Totals.NONE);
    }

    /** The statistics of an empty bucket. */
    public static final BucketStatistics NONE = new BucketStatistics(
            new SessionCounts(0, 0, 0),
            new SubscriptionCounts(0, 0),
            new QueueTotals(0, 0),
            new RetainedTotals(0, 0),
            new DropCounts(0, 0, 0, 0, 0, 0, 0),
            0,
            0);

    /**
     * Counts of sessions, both persistent and transient, without the queues of sinks.
     *
     * @param connected sessions with a connection
     * @param expired sessions that have expired since this replica was created
     */
    public record SessionCounts(int all, int connected, long expired) {
        SessionCounts plus(SessionCounts other) {
            return new SessionCounts(all + other.all, connected + other.connected, expired + other.expired);
        }
    }

    /** Subscription counts of persistent sessions. Shared Subscriptions are counted only in {@code shared}. */
    public record SubscriptionCounts(int plain, int shared) {
        SubscriptionCounts plus(SubscriptionCounts other) {
            return new SubscriptionCounts(plain + other.plain, shared + other.shared);
        }
    }

    /**
     * Messages in all queues. A message that several queues share counts in each of them.
     *
     * @param withheld the messages among them that wait until the ACL allows them
     */
    public record QueueTotals(long messages, long bytes, long withheld) {
        /** Creates the totals of queues without withheld messages. */
        public QueueTotals(long messages, long bytes) {
            this(messages, bytes, 0);
        }

        QueueTotals plus(QueueTotals other) {
            return new QueueTotals(messages + other.messages, bytes + other.bytes, withheld + other.withheld);
        }
    }

    public record RetainedTotals(int messages, long bytes) {
        RetainedTotals plus(RetainedTotals other) {
            return new RetainedTotals(messages + other.messages, bytes + other.bytes);
        }
    }

    /**
     * Counts of drops and rejections since the bucket was created.
     *
     * @param byQueueLimit messages dropped because a queue was full
     * @param byExpiry messages that expired in a queue
     * @param wills wills and other outbox effects dropped because the outbox was full
     * @param refusals publishes, retained messages, sessions and subscriptions rejected by a quota
     * @param lastConnections the records of clients without a session that were evicted before their time
     * @param reservedIds the reservations of client ids that were evicted
     * @param forgottenOrigins publishers of unfinished QoS 2 messages whose deduplication records were evicted to free
     *     memory
     */
    public record DropCounts(
            long byQueueLimit,
            long byExpiry,
            long wills,
            long refusals,
            long forgottenOrigins,
            long lastConnections,
            long reservedIds) {
        DropCounts plus(DropCounts other) {
            return new DropCounts(
                    byQueueLimit + other.byQueueLimit,
                    byExpiry + other.byExpiry,
                    wills + other.wills,
                    refusals + other.refusals,
                    forgottenOrigins + other.forgottenOrigins,
                    lastConnections + other.lastConnections,
                    reservedIds + other.reservedIds);
        }
    }

    /** Returns the sum of these statistics and {@code other}. */
    public BucketStatistics plus(BucketStatistics other) {
        return new BucketStatistics(
                sessions.plus(other.sessions),
                subscriptions.plus(other.subscriptions),
                queues.plus(other.queues),
                retained.plus(other.retained),
                losses.plus(other.losses),
                outbox + other.outbox,
                bytes + other.bytes,
                delayed + other.delayed,
                groups.plus(other.groups));
    }
}
