package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedTraffic;
import io.covey.it.Packet;
import io.covey.it.RoamingClient;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Stops nodes whose few clients stand for a large fleet, because the rate of disconnects is low. */
@Timeout(360)
@Tag("faults")
class GentleRolloutTest {
    private static final int CLIENTS = 60;
    private static final String DISCONNECTING = "leaving: disconnecting clients";
    private static final String MIGRATED = "all partitions migrated to other nodes";

    private final List<RoamingClient> clients = new ArrayList<>();

    private static ClusterProcesses start(String assignment) throws IOException, InterruptedException {
        return ClusterProcesses.start(3, List.of("node.stop-timeout=1h", "cluster.partitions=7", assignment));
    }

    @AfterEach
    void closeClients() throws IOException {
        for (RoamingClient client : clients) {
            client.close();
        }
    }

    @Test
    void aStopTakesTheTimeThatItsClientsNeedAndStillHandsOverThePartitions() throws Exception {
        try (ClusterProcesses cluster = start("cluster.disconnect-rate=2");
                NumberedTraffic traffic = new NumberedTraffic()) {
            NodeProcess node = cluster.node(0);
            connect(cluster.portsFrom(0), CLIENTS);
            traffic.begin(cluster);
            traffic.awaitProgress(50);

            long begun = System.nanoTime();
            sendSigterm(node);
            Waiting.until("half of the clients have moved", () -> clientsOn(node) <= CLIENTS / 2);
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofSeconds(14));
            traffic.awaitProgress(50);
            Waiting.until("all clients have moved", () -> clientsOn(node) == 0);
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofSeconds(29));

            assertThat(node.awaitEnd()).isZero();
            assertThat(node.log()).contains(MIGRATED).doesNotContain("timed out", "without migrating", "exceeding");
            traffic.finishAndVerify(50);
        }
    }

    @Test
    void aSecondSignalOrTheStopOfAllOtherNodesEndsTheSpread() throws Exception {
        try (ClusterProcesses cluster = start("cluster.disconnect-rate=1")) {
            NodeProcess hurried = cluster.node(0);
            NodeProcess last = cluster.node(1);
            connect(cluster.portsFrom(0), 2 * CLIENTS);

            beginStop(hurried);
            assertThat(hurried.terminate()).isZero();
            assertThat(hurried.log()).contains("exceeding cluster.disconnect-rate", MIGRATED);

            Waiting.until("all clients have moved", () -> clientsOn(last) == 2 * CLIENTS);
            cluster.restart(0);
            beginStop(last);
            sendSigterm(cluster.node(0));
            sendSigterm(cluster.node(2));
            assertThat(last.awaitEnd()).isZero();
            assertThat(last.log()).contains(DISCONNECTING + " over at most 120000 ms", " over at most 2000 ms");
        }
    }

    @Test
    void theClientsAreBalancedAfterARollingRestart() throws Exception {
        try (ClusterProcesses cluster = start("cluster.rebalance=auto")) {
            for (int i = 0; i < CLIENTS; i++) {
                connect(randomPorts(cluster), 1);
            }

            for (int node = 2; node >= 0; node--) { // the order of a StatefulSet
                assertThat(cluster.node(node).terminate()).isZero();
                Waiting.until("all clients have moved", () -> clients.stream().allMatch(RoamingClient::isConnected));
                cluster.restart(node);
            }
            assertThat(clientsOn(cluster.node(0))).isZero();

            Waiting.atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> rebalanceState(cluster.node(0)).equals("balanced"));
            Waiting.until("all clients have moved", () -> clients.stream().allMatch(RoamingClient::isConnected));
            List<Long> counts =
                    List.of(clientsOn(cluster.node(0)), clientsOn(cluster.node(1)), clientsOn(cluster.node(2)));
            assertThat(Collections.max(counts) - Collections.min(counts))
                    .as("%s", counts)
                    .isLessThanOrEqualTo(5);
        }
    }

    private static String rebalanceState(NodeProcess node) {
        JsonObject run = new JsonObject(node.get("/api/v1/rebalance")).getJsonObject("run");
        return run == null ? "" : run.getString("state");
    }

    /** Returns the choices of a load balancer that picks any node, as a Kubernetes Service does. */
    private static List<Integer> randomPorts(ClusterProcesses cluster) {
        return ThreadLocalRandom.current()
                .ints(1_000, 0, cluster.size())
                .mapToObj(cluster.portsFrom(0)::get)
                .toList();
    }

    private void connect(List<Integer> ports, int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            RoamingClient client = new RoamingClient("device" + clients.size(), Mqtt.V5, ports) {
                @Override
                public ConnectBytes connect(ConnectBytes packet) {
                    return packet.persistent().keepAlive(0); // only a node ends the connection
                }

                @Override
                public void connected(Wire connection, boolean sessionPresent) {
                    hasBegun();
                }

                @Override
                public void received(Wire connection, Packet packet) {
                    fault("unexpected " + packet);
                }
            };
            clients.add(client);
            client.begin();
        }
    }

    private long clientsOn(NodeProcess node) {
        return clients.stream()
                .filter(client -> client.isConnected() && client.port() == node.mqttPort())
                .count();
    }

    private static void beginStop(NodeProcess node) throws InterruptedException {
        sendSigterm(node);
        Waiting.untilDone("the disconnects begin", () -> assertThat(node.log()).contains(DISCONNECTING));
    }

    private static void sendSigterm(NodeProcess node) {
        assertThat(ProcessHandle.of(node.pid()).orElseThrow().destroy()).isTrue();
    }
}
