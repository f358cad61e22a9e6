package io.covey.routing;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.QoS;

/**
 * A subscription of a session.
 *
 * @param filter a valid Topic Filter; that of a Shared Subscription has its {@code $share/name/} prefix
 * @param qos the granted QoS
 * @param subscriptionId the Subscription Identifier, or 0 for none
 * @param separateCopy whether this subscription gets a copy of its own, instead of sharing one with the session's other
 *     matching subscriptions [MQTT-3.3.4-5]
 */
public record Subscription(
        String filter,
        QoS qos,
        boolean noLocal,
        boolean retainAsPublished,
        int retainHandling,
        int subscriptionId,
        boolean separateCopy) {
    private static final int SEPARATE_COPY = 0x40;

    /** Creates a subscription that shares its copy of a message with the session's other matching subscriptions. */
    public Subscription(
            String filter,
            QoS qos,
            boolean noLocal,
            boolean retainAsPublished,
            int retainHandling,
            int subscriptionId) {
        this(filter, qos, noLocal, retainAsPublished, retainHandling, subscriptionId, false);
    }

    /** Returns this subscription without {@link #separateCopy}. */
    public Subscription merging() {
        return new Subscription(filter, qos, noLocal, retainAsPublished, retainHandling, subscriptionId);
    }

    public void write(ByteWriter out) {
        out.string(filter)
                .u8(qos.value()
                        | (noLocal ? 4 : 0)
                        | (retainAsPublished ? 8 : 0)
                        | retainHandling << 4
                        | (separateCopy ? SEPARATE_COPY : 0))
                .varInt(subscriptionId);
    }

    public static Subscription read(ByteReader in) {
        String filter = in.string();
        int options = in.u8();
        return new Subscription(
                filter,
                QoS.of(options & 3),
                (options & 4) != 0,
                (options & 8) != 0,
                options >>> 4 & 3,
                in.varInt(),
                (options & SEPARATE_COPY) != 0);
    }
}
