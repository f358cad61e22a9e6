package io.covey.it.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedBacklog;
import io.covey.it.NumberedPublisher;
import io.covey.it.NumberedTraffic;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.ProbeTarget;
import io.covey.it.Prop;
import io.covey.it.Waiting;
import io.covey.it.WebSocketWire;
import io.covey.it.Wire;
import io.covey.it.ledger.MessageLedger;
import io.covey.it.ledger.MessageStream;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Queue limits and the packet size change without a restart. */
@Timeout(300)
@BesideOthers
class RuntimeLimitsTest {
    private static final int LIMIT_IN_FILE = 10;
    private static final int PACKET_TOO_LARGE = 0x95;

    /** Enough sessions that every node owns some. */
    private static final List<String> SESSIONS =
            IntStream.range(0, 16).mapToObj(i -> "offline-" + i).toList();

    @Test
    @Tag("faults")
    void restartedNodesDropNothingByTheLimitInTheirFile() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.start(
                3, List.of("mqtt.queue.messages=" + LIMIT_IN_FILE, "mqtt.queue.overflow=drop-newest"))) {
            configure(cluster.node(0), "mqtt.queue.messages=1000000");
            for (String clientId : SESSIONS) {
                try (Wire wire = NumberedBacklog.connect(cluster.node(0), clientId)) {
                    wire.subscribe(NumberedTraffic.TOPICS + "/#", 2).disconnect();
                }
            }

            int acknowledged = publishDuringRestarts(cluster);

            assertThat(queueLengths(cluster.node(1))).containsOnly(acknowledged);

            configure(cluster.node(0), "--reset", "mqtt.queue.messages", "--yes");

            Waiting.until(
                    "the queues are cut",
                    () -> queueLengths(cluster.node(1)).stream().allMatch(length -> length == LIMIT_IN_FILE));
            long excess = (long) SESSIONS.size() * (acknowledged - LIMIT_IN_FILE);
            Waiting.until("all drops are counted", () -> dropped(cluster) == excess);
        }
    }

    /** Returns the number of acknowledged messages. */
    private static int publishDuringRestarts(ClusterProcesses cluster) throws Exception {
        MessageLedger ledger = new MessageLedger(System::currentTimeMillis);
        MessageStream stream = ledger.newStream(NumberedTraffic.TOPICS + "/publisher", MessageStream.Shape.of(2, 0, 0));
        try (NumberedPublisher publisher =
                new NumberedPublisher("publisher", Mqtt.V5, cluster.portsFrom(0), ledger, stream)) {
            publisher.begin();
            awaitProgress(publisher);
            cluster.node(2).kill();
            cluster.restart(2);
            awaitProgress(publisher);
            cluster.killAll();
            cluster.restartAll(new int[] {2, 1, 0}, 0);
            awaitProgress(publisher);
            publisher.stopPublishing();
            Waiting.until(
                    "all publishes are acknowledged", () -> publisher.pending().isEmpty());
            assertThat(ledger.rejections()).isZero();
            return publisher.acknowledgedCount();
        }
    }

    private static void awaitProgress(NumberedPublisher publisher) throws InterruptedException {
        int target = publisher.acknowledgedCount() + 5 * LIMIT_IN_FILE;
        Waiting.until("publishes are acknowledged", () -> publisher.acknowledgedCount() >= target);
    }

    private static List<Integer> queueLengths(NodeProcess node) {
        return SESSIONS.stream()
                .map(clientId -> new JsonObject(node.get("/api/v1/sessions/" + clientId))
                        .getJsonObject("queue")
                        .getInteger("messages"))
                .toList();
    }

    private static long dropped(ClusterProcesses cluster) {
        return IntStream.range(0, cluster.size())
                .mapToObj(index -> cluster.node(index).get("/metrics"))
                .flatMap(String::lines)
                .filter(line -> line.startsWith("mqtt_messages_dropped_total{") && line.contains("absent_session"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private static void configure(NodeProcess node, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("configuration"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--management", "http://127.0.0.1:" + node.managementPort()));
        CoveyCommand.run(0, "", command);
    }

    @Test
    void aConnectionKeepsThePacketSizeOfItsConnack(@TempDir Path directory) throws Exception {
        int[] ports = LoopbackPorts.free(3);
        Path file = Files.writeString(directory.resolve("covey.yaml"), "mqtt.max-packet-size: 2000\n");
        NodeProcess node = NodeProcess.startBy(
                // Replaces the argument of --config.
                List.of("bash", "-c", "exec \"${@/#\\/dev\\/null/$0}\"", file.toString()),
                "limits",
                ports[0],
                ports[1],
                NodeProcess.newData("limits"),
                List.of("listeners.ws.type=websocket", "listeners.ws.host=127.0.0.1", "listeners.ws.port=" + ports[2]));
        try (Probe probe = new Probe(new ProbeTarget(loopback(ports[0]), loopback(ports[2]), false), Mqtt.V5)) {
            node.awaitReady();
            String large = "x".repeat(100_000);
            Wire before = connect(probe, "before", 2_000);

            Files.writeString(file, "mqtt.max-packet-size: 200000\n");
            CoveyCommand.run(0, "", List.of("reload", "--management", "http://127.0.0.1:" + ports[1]));

            Wire raised = connect(probe, "raised", 200_000).subscribe("a", 1);
            before.sendToTheDeaf(before.make.publish("a", "x".repeat(3_000), 1, 1))
                    .refused(PACKET_TOO_LARGE);
            WebSocketWire browser = WebSocketWire.open(probe, "mqtt");
            browser.binary(probe.connect("browser").bytes());
            browser.packets(1);
            browser.binary(raised.make.publish("a", large, 1, 1));
            raised.receive("a", large, 1);

            configure(node, "mqtt.max-packet-size=1500");

            raised.publish("b", large, 1); // [MQTT-3.2.2-15]
            Wire lowered = connect(probe, "lowered", 1_500);
            lowered.sendToTheDeaf(lowered.make.publish("a", "x".repeat(1_600), 1, 1))
                    .refused(PACKET_TOO_LARGE);
        } finally {
            node.kill();
        }
    }

    @Test
    void aBridgeReconnectsToAnnounceANewPacketSize() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        try (ServerSocket remote = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            remote.setSoTimeout(Wire.PATIENCE_MILLIS);
            NodeProcess node = NodeProcess.start(
                    "bridge-limits",
                    ports[0],
                    ports[1],
                    List.of("bridges.hub.address=127.0.0.1:" + remote.getLocalPort(), "bridges.hub.topics=a in 1"));
            try {
                node.awaitReady();
                try (Socket first = remote.accept()) {
                    assertThat(readConnect(first)).containsSequence(Prop.maximumPacketSize(1 << 20));

                    configure(node, "mqtt.max-packet-size=3000000");

                    try (Socket second = remote.accept()) {
                        assertThat(readConnect(second)).containsSequence(Prop.maximumPacketSize(3_000_000));
                    }
                }
            } finally {
                node.kill();
            }
        }
    }

    /** Reads a CONNECT of less than 128 bytes. */
    private static byte[] readConnect(Socket socket) throws IOException {
        socket.setSoTimeout(Wire.PATIENCE_MILLIS);
        return socket.getInputStream().readNBytes(socket.getInputStream().readNBytes(2)[1]);
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static Wire connect(Probe probe, String role, int announcedBytes) throws IOException {
        Wire wire = probe.send(probe.connect(role));
        assertThat(wire.next(Packet.CONNACK).number(Prop.MAXIMUM_PACKET_SIZE, 0))
                .isEqualTo(announcedBytes);
        return wire;
    }
}
