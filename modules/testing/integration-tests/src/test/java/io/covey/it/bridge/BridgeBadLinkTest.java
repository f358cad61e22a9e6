package io.covey.it.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.Mosquitto;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Real brokers at both ends of a {@link BadLink}. QoS 2 messages flow in both directions while it fails, and again after
 * the central broker has restarted empty. {@code -Dcovey.link.seed=N} chooses other faults.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@BesideOthers
@Tag("integrations")
class BridgeBadLinkTest {
    private static final long SEED = Long.getLong("covey.link.seed", 1);
    private static final int BYTES_PER_SECOND = 8_000;

    enum Ends {
        COVEY_TO_COVEY,
        COVEY_TO_MOSQUITTO,
        MOSQUITTO_TO_COVEY
    }

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Random random = new Random(SEED);
    private final int[] ports = LoopbackPorts.free(4);
    private Mosquitto mosquitto;
    private NodeProcess central;
    private NodeProcess edge;
    private int centralPort;
    private int edgePort;
    private BadLink link;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyMessageArrivesOnceAndInOrder(Ends ends) throws Exception {
        startCentral(ends);
        link = new BadLink(centralPort, BYTES_PER_SECOND, 50, SEED);
        opened.push(link);
        startEdge(ends);
        // The large message takes longer than 1.5 times the Keep Alive, which Mosquitto's own bridge does not survive.
        exchange("first", ends == Ends.MOSQUITTO_TO_COVEY ? 20_000 : 80_000);

        link.down = true;
        if (central == null) {
            mosquitto.restart();
        } else {
            central.kill();
            startCentral(ends);
        }
        link.down = false;
        exchange("second", 1_000);
        if (edge != null) {
            assertThat(edge.get("/api/v1/bridges").replace(" ", "")).containsPattern("\"deadLetters\":0\\b");
        }
    }

    private void startCentral(Ends ends) throws Exception {
        if (ends == Ends.COVEY_TO_MOSQUITTO) {
            mosquitto = Mosquitto.start(directory);
            opened.push(mosquitto);
            centralPort = mosquitto.port();
        } else {
            central = startNode("central", 0, List.of());
            centralPort = ports[0];
        }
    }

    private void startEdge(Ends ends) throws Exception {
        String address = "127.0.0.1:" + link.port();
        if (ends == Ends.MOSQUITTO_TO_COVEY) {
            mosquitto = Mosquitto.start(
                    directory,
                    "connection hub",
                    "address " + address,
                    "keepalive_interval 5",
                    "restart_timeout 1",
                    "notifications false",
                    "topic up/# out 2",
                    "topic down/# in 2");
            opened.push(mosquitto);
            edgePort = mosquitto.port();
        } else {
            edge = startNode(
                    "edge",
                    2,
                    List.of(
                            "bridges.hub.address=" + address,
                            "bridges.hub.keep-alive=5",
                            "bridges.hub.retry-max=2",
                            "bridges.hub.topics=up/# out 2;down/# in 2"));
            edgePort = ports[2];
        }
    }

    private NodeProcess startNode(String name, int firstPort, List<String> settings) throws Exception {
        NodeProcess node = NodeProcess.start(name, ports[firstPort], ports[firstPort + 1], settings);
        opened.push(node::kill);
        node.awaitReady();
        return node;
    }

    private void exchange(String name, int largeBytes) throws Exception {
        Wire atCentral = connect(centralPort, name + "-reader").subscribe("up/data", 2);
        Wire atEdge = connect(edgePort, name + "-reader").subscribe("down/data", 2);
        Wire device = connect(edgePort, name + "-device");
        Wire backend = connect(centralPort, name + "-backend");
        awaitSubscribed(backend, "down/" + name);

        int faultsBefore = link.faults.get();
        link.meanBytes = 6_000;
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            String payload = name + i + " " + "x".repeat(i == 40 ? largeBytes : random.nextInt(1_000));
            sent.add(name + i);
            device.publish("up/data", payload, 2);
            backend.publish("down/data", payload, 2);
        }
        Waiting.atMost(Duration.ofMinutes(2)).until(() -> link.faults.get() >= faultsBefore + 6);
        link.meanBytes = 0;

        assertThat(receive(atCentral, sent.size())).as("upwards, seed " + SEED).isEqualTo(sent);
        assertThat(receive(atEdge, sent.size())).as("downwards, seed " + SEED).isEqualTo(sent);
        atCentral.quiet().disconnect();
        atEdge.quiet().disconnect();
        awaitSubscribed(backend, "down/" + name + "-done"); // the last acknowledgements have crossed the link
    }

    /** Waits until a message of the central broker reaches the edge. */
    private void awaitSubscribed(Wire backend, String topic) throws Exception {
        Wire reader = connect(edgePort, "probe").subscribe(topic, 0);
        backend.retain(topic, "x", 1);
        Waiting.untilDone("the bridge is subscribed", () -> reader.next(Packet.PUBLISH));
        reader.drop();
    }

    private static List<String> receive(Wire reader, int count) throws Exception {
        List<String> names = new ArrayList<>();
        while (names.size() < count) {
            Waiting.untilDone("the message after " + names, () -> {
                Packet packet = reader.next();
                if (packet.type() == Packet.PUBLISH) {
                    names.add(packet.text().split(" ", 2)[0]);
                    reader.accept(packet);
                }
            });
        }
        return names;
    }

    private Wire connect(int port, String clientId) throws IOException {
        Wire wire = new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), Mqtt.V5, clientId, true);
        opened.push(wire);
        wire.send(new ConnectBytes(Mqtt.V5, clientId).keepAlive(600).bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }
}
