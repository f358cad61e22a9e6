package io.covey.connection.handshake;

import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.transport.ClientOutput;
import io.covey.protocol.PacketType;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Auth;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import org.jspecify.annotations.Nullable;

/**
 * The state of one client's enhanced authentication [MQTT 5.0, 4.12]: which side sends the next AUTH packet, and with
 * which properties. Exists only if the CONNECT had an Authentication Method.
 *
 * <pre>
 * BROKER --Continue: AUTH 0x18 to the client--> CLIENT --AUTH 0x18--> BROKER
 * BROKER --Success: CONNACK, or AUTH 0x00--> DONE --AUTH 0x19, once connected--> BROKER
 * </pre>
 */
public final class AuthExchange {
    private enum NextSender {
        BROKER,
        CLIENT,
        DONE
    }

    private final String method;
    private NextSender nextSender = NextSender.BROKER;

    /** Authentication Data for the next AUTH or CONNACK. */
    private byte @Nullable [] lastData;

    private AuthExchange(String method) {
        this.method = method;
    }

    /** Returns a new exchange for a CONNECT, or null if it has no Authentication Method. */
    static @Nullable AuthExchange of(Connect connect) {
        String method = connect.properties().string(Property.AUTHENTICATION_METHOD);
        return method == null ? null : new AuthExchange(method);
    }

    /**
     * Handles a packet that arrives before CONNACK.
     *
     * @param authenticated whether the authentication has already succeeded
     * @throws ProtocolViolation unless the packet is the client's response to a challenge
     */
    public void beforeConnAck(ControlPacket packet, boolean authenticated, ConnectionEffects effects) {
        if (packet.type() != PacketType.AUTH || authenticated) {
            throw violation(
                    "MQTT-3.1.2-30",
                    "only the AUTH response to a challenge is allowed before CONNACK"); // [MQTT-3.1.2-30]
        }
        received((Auth) packet, effects);
    }

    /**
     * Passes the client's AUTH to the authenticator.
     *
     * @throws ProtocolViolation if its method differs from the CONNECT's, or no AUTH is expected
     */
    public void received(Auth packet, ConnectionEffects effects) {
        if (!method.equals(packet.properties().string(Property.AUTHENTICATION_METHOD))) {
            // [MQTT-4.12.0-5] [MQTT-4.12.1-1]
            throw violation("MQTT-4.12.0-5", "Authentication Method in AUTH differs from CONNECT");
        }
        NextSender expected =
                packet.reason() == ReasonCode.REAUTHENTICATE ? NextSender.DONE : NextSender.CLIENT; // [MQTT-4.12.0-3]
        if (nextSender != expected) {
            throw violation("4.12", "unexpected AUTH at this stage of the authentication");
        }
        nextSender = NextSender.BROKER;
        effects.continueAuthentication(packet);
    }

    /** Advances the exchange after the authenticator has returned Continue or Success. */
    void answered(AuthenticationStep step) {
        nextSender = step.reason() == ReasonCode.CONTINUE_AUTHENTICATION ? NextSender.CLIENT : NextSender.DONE;
        lastData = step.data();
    }

    /**
     * Sends the authenticator's result in an AUTH packet. Returns false if that exceeds the client's Maximum Packet
     * Size.
     */
    public boolean send(AuthenticationStep step, ClientOutput output) {
        answered(step);
        Properties.Builder properties = Properties.builder();
        addTo(properties);
        return output.sendIfItFits(new Auth(step.reason(), properties.build())); // [MQTT-4.12.0-2] [MQTT-3.15.2-1]
    }

    /** Adds the Authentication Method and the latest Authentication Data to an AUTH or CONNACK [MQTT-4.12.0-5]. */
    void addTo(Properties.Builder properties) {
        properties.add(Property.AUTHENTICATION_METHOD, method);
        byte[] data = lastData;
        if (data != null) {
            properties.add(Property.AUTHENTICATION_DATA, data);
        }
        lastData = null;
    }

    private static ProtocolViolation violation(String clause, String message) {
        return new ProtocolViolation(ReasonCode.PROTOCOL_ERROR, clause, message);
    }
}
