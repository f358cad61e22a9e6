package io.covey.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Probe;
import io.covey.it.ProbeTarget;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs nodes under the names that the fixtures store: n0, n1 and n2 in the cluster {@code probe}. */
public final class FixtureNodes {
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<Probe> probes = new ArrayList<>();

    /** Starts a single node and waits until it is ready. */
    public NodeProcess start(Path data, String... settings) throws IOException, InterruptedException {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.start("n0", ports[0], ports[1], data, List.of(settings));
        nodes.add(node);
        node.awaitReady();
        return node;
    }

    /** Starts a node for the features fixture. Its sink is paused, so that it never calls the stored URL. */
    NodeProcess startWithFeatures(Path directory) throws IOException, InterruptedException {
        return start(
                directory.resolve("data"),
                "mqtt.shared.groups=hashed=hash-topic",
                "auth.allow-anonymous=true",
                "access.allow-without-rules=true", // the upgrade step for anonymous clients beside a role
                "sinks.hook.type=http",
                "sinks.hook.url=http://127.0.0.1:24990",
                "sinks.hook.sql=SELECT * FROM \"unused\"",
                "sinks.hook.paused=true");
    }

    /** Starts a single node, and returns a probe for the listener of the tenant {@code acme}. */
    Probe startWithTenant(Path directory, String... settings) throws IOException, InterruptedException {
        int port = LoopbackPorts.free(1)[0];
        List<String> all = new ArrayList<>(
                List.of("listeners.acme.host=127.0.0.1", "listeners.acme.port=" + port, "listeners.acme.tenant=acme"));
        all.addAll(List.of(settings));
        start(directory.resolve("data"), all.toArray(String[]::new));
        return probeAt(port);
    }

    /** Starts a cluster and waits until it is ready. The first node starts before the others, as a restore requires. */
    public void startCluster(Path directory, String... settings) throws IOException, InterruptedException {
        int[][] ports = LoopbackPorts.free(3, 4);
        String members = String.join(
                ",", Arrays.stream(ports).map(node -> "127.0.0.1:" + node[2]).toList());
        for (int i = 0; i < ports.length; i++) {
            List<String> cluster = new ArrayList<>(List.of(
                    "cluster.enabled=true",
                    "cluster.name=probe",
                    "cluster.host=127.0.0.1",
                    "cluster.port=" + ports[i][2],
                    "cluster.event-bus-port=" + ports[i][3],
                    "cluster.members=" + members));
            cluster.addAll(List.of(settings));
            nodes.add(NodeProcess.start("n" + i, ports[i][0], ports[i][1], directory.resolve("data" + i), cluster));
            if (i == 0) {
                Waiting.untilDone(
                        "the first node waits for the others",
                        () -> assertThat(get(0).get("/health/ready"))
                                .contains("1 of 2 nodes required for a quorum have joined"));
            }
        }
        for (NodeProcess node : nodes) {
            node.awaitReady();
        }
    }

    /** Returns a node. The index wraps around, which spreads numbered clients over a cluster. */
    public NodeProcess get(int index) {
        return nodes.get(index % nodes.size());
    }

    Probe probe(int index) {
        return probeAt(get(index).mqttPort());
    }

    private Probe probeAt(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        Probe probe = new Probe(new ProbeTarget(address, address, false), Mqtt.V5);
        probes.add(probe);
        return probe;
    }

    /** Kills all nodes, and only then closes the probes, so that unacknowledged messages stay in flight. */
    public void kill() throws IOException, InterruptedException {
        nodes.forEach(NodeProcess::signalKill);
        for (NodeProcess node : nodes) {
            node.kill();
        }
        nodes.clear();
        for (Probe probe : probes) {
            probe.close();
        }
        probes.clear();
    }
}
