package io.covey.bucket.model;

import io.covey.bucket.replay.ReplayedFormat;

/**
 * The kinds of stored data that neither spill nor are evicted. A full node stops their growth before it rejects ordinary
 * messages. The ordinals are serialized, so do not reorder the constants.
 */
public enum MemoryShare {
    RETAINED,
    DELAYED,
    /** What a session has beyond {@link #SESSION_SUBSCRIPTION_BYTES}, and a bucket beyond {@link #BUCKET_GROUPS}. */
    SUBSCRIPTIONS,
    /** Sessions, and everything else that is not a queued message. Requires {@link ReplayedFormat#MEMORY_ACCOUNT}. */
    SESSIONS;

    /** So that a client that leaks subscriptions does not keep devices from subscribing. */
    public static final int SESSION_SUBSCRIPTION_BYTES = 4 << 10;

    /** The number of Shared Subscription groups that a bucket accepts whatever the share. */
    public static final int BUCKET_GROUPS = 256;

    static final int ALL_BITS = (1 << values().length) - 1;

    /** Returns the bit for {@link BucketLimits#exhaustedShares}. */
    public int bit() {
        return 1 << ordinal();
    }
}
