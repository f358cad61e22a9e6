package io.covey.bucket;

/** What the memory of the owner's node has room for. The order of the constants is part of the written form. */
public enum NodeCapacity {
    /** The node has room for everything. */
    ALL,
    /** The node has room for sessions and subscriptions, so that clients can fetch their messages, but for no more messages. */
    SESSIONS,
    /** The node has room for nothing. Buckets accept only commands that free memory. */
    NOTHING,
    /** The node is nearly full. It accepts everything, but drops messages of absent clients for new ones ({@link OfflineQueueEviction}). */
    TIGHT,
    /** The node is full. It accepts sessions and subscriptions, and a new message only if it can drop as many bytes of absent clients' messages. */
    EXCHANGE;

    private static final NodeCapacity[] ALL_ROOMS = values();

    /** Whether buckets drop messages of absent clients for new ones. */
    boolean isExchanged() {
        return this == TIGHT || this == EXCHANGE;
    }

    static NodeCapacity of(int ordinal) {
        return ALL_ROOMS[ordinal];
    }
}
