package io.covey.benchmarks.client;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the few packets that the driver sends, for MQTT 3.1.1 (version 4) and 5.0 (version 5). It is deliberately
 * independent of the broker's codec, so that a bug there cannot be masked by the same bug here.
 */
public final class WireFormat {

    static final int CONNECT = 1;
    static final int CONNACK = 2;
    static final int PUBLISH = 3;
    public static final int PUBACK = 4;
    public static final int PUBREC = 5;
    public static final int PUBREL = 6;
    public static final int PUBCOMP = 7;
    static final int SUBSCRIBE = 8;
    static final int SUBACK = 9;
    static final int PINGREQ = 12;
    public static final int PINGRESP = 13;
    static final int DISCONNECT = 14;

    /** The size of each acknowledgement that {@link #writeAck} writes. */
    public static final int ACK_BYTES = 4;

    private static final int SESSION_EXPIRY_INTERVAL = 0x11;
    private static final int WILL_DELAY_INTERVAL = 0x18;
    private static final int RECEIVE_MAXIMUM = 0x21;
    private static final int RETAINED_QOS_1_WILL = 0x2C;
    private static final int QOS_2_WILL = 0x14;

    /** Long enough for any run, yet short enough that a leftover session expires. */
    private static final int SESSION_EXPIRY_SECONDS = 3_600;

    private WireFormat() {}

    /**
     * Encodes a CONNECT.
     *
     * @param clean Clean Session, or Clean Start in version 5
     * @param kept whether the session outlives the connection; in 3.1.1 it does unless {@code clean} is set
     */
    public static byte[] connect(String clientId, boolean clean, boolean kept, int keepAliveSeconds, int version) {
        return connect(clientId, clean, kept, keepAliveSeconds, version, 65_535, null, 0);
    }

    static byte[] connect(
            String clientId,
            boolean clean,
            boolean kept,
            int keepAliveSeconds,
            int version,
            int receiveMaximum,
            @Nullable String willTopic,
            int willDelaySeconds) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        writeString(body, "MQTT");
        body.write(version);
        body.write((clean ? 2 : 0) | (willTopic == null ? 0 : RETAINED_QOS_1_WILL));
        writeShort(body, keepAliveSeconds);
        if (version == 5) {
            body.write(kept ? 8 : 3);
            if (kept) {
                body.write(SESSION_EXPIRY_INTERVAL);
                writeShort(body, SESSION_EXPIRY_SECONDS >>> 16);
                writeShort(body, SESSION_EXPIRY_SECONDS);
            }
            body.write(RECEIVE_MAXIMUM);
            writeShort(body, receiveMaximum);
        }
        writeString(body, clientId);
        if (willTopic != null) {
            if (version == 5) {
                writeWillProperties(body, willDelaySeconds);
            }
            writeString(body, willTopic);
            writeString(body, "offline");
        }
        return packet(CONNECT << 4, body);
    }

    /** Encodes an MQTT 5 CONNECT that resumes a persistent session, with a will at QoS 2 and without a delay. */
    public static byte[] connectWithWill(String clientId, int keepAliveSeconds, String willTopic, byte[] will) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        writeString(body, "MQTT");
        body.write(5);
        body.write(QOS_2_WILL);
        writeShort(body, keepAliveSeconds);
        body.write(5);
        body.write(SESSION_EXPIRY_INTERVAL);
        writeShort(body, SESSION_EXPIRY_SECONDS >>> 16);
        writeShort(body, SESSION_EXPIRY_SECONDS);
        writeString(body, clientId);
        writeWillProperties(body, 0);
        writeString(body, willTopic);
        writeShort(body, will.length);
        body.writeBytes(will);
        return packet(CONNECT << 4, body);
    }

    private static void writeWillProperties(ByteArrayOutputStream out, int delaySeconds) {
        out.write(delaySeconds == 0 ? 0 : 5);
        if (delaySeconds > 0) {
            out.write(WILL_DELAY_INTERVAL);
            writeShort(out, delaySeconds >>> 16);
            writeShort(out, delaySeconds);
        }
    }

    public static byte[] subscribe(int packetId, String filter, int qos, int version) {
        return subscribe(packetId, List.of(filter), qos, version);
    }

    public static byte[] subscribe(int packetId, List<String> filters, int qos, int version) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        writeShort(body, packetId);
        if (version == 5) {
            body.write(0);
        }
        for (String filter : filters) {
            writeString(body, filter);
            body.write(qos);
        }
        return packet(SUBSCRIBE << 4 | 2, body);
    }

    public static byte[] pingReq() {
        return new byte[] {(byte) (PINGREQ << 4), 0};
    }

    static byte[] disconnect() {
        return new byte[] {(byte) (DISCONNECT << 4), 0};
    }

    /** Writes PUBACK, PUBREC, PUBREL or PUBCOMP with reason code 0, which is encoded identically in both versions. */
    public static void writeAck(ByteBuffer out, int type, int packetId) {
        int flags = type == PUBREL ? 2 : 0;
        out.putInt((type << 4 | flags) << 24 | 2 << 16 | packetId);
    }

    /** Encodes a PUBLISH up to and including its topic. */
    public static byte[] publishHead(String topic, int qos, int payloadBytes, int version) {
        byte[] name = topic.getBytes(StandardCharsets.UTF_8);
        int remaining = 2 + name.length + (qos > 0 ? 2 : 0) + (version == 5 ? 1 : 0) + payloadBytes;
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        head.write(PUBLISH << 4 | qos << 1);
        writeVariableInt(head, remaining);
        writeShort(head, name.length);
        head.writeBytes(name);
        return head.toByteArray();
    }

    private static byte[] packet(int firstByte, ByteArrayOutputStream body) {
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        packet.write(firstByte);
        writeVariableInt(packet, body.size());
        packet.writeBytes(body.toByteArray());
        return packet.toByteArray();
    }

    private static void writeString(ByteArrayOutputStream out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        writeShort(out, bytes.length);
        out.writeBytes(bytes);
    }

    private static void writeShort(ByteArrayOutputStream out, int value) {
        out.write(value >>> 8);
        out.write(value);
    }

    private static void writeVariableInt(ByteArrayOutputStream out, int value) {
        int rest = value;
        while (rest > 127) {
            out.write(rest & 127 | 128);
            rest >>>= 7;
        }
        out.write(rest);
    }
}
