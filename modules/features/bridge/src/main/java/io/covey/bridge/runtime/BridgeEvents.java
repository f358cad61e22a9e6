package io.covey.bridge.runtime;

/** Receives the events of one bridge, for metrics. Called on the bridge's event loop. */
public interface BridgeEvents {
    /** Why a bridge did not forward a message. */
    enum Drop {
        /** No topic rule matches the message. */
        NO_RULE,
        /** The message has already passed through this cluster. */
        LOOP,
        /** The message is a duplicate that the remote broker sent because subscriptions overlap. */
        DUPLICATE,
        /** The receiving broker rejected the message permanently. */
        REFUSED,
        /** Sending the message repeatedly caused a disconnect or an acknowledgement timeout. */
        UNACKNOWLEDGED,
        /** The message exceeds the remote broker's maximum packet size. */
        TOO_LARGE,
        /** The message's topic or properties would not be valid MQTT on the other side. */
        INVALID,
        /** The message expired while the remote broker was rejecting messages or not reading. */
        EXPIRED,
        /** The message had QoS 0, and the remote broker is a slow consumer. */
        SLOW
    }

    /** Reports that the bridge has connected to or disconnected from its remote broker. */
    void connected(boolean now);

    /** Reports a forwarded message: acknowledged by the receiving broker, or sent at QoS 0. */
    void copied(boolean out);

    /** Reports a message that was neither forwarded nor kept. */
    void dropped(boolean out, Drop reason);

    /** Reports an outgoing message that was moved to the dead-letter queue. */
    void deadLettered(Drop reason);

    /** Reports that the remote broker rejected a message temporarily, and that the bridge will retry it. */
    void retried();

    /**
     * Reports a message that overtook an earlier one of its topic.
     *
     * @param certain false if the bridge lacks the responses that would prove or rule out the reordering
     */
    void reordered(boolean out, boolean certain);

    /** Reports the size of the dead-letter queue, or 0 when this node stops running the bridge. */
    void deadLetters(int messages);
}
