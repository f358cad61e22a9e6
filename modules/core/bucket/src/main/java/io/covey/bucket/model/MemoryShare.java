package io.covey.bucket.model;

/**
 * Data that neither spills nor is evicted, and so may take only a share of the memory. The shares add up to less than the
 * level at which a node rejects ordinary messages. The ordinals are serialized, so do not reorder the constants.
 */
public enum MemoryShare {
    RETAINED(2, 2),

    /** All delayed messages of a client are in one bucket, which also limits them itself. */
    DELAYED(8, 1),

    /** What a session has beyond {@link #SESSION_SUBSCRIPTION_BYTES}, and a bucket beyond {@link #BUCKET_GROUPS}. */
    SUBSCRIPTIONS(8, 4);

    /** So that a client that leaks subscriptions does not keep devices from subscribing. */
    public static final int SESSION_SUBSCRIPTION_BYTES = 4 << 10;

    /** The number of Shared Subscription groups that a bucket accepts whatever the share. */
    public static final int BUCKET_GROUPS = 256;

    private final int nodeDivisor;
    private final int bucketDivisor;

    MemoryShare(int nodeDivisor, int bucketDivisor) {
        this.nodeDivisor = nodeDivisor;
        this.bucketDivisor = bucketDivisor;
    }

    /** Returns the share of a node with this memory limit. */
    public long ofNode(long limit) {
        return limit / nodeDivisor;
    }

    /** Returns the share of a bucket with this limit. */
    public long ofBucket(long limit) {
        return limit / bucketDivisor;
    }

    /** Returns the bit for {@link BucketLimits#exhaustedShares}. */
    public int bit() {
        return 1 << ordinal();
    }
}
