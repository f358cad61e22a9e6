package io.covey.benchmarks.cost;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Delivery;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.codec.PacketDecoder;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.packet.ControlPacket;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * An MQTT 3.1.1 client, and the node's codec for its connection. It writes its packets without Covey's encoder, so that
 * only the node's work counts.
 */
final class MeasuredClient implements ClientConnection {
    private static final ProtocolVersion VERSION = ProtocolVersion.V3_1_1;
    private static final int PAYLOAD_BYTES = 64;
    private static final int CONNACK = 0x20;
    private static final int PUBACK = 0x40;
    private static final int SUBACK = 0x90;

    private final VirtualLoop loop;
    private final ClientInput input;
    private final PacketDecoder decoder = new PacketDecoder(1 << 20);
    private final ByteWriter encoded = new ByteWriter(16);
    private int lastPacketId;

    /** The number of successful CONNACK, SUBACK and PUBACK packets that the client has received. */
    int acknowledgements;

    /** The number of messages that the client has received. */
    int deliveries;

    /** Opens a connection and sends CONNECT. */
    MeasuredClient(MeasuredNode server, String clientId, boolean persistent) {
        loop = server.loop;
        input = server.node.connect(0, this);
        ByteBuffer body = string(body(), "MQTT").put((byte) 4).put((byte) (persistent ? 0 : 2));
        write(0x10, string(body.putShort((short) 60), clientId));
    }

    void subscribe(String filter, int qos) {
        write(0x82, string(body().putShort((short) ++lastPacketId), filter).put((byte) qos));
    }

    void publish(String topic, int qos, boolean retain) {
        ByteBuffer body = string(body(), topic);
        if (qos > 0) {
            body.putShort((short) ++lastPacketId);
        }
        write(0x30 | (qos << 1) | (retain ? 1 : 0), body.put(new byte[PAYLOAD_BYTES]));
    }

    /** Returns a buffer for a packet whose Remaining Length takes one byte. */
    private static ByteBuffer body() {
        return ByteBuffer.allocate(127);
    }

    private static ByteBuffer string(ByteBuffer out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return out.putShort((short) bytes.length).put(bytes);
    }

    private void write(int firstByte, ByteBuffer body) {
        ByteBuffer packet = ByteBuffer.allocateDirect(2 + body.position());
        packet.put((byte) firstByte)
                .put((byte) body.position())
                .put(body.flip())
                .flip();
        loop.submit(() -> input.packet(Objects.requireNonNull(decoder.decode(packet))));
    }

    @Override
    public void send(ControlPacket packet) {
        PacketEncoder.encode(packet, VERSION, encoded.clear());
        byte[] bytes = encoded.array();
        boolean successful = switch (bytes[0] & 0xFF) {
            case CONNACK -> bytes[3] == 0;
            case SUBACK -> bytes[4] >= 0;
            case PUBACK -> true;
            default -> false;
        };
        if (!successful) {
            throw new AssertionError("unexpected packet: " + packet);
        }
        acknowledgements++;
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
        delivery.message().head(VERSION, packetId != 0);
        deliveries++;
        if (packetId != 0) {
            write(PUBACK, body().putShort((short) packetId));
        }
    }

    @Override
    public void reading(boolean on) {
        if (!on) {
            throw new AssertionError("unexpected back-pressure");
        }
    }

    @Override
    public void close() {
        throw new AssertionError("the node closed the connection");
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public String remoteAddress() {
        return "192.0.2.1:50000";
    }

    @Override
    public String listener() {
        return "tcp";
    }
}
