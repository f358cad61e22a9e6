package io.covey.access;

import io.covey.protocol.QoS;

/** The client operations that rules control. Each is one bit of an int, so that a rule can cover several. */
final class Operation {
    private static final int PUBLISH_BITS = 6;
    private static final int SUBSCRIBE_BITS = 3;

    /** Receiving a message through a subscription. */
    static final int RECEIVE = 1 << PUBLISH_BITS + SUBSCRIBE_BITS;

    /** Publishing with any QoS, retained or not. */
    static final int PUBLISH = (1 << PUBLISH_BITS) - 1;

    /** Subscribing with any QoS. */
    static final int SUBSCRIBE = (1 << SUBSCRIBE_BITS) - 1 << PUBLISH_BITS;

    static final int ALL = PUBLISH | SUBSCRIBE | RECEIVE;

    private Operation() {}

    static int publish(QoS qos, boolean retain) {
        return 1 << 2 * qos.ordinal() + (retain ? 1 : 0);
    }

    static int subscribe(QoS qos) {
        return 1 << PUBLISH_BITS + qos.ordinal();
    }

    /**
     * Restricts a set of operations to a QoS range. RECEIVE is kept, because the QoS was already checked on subscribe.
     */
    static int ofQos(int operations, int qosMin, int qosMax) {
        int kept = RECEIVE;
        for (QoS qos : QoS.values()) {
            if (qos.ordinal() >= qosMin && qos.ordinal() <= qosMax) {
                kept |= publish(qos, false) | publish(qos, true) | subscribe(qos);
            }
        }
        return operations & kept;
    }

    /** Removes the publish operations with the opposite RETAIN flag from a set. */
    static int ofRetain(int operations, boolean retain) {
        int others = 0;
        for (QoS qos : QoS.values()) {
            others |= publish(qos, !retain);
        }
        return operations & ~others;
    }
}
