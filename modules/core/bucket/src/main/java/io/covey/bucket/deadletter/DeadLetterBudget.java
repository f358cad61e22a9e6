package io.covey.bucket.deadletter;

/** Decides the limits of the dead letters that shards store. A queue rejects letters from that size. Thread-safe. */
public interface DeadLetterBudget {
    /** Applies to a node that nothing measures. It keeps invalid and denied messages, and no backlogs. */
    DeadLetterBudget UNMEASURED = new DeadLetterBudget() {};

    /**
     * Counts an invalid message, and returns the limit for its letter.
     *
     * @param publisher the message's tenant, or its client id if it has none
     */
    default long limitForInvalid(String publisher, long bytes) {
        return Long.MAX_VALUE;
    }

    /**
     * Returns the current share of one user for its denied publishes.
     *
     * @param tenant the user's tenant, or the empty string
     * @param quotaBytes that tenant's quota of queued bytes, or {@link Long#MAX_VALUE}
     */
    default long limitForDenied(String tenant, long quotaBytes) {
        return Long.MAX_VALUE;
    }

    /** Returns whether an interrupted or rejected job, or a message of a group whose last member has left, becomes a dead letter, or is dropped. */
    default boolean keepsBacklog(String filter) {
        return false;
    }
}
