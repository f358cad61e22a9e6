package io.covey.bridge.runtime;

import io.covey.bridge.settings.BridgeSettings;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.ConnAck;

/**
 * The limits of one connection: the lower of what the remote broker announced in CONNACK and what is configured.
 *
 * @param receiveMaximum the maximum number of unacknowledged QoS 1 and 2 messages
 * @param qosMax the maximum QoS
 * @param retainAvailable whether the remote broker stores retained messages
 * @param retainSent whether the bridge sends the RETAIN flag
 * @param packetBytesMax the maximum packet size
 * @param keepAliveSeconds the Keep Alive; 0 for none
 */
public record RemoteLimits(
        ProtocolVersion version,
        int receiveMaximum,
        QoS qosMax,
        boolean retainAvailable,
        boolean retainSent,
        boolean wildcardsAvailable,
        boolean subscriptionIdsAvailable,
        long packetBytesMax,
        int keepAliveSeconds) {

    public static RemoteLimits of(ConnAck answer, ProtocolVersion version, BridgeSettings settings) {
        Properties properties = answer.properties(); // empty before MQTT 5.0
        BridgeSettings.Session session = settings.session();
        BridgeSettings.Limits limits = settings.limits();
        int ownMaximum = version.isV5() ? session.receiveMaximum() : session.unackedMax();
        boolean retainAvailable = properties.number(Property.RETAIN_AVAILABLE, 1) == 1;
        return new RemoteLimits(
                version,
                Math.min(ownMaximum, (int) properties.number(Property.RECEIVE_MAXIMUM, ownMaximum)),
                limits.qosMax().min(QoS.of((int) properties.number(Property.MAXIMUM_QOS, 2))),
                retainAvailable,
                retainAvailable && settings.retained().sent(),
                properties.number(Property.WILDCARD_SUBSCRIPTION_AVAILABLE, 1) == 1,
                version.isV5() && properties.number(Property.SUBSCRIPTION_IDENTIFIER_AVAILABLE, 1) == 1,
                Math.min(
                        limits.packetBytesMax() == 0 ? Long.MAX_VALUE : limits.packetBytesMax(),
                        properties.number(Property.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE)),
                (int) properties.number(Property.SERVER_KEEP_ALIVE, session.keepAliveSeconds())); // [MQTT-3.1.2-21]
    }

    public boolean isV5() {
        return version.isV5();
    }
}
