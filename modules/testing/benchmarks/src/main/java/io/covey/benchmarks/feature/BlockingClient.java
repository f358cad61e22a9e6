package io.covey.benchmarks.feature;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.benchmarks.report.DriverFailure;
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
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.UnsubAck;
import io.covey.protocol.packet.Unsubscribe;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An MQTT 5 client that waits for each response, and fails if the broker rejects anything. Not thread-safe. */
final class BlockingClient implements AutoCloseable {
    /** The number of publishes in flight, which both brokers allow. */
    static final int WINDOW = 100;

    private static final int PACKET_BYTES_MAX = 2 << 20;
    private static final int FILTERS_PER_PACKET = 1_000;
    private static final int TIMEOUT_MILLIS = 120_000;

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final ServerPacketDecoder decoder = new ServerPacketDecoder(ProtocolVersion.V5, PACKET_BYTES_MAX);
    private final ByteWriter unsent = new ByteWriter(256);
    private final Queue<Publish> delivered = new ArrayDeque<>();
    private ByteBuffer received = ByteBuffer.allocate(4_096).flip();
    private int packetId;

    BlockingClient(Socket socket, InputStream in, OutputStream out) throws IOException {
        this.socket = socket;
        this.in = in;
        this.out = out;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
    }

    static BlockingClient open(int port) throws IOException {
        return over(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    static BlockingClient over(Socket socket) throws IOException {
        return new BlockingClient(socket, socket.getInputStream(), socket.getOutputStream());
    }

    /** Returns a CONNECT of a transient session. */
    static Connect connectPacket(String id, Properties properties, @Nullable String user, @Nullable String password) {
        byte[] secret = password == null ? null : password.getBytes(UTF_8);
        return new Connect(ProtocolVersion.V5, false, true, 0, properties, id, null, user, secret);
    }

    /** Returns a message at QoS 1. {@link #publish} assigns its Packet Identifier. */
    static Publish message(String topic, byte[] payload, boolean retain) {
        return new Publish(false, QoS.AT_LEAST_ONCE, retain, topic, 0, Properties.EMPTY, payload);
    }

    BlockingClient connect(String id, int expirySeconds) throws IOException {
        Properties expiry = Properties.builder()
                .add(Property.SESSION_EXPIRY_INTERVAL, expirySeconds)
                .build();
        return connect(new Connect(ProtocolVersion.V5, false, expirySeconds == 0, 0, expiry, id, null, null, null));
    }

    BlockingClient connect(Connect packet) throws IOException {
        send(packet);
        require(expect(ConnAck.class).reason());
        return this;
    }

    BlockingClient subscribe(String filter) throws IOException {
        subscribe(1, i -> filter);
        return this;
    }

    /** Subscribes to many filters at QoS 2. */
    void subscribe(int count, IntFunction<String> filter) throws IOException {
        for (int from = 0; from < count; from += FILTERS_PER_PACKET) {
            send(new Subscribe(
                    nextPacketId(),
                    Properties.EMPTY,
                    IntStream.range(from, Math.min(count, from + FILTERS_PER_PACKET))
                            .mapToObj(i -> new SubscriptionRequest(filter.apply(i), QoS.EXACTLY_ONCE, false, false, 0))
                            .toList()));
            expect(SubAck.class).reasons().forEach(BlockingClient::require);
        }
    }

    void unsubscribe(String filter) throws IOException {
        send(new Unsubscribe(nextPacketId(), Properties.EMPTY, List.of(filter)));
        expect(UnsubAck.class).reasons().forEach(BlockingClient::require);
    }

    /** Publishes messages, a window at a time, and waits until all are acknowledged. */
    void publish(int count, IntFunction<Publish> message) throws IOException {
        for (int from = 0; from < count; from += WINDOW) {
            int unacknowledged = 0;
            for (int i = from; i < Math.min(count, from + WINDOW); i++) {
                Publish next = message.apply(i);
                boolean isNumbered = next.qos() != QoS.AT_MOST_ONCE;
                unacknowledged += isNumbered ? 1 : 0;
                int id = isNumbered ? nextPacketId() : 0;
                send(new Publish(
                        false, next.qos(), next.retain(), next.topic(), id, next.properties(), next.payload()));
            }
            while (unacknowledged > 0) {
                unacknowledged -= isComplete(expect(ControlPacket.class)) ? 1 : 0;
            }
            flush();
        }
    }

    private boolean isComplete(ControlPacket response) {
        if (response instanceof PubRec accepted) {
            require(accepted.reason());
            send(new PubRel(accepted.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        } else if (response instanceof PubAck ack) {
            require(ack.reason());
        }
        return !(response instanceof PubRec);
    }

    /** Waits for this many messages, acknowledges them, and returns the last one. */
    Publish receive(int count) throws IOException {
        for (int left = count; ; left--) {
            while (delivered.isEmpty()) {
                handle(read());
            }
            Publish message = delivered.remove();
            if (left == 1) {
                flush();
                return message;
            }
        }
    }

    /** Returns the next packet that is no part of a delivery. */
    <P extends ControlPacket> P expect(Class<P> type) throws IOException {
        ControlPacket packet = read();
        while (handle(packet)) {
            packet = read();
        }
        if (!type.isInstance(packet)) {
            throw new DriverFailure("expected " + type.getSimpleName() + ", but the broker sent " + packet);
        }
        return type.cast(packet);
    }

    /** Acknowledges a packet of a delivery. Returns false for any other packet. */
    private boolean handle(ControlPacket packet) {
        if (packet instanceof Disconnect disconnect) {
            throw new DriverFailure("the broker disconnected a client: " + disconnect);
        } else if (packet instanceof PubRel release) {
            send(new PubComp(release.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        } else if (packet instanceof Publish message) {
            delivered.add(message);
            if (message.qos() == QoS.AT_LEAST_ONCE) {
                send(new PubAck(message.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            } else if (message.qos() == QoS.EXACTLY_ONCE) {
                send(new PubRec(message.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            }
        }
        return packet instanceof Publish || packet instanceof PubRel;
    }

    private static void require(ReasonCode reason) {
        if (reason.isError()) {
            throw new DriverFailure("the broker responded with " + reason);
        }
    }

    private int nextPacketId() {
        packetId = packetId % 65_535 + 1;
        return packetId;
    }

    /** Buffers a packet until the client next waits for the broker. */
    void send(ControlPacket packet) {
        PacketEncoder.encode(packet, ProtocolVersion.V5, unsent);
    }

    private void flush() throws IOException {
        if (unsent.size() > 0) {
            out.write(unsent.array(), 0, unsent.size());
            unsent.clear();
        }
    }

    private ControlPacket read() throws IOException {
        while (true) {
            ControlPacket packet = decoder.decode(received);
            if (packet != null) {
                return packet;
            }
            flush();
            received = received.limit() == received.capacity() && received.capacity() < PACKET_BYTES_MAX
                    ? ByteBuffer.allocate(2 * received.capacity()).put(received)
                    : received.compact();
            int count = in.read(received.array(), received.position(), received.remaining());
            if (count < 0) {
                throw new EOFException("the broker closed the connection");
            }
            received.position(received.position() + count).flip();
        }
    }

    /** Closes the socket without DISCONNECT, so that the broker publishes the will. */
    void abort() throws IOException {
        socket.close();
    }

    /** Disconnects, and waits until the broker has closed the connection. */
    @Override
    public void close() throws IOException {
        try (socket) {
            if (!socket.isClosed()) {
                send(new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
                flush();
                in.transferTo(OutputStream.nullOutputStream());
            }
        }
    }
}
