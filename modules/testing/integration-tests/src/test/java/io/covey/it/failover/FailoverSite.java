package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.function.Executable;

/** What the features of one test share: the cluster, one kill, and the cleanup that leaves the cluster to the next test. */
@NullMarked
final class FailoverSite {

    private static final String CONFIGURATION = "/api/v1/configuration";

    final ClusterProcesses cluster;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<FailoverCheck> features = new ArrayList<>();
    private int victim = -1;
    private long killedNanos;

    FailoverSite(ClusterProcesses cluster) {
        this.cluster = cluster;
    }

    /** Prepares the features. Every later phase also runs them in this order. */
    void prepare(FailoverCheck... checks) {
        features.addAll(List.of(checks));
        features.forEach(feature -> run(feature, "while it was prepared", feature::prepare));
    }

    void kill(int index) throws InterruptedException {
        victim = index;
        features.forEach(feature -> run(feature, "before the kill", () -> feature.beforeKill(index)));
        killedNanos = System.nanoTime();
        node(index).kill();
        features.forEach(feature -> run(feature, "after the kill", () -> feature.afterKill(index)));
    }

    void verify() {
        features.forEach(feature -> run(feature, "in its final check", () -> feature.verify(victim)));
    }

    /** Runs one phase of a feature, and names both if it fails. */
    static void run(FailoverCheck feature, String phase, Waiting.Attempt step) {
        try {
            step.run();
        } catch (Exception | AssertionError failure) {
            throw new AssertionError(feature.getClass().getSimpleName() + " failed " + phase + ": " + failure, failure);
        }
    }

    long millisSinceKill() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedNanos);
    }

    /** Returns a node. The index wraps around, so {@code victim + 1} and {@code victim + 2} are the survivors. */
    NodeProcess node(int index) {
        return cluster.node(index % cluster.size());
    }

    /** Connects a client with a persistent session, until the test ends. */
    Wire connect(NodeProcess node, String clientId) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort());
        Wire wire = keep(new Wire(address, Mqtt.V5, clientId, false));
        wire.send(new ConnectBytes(Mqtt.V5, clientId).persistent().keepAlive(0).bytes());
        assertThat(wire.next(Packet.CONNACK).code())
                .as("CONNACK of %s", clientId)
                .isZero();
        return wire;
    }

    /** Applies {@code KEY=VALUE} assignments to all nodes, until the test ends and resets their section. */
    void configure(String section, List<String> assignments) {
        JsonObject changes = new JsonObject();
        assignments.forEach(each -> changes.put(each.split("=", 2)[0], each.split("=", 2)[1]));
        assertApplied(node(1).patch(CONFIGURATION, changes.encode()));
        opened.push(() -> assertThat(node(victim + 1).delete(CONFIGURATION + "?key=" + section))
                .containsPattern("\"stored\" *: *true"));
    }

    /** Adds a sink until the test ends. The keys are relative to its section. */
    void addSink(String name, String... assignments) {
        String section = "sinks." + name;
        configure(
                section,
                Stream.of(assignments).map(each -> section + "." + each).toList());
    }

    private static void assertApplied(String response) {
        assertThat(new JsonObject(response).getJsonArray("failed")).as(response).isEmpty();
    }

    /**
     * Returns a node that delivers rows of a sink, so that its death interrupts writes. Prefers one that also runs the
     * other sink, and then the one with the most rows.
     */
    int busiestNode(String sink, String other) {
        Comparator<Integer> runsOther = Comparator.comparing(index -> delivered(index, other) > 0);
        return IntStream.range(0, cluster.size())
                .boxed()
                .filter(index -> delivered(index, sink) > 0)
                .max(runsOther.thenComparingDouble(index -> delivered(index, sink)))
                .orElseThrow(() -> new AssertionError("no node has delivered a row of the sink " + sink));
    }

    private double delivered(int index, String sink) {
        return NodeMetrics.of(node(index)).sum("covey_sink_delivered_total{sink=\"" + sink + "\"");
    }

    /** Closes a resource when the test ends, before those that were kept earlier. */
    <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    void onClose(AutoCloseable step) {
        opened.push(step);
    }

    void close() {
        assertAll("cleanup", opened.stream().<Executable>map(resource -> resource::close));
    }
}
