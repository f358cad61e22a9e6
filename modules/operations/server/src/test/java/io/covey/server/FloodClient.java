package io.covey.server;

import io.covey.protocol.ByteWriter;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.codec.ServerPacketDecoder;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** An MQTT 3.1.1 client on a plain socket that publishes without waiting for acknowledgements. One thread writes and one reads. */
final class FloodClient implements AutoCloseable {
    private static final ProtocolVersion VERSION = ProtocolVersion.V3_1_1;
    private static final int PATIENCE_SECONDS = 60;

    private final Socket socket;
    private final Thread reader = new Thread(this::read, "reader");
    private final CountDownLatch connected = new CountDownLatch(1);
    private final CountDownLatch subscribed = new CountDownLatch(1);
    private final CountDownLatch flooded = new CountDownLatch(1);
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicInteger received = new AtomicInteger();
    private volatile boolean reads = true;

    FloodClient(int port, String clientId, boolean cleanSession) throws IOException {
        socket = new Socket("127.0.0.1", port);
        reader.setDaemon(true);
        reader.start();
        send(new Connect(VERSION, false, cleanSession, 0, Properties.EMPTY, clientId, null, null, null));
    }

    private synchronized void send(ControlPacket packet) throws IOException {
        ByteWriter out = new ByteWriter(256);
        PacketEncoder.encode(packet, VERSION, out);
        socket.getOutputStream().write(out.array(), 0, out.size());
    }

    private void read() {
        ServerPacketDecoder decoder = new ServerPacketDecoder(VERSION, 1 << 24);
        ByteBuffer bytes = ByteBuffer.allocate(1 << 18).flip();
        try {
            while (reads) {
                ControlPacket packet = decoder.decode(bytes);
                if (packet != null) {
                    take(packet);
                    continue;
                }
                bytes.compact();
                int count = socket.getInputStream().read(bytes.array(), bytes.position(), bytes.remaining());
                if (count < 0) {
                    return;
                }
                bytes.position(bytes.position() + count).flip();
            }
        } catch (IOException closed) {
            reads = false; // the test has closed the socket
        }
    }

    private void take(ControlPacket packet) throws IOException {
        if (packet instanceof ConnAck) {
            connected.countDown();
        } else if (packet instanceof SubAck) {
            subscribed.countDown();
        } else if (packet instanceof PubAck || packet instanceof PubRec) {
            acknowledged.incrementAndGet();
        } else if (packet instanceof Publish publish) {
            received.incrementAndGet();
            send(new PubAck(publish.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    void subscribe(String filter, QoS qos) throws Exception {
        if (!connected.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("no CONNACK");
        }
        send(new Subscribe(1, Properties.EMPTY, List.of(new SubscriptionRequest(filter, qos, false, false, 0))));
        if (!subscribed.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("no SUBACK");
        }
    }

    /** Stops reading from the socket, after the read that runs. */
    void stopReading() {
        reads = false;
    }

    /** Publishes messages as fast as the socket accepts them, on a thread of its own. */
    void flood(String topic, QoS qos, int messages, int payloadBytes) {
        byte[] payload = new byte[payloadBytes];
        Thread writer = new Thread(
                () -> {
                    try {
                        for (int i = 1; i <= messages; i++) {
                            int packetId = qos == QoS.AT_MOST_ONCE ? 0 : i;
                            send(new Publish(false, qos, false, topic, packetId, Properties.EMPTY, payload));
                        }
                        flooded.countDown();
                    } catch (IOException closed) {
                        reads = false; // the test has closed the socket
                    }
                },
                "writer");
        writer.setDaemon(true);
        writer.start();
    }

    void awaitFlooded() throws InterruptedException {
        if (!flooded.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("the node does not read");
        }
    }

    int acknowledged() {
        return acknowledged.get();
    }

    int received() {
        return received.get();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
