package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The quota that caused a rejection. The names are metric label values. The ordinals are serialized, so do not reorder
 * the constants.
 */
public enum QuotaReason {
    /** A matching session's queue is full and the policy is {@link QueueOverflow#REFUSE}. */
    QUEUE,
    /** The bucket has reached {@link BucketLimits#bucketBytesMax}. */
    BUCKET,
    /** The owner node has reached its memory limit for buckets. */
    NODE,
    /** The bucket has reached {@link BucketLimits#retainedMessagesMax}. */
    RETAINED_MESSAGES,
    /** The bucket has reached {@link BucketLimits#retainedBytesMax}. */
    RETAINED_BYTES,
    /** The bucket has reached {@link BucketLimits#sessionsMax}. */
    SESSIONS,
    /** The publisher's node cannot write to its disk, and rejects the publish before it reaches a bucket. */
    STORAGE,
    /** The publisher's bucket has reached its limit for the number or the size of delayed messages. */
    DELAYED_MESSAGES,
    /** Unused. It keeps the ordinals of the later constants. */
    RETIRED,
    /** The tenant of the topic has reached a quota. */
    TENANT,
    /** The message needs a delivery receipt, and too many earlier ones wait for their consumers. */
    RECEIPTS,
    /** A matching queue is above its fair share of a nearly full disk or memory. No bucket returns this reason. */
    BACKLOG,
    /** The publisher has left a QoS 2 flow unfinished, and a nearly full table holds many of its later ones. */
    QOS2;

    private static final QuotaReason[] ALL = values();

    /** Serializes a reason, which may be null. */
    public static void write(@Nullable QuotaReason quotaReason, ByteWriter out) {
        out.u8(quotaReason == null ? 0 : 1 + quotaReason.ordinal());
    }

    public static @Nullable QuotaReason read(ByteReader in) {
        return of(in.u8());
    }

    /** Returns the reason for the byte that {@link #write} has written. */
    public static @Nullable QuotaReason of(int written) {
        return written == 0 ? null : ALL[written - 1];
    }
}
