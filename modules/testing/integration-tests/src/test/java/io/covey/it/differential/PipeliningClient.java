package io.covey.it.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.ByteWriter;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.codec.ServerPacketDecoder;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/** A non-blocking client that waits for nothing but the server's Receive Maximum. It works only within {@link #poll}. */
@NullMarked
final class PipeliningClient implements AutoCloseable {
    private static final int BUFFER_BYTES = 256 << 10;

    final ProtocolVersion version;

    /** CONNACK, SUBACK, UNSUBACK, PUBLISH and negative acknowledgements, in order. */
    final List<ControlPacket> received = new ArrayList<>();

    private final SocketChannel socket = SocketChannel.open();
    private final IntSupplier packetIds;
    private final ServerPacketDecoder decoder;
    private final ArrayDeque<ControlPacket> queued = new ArrayDeque<>();
    private final ByteWriter encoded = new ByteWriter(256);
    private final ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES);
    private ByteBuffer out = ByteBuffer.allocate(0);
    private int window;
    private int inFlight;
    private int awaitedResponses;

    private boolean acknowledges = true;
    private boolean closedByServer;

    /** @param packetIds unique across connections, because a session may keep those whose PUBCOMP was not awaited */
    PipeliningClient(int port, Connect connect, IntSupplier packetIds) throws IOException {
        this.packetIds = packetIds;
        version = connect.version();
        window = version.isV5() ? 100 : Integer.MAX_VALUE;
        decoder = new ServerPacketDecoder(version, BUFFER_BYTES);
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.configureBlocking(false);
        request(connect);
    }

    int nextPacketId() {
        return packetIds.getAsInt();
    }

    /** Queues a packet that has no response. */
    void send(ControlPacket packet) {
        queued.add(packet);
    }

    /** Queues a packet that has a response. */
    void request(ControlPacket packet) {
        awaitedResponses++;
        send(packet);
    }

    /** Queues a PUBLISH. PUBREL follows it directly, because Mosquitto forwards a QoS 2 message only then. */
    void publish(String topic, String payload, int qos, boolean retain) {
        int packetId = qos == 0 ? 0 : nextPacketId();
        awaitedResponses += qos == 0 ? 0 : 1;
        send(new Publish(false, QoS.of(qos), retain, topic, packetId, Properties.EMPTY, payload.getBytes(UTF_8)));
        if (qos == 2) {
            send(new PubRel(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    /** Sends the beginning of a PUBLISH. Requires {@link #isFlushed}. */
    void sendIncompletePacket() {
        out = ByteBuffer.wrap(new byte[] {0x30, 20, 0, 3, 'a'});
    }

    void stopAcknowledging() {
        acknowledges = false;
    }

    boolean isFlushed() {
        return queued.isEmpty() && encoded.size() == 0 && !out.hasRemaining();
    }

    boolean isIdle() {
        return isFlushed() && awaitedResponses == 0;
    }

    boolean isClosedByServer() {
        return closedByServer;
    }

    /** Writes and reads what the socket allows. Returns whether that was anything. */
    boolean poll() throws IOException {
        if (closedByServer) {
            return false;
        }
        int written = write();
        int read = socket.read(in);
        closedByServer = read < 0;
        in.flip();
        for (ControlPacket packet = decoder.decode(in); packet != null; packet = decoder.decode(in)) {
            handle(packet);
        }
        in.compact();
        return written > 0 || read != 0;
    }

    private int write() throws IOException {
        while (!queued.isEmpty()) {
            if (queued.element() instanceof Publish publish && publish.packetId() != 0) {
                if (inFlight >= window) {
                    break;
                }
                inFlight++;
            }
            PacketEncoder.encode(queued.remove(), version, encoded);
        }
        if (!out.hasRemaining()) {
            out = ByteBuffer.wrap(encoded.toByteArray());
            encoded.clear();
        }
        return out.hasRemaining() ? socket.write(out) : 0;
    }

    private void handle(ControlPacket packet) {
        switch (packet.type()) {
            case PUBLISH -> accept((Publish) packet);
            case PUBREL -> {
                awaitedResponses--;
                acknowledge(new PubComp(((PubRel) packet).packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            }
            case PUBACK -> completed(packet, ((PubAck) packet).reason());
            case PUBCOMP -> completed(packet, ((PubComp) packet).reason());
            case PINGRESP -> awaitedResponses--;
            case CONNACK, SUBACK, UNSUBACK -> {
                awaitedResponses--;
                received.add(packet);
                if (packet instanceof ConnAck accepted) {
                    window = (int) accepted.properties().number(Property.RECEIVE_MAXIMUM, 65_535);
                }
            }
            default -> {} // PUBCOMP follows a PUBREC, and the close follows a DISCONNECT
        }
    }

    private void completed(ControlPacket acknowledgement, ReasonCode reason) {
        inFlight--;
        awaitedResponses--;
        if (reason.isError()) {
            received.add(acknowledgement);
        }
    }

    private void accept(Publish publish) {
        received.add(publish);
        if (publish.qos() == QoS.AT_LEAST_ONCE) {
            acknowledge(new PubAck(publish.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        } else if (publish.qos() == QoS.EXACTLY_ONCE) {
            awaitedResponses++;
            acknowledge(new PubRec(publish.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    private void acknowledge(ControlPacket packet) {
        if (acknowledges) {
            PacketEncoder.encode(packet, version, encoded);
        }
    }

    void halfClose() throws IOException {
        socket.shutdownOutput();
    }

    void reset() throws IOException {
        socket.setOption(StandardSocketOptions.SO_LINGER, 0);
        socket.close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
