package io.covey.bridge.settings;

import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A protocol variant for connecting to a remote broker. The bridge tries the variants in order until one is accepted.
 *
 * @param bridgeBit whether the protocol level has the non-standard bit 0x80, which makes pre-5.0 brokers preserve
 *     RETAIN and not echo the bridge's own messages
 */
public record ConnectVariant(ProtocolVersion version, boolean bridgeBit) {
    /** Returns the variants for the configured protocol version, in order of preference. */
    public static List<ConnectVariant> all(@Nullable ProtocolVersion wanted) {
        if (wanted == null) {
            return List.of(
                    new ConnectVariant(ProtocolVersion.V5, false),
                    new ConnectVariant(ProtocolVersion.V3_1_1, true),
                    new ConnectVariant(ProtocolVersion.V3_1_1, false));
        }
        return wanted.isV5()
                ? List.of(new ConnectVariant(wanted, false))
                : List.of(new ConnectVariant(wanted, true), new ConnectVariant(wanted, false));
    }

    /** Returns whether the CONNACK refuses only this variant, so that the next one may succeed. */
    public boolean isRefusedBy(ConnAck answer) {
        return answer.reason() == ReasonCode.UNSUPPORTED_PROTOCOL_VERSION;
    }

    /** Returns whether this variant provides Retain As Published and No Local semantics. */
    public boolean asksAsBridge() {
        return version.isV5() || bridgeBit;
    }

    public Connect connect(
            BridgeSettings.Session session, Connect.@Nullable Will will, int receiveMaximum, int packetBytesMax) {
        return connect(session, will, receiveMaximum, packetBytesMax, session.keepAliveSeconds());
    }

    /** Builds a CONNECT with another Keep Alive than the configured one. */
    public Connect connect(
            BridgeSettings.Session session,
            Connect.@Nullable Will will,
            int receiveMaximum,
            int packetBytesMax,
            int keepAliveSeconds) {
        byte[] password = session.password().get();
        Properties properties = version.isV5()
                ? Properties.builder()
                        .add(Property.SESSION_EXPIRY_INTERVAL, session.expirySeconds())
                        .add(Property.RECEIVE_MAXIMUM, receiveMaximum)
                        .add(Property.MAXIMUM_PACKET_SIZE, packetBytesMax)
                        .build()
                : Properties.EMPTY;
        return new Connect(
                version,
                bridgeBit,
                session.cleanStart(),
                keepAliveSeconds,
                properties,
                session.clientId(),
                will,
                session.userName().isEmpty() ? null : session.userName(),
                password);
    }

    @Override
    public String toString() {
        String name = switch (version) {
            case V3_1 -> "MQTT 3.1";
            case V3_1_1 -> "MQTT 3.1.1";
            case V5 -> "MQTT 5.0";
        };
        return name + (bridgeBit ? " with the bridge bit" : "");
    }
}
