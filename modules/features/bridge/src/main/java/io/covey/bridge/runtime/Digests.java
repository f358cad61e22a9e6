package io.covey.bridge.runtime;

import io.covey.protocol.ByteReader;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Digests of payloads and topics. An instance reads the table of digests that earlier releases stored for a bridge; see
 * {@code SyncState}.
 */
public final class Digests {
    /** The digest of a retained message that does not exist. */
    public static final long NONE = 0;

    /** The number of chunks in which digests are stored, so that a change rewrites only a small chunk. */
    public static final int PARTS = 256;

    private static final long OFFSET = 0xCBF2_9CE4_8422_2325L;
    private static final long PRIME = 0x100_0000_01B3L;

    private final List<Map<Long, Long>> parts = new ArrayList<>();

    public Digests() {
        for (int i = 0; i < PARTS; i++) {
            parts.add(new HashMap<>(0));
        }
    }

    /** Returns the digest of a payload, or {@link #NONE} for an empty payload, which is a deletion. */
    public static long of(byte[] payload) {
        long digest = OFFSET;
        for (byte each : payload) {
            digest = (digest ^ each & 0xFF) * PRIME;
        }
        return payload.length == 0 ? NONE : digest == NONE ? 1 : digest;
    }

    /** Returns the digest of a retained message's payload, or {@link #NONE} if there is no message. */
    public static long of(@Nullable Message message) {
        return message == null ? NONE : of(message.payload());
    }

    /** Returns the combined digest of a topic and a payload. */
    public static long of(String topic, byte[] payload) {
        return key(topic) * PRIME ^ of(payload);
    }

    public static long key(String topic) {
        long key = OFFSET;
        for (int i = 0; i < topic.length(); i++) {
            key = (key ^ topic.charAt(i)) * PRIME;
        }
        return key;
    }

    public static int part(long key) {
        return (int) (key >>> 56);
    }

    public long get(String topic) {
        long key = key(topic);
        return parts.get(part(key)).getOrDefault(key, NONE);
    }

    /** Loads one stored chunk of digests. */
    public void decode(byte[] stored) {
        ByteReader in = new ByteReader(stored);
        for (int left = stored.length / (2 * Long.BYTES); left > 0; left--) {
            long key = in.i64();
            parts.get(part(key)).putIfAbsent(key, in.i64());
        }
    }
}
