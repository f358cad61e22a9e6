package io.covey.broker.delivery;

import io.covey.protocol.Message;
import java.util.IdentityHashMap;

/**
 * Limits the memory that a shard uses to buffer QoS 0 messages, and large messages of transient sessions, for slow
 * consumers. A message counts once, however many clients it waits for. Confined to the shard's event loop.
 */
public final class UnreadMemoryBudget {
    private final long bytesMax;
    /** The reference count of each message. */
    private IdentityHashMap<Message, Integer> clients = new IdentityHashMap<>(0);

    private long bytes;

    public UnreadMemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds a reference to a message. Returns false if it exceeds the budget. */
    public boolean hold(Message message) {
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

    /** Releases a reference to a message. */
    public void releaseMemory(Message message) {
        if (clients.merge(message, -1, (before, less) -> before == 1 ? null : before + less) == null) {
            bytes -= message.sizeBytes();
            if (clients.isEmpty()) {
                clients = new IdentityHashMap<>(0); // releases the table that a burst has grown
            }
        }
    }
}
