package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import org.jspecify.annotations.Nullable;

/** The limit by which a bucket refused something. Metrics use these names as a label. The order of the constants is part of the written form. */
public enum QuotaReason {
    /** A matching session's queue, where {@link QueueOverflow#REFUSE} is the rule. */
    QUEUE,
    /** {@link BucketLimits#bucketBytesMax}. */
    BUCKET,
    /** The memory for buckets on the owner's node. */
    NODE,
    /** {@link BucketLimits#retainedMessagesMax}. */
    RETAINED_MESSAGES,
    /** {@link BucketLimits#retainedBytesMax}. */
    RETAINED_BYTES,
    /** {@link BucketLimits#sessionsMax}. */
    SESSIONS,
    /** The disk of the publisher's node, which refuses the publish before it asks a bucket. */
    STORAGE;

    private static final QuotaReason[] ALL = values();

    /** Writes a shortage, or that there is none. */
    static void write(@Nullable QuotaReason shortage, ByteWriter out) {
        out.u8(shortage == null ? 0 : 1 + shortage.ordinal());
    }

    static @Nullable QuotaReason read(ByteReader in) {
        int written = in.u8();
        return written == 0 ? null : ALL[written - 1];
    }
}
