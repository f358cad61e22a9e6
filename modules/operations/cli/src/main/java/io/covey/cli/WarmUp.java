package io.covey.cli;

import io.covey.protocol.ByteWriter;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.codec.ServerPacketDecoder;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The training workload for the class archive: clients repeatedly connect, exchange messages and disconnect. The JVM
 * records which code runs, and compiles it earlier on later starts.
 *
 * <p>It omits TLS and passwords. Training them enlarges the archive by 12 MB, and saves under 2 % of the CPU time of a
 * reconnect storm over TLS.
 */
final class WarmUp {
    private static final ProtocolVersion VERSION = ProtocolVersion.V3_1_1;
    private static final int MESSAGES = 100;
    private static final int DEVICES = 50;
    private static final int FLEET_EVERY = 3;
    private static final int BUFFER_BYTES = 1 << 14;
    private static final int TIMEOUT_MILLIS = 10_000;

    private final int receivers;
    private final int publishers;

    /**
     * @param receivers the loopback port of the node that the subscribers connect to
     * @param publishers the loopback port of the node that the publishers connect to
     */
    WarmUp(int receivers, int publishers) {
        this.receivers = receivers;
        this.publishers = publishers;
    }

    /** Runs the workload for the given time. */
    void run(long millis) throws IOException {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        for (int i = 0; until - System.nanoTime() > 0; i++) {
            boolean swapped = i % 4 < 2; // swap roles, so that each node serves both
            try (BlockingClient receiver = new BlockingClient(swapped ? publishers : receivers, VERSION);
                    BlockingClient publisher = new BlockingClient(swapped ? receivers : publishers, VERSION)) {
                String topic = "rehearsal-" + i % 100;
                receiver.connect(topic, i % 2 == 0);
                receiver.subscribe(topic);
                publisher.connect("rehearsal", true);
                publisher.publish(topic);
                receiver.receiveAll();
                receiver.disconnect();
                publisher.disconnect();
            }
            if (i % FLEET_EVERY == 0) {
                runFleet();
            }
        }
    }

    /** Connects devices together, as in a reconnect storm, and breaks their connections so that their wills are due. */
    private void runFleet() throws IOException {
        List<BlockingClient> devices = new ArrayList<>();
        try {
            for (int i = 0; i < DEVICES; i++) {
                BlockingClient device = new BlockingClient(
                        i % 3 == 0 ? publishers : receivers, i % 2 == 0 ? VERSION : ProtocolVersion.V5);
                devices.add(device);
                device.startAsDevice("device-" + i);
            }
            for (BlockingClient device : devices) {
                device.receive(); // CONNACK
                device.receive(); // SUBACK and PUBACK, in any order
                device.receive();
            }
        } finally {
            for (BlockingClient device : devices) {
                device.close();
            }
        }
    }

    /** A minimal blocking MQTT client. */
    private static final class BlockingClient implements AutoCloseable {
        private final Socket socket;
        private final ServerPacketDecoder decoder;
        private final ProtocolVersion version;
        private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES).flip();

        BlockingClient(int port, ProtocolVersion version) throws IOException {
            this.version = version;
            decoder = new ServerPacketDecoder(version, BUFFER_BYTES);
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
        }

        void connect(String clientId, boolean clean) throws IOException {
            send(new Connect(version, false, clean, 60, Properties.EMPTY, clientId, null, null, null));
            receive();
        }

        /** Sends CONNECT, SUBSCRIBE and a retained status, without waiting for the responses. */
        void startAsDevice(String id) throws IOException {
            String status = "status/" + id;
            Connect.Will will = new Connect.Will(status, new byte[1], QoS.AT_LEAST_ONCE, true, Properties.EMPTY);
            Properties persistent = version.isV5()
                    ? Properties.builder()
                            .add(Property.SESSION_EXPIRY_INTERVAL, 60)
                            .build()
                    : Properties.EMPTY;
            send(new Connect(version, false, false, 60, persistent, id, will, null, null));
            SubscriptionRequest commands =
                    new SubscriptionRequest("command/" + id + "/#", QoS.AT_LEAST_ONCE, false, false, 0);
            send(new Subscribe(1, Properties.EMPTY, List.of(commands)));
            send(new Publish(false, QoS.AT_LEAST_ONCE, true, status, 2, Properties.EMPTY, new byte[1]));
        }

        void subscribe(String topic) throws IOException {
            SubscriptionRequest request = new SubscriptionRequest(topic, QoS.AT_LEAST_ONCE, false, false, 0);
            send(new Subscribe(1, Properties.EMPTY, List.of(request)));
            receive();
        }

        void publish(String topic) throws IOException {
            for (int id = 1; id <= MESSAGES; id++) {
                send(new Publish(false, QoS.AT_LEAST_ONCE, false, topic, id, Properties.EMPTY, new byte[16]));
            }
            for (int acknowledged = 0; acknowledged < MESSAGES; acknowledged++) {
                receive();
            }
        }

        void receiveAll() throws IOException {
            for (int messages = 0; messages < MESSAGES; ) {
                if (receive() instanceof Publish publish) {
                    send(new PubAck(publish.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
                    messages++;
                }
            }
        }

        void disconnect() throws IOException {
            send(new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
        }

        private void send(ControlPacket packet) throws IOException {
            ByteWriter out = new ByteWriter(64);
            PacketEncoder.encode(packet, version, out);
            socket.getOutputStream().write(out.array(), 0, out.size());
        }

        private ControlPacket receive() throws IOException {
            while (true) {
                ControlPacket packet = decoder.decode(received);
                if (packet != null) {
                    return packet;
                }
                received.compact();
                int count = socket.getInputStream().read(received.array(), received.position(), received.remaining());
                if (count < 0) {
                    throw new EOFException("the node closed the connection");
                }
                received.position(received.position() + count).flip();
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
