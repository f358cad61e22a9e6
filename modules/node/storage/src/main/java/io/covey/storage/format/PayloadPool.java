package io.covey.storage.format;

import io.covey.protocol.ByteReader;
import io.covey.protocol.PayloadReader;
import io.covey.storage.LogFormat;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Interns large payloads, so that the process holds one array for a payload however many partitions, nodes or files it
 * is decoded from. References are weak: the pool keeps no payload alive. There is one pool per process, like the heap
 * that it saves. Thread-safe.
 */
public final class PayloadPool {
    private static final Map<Long, Entry> BY_CONTENT = new HashMap<>();
    private static final ReferenceQueue<byte[]> COLLECTED = new ReferenceQueue<>();

    /**
     * The arrays that {@link #register} has seen, so that it computes each checksum once. Arrays are compared by
     * identity.
     */
    @SuppressWarnings("UndefinedEquals") // arrays are compared by identity
    private static final Map<byte[], Boolean> REGISTERED = new WeakHashMap<>();

    private PayloadPool() {}

    private static final class Entry extends WeakReference<byte[]> {
        private final long key;

        Entry(long key, byte[] payload) {
            super(payload, COLLECTED);
            this.key = key;
        }
    }

    /** Returns a decoder of large payloads that interns them. */
    public static PayloadReader payloadReader() {
        return new PayloadReader(PayloadPool::intern);
    }

    /** Returns a reader of these bytes that interns large payloads. */
    public static ByteReader reader(byte[] bytes) {
        return new ByteReader(bytes).with(payloadReader());
    }

    /** Adds a payload that a client has sent, so that copies from other nodes resolve to it. */
    public static void register(byte[] payload) {
        synchronized (BY_CONTENT) {
            if (REGISTERED.put(payload, true) != null) {
                return;
            }
        }
        long key = key(payload);
        synchronized (BY_CONTENT) {
            if (find(key) == null) {
                BY_CONTENT.put(key, new Entry(key, payload));
            }
        }
    }

    /**
     * Returns the pooled payload with this {@link #key(byte[])}, or null. Different payloads can have the same key, so
     * the caller must verify it.
     */
    public static byte @Nullable [] candidate(long key) {
        synchronized (BY_CONTENT) {
            return find(key);
        }
    }

    /** Returns the length in the upper half and the CRC32C in the lower half. */
    public static long key(byte[] payload) {
        return key(payload, 0, payload.length);
    }

    public static byte[] intern(byte[] source, int from, int to) {
        long key = key(source, from, to);
        byte[] known;
        synchronized (BY_CONTENT) {
            known = find(key);
            if (known == null) {
                // Copied under the lock: otherwise threads that decode the same payload concurrently would each keep a
                // copy.
                byte[] copy = Arrays.copyOfRange(source, from, to);
                BY_CONTENT.put(key, new Entry(key, copy));
                return copy;
            }
        }
        // On a checksum collision, the payload is simply not shared.
        return Arrays.equals(known, 0, known.length, source, from, to) ? known : Arrays.copyOfRange(source, from, to);
    }

    private static long key(byte[] source, int from, int to) {
        return (long) (to - from) << 32 | LogFormat.crc(source, from, to - from) & 0xFFFF_FFFFL;
    }

    private static byte @Nullable [] find(long key) {
        for (Object gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            BY_CONTENT.remove(((Entry) gone).key, gone);
        }
        Entry entry = BY_CONTENT.get(key);
        return entry == null ? null : entry.get();
    }
}
