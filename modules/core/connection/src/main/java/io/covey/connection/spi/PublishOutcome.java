package io.covey.connection.spi;

/** What became of a client's PUBLISH packet. Each has exactly one outcome. Used as a metric label. */
public enum PublishOutcome {
    /** It was passed to a subscriber, a group or a sink, or stored as a delayed message. */
    ROUTED,
    /** It was accepted, and retained if requested, but nothing subscribes to it. */
    UNMATCHED,
    /** The protocol, the ACL, a validation or a limit rejected it. */
    REJECTED,
    /** It repeated a QoS 2 message that the connection already had. */
    DROPPED_DUPLICATE,
    /** It returned through a loop of bridges. */
    DROPPED_BRIDGE_LOOP,
    /** The server refused or closed its connection before processing it. */
    DROPPED_CONNECTION_CLOSED,
    /** The node lost its lease or stopped before it was complete. Some subscribers may have it. */
    DROPPED_NODE_UNAVAILABLE
}
