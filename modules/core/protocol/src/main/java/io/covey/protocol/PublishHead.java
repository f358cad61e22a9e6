package io.covey.protocol;

import java.nio.charset.StandardCharsets;

/**
 * The encoded bytes of a PUBLISH before its payload: fixed header, Topic Name, Packet Identifier and properties.
 *
 * <p>All receivers of a message share one head. The sender copies it for each receiver and patches the fields that
 * differ: the flags in byte 0, the Packet Identifier at {@link #packetIdOffset} and the Message Expiry Interval at
 * {@link #expiryOffset}.
 *
 * @param bytes must not be modified
 * @param packetIdOffset the offset of the two-byte Packet Identifier, or -1 at QoS 0
 * @param expiryOffset the offset of the four-byte Message Expiry Interval, or -1 if there is none
 * @param v5 whether the head is for MQTT 5.0
 */
public record PublishHead(byte[] bytes, int packetIdOffset, int expiryOffset, boolean v5) {
    private static final int TOPIC_ALIAS_SIZE = 3;
    private static final int EXPIRY_SIZE = 5;

    /**
     * Encodes the head of a PUBLISH with QoS 0, RETAIN 0, DUP 0 in byte 0.
     *
     * @param withPacketId whether to reserve space for a Packet Identifier (QoS 1 and 2)
     * @param topicAlias 0 for none; a positive alias is sent with the Topic Name, and the absolute value of a negative
     *     one instead of the Topic Name
     * @param subscriptionIds the Subscription Identifiers of the receiver's matching subscriptions, in any order
     * @throws IllegalArgumentException if the packet would be longer than MQTT can express
     */
    public static PublishHead encode(
            Message message, ProtocolVersion version, boolean withPacketId, int topicAlias, int[] subscriptionIds) {
        boolean v5 = version.isV5();
        boolean expires = v5 && message.expiresAtMillis() != Message.NEVER;
        int propertyBytes = v5 ? propertyBytes(message, expires, topicAlias, subscriptionIds) : 0;
        byte[] topic = (v5 && topicAlias < 0 ? "" : message.topic()).getBytes(StandardCharsets.UTF_8);
        int bodyBytes = 2
                + topic.length
                + (withPacketId ? 2 : 0)
                + (v5 ? ByteWriter.varIntSize(propertyBytes) + propertyBytes : 0);
        int remainingLength = RemainingLength.check((long) bodyBytes + message.payload().length);

        ByteWriter out = new ByteWriter(1 + ByteWriter.varIntSize(remainingLength) + bodyBytes);
        out.u8(PacketType.PUBLISH.value() << 4).varInt(remainingLength).mqttBinary(topic);
        int packetIdOffset = withPacketId ? out.size() : -1;
        if (withPacketId) {
            out.u16(0);
        }
        int expiryOffset = -1;
        if (v5) {
            out.varInt(propertyBytes);
            if (expires) {
                out.u8(Property.MESSAGE_EXPIRY_INTERVAL.id());
                expiryOffset = out.size();
                out.i32(0);
            }
            writeConnectionProperties(topicAlias, subscriptionIds, out);
            PropertyCodec.writeEntries(message.properties(), out); // [MQTT-3.3.2-17] [MQTT-3.3.2-18]
        }
        assert out.size() == out.array().length : "computed PUBLISH header size differs from the encoded size";
        return new PublishHead(out.array(), packetIdOffset, expiryOffset, v5);
    }

    private static int propertyBytes(Message message, boolean expires, int topicAlias, int[] subscriptionIds) {
        int size = PropertyCodec.size(message.properties());
        size += (expires ? EXPIRY_SIZE : 0) + (topicAlias != 0 ? TOPIC_ALIAS_SIZE : 0);
        for (int id : subscriptionIds) {
            size += 1 + ByteWriter.varIntSize(id);
        }
        return size;
    }

    private static void writeConnectionProperties(int topicAlias, int[] subscriptionIds, ByteWriter out) {
        if (topicAlias != 0) {
            out.u8(Property.TOPIC_ALIAS.id()).u16(Math.abs(topicAlias));
        }
        for (int id : subscriptionIds) {
            out.u8(Property.SUBSCRIPTION_IDENTIFIER.id()).varInt(id); // [MQTT-3.3.4-3] [MQTT-3.3.4-4]
        }
    }
}
