package io.covey.bucket;

/**
 * What a replica of a bucket holds and has lost, for metrics.
 *
 * @param outbox entries of the outbox
 * @param bytes an estimate of the bytes that the whole bucket takes
 */
public record BucketStatistics(
        Sessions sessions,
        Subscriptions subscriptions,
        Queues queues,
        Retained retained,
        Losses losses,
        int outbox,
        long bytes) {
    /** The figures of an empty bucket. */
    public static final BucketStatistics NONE = new BucketStatistics(
            new Sessions(0, 0, 0),
            new Subscriptions(0, 0),
            new Queues(0, 0),
            new Retained(0, 0),
            new Losses(0, 0, 0, 0, 0),
            0,
            0);

    /**
     * Sessions, persistent and transient ones.
     *
     * @param connected how many of them have a connection
     * @param expired how many have expired since this replica was created
     */
    public record Sessions(int all, int connected, long expired) {
        Sessions plus(Sessions other) {
            return new Sessions(all + other.all, connected + other.connected, expired + other.expired);
        }
    }

    /** Subscriptions of persistent sessions. Shared Subscriptions count only as such. */
    public record Subscriptions(int plain, int shared) {
        Subscriptions plus(Subscriptions other) {
            return new Subscriptions(plain + other.plain, shared + other.shared);
        }
    }

    /** Messages in all queues. A message that several queues share counts in each of them. */
    public record Queues(long messages, long bytes) {
        Queues plus(Queues other) {
            return new Queues(messages + other.messages, bytes + other.bytes);
        }
    }

    public record Retained(int messages, long bytes) {
        Retained plus(Retained other) {
            return new Retained(messages + other.messages, bytes + other.bytes);
        }
    }

    /**
     * What was dropped or refused since the bucket began.
     *
     * @param byQueueLimit messages dropped because a queue was full
     * @param byExpiry messages that expired in a queue
     * @param wills wills and other effects dropped because the outbox was full
     * @param refusals publishes, retained messages, sessions and subscriptions refused for want of room
     * @param forgottenOrigins publishers of unfinished QoS 2 messages whose numbers were forgotten for want of room
     */
    public record Losses(long byQueueLimit, long byExpiry, long wills, long refusals, long forgottenOrigins) {
        Losses plus(Losses other) {
            return new Losses(
                    byQueueLimit + other.byQueueLimit,
                    byExpiry + other.byExpiry,
                    wills + other.wills,
                    refusals + other.refusals,
                    forgottenOrigins + other.forgottenOrigins);
        }
    }

    /** The sum of these figures and others. */
    public BucketStatistics plus(BucketStatistics other) {
        return new BucketStatistics(
                sessions.plus(other.sessions),
                subscriptions.plus(other.subscriptions),
                queues.plus(other.queues),
                retained.plus(other.retained),
                losses.plus(other.losses),
                outbox + other.outbox,
                bytes + other.bytes);
    }
}
