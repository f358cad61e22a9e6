package io.covey.bridge;

import io.covey.protocol.ConnAck;
import io.covey.protocol.Connect;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One way to begin a conversation with a remote broker. The bridge tries them in order until the remote broker takes one.
 *
 * @param bridgeBit whether the protocol level has the private bit 0x80, by which brokers before MQTT 5.0 keep RETAIN towards a bridge and do not send it
 *     its own messages
 */
record ConnectVariant(ProtocolVersion version, boolean bridgeBit) {
    /** The ways that the operator allows, the best first. */
    static List<ConnectVariant> all(@Nullable ProtocolVersion wanted) {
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

    /** Whether the remote broker refuses this way, and perhaps not the next one. */
    boolean isRefusedBy(ConnAck answer) {
        return answer.reason() == ReasonCode.UNSUPPORTED_PROTOCOL_VERSION;
    }

    /** Whether the bridge can ask for the RETAIN flag as it was published, and for none of its own messages. */
    boolean asksAsBridge() {
        return version.isV5() || bridgeBit;
    }

    Connect connect(BridgeSettings.Session session, int receiveMaximum, int packetBytesMax) {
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
                session.keepAliveSeconds(),
                properties,
                session.clientId(),
                null,
                session.userName().isEmpty() ? null : session.userName(),
                password);
    }

    @Override
    public String toString() {
        String name =
                switch (version) {
                    case V3_1 -> "MQTT 3.1";
                    case V3_1_1 -> "MQTT 3.1.1";
                    case V5 -> "MQTT 5.0";
                };
        return name + (bridgeBit ? " with the bridge bit" : "");
    }
}
