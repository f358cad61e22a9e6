package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Bounds of a bucket and of each session in it. The owner sends its own limits to the backups with each batch ({@link ReplicationStep}), so that all replicas
 * decide alike even if nodes are configured differently.
 *
 * @param queueMessagesMax messages in one session's queue
 * @param queueBytesMax bytes in one session's queue
 * @param queueOverflow what happens to a message that a session's queue has no room for
 * @param bucketBytesMax estimated bytes of the whole bucket. Beyond them the bucket refuses messages, and beyond a quarter more also sessions and
 *     subscriptions
 * @param sessionsMax sessions in the bucket, transient ones included. Beyond them the bucket refuses new client ids
 * @param retainedMessagesMax retained messages in the bucket. Beyond them the bucket refuses messages for new topics
 * @param retainedBytesMax bytes of retained messages in the bucket. Beyond them the bucket refuses messages that need more bytes
 * @param handedAheadMin how many messages at least a connection gets in advance, beyond its Receive Maximum: so it can send the next message as
 *     soon as the client acknowledges one
 */
public record BucketLimits(
        int queueMessagesMax,
        long queueBytesMax,
        QueueOverflow queueOverflow,
        long bucketBytesMax,
        int sessionsMax,
        int retainedMessagesMax,
        long retainedBytesMax,
        int handedAheadMin) {
    /** The defaults: 100,000 messages and 64 MiB per session, 64 MiB per bucket, 128 handed ahead. */
    public static final BucketLimits DEFAULT = new BucketLimits(100_000, 64L << 20, 64L << 20, 128);

    /** One less than there are Packet Identifiers, so that one is free for the next message. */
    private static final int WINDOW_MAX = 65_534;

    /** Limits that drop a message for which a queue has no room, and bound neither sessions nor retained messages. */
    public BucketLimits(int queueMessagesMax, long queueBytesMax, long bucketBytesMax, int handedAheadMin) {
        this(
                queueMessagesMax,
                queueBytesMax,
                QueueOverflow.DROP_NEWEST,
                bucketBytesMax,
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                Long.MAX_VALUE,
                handedAheadMin);
    }

    /** These limits with another rule for full queues. */
    public BucketLimits withQueueOverflow(QueueOverflow overflow) {
        return new BucketLimits(
                queueMessagesMax,
                queueBytesMax,
                overflow,
                bucketBytesMax,
                sessionsMax,
                retainedMessagesMax,
                retainedBytesMax,
                handedAheadMin);
    }

    /** These limits with other bounds for sessions and retained messages. */
    public BucketLimits withCounts(int sessions, int retainedMessages, long retainedBytes) {
        return new BucketLimits(
                queueMessagesMax,
                queueBytesMax,
                queueOverflow,
                bucketBytesMax,
                sessions,
                retainedMessages,
                retainedBytes,
                handedAheadMin);
    }

    /** Returns these limits with a larger {@link #bucketBytesMax}. */
    BucketLimits withExtraBucketBytes(long extra) {
        return new BucketLimits(
                queueMessagesMax,
                queueBytesMax,
                queueOverflow,
                bucketBytesMax + extra,
                sessionsMax,
                retainedMessagesMax,
                retainedBytesMax,
                handedAheadMin);
    }

    /** Whether a queue with this many messages and bytes has room for one more entry of {@code entryBytes}. */
    boolean queueAdmits(int messages, long bytes, long entryBytes) {
        return messages < queueMessagesMax && bytes + entryBytes <= queueBytesMax;
    }

    /** How many messages a connection with this Receive Maximum may hold: those in flight, and about as many in advance. */
    int window(int receiveMaximum) {
        return Math.min(WINDOW_MAX, receiveMaximum + Math.max(receiveMaximum, handedAheadMin));
    }

    void write(ByteWriter out) {
        out.varInt(queueMessagesMax).varLong(queueBytesMax).u8(queueOverflow.ordinal());
        out.varLong(bucketBytesMax).varInt(sessionsMax).varInt(retainedMessagesMax);
        out.varLong(retainedBytesMax).varInt(handedAheadMin);
    }

    static BucketLimits read(ByteReader in) {
        return new BucketLimits(
                in.varInt(),
                in.varLong(),
                QueueOverflow.of(in.u8()),
                in.varLong(),
                in.varInt(),
                in.varInt(),
                in.varLong(),
                in.varInt());
    }
}
