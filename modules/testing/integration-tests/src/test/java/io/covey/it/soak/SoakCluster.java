package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.Entrance;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.SmallVolume;
import io.covey.it.ledger.MessageLedger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The nodes of a soak run, each on its own small volume. A node that exits without having been stopped is a violation. */
@NullMarked
final class SoakCluster {

    private final ClusterProcesses processes;
    private final List<SmallVolume> volumes;
    private final MessageLedger ledger;
    private final SoakTasks tasks;
    private final SoakDropReports drops;
    private final Map<Integer, NodeProcess> running = new ConcurrentHashMap<>();

    SoakCluster(ClusterProcesses processes, List<SmallVolume> volumes, MessageLedger ledger, SoakTasks tasks)
            throws IOException {
        this.processes = processes;
        this.volumes = volumes;
        this.ledger = ledger;
        this.tasks = tasks;
        this.drops = new SoakDropReports(ledger);
        for (int i = 0; i < volumes.size(); i++) {
            int index = i;
            processes.useData(index, volumes.get(index).path().resolve("data"));
            tasks.repeat("monitor " + name(index), 1_000, () -> monitor(index));
        }
    }

    static String name(int index) {
        return "node" + (index + 1);
    }

    private void monitor(int index) throws IOException, InterruptedException {
        NodeProcess node = running.get(index);
        if (node == null) {
            return;
        }
        scrape(node).ifPresent(metrics -> drops.readMetrics(node, metrics));
        if (!node.isAlive() && running.remove(index, node)) {
            String lastLine = node.log().lines().reduce("", (earlier, later) -> later);
            ledger.violation(name(index) + " exited with status " + node.awaitEnd() + ": " + lastLine);
        }
    }

    /** Returns whether a running node responds that the cluster is healthy, or that a node may stop. */
    boolean claimsHealth(int index) {
        return running.containsKey(index)
                && tryGet(node(index), "/api/v1/nodes")
                        .filter(response ->
                                response.replace(" ", "").contains("\"health\":\"healthy\"") || isSafeToStop(response))
                        .isPresent();
    }

    /** Returns the nodes in {@code cluster.members}, which are all but one. */
    List<Integer> initialNodes() {
        return IntStream.range(0, volumes.size() - 1).boxed().toList();
    }

    List<Integer> runningNodes() {
        return running.keySet().stream().sorted().toList();
    }

    List<Integer> spareNodes() {
        return IntStream.range(0, volumes.size())
                .filter(index -> !running.containsKey(index))
                .boxed()
                .toList();
    }

    ClusterProcesses processes() {
        return processes;
    }

    NodeProcess node(int index) {
        return processes.node(index);
    }

    SmallVolume volume(int index) {
        return volumes.get(index);
    }

    void launch(List<Integer> nodes) throws IOException {
        for (int index : nodes) {
            processes.launch(index);
            running.put(index, node(index));
        }
    }

    void kill(List<Integer> nodes) throws IOException, InterruptedException {
        for (int index : nodes) {
            monitor(index);
            running.remove(index);
        }
        nodes.forEach(index -> node(index).signalKill());
        for (int index : nodes) {
            node(index).kill();
            drops.readLog(node(index));
        }
        ledger.nodeFailed();
    }

    void stop(int index) throws IOException, InterruptedException {
        monitor(index);
        running.remove(index);
        assertThat(node(index).terminate())
                .as("exit status of %s after SIGTERM", name(index))
                .isZero();
        drops.readLog(node(index));
    }

    /** Waits until all nodes serve and all replicas are complete, so that the next node may stop. */
    void awaitHealthy() throws InterruptedException {
        // The metrics lag, so the state must hold for some time.
        for (int confirmed = 0; confirmed < 3; confirmed++) {
            if (!unhealthyNodes().isEmpty()) {
                tasks.await(
                        () -> unhealthyNodes() + " are ready and replicated",
                        () -> unhealthyNodes().isEmpty());
                confirmed = 0;
            }
            tasks.sleep(600);
        }
    }

    private List<String> unhealthyNodes() {
        return runningNodes().stream()
                .filter(index -> !isHealthy(node(index)))
                .map(SoakCluster::name)
                .toList();
    }

    private static boolean isHealthy(NodeProcess node) {
        return node.isReady()
                && measure(
                                node,
                                metrics -> metrics.sum("covey_partitions_under_replicated")
                                        + metrics.sum("covey_spill_missing_messages"))
                        == 0
                && tryGet(node, "/api/v1/nodes")
                        .filter(SoakCluster::isSafeToStop)
                        .isPresent();
    }

    /** Returns false for an error response. Releases without {@code safeToStop} are judged by the metrics alone. */
    private static boolean isSafeToStop(String response) {
        return response.contains("\"nodes\"") && !response.replace(" ", "").contains("\"safeToStop\":false");
    }

    /** Returns no response for a node that is starting, stalled or dead. {@link #monitor} reports an unplanned exit. */
    private static Optional<String> tryGet(NodeProcess node, String path) {
        try {
            return Optional.of(node.get(path));
        } catch (UncheckedIOException noResponse) {
            return Optional.empty();
        }
    }

    private static Optional<NodeMetrics> scrape(NodeProcess node) {
        return tryGet(node, "/metrics").map(NodeMetrics::new);
    }

    /** Returns NaN if the node does not respond, so that the result meets no threshold. */
    private static double measure(NodeProcess node, ToDoubleFunction<NodeMetrics> value) {
        return scrape(node).map(value::applyAsDouble).orElse(Double.NaN);
    }

    /** Returns the fullest node's use of {@code storage.max-size}, as a fraction. */
    double diskLimitUse() {
        return running.values().stream()
                .mapToDouble(node -> measure(node, NodeMetrics::diskLimitUse))
                .max()
                .orElse(0);
    }

    double sum(String metric) {
        return running.values().stream()
                .mapToDouble(node -> measure(node, metrics -> metrics.sum(metric)))
                .sum();
    }

    /** Overrides a setting of all nodes through the REST API. The value must be escaped for JSON. */
    void configure(String key, String value) {
        assertStored(anyNode().patch("/api/v1/configuration", "{\"" + key + "\":\"" + value + "\"}"));
    }

    void reset(String key) {
        assertStored(anyNode().delete("/api/v1/configuration?key=" + key));
    }

    void storeUser(Entrance user, String rule) {
        String body = "{\"password\":\"" + user.password() + "\",\"rules\":[\"" + rule + "\"]}";
        assertStored(anyNode().put("/api/v1/users/" + URLEncoder.encode(user.user(), StandardCharsets.UTF_8), body));
    }

    private NodeProcess anyNode() {
        return node(runningNodes().get(0));
    }

    private static void assertStored(String response) {
        assertThat(response).containsPattern("\"stored\" *: *true");
    }

    /** Writes the metrics, the health and the longest queues of each running node to a directory. */
    void saveState(Path directory) throws IOException {
        for (int index : runningNodes()) {
            String state = Stream.of(
                            "/health/ready", "/api/v1/clients?queued=true", "/api/v1/subscriptions/groups", "/metrics")
                    .map(path -> tryGet(node(index), path).orElse("no response: " + path))
                    .collect(Collectors.joining("\n"));
            Files.writeString(directory.resolve(name(index) + "-state.txt"), state);
        }
    }
}
