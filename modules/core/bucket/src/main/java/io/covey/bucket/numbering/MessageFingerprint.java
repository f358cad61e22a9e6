package io.covey.bucket.numbering;

import io.covey.protocol.Message;

/** Identifies a waiting message, which has no sequence number yet. */
public final class MessageFingerprint {
    private static final long FNV_START = 0xCBF2_9CE4_8422_2325L;
    private static final long FNV_FACTOR = 0x100_0000_01B3L;

    private MessageFingerprint() {}

    /** Hashes the publish time, topic and payload. */
    public static long of(Message message) {
        long hash = (FNV_START ^ message.publishedAtMillis()) * FNV_FACTOR;
        hash = (hash ^ message.topic().hashCode()) * FNV_FACTOR;
        for (byte each : message.payload()) {
            hash = (hash ^ each & 0xFF) * FNV_FACTOR;
        }
        return hash;
    }
}
