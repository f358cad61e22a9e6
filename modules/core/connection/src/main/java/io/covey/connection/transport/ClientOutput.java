package io.covey.connection.transport;

import io.covey.connection.settings.ConnectionParameters;
import io.covey.connection.spi.PacketOutput;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.PublishHead;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.topic.Namespace;
import java.util.function.Function;

/** Sends packets to one client, and enforces its Maximum Packet Size [MQTT-3.1.2-24]. */
public final class ClientOutput {
    private static final int PROPERTY_BYTES_PER_SUBSCRIPTION_ID_MAX = 5;
    private static final int LENGTH_GROWTH_BYTES_MAX = 6;

    private final PacketOutput output;
    private final ConnectionParameters parameters;
    private boolean muted;

    public ClientOutput(PacketOutput output, ConnectionParameters parameters) {
        this.output = output;
        this.parameters = parameters;
    }

    /** Discards all further output, because the network connection is closed. */
    public void mute() {
        muted = true;
    }

    /** Sends a CONNACK or AUTH, or returns false if it exceeds the client's Maximum Packet Size. */
    public boolean sendIfItFits(ControlPacket packet) {
        if (parameters.maximumPacketBytes() != ConnectionParameters.NO_PACKET_LIMIT
                && encodedBytes(packet) > parameters.maximumPacketBytes()) {
            return false;
        }
        send(packet);
        return true;
    }

    /** Sends a small packet without a size check. Any client that accepted the CONNACK can accept it. */
    public void send(ControlPacket packet) {
        if (!muted) {
            output.send(packet);
        }
    }

    /**
     * Sends a SUBACK or UNSUBACK.
     *
     * @throws ProtocolViolation if it exceeds the client's Maximum Packet Size, since there is no smaller valid
     *     response
     */
    public void sendAck(ControlPacket packet, int reasons) {
        // One byte of type, up to four of Remaining Length, Packet Identifier, no properties and the reasons.
        if (1 + 4 + 2 + 1 + reasons > parameters.maximumPacketBytes()
                && encodedBytes(packet) > parameters.maximumPacketBytes()) {
            throw new ProtocolViolation(
                    ReasonCode.PACKET_TOO_LARGE,
                    "MQTT-3.1.2-24",
                    "acknowledgement exceeds the client's Maximum Packet Size");
        }
        send(packet);
    }

    /** Sends a DISCONNECT to an MQTT 5.0 client. Does nothing for MQTT 3, in which servers cannot send DISCONNECT. */
    public void sendDisconnect(ReasonCode reason, String reasonString) {
        if (!parameters.isV5()) {
            return;
        }
        send(withReasonString(reasonString, properties -> new Disconnect(reason, properties))); // [MQTT-3.14.2-3]
    }

    /**
     * Builds an MQTT 5.0 packet with a Reason String. Omits it if the client has not requested problem information
     * [MQTT-3.1.2-29], or if the packet would exceed the client's Maximum Packet Size.
     */
    public <P extends ControlPacket> P withReasonString(String reasonString, Function<Properties, P> packet) {
        if (parameters.problemInformation() && !reasonString.isEmpty()) {
            P explained = packet.apply(Properties.builder()
                    .add(Property.REASON_STRING, reasonString)
                    .build());
            if (encodedBytes(explained) <= parameters.maximumPacketBytes()) {
                return explained;
            }
        }
        return packet.apply(Properties.EMPTY);
    }

    /**
     * Redirects an MQTT 5.0 client with DISCONNECT 0x9C. Omits the Server Reference if the packet would exceed the
     * client's Maximum Packet Size.
     */
    public void sendRedirect(String reference) {
        Disconnect named = new Disconnect(ReasonCode.USE_ANOTHER_SERVER, reference(reference));
        if (encodedBytes(named) <= parameters.maximumPacketBytes()) { // [MQTT-3.1.2-24]
            send(named);
        } else {
            sendDisconnect(ReasonCode.USE_ANOTHER_SERVER, "");
        }
    }

    private int encodedBytes(ControlPacket packet) {
        ByteWriter out = new ByteWriter(128);
        PacketEncoder.encode(packet, parameters.version(), out);
        return out.size();
    }

    /**
     * Returns whether the PUBLISH for this delivery, plus {@code extraBytes}, fits the client's Maximum Packet Size.
     */
    public boolean fits(Delivery delivery, int extraBytes) {
        long max = parameters.maximumPacketBytes();
        if (max == ConnectionParameters.NO_PACKET_LIMIT) {
            return true;
        }
        Message message = visible(delivery.message());
        int[] subscriptionIds = delivery.subscriptionIds();
        boolean withPacketId = delivery.qos() != QoS.AT_MOST_ONCE;
        long plain = (long) message.head(parameters.version(), withPacketId).bytes().length + message.payload().length;
        long most = plain
                + (long) subscriptionIds.length * PROPERTY_BYTES_PER_SUBSCRIPTION_ID_MAX
                + extraBytes
                + LENGTH_GROWTH_BYTES_MAX;
        if (most <= max) {
            return true;
        }
        if (extraBytes > 0) {
            return false;
        }
        if (subscriptionIds.length == 0 || plain > max) {
            return plain <= max;
        }
        PublishHead exact = PublishHead.encode(message, parameters.version(), withPacketId, 0, subscriptionIds);
        return (long) exact.bytes().length + message.payload().length <= max;
    }

    /** Returns a message as this client gets it. */
    public Message visible(Message message) {
        return Namespace.isScoped(parameters.clientId()) ? Namespace.local(message) : message;
    }

    /** Sends a PUBLISH with its scoped topic, which the {@link PacketOutput} replaces for a tenant's client. */
    public void sendPublish(Delivery delivery, int packetId, boolean dup, int alias) {
        if (!muted) {
            output.sendPublish(delivery, packetId, dup, alias);
        }
    }

    /** Returns a property list with only the given Server Reference. */
    public static Properties reference(String reference) {
        return Properties.builder().add(Property.SERVER_REFERENCE, reference).build();
    }
}
