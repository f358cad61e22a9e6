package io.covey.bridge;

/** What happens to one bridge, for metrics. Called on the bridge's loop. */
public interface BridgeEvents {
    /** Why a bridge has not copied a message. */
    enum Drop {
        /** No rule is about its topic. */
        NO_RULE,
        /** It has passed this cluster already. */
        LOOP,
        /** The remote broker sent it once for each of several overlapping subscriptions, and this is not the first copy. */
        DUPLICATE,
        /** The broker that should have got it has refused it for good. */
        REFUSED,
        /** The remote broker repeatedly closed the connection, or did not acknowledge, when it was sent. */
        UNACKNOWLEDGED,
        /** The remote broker takes no packet of this size. */
        TOO_LARGE,
        /** Its topic or properties would not be valid MQTT on the other side. */
        INVALID,
        /** It expired while the remote broker was rejecting or not reading. */
        EXPIRED,
        /** It was of QoS 0, and the remote broker reads too slowly. */
        SLOW
    }

    /** The bridge is connected to its remote broker from now on, or is not any more. */
    void connected(boolean now);

    /** The receiving broker has acknowledged a message, or a QoS 0 message was sent to it. */
    void copied(boolean out);

    /** A message was not copied. */
    void dropped(boolean out, Drop reason);

    /** The remote broker has rejected a message temporarily, and the bridge will retry it. */
    void retried();

    /** Reports the size of the dead-letter queue, or 0 when this node stops running the bridge. */
    void deadLetters(int messages);
}
