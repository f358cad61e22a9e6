package io.covey.connection.spi;

/** An event that a connection reports for metrics and logging. */
public enum ConnectionEvent {
    /** CONNACK with success was sent. */
    CONNECTED,
    /** The CONNECT was refused. */
    CONNECT_REFUSED,
    /** The connection was closed. */
    DISCONNECTED,
    /** The client violated the protocol. */
    VIOLATION,
    /** A PUBLISH or Will was rejected. */
    PUBLISH_REFUSED,
    /** A QoS 1 or 2 PUBLISH exceeded the client's rate limit and was rejected with a reason code. */
    RATE_REFUSED,
    /** A QoS 0 PUBLISH exceeded the client's rate limit and was dropped silently. */
    RATE_DROPPED,
    /**
     * A subscription was rejected because a quota was exceeded, the client is not authorized, or the filter is invalid.
     */
    SUBSCRIPTION_REFUSED,
    /**
     * A client connected with Clean Start 0 but no Session Expiry Interval, so its session ends with the connection.
     */
    SESSION_WITHOUT_EXPIRY
}
