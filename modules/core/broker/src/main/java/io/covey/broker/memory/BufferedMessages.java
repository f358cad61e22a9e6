package io.covey.broker.memory;

import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Measures the messages that a shard's connections buffer. Each counts once, however many clients it waits for. */
final class BufferedMessages {
    /** A queue's entry, its slot and its delivery. */
    private static final int REFERENCE_BYTES = 64;

    /** The slot in {@link #references}, and the parts of a message that its own estimate omits. */
    private static final int MESSAGE_BYTES = 48;

    /**
     * A message up to this size enters {@link #references} only with two successive receivers. Others count it in full.
     */
    private static final int SMALL_BYTES_MAX = 512;

    private static final int KEPT_TABLE_MAX = 4_096;

    private final long unreadBytesMax;
    private final ToLongFunction<byte[]> heapBytes;

    /** The reference count of each message, or of its payload if that is large, since several messages can share one. */
    private IdentityHashMap<Object, Integer> references = new IdentityHashMap<>();

    /** The latest small message, while it has one reference. A second receiver follows the first immediately. */
    private @Nullable Message latest;

    private boolean grown;
    private long unreadBytes;

    BufferedMessages(long unreadBytesMax, ToLongFunction<byte[]> heapBytes) {
        this.unreadBytesMax = unreadBytesMax;
        this.heapBytes = heapBytes;
    }

    /** Returns whether a message is within the operator's ceiling for QoS 0 messages and large messages. */
    boolean admits(Message message) {
        return !hasCeiling(message)
                || unreadBytes + message.sizeBytes() <= unreadBytesMax
                || references.containsKey(key(message))
                // On a node with many shards, one large message can exceed a shard's share of the ceiling.
                || (unreadBytes == 0 && Message.isLarge(message.payload()));
    }

    /** Adds a reference, and returns the bytes that it adds. */
    @SuppressWarnings("ReferenceEquality")
    long add(Message message) {
        if (message == latest) {
            latest = null;
            references.put(message, 2);
            grown |= references.size() > KEPT_TABLE_MAX;
            return REFERENCE_BYTES;
        }
        if (isUnshared(message)) {
            latest = message;
            return unsharedBytes(message);
        }
        Integer before = references.put(key(message), 1);
        if (before != null) {
            references.put(key(message), before + 1);
            return REFERENCE_BYTES;
        }
        grown |= references.size() > KEPT_TABLE_MAX;
        return count(message, 1);
    }

    /** Removes a reference, and returns the bytes that it frees. */
    long remove(Message message) {
        latest = null;
        if (isUnshared(message)) {
            return unsharedBytes(message);
        }
        int before = Objects.requireNonNull(references.remove(key(message)), "the message is not held");
        if (before > 1) {
            references.put(key(message), before - 1);
            return REFERENCE_BYTES;
        }
        if (grown && references.isEmpty()) {
            references = new IdentityHashMap<>(); // releases the table that a burst has grown
            grown = false;
        }
        return count(message, -1);
    }

    private boolean isUnshared(Message message) {
        return message.sizeBytes() <= SMALL_BYTES_MAX
                && message.qos() != QoS.AT_MOST_ONCE
                && (references.isEmpty() || !references.containsKey(message));
    }

    private long count(Message message, int by) {
        byte[] payload = message.payload();
        boolean large = Message.isLarge(payload);
        long size = large ? payload.length : message.sizeBytes();
        unreadBytes += hasCeiling(message) ? by * size : 0;
        return (large ? heapBytes.applyAsLong(payload) : size) + MESSAGE_BYTES + REFERENCE_BYTES;
    }

    private static boolean hasCeiling(Message message) {
        return message.qos() == QoS.AT_MOST_ONCE || Message.isLarge(message.payload());
    }

    private static Object key(Message message) {
        return Message.isLarge(message.payload()) ? message.payload() : message;
    }

    /** Returns the size of a small message that only one client buffers. */
    static long unsharedBytes(Message message) {
        return (long) message.sizeBytes() + MESSAGE_BYTES + REFERENCE_BYTES;
    }
}
