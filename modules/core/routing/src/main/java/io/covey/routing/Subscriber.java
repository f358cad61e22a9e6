package io.covey.routing;

/** A connected session with subscriptions. Compared by identity. */
public interface Subscriber {
    /** Returns the client id, which No Local subscriptions use to exclude the client's own publishes. */
    String clientId();

    /**
     * Returns whether the session outlives its connection, so that it gets QoS 1 and 2 through its bucket. Never
     * changes.
     */
    boolean persistent();
}
