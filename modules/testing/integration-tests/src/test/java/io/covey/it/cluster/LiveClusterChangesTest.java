package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.FormatVersion;
import io.covey.it.ClusterProcesses;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedTraffic;
import io.covey.it.Waiting;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A reload raises the format version and rotates the secret of a cluster under load, which then survives failures. */
@Timeout(480)
@Tag("faults")
class LiveClusterChangesTest {
    private static final int NODES = 3;
    private static final String OLD = "a".repeat(32);
    private static final String NEW = "b".repeat(32);

    /** Replaces the empty configuration file of the harness. */
    private static final String WITH_FILE = "exec \"${@/#\\/dev\\/null/$0}\"";

    @TempDir
    Path directory;

    private Path file(int node) {
        return directory.resolve(node + ".yaml");
    }

    private void write(int node, String format, String secret, String former) throws IOException {
        Files.writeString(
                file(node),
                "cluster: {encryption: required, format-version: %s, secret: %s, former-secret: '%s'}"
                        .formatted(format, secret, former));
    }

    /** Uses SIGHUP, because deriving the keys on a saturated machine takes longer than the harness waits for HTTP. */
    private void change(ClusterProcesses cluster, int node, String format, String secret, String former)
            throws IOException, InterruptedException {
        NodeProcess process = cluster.node(node);
        write(node, format, secret, former);
        process.hangUp();
        Waiting.untilDone(
                "the secret is reloaded",
                () -> assertThat(process.log())
                        .contains("cluster secret reloaded; acceptsFormerSecret=" + !former.isEmpty()));
        assertThat(process.log()).doesNotContain("require a restart", "reload failed");
    }

    private static boolean hasFormat(NodeProcess node, int version) {
        return node.get("/api/v1/nodes").split("\"formatVersion\"\\s*:\\s*" + version, -1).length == NODES + 1;
    }

    private static double connectsOf(NodeProcess node) {
        return NodeMetrics.of(node)
                .text()
                .lines()
                .filter(line ->
                        line.startsWith("mqtt_connection_events_total{") && line.contains("event=\"connected\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    @Test
    void noClientReconnectsAndNodesRejoinAfterwards() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.startFirst(0, NODES, List.of(), List.of());
                NumberedTraffic traffic = new NumberedTraffic()) {
            cluster.startBy(node -> List.of("bash", "-c", WITH_FILE, file(node).toString()));
            for (int node = 0; node < NODES; node++) {
                write(node, String.valueOf(FormatVersion.OLDEST), OLD, "");
                cluster.launch(node);
            }
            for (int node = 0; node < NODES; node++) {
                cluster.node(node).awaitReady();
            }
            traffic.begin(cluster);
            traffic.awaitProgress(100);

            for (int node = 0; node < NODES; node++) {
                Waiting.until(
                        "the version stays until the last node allows more",
                        () -> hasFormat(cluster.node(0), FormatVersion.OLDEST));
                change(cluster, node, "auto", NEW, OLD);
                traffic.awaitProgress(100);
            }
            Waiting.until("the version is raised", () -> hasFormat(cluster.node(0), FormatVersion.NEWEST));
            for (int node = 0; node < NODES; node++) {
                change(cluster, node, "auto", NEW, "");
                traffic.awaitProgress(100);
            }
            assertThat(IntStream.range(0, NODES)
                            .mapToDouble(node -> connectsOf(cluster.node(node)))
                            .sum())
                    .isEqualTo(traffic.clients().size());

            rejoin(cluster);
            traffic.awaitProgress(100);
            enableRebalancing(cluster);
            traffic.finishAndVerify(1_000);
        }
    }

    private void enableRebalancing(ClusterProcesses cluster) throws IOException {
        byte[] connect = {0x10, 12, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 0, 0, 0};
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 60; i++) {
                idle.add(new Socket(
                        InetAddress.getLoopbackAddress(), cluster.node(0).mqttPort()));
                idle.get(i).getOutputStream().write(connect);
            }
            for (int node = 0; node < NODES; node++) {
                Files.writeString(file(node), "\ncluster.rebalance: auto", StandardOpenOption.APPEND);
            }
            JsonObject result = new JsonObject(cluster.node(0).post("/api/v1/reload"));
            assertThat(result.getJsonArray("reloaded")).as("%s", result).hasSize(NODES);
            Waiting.atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> NodeMetrics.of(cluster.node(0)).sum("covey_connections_rebalanced_total") > 0);
        } finally {
            for (Socket each : idle) {
                each.close();
            }
        }
    }

    /** The running members joined with the old limit and secret, which must keep neither a new nor a merging one out. */
    private static void rejoin(ClusterProcesses cluster) throws IOException, InterruptedException {
        cluster.node(2).kill();
        cluster.restart(2);
        cluster.awaitReady();

        cluster.node(0).freeze();
        Waiting.until(
                "the frozen node is removed",
                () -> NodeMetrics.of(cluster.node(1)).sum("covey_cluster_members") == NODES - 1);
        cluster.node(0).thaw();
        Waiting.until("the thawed node is back", () -> hasFormat(cluster.node(1), FormatVersion.NEWEST));
        cluster.awaitReady();
    }
}
