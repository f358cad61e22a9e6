package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.messaging.PreparedFleet;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes whose sessions nearly fill the default memory limit of a small heap serve while others are missing (ADR 0035). */
@Tag("faults")
@Timeout(600)
@NullMarked
class FullMemoryFailoverTest {
    private static final PreparedFleet FLEET = new PreparedFleet("device-0-", 20_000);
    private static final String PADDING = "x".repeat(10_000);
    private static final int BACKLOG = 200;

    private int nextDevice;

    /** The share of its limit that a node uses with a replica of every partition. It depends on the placement. */
    private double useWithAllReplicas;

    @Test
    void aFullClusterWithTwoReplicasSurvivesAKillAndARollingRestart() throws Exception {
        try (ClusterProcesses cluster = start("cluster.backup-count=1")) {
            awaitSafeToStop(cluster);
            fill(cluster);
            for (int node = 0; node < 3; node++) {
                useWithAllReplicas += use(cluster.node(node)) / 2; // each partition has two replicas
            }
            assertThat(useWithAllReplicas).isGreaterThan(1.2);
            queueBacklog(cluster);
            assertThat(status(cluster.node(0), 0)).contains("would exceed mqtt.memory-limit", "covers that");
            assertThat(cluster.node(0).log()).contains("could not absorb the loss of a node");

            cluster.node(2).kill();
            serveWithout(cluster, 2);
            receiveBacklog(cluster);
            assertThat(status(cluster.node(0), 1)).contains("node1 uses its failover reserve", "node2 uses");
            cluster.restart(2);
            awaitSafeToStop(cluster);
            assertThat(cluster.node(0).log()).contains("use the failover reserve");

            for (int node = 0; node < 2; node++) {
                assertThat(cluster.node(node).terminate()).isZero();
                serveWithout(cluster, node);
                cluster.restart(node);
                awaitSafeToStop(cluster);
                serve(cluster, node);
            }
            Waiting.until("the replicas are within the limit again", () -> highestUse(cluster) < 1);
        }
    }

    @Test
    void aFullClusterWithThreeReplicasSurvivesWithoutItsReserve() throws Exception {
        try (ClusterProcesses cluster = start("cluster.backup-count=auto")) {
            awaitSafeToStop(cluster);
            fill(cluster);
            queueBacklog(cluster);
            cluster.node(2).kill();
            serveWithout(cluster, 2);
            cluster.restart(2);
            awaitSafeToStop(cluster);
            assertThat(cluster.node(0).terminate()).isZero();
            serveWithout(cluster, 0);
            cluster.restart(0);
            awaitSafeToStop(cluster);
            receiveBacklog(cluster);
            assertThat(highestUse(cluster)).isLessThan(1);
        }
    }

    @Test
    void fiveNodesThatRejectFurtherSessionsSurviveTheLossOfTwo() throws Exception {
        List<String> heap = List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError");
        try (ClusterProcesses cluster = ClusterProcesses.startFirst(5, 5, List.of(), heap)) {
            awaitSafeToStop(cluster);
            FLEET.prepare(cluster.node(0));
            int created = FLEET.size();
            for (int part = 1; created == FLEET.size(); part++) {
                JsonObject result = new PreparedFleet("device-" + part + "-", created).importThrough(cluster.node(0));
                created = result.getInteger("created", 0);
            }
            assertThat(highestUse(cluster)).isBetween(0.8, 0.95);
            assertThat(highestStateRatio(cluster)).isGreaterThanOrEqualTo(1);
            // Makes space for the few sessions of the following steps.
            for (int part = 1; highestStateRatio(cluster) > 0.99; part++) {
                cluster.node(0).delete("/api/v1/sessions?match=device-" + part + "-1*");
            }
            for (int node = 0; node < 5; node++) {
                useWithAllReplicas += use(cluster.node(node)) / 3; // each partition has three replicas
            }
            assertThat(useWithAllReplicas).isGreaterThan(1.2);
            publishBacklog(cluster);

            cluster.node(3).kill();
            cluster.node(4).kill();
            serveWithout(cluster, 2);
            receiveBacklog(cluster);
            assertThat(cluster.node(0).log()).contains("use the failover reserve");
        }
    }

    private static ClusterProcesses start(String setting) throws Exception {
        return ClusterProcesses.startFirst(3, 3, List.of(setting), List.of("-Xmx192m", "-XX:+ExitOnOutOfMemoryError"));
    }

    private static void fill(ClusterProcesses cluster) {
        FLEET.prepare(cluster.node(0));
        double perDevice = highestUse(cluster) / FLEET.size();
        for (int part = 1; highestUse(cluster) < 0.94; part++) {
            int devices = (int) Math.min(FLEET.size(), (0.95 - highestUse(cluster)) / perDevice);
            new PreparedFleet("device-" + part + "-", devices).prepare(cluster.node(0));
        }
    }

    private static void publishBacklog(ClusterProcesses cluster) throws IOException {
        try (Wire backend = connect(cluster, 0, "backend");
                Wire publisher = connect(cluster, 1, "publisher")) {
            backend.subscribe("backlog", 1).disconnect();
            for (int i = 0; i < BACKLOG; i++) {
                publish(publisher, "backlog", i + PADDING);
            }
        }
    }

    private static void queueBacklog(ClusterProcesses cluster) throws IOException {
        publishBacklog(cluster);
        assertThat(IntStream.range(0, 3)
                        .mapToDouble(node -> NodeMetrics.of(cluster.node(node)).sum("covey_spill_messages"))
                        .sum())
                .isPositive();
    }

    private static void receiveBacklog(ClusterProcesses cluster) throws IOException {
        try (Wire backend = connect(cluster, 0, "backend")) {
            for (int i = 0; i < BACKLOG; i++) {
                backend.receive("backlog", i + PADDING);
            }
        }
    }

    /** Publishes while the other nodes take over all replicas, and then lets devices return. */
    private void serveWithout(ClusterProcesses cluster, int missing) throws IOException {
        int first = (missing + 1) % 3;
        int second = (missing + 2) % 3;
        try (Wire publisher = connect(cluster, first, "publisher")) {
            Waiting.atMost(Duration.ofMinutes(2)).until(() -> {
                publish(publisher, FLEET.topic(nextDevice++), "meanwhile");
                return Math.min(use(cluster.node(first)), use(cluster.node(second))) > 0.95 * useWithAllReplicas;
            });
        }
        serve(cluster, second);
    }

    private void serve(ClusterProcesses cluster, int node) throws IOException {
        try (Wire publisher = connect(cluster, node, "new-" + nextDevice)) {
            for (int i = 0; i < 50; i++, nextDevice++) {
                publish(publisher, FLEET.topic(nextDevice), "run");
                try (Wire device = connect(cluster, node, FLEET.clientId(nextDevice))) {
                    device.receive(FLEET.topic(nextDevice), "run");
                }
            }
        }
    }

    private static Wire connect(ClusterProcesses cluster, int node, String clientId) throws IOException {
        Wire wire = cluster.wire(node, Mqtt.V5, clientId);
        wire.send(new ConnectBytes(Mqtt.V5, clientId).persistent().keepAlive(0).bytes());
        assertThat(wire.next(Packet.CONNACK).code())
                .as("CONNACK of %s", clientId)
                .isZero();
        return wire;
    }

    private static void publish(Wire wire, String topic, String payload) throws IOException {
        wire.send(wire.make.publish(topic, payload, 1, wire.nextId()));
        assertThat(wire.next(Packet.PUBACK).code()).as("PUBACK for %s", topic).isZero();
    }

    private static double highestUse(ClusterProcesses cluster) {
        return IntStream.range(0, cluster.size())
                .mapToDouble(node -> use(cluster.node(node)))
                .max()
                .orElseThrow();
    }

    private static double highestStateRatio(ClusterProcesses cluster) {
        return IntStream.range(0, cluster.size())
                .mapToDouble(node -> NodeMetrics.of(cluster.node(node)).sum("covey_buckets_state_ratio"))
                .max()
                .orElseThrow();
    }

    private static double use(NodeProcess node) {
        NodeMetrics metrics = NodeMetrics.of(node);
        return metrics.sum("covey_buckets_bytes") / metrics.sum("covey_buckets_limit_bytes");
    }

    private static void awaitSafeToStop(ClusterProcesses cluster) {
        Waiting.atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> new JsonObject(cluster.node(0).get("/api/v1/nodes")).getBoolean("safeToStop", false));
    }

    private static String status(NodeProcess node, int exitStatus) {
        return CoveyCommand.run(
                exitStatus, "", List.of("status", "--management", "http://127.0.0.1:" + node.managementPort()));
    }
}
