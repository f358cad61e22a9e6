package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * The limits of a bucket and of each session in it. The owner replicates its limits with each batch
 * ({@code ReplicationStep}), so all replicas make the same decisions even if nodes are configured differently.
 *
 * @param queueMessagesMax maximum messages in one session's queue
 * @param queueBytesMax maximum bytes in one session's queue
 * @param queueOverflow the policy for a message that does not fit into a session's queue
 * @param bucketBytesMax maximum estimated size of the bucket. Above it, messages are rejected; 25 % above it, sessions
 *     and subscriptions are rejected too
 * @param sessionsMax maximum sessions in the bucket, including transient ones. New client ids are rejected at the limit
 * @param retainedMessagesMax maximum retained messages in the bucket. New topics are rejected at the limit
 * @param retainedBytesMax maximum bytes of retained messages in the bucket
 * @param prefetchMin the minimum number of messages that a connection prefetches beyond its Receive Maximum, so that
 *     it can send the next message as soon as the client acknowledges one
 * @param exhaustedShares the bits of each {@link MemoryShare} that must not grow
 * @param audienceMin the number of subscriptions to a filter from which its offline sessions share a broadcast log
 */
public record BucketLimits(
        int queueMessagesMax,
        long queueBytesMax,
        QueueOverflow queueOverflow,
        long bucketBytesMax,
        int sessionsMax,
        int retainedMessagesMax,
        long retainedBytesMax,
        int prefetchMin,
        int exhaustedShares,
        int audienceMin) {
    /** The default {@link #audienceMin}. A log has the fixed size of about this many queue entries. */
    public static final int AUDIENCE_MIN = 16;

    /** The defaults: 100,000 messages and 64 MiB per session, 64 MiB per bucket, and a prefetch of 128 messages. */
    public static final BucketLimits DEFAULT = builder().build();

    /** The {@link #queueMessagesMax} of a queue without a limit. Its length must fit an int. */
    private static final int UNLIMITED_MESSAGES = 2_000_000_000;

    /** The {@link #queueBytesMax} of a queue without a limit. */
    private static final long UNLIMITED_BYTES = 1L << 50;

    /** One less than the number of Packet Identifiers, so that one is always free for the next message. */
    private static final int WINDOW_MAX = 65_534;

    /** The position of {@link #exhaustedShares} in the byte of the overflow policy. */
    private static final int SHARES_SHIFT = 4;

    /** The bit in the byte of the overflow policy that announces an {@link #audienceMin} other than the default. */
    private static final int WITH_AUDIENCE_MIN = 8;

    /**
     * Creates limits that drop the newest message of a full queue, and allow unlimited sessions and retained messages.
     */
    public BucketLimits(int queueMessagesMax, long queueBytesMax, long bucketBytesMax, int prefetchMin) {
        this(
                queueMessagesMax,
                queueBytesMax,
                QueueOverflow.DROP_NEWEST,
                bucketBytesMax,
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                Long.MAX_VALUE,
                prefetchMin,
                0,
                AUDIENCE_MIN);
    }

    /** Returns a copy with the given overflow policy. */
    public BucketLimits withQueueOverflow(QueueOverflow overflow) {
        return withQueues(queueMessagesMax, queueBytesMax, overflow);
    }

    /**
     * Returns a copy under which no queue overflows. A queue with {@link QueueLimits} of its own rejects publishes when
     * it is full.
     */
    public BucketLimits withoutDrops() {
        return withQueues(UNLIMITED_MESSAGES, UNLIMITED_BYTES, QueueOverflow.REFUSE);
    }

    /**
     * Returns the limits to which existing queues are cut. {@link QueueOverflow#REFUSE} promises to keep acknowledged
     * messages, so a longer queue only rejects publishes until it has shrunk.
     */
    public BucketLimits forTrimming() {
        return queueOverflow == QueueOverflow.REFUSE ? withoutDrops() : this;
    }

    /** Returns whether queues have a limit other than their own. */
    public boolean limitsQueues() {
        return queueMessagesMax < UNLIMITED_MESSAGES || queueBytesMax < UNLIMITED_BYTES;
    }

    /** Returns a copy with the given limits and overflow policy for queues. */
    public BucketLimits withQueues(int messagesMax, long bytesMax, QueueOverflow overflow) {
        return new Builder(this)
                .queueMessagesMax(messagesMax)
                .queueBytesMax(bytesMax)
                .queueOverflow(overflow)
                .build();
    }

    /** Returns a copy with the given limits for sessions and retained messages. */
    public BucketLimits withCounts(int sessions, int retainedMessages, long retainedBytes) {
        return new Builder(this)
                .sessionsMax(sessions)
                .retainedMessagesMax(retainedMessages)
                .retainedBytesMax(retainedBytes)
                .build();
    }

    /** Returns these limits with the given {@link #exhaustedShares}. */
    public BucketLimits withExhaustedShares(int bits) {
        return bits == exhaustedShares ? this : new Builder(this).build(bits, audienceMin);
    }

    /** Returns these limits with the given {@link #audienceMin}. */
    public BucketLimits withAudienceMin(int subscriptions) {
        return subscriptions == audienceMin ? this : new Builder(this).build(exhaustedShares, subscriptions);
    }

    /** Returns whether a share may grow. A small addition, such as a device's first subscriptions, is rejected last. */
    public boolean admits(MemoryShare share, boolean small) {
        return small ? exhaustedShares != MemoryShare.ALL_BITS : !isExhausted(share);
    }

    public boolean isExhausted(MemoryShare share) {
        return (exhaustedShares & share.bit()) != 0;
    }

    /** Returns these limits with a larger {@link #bucketBytesMax}. */
    public BucketLimits withExtraBucketBytes(long extra) {
        return new Builder(this).bucketBytesMax(bucketBytesMax + extra).build();
    }

    /** Returns these limits raised by what the administrative records use, so that clients keep their full quotas. */
    public BucketLimits raisedBy(int records, long bytes) {
        return withExtraBucketBytes(Math.min(bytes, Long.MAX_VALUE - bucketBytesMax))
                .withCounts(
                        sessionsMax,
                        retainedMessagesMax + Math.min(records, Integer.MAX_VALUE - retainedMessagesMax),
                        retainedBytesMax + Math.min(bytes, Long.MAX_VALUE - retainedBytesMax));
    }

    /** Returns whether a queue of the given size can take one more entry of {@code entryBytes}. */
    public boolean queueAdmits(int messages, long bytes, long entryBytes) {
        return queueHolds(messages + 1L, bytes + entryBytes);
    }

    /** Returns whether a queue of the given size is within the limits. */
    public boolean queueHolds(long messages, long bytes) {
        return messages <= queueMessagesMax && bytes <= queueBytesMax;
    }

    /**
     * Returns the delivery window of a connection with this Receive Maximum: the in-flight messages plus about as many
     * prefetched ones.
     */
    public int window(int receiveMaximum) {
        return Math.min(WINDOW_MAX, receiveMaximum + Math.max(receiveMaximum, prefetchMin));
    }

    public void write(ByteWriter out) {
        out.varInt(queueMessagesMax)
                .varLong(queueBytesMax)
                .u8(queueOverflow.ordinal()
                        | (audienceMin == AUDIENCE_MIN ? 0 : WITH_AUDIENCE_MIN)
                        | exhaustedShares << SHARES_SHIFT);
        out.varLong(bucketBytesMax).varInt(sessionsMax).varInt(retainedMessagesMax);
        out.varLong(retainedBytesMax).varInt(prefetchMin);
        if (audienceMin != AUDIENCE_MIN) {
            out.varInt(audienceMin);
        }
    }

    public static BucketLimits read(ByteReader in) {
        int messagesMax = in.varInt();
        long bytesMax = in.varLong();
        int bits = in.u8();
        return new BucketLimits(
                messagesMax,
                bytesMax,
                QueueOverflow.of(bits & WITH_AUDIENCE_MIN - 1),
                in.varLong(),
                in.varInt(),
                in.varInt(),
                in.varLong(),
                in.varInt(),
                bits >>> SHARES_SHIFT,
                (bits & WITH_AUDIENCE_MIN) == 0 ? AUDIENCE_MIN : in.varInt());
    }

    /** Returns a builder with the values of {@link #DEFAULT}. */
    public static Builder builder() {
        return new Builder();
    }

    /** Sets the components by name. */
    public static final class Builder {
        private int queueMessagesMax = 100_000;
        private long queueBytesMax = 64L << 20;
        private QueueOverflow queueOverflow = QueueOverflow.DROP_NEWEST;
        private long bucketBytesMax = 64L << 20;
        private int sessionsMax = Integer.MAX_VALUE;
        private int retainedMessagesMax = Integer.MAX_VALUE;
        private long retainedBytesMax = Long.MAX_VALUE;
        private int prefetchMin = 128;
        private int exhaustedShares;
        private int audienceMin = AUDIENCE_MIN;

        private Builder() {}

        private Builder(BucketLimits from) {
            queueMessagesMax = from.queueMessagesMax;
            queueBytesMax = from.queueBytesMax;
            queueOverflow = from.queueOverflow;
            bucketBytesMax = from.bucketBytesMax;
            sessionsMax = from.sessionsMax;
            retainedMessagesMax = from.retainedMessagesMax;
            retainedBytesMax = from.retainedBytesMax;
            prefetchMin = from.prefetchMin;
            exhaustedShares = from.exhaustedShares;
            audienceMin = from.audienceMin;
        }

        public Builder queueMessagesMax(int value) {
            queueMessagesMax = value;
            return this;
        }

        public Builder queueBytesMax(long value) {
            queueBytesMax = value;
            return this;
        }

        public Builder queueOverflow(QueueOverflow value) {
            queueOverflow = value;
            return this;
        }

        public Builder bucketBytesMax(long value) {
            bucketBytesMax = value;
            return this;
        }

        public Builder sessionsMax(int value) {
            sessionsMax = value;
            return this;
        }

        public Builder retainedMessagesMax(int value) {
            retainedMessagesMax = value;
            return this;
        }

        public Builder retainedBytesMax(long value) {
            retainedBytesMax = value;
            return this;
        }

        public Builder prefetchMin(int value) {
            prefetchMin = value;
            return this;
        }

        public BucketLimits build() {
            return build(exhaustedShares, audienceMin);
        }

        private BucketLimits build(int shares, int audience) {
            return new BucketLimits(
                    queueMessagesMax,
                    queueBytesMax,
                    queueOverflow,
                    bucketBytesMax,
                    sessionsMax,
                    retainedMessagesMax,
                    retainedBytesMax,
                    prefetchMin,
                    shares,
                    audience);
        }
    }
}
