package io.covey.bridge.relay;

import io.covey.protocol.ReasonCode;
import java.util.EnumSet;
import java.util.Set;

/** Classifies the reason codes with which a broker rejects a message or closes a connection. */
public final class Rejections {
    private static final Set<ReasonCode> PERMANENT = EnumSet.of(
            ReasonCode.NOT_AUTHORIZED,
            ReasonCode.TOPIC_NAME_INVALID,
            ReasonCode.PACKET_TOO_LARGE,
            ReasonCode.PAYLOAD_FORMAT_INVALID,
            ReasonCode.RETAIN_NOT_SUPPORTED,
            ReasonCode.QOS_NOT_SUPPORTED);

    /** The cause of a disconnect. */
    public enum DisconnectCause {
        /** A packet that the bridge has sent. */
        A_MESSAGE,
        /** Load, a restart, a takeover, the network or this cluster. */
        NOT_A_MESSAGE,
        /** The remote broker is known to have ended the connection or ignored a packet, but not why. */
        UNKNOWN,
        /** The connection was closed or reset without a DISCONNECT, by the remote broker or by the network. */
        CLOSED
    }

    private Rejections() {}

    /** Returns whether the same message would be rejected again. */
    static boolean isPermanent(ReasonCode reason) {
        return PERMANENT.contains(reason);
    }

    public static DisconnectCause ofDisconnect(ReasonCode reason) {
        return switch (reason) {
            // Not authorized may also mean that the bridge's credentials have expired.
            case NOT_AUTHORIZED,
                    SUCCESS,
                    UNSPECIFIED_ERROR,
                    MALFORMED_PACKET,
                    PROTOCOL_ERROR,
                    IMPLEMENTATION_SPECIFIC_ERROR,
                    TOPIC_FILTER_INVALID,
                    WILDCARD_SUBSCRIPTIONS_NOT_SUPPORTED,
                    SUBSCRIPTION_IDENTIFIERS_NOT_SUPPORTED -> DisconnectCause.UNKNOWN;
            default -> isPermanent(reason) ? DisconnectCause.A_MESSAGE : DisconnectCause.NOT_A_MESSAGE;
        };
    }
}
