package io.covey.broker;

import io.covey.protocol.Message;
import java.util.IdentityHashMap;

/**
 * Bounds the memory of QoS 0 messages, and of large messages of transient sessions, that wait until clients of a shard read on. A message counts once, however many clients it waits for. Owned by the
 * shard's loop.
 */
final class UnreadMemoryBudget {
    private final long bytesMax;
    /** For how many clients each message waits. */
    private IdentityHashMap<Message, Integer> clients = new IdentityHashMap<>(0);

    private long bytes;

    UnreadMemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The message waits for one more client; false when there is no room. */
    boolean hold(Message message) {
        if (!clients.containsKey(message)) {
            // On a node with many shards, one large message can exceed a shard's share of the limit.
            boolean first = bytes == 0 && Message.isLarge(message.payload());
            if (bytes + message.sizeBytes() > bytesMax && !first) {
                return false;
            }
            bytes += message.sizeBytes();
        }
        clients.merge(message, 1, Integer::sum);
        return true;
    }

    /** The message waits for one client less. */
    void letGo(Message message) {
        if (clients.merge(message, -1, (before, less) -> before == 1 ? null : before + less) == null) {
            bytes -= message.sizeBytes();
            if (clients.isEmpty()) {
                clients = new IdentityHashMap<>(0); // gives back what a burst has made it grow to
            }
        }
    }
}
