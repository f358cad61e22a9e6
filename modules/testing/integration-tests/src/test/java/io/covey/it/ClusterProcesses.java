package io.covey.it;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Several nodes on loopback that form a cluster, each a process. */
public final class ClusterProcesses implements AutoCloseable {
    private final int size;
    private final int[][] ports;
    private final List<String> assignments;
    private final List<String> javaOptions;
    private final NodeProcess[] nodes;
    private final Path[] data;

    private IntFunction<List<String>> programs = index -> List.of();
    private IntFunction<List<String>> nodeAssignments = index -> List.of();
    private int listed;

    private ClusterProcesses(int size, List<String> assignments, List<String> javaOptions) throws IOException {
        this.javaOptions = javaOptions;
        this.size = size;
        this.listed = size;
        this.assignments = assignments;
        this.nodes = new NodeProcess[size];
        this.data = new Path[size];
        for (int i = 0; i < size; i++) {
            data[i] = NodeProcess.newData("node" + (i + 1));
        }
        this.ports = LoopbackPorts.free(size, 4);
    }

    /**
     * A cluster of which no node runs yet.
     *
     * @param programs by which each node is started, see {@link NodeProcess#startBy}; empty for none
     */
    static ClusterProcesses prepare(int size, IntFunction<List<String>> programs) throws IOException {
        ClusterProcesses cluster = new ClusterProcesses(size, List.of(), List.of());
        cluster.programs = programs;
        return cluster;
    }

    /** Starts the nodes together and waits until all serve clients. */
    public static ClusterProcesses start(int size) throws IOException, InterruptedException {
        return start(size, List.of());
    }

    /** The same with more configuration. */
    public static ClusterProcesses start(int size, List<String> assignments) throws IOException, InterruptedException {
        return startFirst(size, size, assignments, List.of());
    }

    /** Starts the nodes together, each with its own additional configuration, which a restart evaluates again. */
    public static ClusterProcesses start(int size, IntFunction<List<String>> nodeAssignments)
            throws IOException, InterruptedException {
        ClusterProcesses cluster = new ClusterProcesses(size, List.of(), List.of());
        cluster.nodeAssignments = nodeAssignments;
        return startFirst(size, cluster);
    }

    /** Starts only the first nodes, of a cluster that is to have more. */
    public static ClusterProcesses startFirst(int first, int size, List<String> assignments, List<String> javaOptions)
            throws IOException, InterruptedException {
        return startFirst(first, new ClusterProcesses(size, assignments, javaOptions));
    }

    /** Prepares a cluster with a spare node, which is not in {@code cluster.members} and so does not raise the quorum. */
    public static ClusterProcesses prepareWithSpare(int size, List<String> assignments, List<String> javaOptions)
            throws IOException {
        ClusterProcesses cluster = new ClusterProcesses(size + 1, assignments, javaOptions);
        cluster.listed = size;
        return cluster;
    }

    private static ClusterProcesses startFirst(int first, ClusterProcesses cluster)
            throws IOException, InterruptedException {
        try {
            for (int i = 0; i < first; i++) {
                cluster.launch(i);
            }
            for (int i = 0; i < first; i++) {
                cluster.nodes[i].awaitReady();
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Replaces the settings that differ between nodes, from their next start. */
    public void configure(IntFunction<List<String>> byNode) {
        nodeAssignments = byNode;
    }

    /** Starts a node that does not run, and waits for nothing. */
    public void launch(int index) throws IOException {
        StringBuilder members = new StringBuilder();
        for (int[] node : Arrays.copyOf(ports, listed)) {
            members.append(members.isEmpty() ? "" : ",").append("127.0.0.1:").append(node[2]);
        }
        List<String> all = new ArrayList<>(List.of(
                "cluster.enabled=true",
                "cluster.name=" + name(),
                "cluster.host=127.0.0.1",
                "cluster.port=" + ports[index][2],
                "cluster.event-bus-port=" + ports[index][3],
                "cluster.members=" + members));
        all.addAll(assignments);
        all.addAll(nodeAssignments.apply(index));
        String name = "node" + (index + 1);
        List<String> program = programs.apply(index);
        nodes[index] =
                NodeProcess.startBy(program, name, ports[index][0], ports[index][1], data[index], all, javaOptions);
    }

    /** Starts a node again that has ended, and waits until it serves clients. */
    public void restart(int index) throws IOException, InterruptedException {
        if (nodes[index].isAlive()) {
            throw new IllegalStateException("node " + (index + 1) + " still runs");
        }
        launch(index);
        nodes[index].awaitReady();
    }

    /** Deletes the data directory of a node that does not run. */
    public void replaceDisk(int index) throws IOException {
        try (Stream<Path> files = Files.walk(data[index])) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Gives a node that has never run another data directory. */
    public void useData(int index, Path directory) throws IOException {
        Files.delete(data[index]);
        data[index] = directory;
    }

    /** Starts the nodes through these programs from now on; see {@link NodeProcess#startBy}. */
    public void startBy(IntFunction<List<String>> byNode) {
        programs = byNode;
    }

    public String name() {
        return "it-" + ports[0][2];
    }

    public Path data(int index) {
        return data[index];
    }

    /** SIGKILL for all of them, one right after the other. */
    public void killAll() throws InterruptedException {
        for (NodeProcess node : nodes) {
            node.signalKill();
        }
        for (NodeProcess node : nodes) {
            node.kill();
        }
    }

    /** SIGTERM for all of them at once; waits until all have ended. */
    public void terminateAll() throws InterruptedException {
        for (NodeProcess node : nodes) {
            node.signalTerminate();
        }
        for (NodeProcess node : nodes) {
            if (node.awaitEnd() != 0) {
                throw new IllegalStateException("a node that was told to stop did not end in order");
            }
        }
    }

    /** Starts all nodes again, in this order and with this pause between them, and waits until all serve clients. */
    public void restartAll(int[] order, long pauseMillis) throws IOException, InterruptedException {
        for (int index : order) {
            launch(index);
            TimeUnit.MILLISECONDS.sleep(pauseMillis);
        }
        for (NodeProcess node : nodes) {
            node.awaitReady();
        }
    }

    public NodeProcess node(int index) {
        return nodes[index];
    }

    public int size() {
        return size;
    }

    /** Returns Hazelcast's port and the event bus port of every node. */
    public List<Integer> clusterPorts() {
        return Arrays.stream(ports).flatMap(node -> Stream.of(node[2], node[3])).toList();
    }

    /** The MQTT ports of all nodes, the one with this index first. */
    public List<Integer> portsFrom(int first) {
        List<Integer> all = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            all.add(ports[(first + i) % size][0]);
        }
        return all;
    }

    /** A probe that connects to one of the nodes. */
    public Probe probe(int index, Mqtt mqtt) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[index][0]);
        return new Probe(new ProbeTarget(address, address, false), mqtt);
    }

    /** A connection to one of the nodes, on which nothing has been said yet. */
    public Wire wire(int index, Mqtt mqtt, String clientId) throws IOException {
        return new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[index][0]), mqtt, clientId, false);
    }

    /** Waits until all nodes say that they serve clients. */
    public void awaitReady() throws InterruptedException {
        for (NodeProcess node : nodes) {
            Waiting.until("a node at " + node.mqttPort() + " is ready", node::isReady);
        }
    }

    /** Waits until all nodes have been ready and fully replicated for longer than their metrics can lag. */
    public void awaitCopied() {
        Waiting.atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofMillis(250))
                .during(Duration.ofSeconds(3))
                .until(() -> Stream.of(nodes)
                        .allMatch(node ->
                                node.isReady() && NodeMetrics.of(node).sum("covey_partitions_under_replicated") == 0));
    }

    @Override
    public void close() {
        for (NodeProcess node : nodes) {
            try {
                if (node != null) {
                    node.kill();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
