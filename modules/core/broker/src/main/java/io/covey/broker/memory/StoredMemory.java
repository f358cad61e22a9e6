package io.covey.broker.memory;

/** The part of a {@link NodeAccount} that the node's replicas use. The defaults describe a node without any. Thread-safe. */
public interface StoredMemory {
    StoredMemory NONE = new StoredMemory() {};

    /** Returns the size of one kind in all replicas. */
    default long bytes(MemoryKind kind) {
        return 0;
    }

    /** Returns the part of such a size that is not held in place of missing nodes. */
    default long ownPart(long bytes) {
        return bytes;
    }

    /** Returns the ceiling for the state in the replicas, which is at most {@code mqtt.memory-limit}. */
    default long bytesMax() {
        return Long.MAX_VALUE;
    }

    /** Returns whether unacknowledged messages, which cannot spill, are about to make the node reject publishes. */
    default boolean isHeldByDeliveries() {
        return false;
    }

    /** Returns whether the operator prefers dropping data to rejecting publishers. */
    default boolean evicts() {
        return false;
    }

    /** Returns the heap that a large payload takes. */
    default long heapBytes(byte[] payload) {
        return payload.length;
    }
}
