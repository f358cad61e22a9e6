package io.covey.bucket.tenant;

/** How a message of a publisher that serves many tenants reaches its receivers (ADR 0040). The ordinals are stored. */
public enum DeferralPath {
    /** It is fanned out. */
    DIRECT,
    /** An earlier attempt was direct, and deferral has begun since. It is deferred for the queues that lack it. */
    RESUMED,
    /** It passes the deferred queue. */
    DEFERRED,
    /** Another attempt has completed. */
    FINISHED
}
