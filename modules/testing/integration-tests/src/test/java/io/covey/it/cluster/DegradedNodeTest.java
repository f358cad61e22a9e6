package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedBacklog;
import io.covey.it.NumberedTraffic;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.cluster.NodeFaults.Fault;
import io.covey.testkit.LoopbackPorts;
import io.covey.testkit.TimeBounds;
import io.covey.testkit.Timed;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Nodes degrade without dying, under traffic. The others return to their full rate, the verdict names the node and the
 * cause, and nothing is lost [degraded progress, safe exclusion, durable before ack].
 */
@Tag("faults")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class DegradedNodeTest {
    private static final long PROGRESS_MILLIS_MAX = 15_000;
    private static final int SERVER_BUSY = 0x89;

    private final NumberedTraffic traffic = new NumberedTraffic();
    private ClusterProcesses cluster;
    private NodeFaults faults;
    private int nodes;

    /** Starts the nodes in order, so that the first is Hazelcast's master. */
    private void start(int size, String... settings) throws Exception {
        prepare(size, settings);
        for (int node = 0; node < size; node++) {
            cluster.launch(node);
            NodeProcess started = cluster.node(node);
            Waiting.untilDone(
                    "the node is a member", () -> assertThat(started.log()).contains("cluster membership changed"));
        }
        awaitHealthy();
        traffic.subscribe("reader", portsFrom(1));
        traffic.publish("writer-qos1", 1, portsFrom(1));
        traffic.publish("writer-qos2", 2, portsFrom(0));
        traffic.awaitProgress(1_000);
    }

    private void prepare(int size, String... settings) throws Exception {
        nodes = size;
        cluster = ClusterProcesses.prepareWithSpare(size, List.of(settings), List.of());
        faults = new NodeFaults(cluster);
    }

    private List<Integer> portsFrom(int first) {
        return IntStream.range(0, nodes)
                .mapToObj(i -> cluster.node((first + i) % nodes).mqttPort())
                .toList();
    }

    @AfterEach
    void stop() throws IOException {
        try {
            traffic.close();
            faults.close();
        } finally {
            cluster.close();
        }
    }

    @Timed
    @Test
    void theMastersDiskHangsAndLinksFail() throws Exception {
        start(3);
        survive(2, Fault.LINK_CUT, 1);
        survive(0, Fault.DISK_HANGS, 1);
        survive(1, Fault.BUS_INBOUND_BLOCKED, 0);
        traffic.finishAndVerify(1_000);
    }

    @Timed
    @Test
    void nodesAreSlow() throws Exception {
        start(3);
        survive(2, Fault.DISK_SLOW, 0);
        survive(0, Fault.STARVED, 1);
        survive(2, Fault.PACKET_LOSS, 0);
        assertThat(cluster.node(1).log()).contains("probationSeconds=20");
        traffic.finishAndVerify(1_000);
    }

    @Timed
    @Test
    void fiveNodesWithFsync() throws Exception {
        start(5, "cluster.secret=a secret of the degraded cluster");
        survive(0, Fault.SYNC_HANGS, 1);
        survive(3, Fault.DISK_FULL, 1);
        survive(2, Fault.BUS_OUTBOUND_BLOCKED, 1);
        traffic.finishAndVerify(1_000);
    }

    @Timed
    @Test
    void aJoiningNodesDiskHangs() throws Exception {
        start(3);
        cluster.launch(nodes++);
        Waiting.untilDone(
                "migrations begin", () -> assertThat(cluster.node(3).log()).contains("migrations begin"));
        survive(3, Fault.DISK_HANGS, 0);
        traffic.finishAndVerify(1_000);
    }

    @Test
    void backlogsAreDeliveredWhileOneNodesReadsHang() throws Exception {
        start(3, "mqtt.memory-limit=8MB");
        List<NumberedBacklog> backlogs = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            backlogs.add(NumberedBacklog.create(cluster.node(0), "device" + i));
            backlogs.get(i).publish(cluster.node(0), 2);
        }
        faults.degrade(2, Fault.READ_HANGS, 0);

        for (NumberedBacklog backlog : backlogs) {
            backlog.consumeAll(cluster.node(0));
        }

        awaitFinding(cluster.node(0), "node_excluded node3 disk_stalled");
        faults.heal();
        awaitHealthy();
        traffic.finishAndVerify(1_000);
    }

    @Test
    void nobodyIsExcludedIfAllAreDegradedOrTheKeyIsOff() throws Exception {
        start(3);
        for (Fault fault : List.of(Fault.DISK_SLOW, Fault.DISK_FULL)) {
            IntStream.range(0, nodes).forEach(node -> faults.degrade(node, fault, 0));
            staysDegraded("too few healthy nodes would remain");
        }
        cluster.node(0).patch("/api/v1/configuration", "{\"cluster.exclude-degraded\": \"false\"}");
        faults.degrade(2, Fault.DISK_SLOW, 0);
        staysDegraded("cluster.exclude-degraded is false");
        traffic.finishAndVerify(1_000);
    }

    @Test
    void aColdFleetOnASaturatedMachineExcludesNobody() throws Exception {
        // By default, a busy node only closes the connection, which the test could not distinguish from a fault.
        start(3, "mqtt.temporary-errors=reason-code");
        List<Process> spinning = new ArrayList<>();
        List<Wire> fleet = new ArrayList<>();
        try {
            for (int i = 0; i < 6 * Runtime.getRuntime().availableProcessors(); i++) {
                spinning.add(new ProcessBuilder("timeout", "300", "sh", "-c", "while :; do :; done").start());
            }
            // All devices choose one node, which is therefore slower than the others.
            for (int i = 0; i < 5_000; i++) {
                fleet.add(sendConnect(i));
            }
            awaitAdmission(fleet);
            traffic.awaitProgress(2_000);
        } finally {
            spinning.forEach(Process::destroy);
            for (Wire device : fleet) {
                device.close();
            }
        }
        assertNoExclusion();
        traffic.finishAndVerify(1_000);
    }

    private Wire sendConnect(int device) throws IOException {
        String clientId = "device" + device;
        return cluster.wire(2, Mqtt.V5, clientId)
                .send(new ConnectBytes(Mqtt.V5, clientId)
                        .persistent()
                        .keepAlive(0)
                        .bytes());
    }

    /** Waits until every device is connected. A device that is refused at mqtt.admission-timeout connects again. */
    private void awaitAdmission(List<Wire> fleet) throws IOException {
        Deque<Integer> connecting =
                new ArrayDeque<>(IntStream.range(0, fleet.size()).boxed().toList());
        while (!connecting.isEmpty()) {
            int device = connecting.remove();
            int code = fleet.get(device).next(Packet.CONNACK).code();
            if (code != 0) {
                assertThat(code).as("CONNACK of device" + device).isEqualTo(SERVER_BUSY);
                fleet.set(device, sendConnect(device)).close();
                connecting.add(device);
            }
        }
    }

    @Test
    void anExcludedNodeReturnsIfTheQuorumNeedsIt() throws Exception {
        start(3, "storage.durability=os");
        faults.degrade(2, Fault.SYNC_HANGS, 0);
        awaitFinding(cluster.node(0), "node_excluded node3 disk_stalled");
        Waiting.until(
                "the metric has the same finding",
                () -> cluster.node(1)
                        .get("/metrics")
                        .contains(
                                "covey_health_findings{cause=\"disk_stalled\",kind=\"node_excluded\",severity=\"critical\",subject=\"node3\"}"));

        Waiting.untilDone(
                "node3 blames only itself",
                () -> assertThat(findings(cluster.node(2)))
                        .contains("node_excluded node3 disk_stalled")
                        .allMatch(each -> each.contains("node3")));

        cluster.node(1).kill();

        Waiting.untilDone(
                "node3 may rejoin",
                () -> assertThat(cluster.node(0).log()).contains("the cluster needs it for a quorum"));
        faults.heal();
        traffic.awaitProgress(500);
        traffic.finishAndVerify(1_000);
    }

    @Test
    void aStandaloneNodeReportsItsDisk() throws Exception {
        prepare(1);
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node =
                NodeProcess.startBy(faults.program(0), "alone", ports[0], ports[1], cluster.data(0), List.of());
        try {
            node.awaitReady();
            traffic.subscribe("reader", List.of(ports[0]));
            traffic.publish("writer", 1, List.of(ports[0]));
            faults.degrade(0, Fault.DISK_HANGS, 0);

            awaitFinding(node, "node_degraded alone disk_stalled");
            awaitFinding(node, "log_blocked alone ");
            assertThat(NodeMetrics.of(node).sum("covey_oldest_pending_seconds{operation=\"write\""))
                    .isGreaterThan(4);
            faults.heal();
            Waiting.until(
                    "the node is healthy",
                    () -> status(node).getString("health").equals("healthy"));
            assertThat(node.log()).contains("cause=disk_stalled");
            traffic.awaitProgress(100);
            traffic.finishAndVerify(100);
        } finally {
            node.kill();
        }
    }

    @Test
    void aStandaloneNodeReportsSlowSyncsAndQuarantinedData() throws Exception {
        prepare(1);
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.startBy(
                faults.program(0), "alone", ports[0], ports[1], cluster.data(0), List.of("storage.durability=fsync"));
        try {
            node.awaitReady();
            traffic.subscribe("reader", List.of(ports[0]));
            traffic.publish("writer", 1, List.of(ports[0]));
            faults.delaySyncs(0, 40);
            Path kept = Files.createDirectories(cluster.data(0).resolve("quarantine/diverged-1"));

            awaitFinding(node, "data_quarantined alone ");
            assertThat(NodeMetrics.of(node).sum("covey_storage_quarantined")).isEqualTo(1);
            awaitFinding(node, "disk_slow alone ");
            assertThat(status(node).encode())
                    .containsPattern("the disk of alone takes \\d+ ms to sync")
                    .contains("storage.durability=os", "diverged-1");

            faults.heal();
            Files.delete(kept);
            Waiting.until("the findings are resolved", () -> findings(node).isEmpty());
        } finally {
            node.kill();
        }
    }

    /** Degrades a node until the others have recovered, and waits for its return. */
    private void survive(int victim, Fault fault, int peer) throws Exception {
        NodeProcess witness = cluster.node(peer);
        String finding = "node_excluded node" + (victim + 1) + " ";
        long rateBefore = acknowledgedInASecond();
        long began = System.nanoTime();
        faults.degrade(victim, fault, peer);

        Waiting.until(
                fault + " leads to an exclusion",
                () -> findings(witness).stream().anyMatch(each -> each.startsWith(finding)));
        Waiting.until("the full rate returns after " + fault, () -> acknowledgedInASecond() >= rateBefore * 0.8);
        TimeBounds.check("full rate after " + fault, (System.nanoTime() - began) / 1e6 - 1_000, PROGRESS_MILLIS_MAX);

        Waiting.until("the clients have moved", () -> !cluster.node(victim).acceptsConnections());
        awaitFinding(witness, finding + fault.cause);
        assertThat(status(witness).getBoolean("safeToStop")).isFalse();
        assertThat(findings(witness))
                .filteredOn(each -> each.matches("node_(excluded|down) .*"))
                .hasSize(1);
        faults.heal();
        awaitHealthy();
    }

    private long acknowledgedInASecond() {
        long before = traffic.acknowledged();
        Waiting.atMost(Duration.ofMinutes(1)).pollDelay(Duration.ofSeconds(1)).until(() -> true);
        return traffic.acknowledged() - before;
    }

    private void staysDegraded(String obstacle) {
        Waiting.atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(500))
                .during(Duration.ofSeconds(6))
                .untilAsserted(
                        () -> assertThat(status(cluster.node(0)).encode()).contains(obstacle));
        assertThat(status(cluster.node(0)).getBoolean("safeToStop")).isFalse();
        faults.heal();
        awaitHealthy();
        assertNoExclusion();
    }

    private void assertNoExclusion() {
        IntStream.range(0, nodes)
                .forEach(node -> assertThat(NodeMetrics.of(cluster.node(node)).sum("covey_exclusions_total"))
                        .isZero());
    }

    private void awaitHealthy() {
        Waiting.atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    JsonObject status = status(cluster.node(0));
                    assertThat(status.getJsonArray("stopBlockers")).isEmpty();
                    assertThat(status.getJsonArray("nodes")).hasSize(nodes);
                });
    }

    private static void awaitFinding(NodeProcess node, String finding) throws InterruptedException {
        Waiting.untilDone(finding, () -> assertThat(findings(node)).contains(finding));
    }

    /** Pauses first, because frequent requests would saturate the CPU, which prevents some exclusions. */
    private static List<String> findings(NodeProcess node) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
        return status(node).getJsonArray("findings").stream()
                .map(JsonObject.class::cast)
                .map(each -> each.getString("kind") + " " + each.getString("subject") + " " + each.getString("cause"))
                .toList();
    }

    private static JsonObject status(NodeProcess node) {
        return new JsonObject(node.get("/api/v1/nodes"));
    }
}
