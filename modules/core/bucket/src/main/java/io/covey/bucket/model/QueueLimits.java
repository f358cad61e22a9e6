package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;

/**
 * Per-session overrides of the bucket's queue limits. Used by bridges, whose queue may have to buffer messages for
 * days.
 *
 * @param messagesMax maximum messages in the queue, or 0 for {@link BucketLimits#queueMessagesMax}
 * @param bytesMax maximum bytes in the queue, or 0 for {@link BucketLimits#queueBytesMax}
 * @param secondsMax the maximum time a message may stay queued, or 0 to use only the message's own expiry
 */
public record QueueLimits(int messagesMax, long bytesMax, long secondsMax) {
    /** No overrides: the bucket's limits apply. */
    public static final QueueLimits BUCKET_DEFAULTS = new QueueLimits(0, 0, 0);

    /** No limits. No client or bridge can have these values, so they mark a session as one of the {@code SinkQueues}. */
    public static final QueueLimits SINK = new QueueLimits(Integer.MAX_VALUE, Long.MAX_VALUE, 0);

    private static final long MILLIS_PER_SECOND = 1_000;

    public QueueLimits {
        if (messagesMax < 0 || bytesMax < 0 || secondsMax < 0) {
            throw new IllegalArgumentException("queue limits must not be negative");
        }
    }

    public int messagesMax(BucketLimits bucket) {
        return messagesMax == 0 ? bucket.queueMessagesMax() : messagesMax;
    }

    public long bytesMax(BucketLimits bucket) {
        return bytesMax == 0 ? bucket.queueBytesMax() : bytesMax;
    }

    /** Returns the time at which a queued message expires. */
    public long expiresAtMillis(Message message) {
        return expiresAtMillis(message.publishedAtMillis(), message.expiresAtMillis());
    }

    public long expiresAtMillis(long publishedAtMillis, long ownExpiryMillis) {
        return secondsMax == 0
                ? ownExpiryMillis
                : Math.min(ownExpiryMillis, publishedAtMillis + secondsMax * MILLIS_PER_SECOND);
    }

    public void write(ByteWriter out) {
        out.varInt(messagesMax).varLong(bytesMax).varLong(secondsMax);
    }

    public static QueueLimits read(ByteReader in) {
        return new QueueLimits(in.varInt(), in.varLong(), in.varLong());
    }
}
