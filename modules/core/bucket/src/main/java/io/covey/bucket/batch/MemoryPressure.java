package io.covey.bucket.batch;

/**
 * The memory pressure level of the owner node, which determines what its buckets accept. The ordinals are serialized,
 * so do not reorder the constants.
 */
public enum MemoryPressure {
    /** No memory pressure: everything is accepted. */
    ALL,
    /** New messages are rejected. Sessions and subscriptions are accepted, so that clients can drain their queues. */
    SESSIONS,
    /** Memory is exhausted. Buckets accept only commands that free memory. */
    NOTHING,
    /**
     * Memory is nearly full. Everything is accepted, but new messages evict those of offline sessions
     * ({@code Format14Eviction}). Only format 14 and earlier have this level.
     */
    TIGHT,
    /**
     * Memory is full. Sessions and subscriptions are accepted; a new message is accepted only if as many bytes can be
     * evicted from offline sessions. Only format 14 and earlier have this level.
     */
    EXCHANGE;

    private static final MemoryPressure[] VALUES = values();

    /** Returns whether new messages evict messages of offline sessions at this level. */
    public boolean evicts() {
        return this == TIGHT || this == EXCHANGE;
    }

    public static MemoryPressure of(int ordinal) {
        return VALUES[ordinal];
    }
}
