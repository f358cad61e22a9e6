package io.covey.broker.waiting;

/** The wills of a client's earlier connections, which its publishes must not overtake [per-client ordering]. */
public interface PendingWills {
    /** Returns whether wills of the client's earlier connections are still pending. */
    boolean isComing(String clientId);

    /** Returns whether a full node or partition has rejected one of these wills, so that it may wait indefinitely. */
    boolean isRetrying(String clientId);

    /** Runs {@code next} when the client's pending wills are published. There must be at least one. */
    void precede(String clientId, Runnable next);
}
