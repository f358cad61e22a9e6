package io.covey.wire.channel;

import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;

/**
 * Recognizes the last packet of a connection that closes for a temporary cause. By default it is not sent, which the
 * specification allows (3.1.4, 4.13): MQTT.js never reconnects after a refusing CONNACK, and libmosquitto leaves its
 * loop after that or a DISCONNECT. All libraries retry after a closed connection.
 */
final class TemporaryErrors {
    private TemporaryErrors() {}

    static boolean isOne(ControlPacket packet) {
        if (packet instanceof ConnAck connAck) {
            return isOne(connAck.reason(), connAck.properties());
        }
        return packet instanceof Disconnect disconnect && isOne(disconnect.reason(), disconnect.properties());
    }

    private static boolean isOne(ReasonCode reason, Properties properties) {
        return switch (reason) {
            case SERVER_UNAVAILABLE, SERVER_BUSY, SERVER_SHUTTING_DOWN -> true;
            case USE_ANOTHER_SERVER -> !properties.contains(Property.SERVER_REFERENCE); // the operator wants a redirect
            default -> false;
        };
    }
}
