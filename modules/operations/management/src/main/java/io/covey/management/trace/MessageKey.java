package io.covey.management.trace;

import io.covey.protocol.Message;

/**
 * Computes a hash by which traces correlate a message across nodes, since messages carry no id. Messages with the same
 * topic, payload and publish time (in milliseconds) get the same hash.
 */
final class MessageKey {
    /** Only this many bytes at each end of the payload are hashed, so the cost is independent of the payload size. */
    private static final int SAMPLE_BYTES = 64;

    private static final long PRIME = 0x9E37_79B9_7F4A_7C15L;

    private MessageKey() {}

    static long of(Message message) {
        byte[] payload = message.payload();
        int sample = Math.min(SAMPLE_BYTES, payload.length);
        int first = 1;
        int last = 1;
        for (int i = 0; i < sample; i++) {
            first = 31 * first + payload[i];
            last = 31 * last + payload[payload.length - 1 - i];
        }
        long key = mix(message.publishedAtMillis());
        key = mix(key ^ message.topic().hashCode());
        key = mix(key ^ payload.length);
        key = mix(key ^ ((long) first << Integer.SIZE | last & 0xFFFF_FFFFL));
        return key == 0 ? 1 : key;
    }

    private static long mix(long value) {
        long mixed = (value + PRIME) * PRIME;
        mixed ^= mixed >>> 32;
        mixed *= PRIME;
        return mixed ^ mixed >>> 29;
    }
}
