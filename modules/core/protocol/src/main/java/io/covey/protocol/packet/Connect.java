package io.covey.protocol.packet;

import io.covey.protocol.PacketType;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A CONNECT packet.
 *
 * @param bridge whether the non-standard bridge bit (0x80) was set in the protocol level
 * @param cleanStart Clean Start, or Clean Session before MQTT 5.0
 * @param keepAliveSeconds 0 to 65535; 0 disables keep-alive
 * @param clientId the Client Identifier as sent, which may be empty
 * @param will the Will, or null
 * @param userName the User Name, or null
 * @param password the binary Password, or null; must not be modified
 */
public record Connect(
        ProtocolVersion version,
        boolean bridge,
        boolean cleanStart,
        int keepAliveSeconds,
        Properties properties,
        String clientId,
        @Nullable Will will,
        @Nullable String userName,
        byte @Nullable [] password)
        implements ControlPacket {
    @Override
    public PacketType type() {
        return PacketType.CONNECT;
    }

    /** Returns a copy with the given client id. */
    public Connect withClientId(String other) {
        return new Connect(version, bridge, cleanStart, keepAliveSeconds, properties, other, will, userName, password);
    }

    /** Returns a copy with the given user name and no password. */
    public Connect withUser(String other) {
        return new Connect(version, bridge, cleanStart, keepAliveSeconds, properties, clientId, will, other, null);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Connect that
                && version == that.version
                && bridge == that.bridge
                && cleanStart == that.cleanStart
                && keepAliveSeconds == that.keepAliveSeconds
                && properties.equals(that.properties)
                && clientId.equals(that.clientId)
                && Objects.equals(will, that.will)
                && Objects.equals(userName, that.userName)
                && Arrays.equals(password, that.password);
    }

    @Override
    public int hashCode() {
        return Objects.hash(
                version,
                bridge,
                cleanStart,
                keepAliveSeconds,
                properties,
                clientId,
                will,
                userName,
                Arrays.hashCode(password));
    }

    /** Omits the user name and password, so that they never appear in a log. */
    @Override
    public String toString() {
        return "Connect[" + version + (bridge ? ", bridge, " : ", ") + clientId
                + (cleanStart ? ", clean start" : "") + ", keep alive " + keepAliveSeconds + " s, " + will + ", "
                + properties + "]";
    }

    /**
     * The Will of a CONNECT.
     *
     * @param properties the Will Properties; Will Delay Interval among them
     * @param payload not to be modified
     */
    public record Will(String topic, byte[] payload, QoS qos, boolean retain, Properties properties) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Will that
                    && topic.equals(that.topic)
                    && Arrays.equals(payload, that.payload)
                    && qos == that.qos
                    && retain == that.retain
                    && properties.equals(that.properties);
        }

        @Override
        public int hashCode() {
            return Objects.hash(topic, Arrays.hashCode(payload), qos, retain, properties);
        }

        @Override
        public String toString() {
            return "Will[" + topic + ", " + payload.length + " bytes, " + qos + (retain ? ", retain, " : ", ")
                    + properties + "]";
        }
    }
}
