package io.covey.management.integration;

import io.covey.observability.Metric;
import io.covey.observability.SinkMetrics;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcMethod.Empty;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the sinks that other nodes have and this node lacks. This node queues their rows, but cannot deliver
 * them. Confined to the management event loop, except for {@link #report}.
 */
public final class MissingSinks {
    /** The interval at which {@link #poll} must be called. */
    public static final int POLL_MILLIS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.MissingSinks");
    private static final RpcMethod<Empty, NodeSinks> SINK_NAMES =
            new RpcMethod<>("sinkNames", Empty.class, NodeSinks.class);

    private final ClusterRpc clusterRpc;
    private final Supplier<List<String>> enabled;
    private Set<String> suspected = Set.of();
    private volatile Set<String> missing = Set.of();

    record NodeSinks(String node, List<String> sinks) {}

    /** @param enabled returns the names of this node's enabled sinks */
    public MissingSinks(ClusterRpc clusterRpc, Supplier<List<String>> enabled) {
        this.clusterRpc = clusterRpc;
        this.enabled = enabled;
        clusterRpc.on(
                SINK_NAMES, (request, respond) -> respond.accept(new NodeSinks(clusterRpc.nodeName(), enabled.get())));
    }

    public void poll() {
        clusterRpc.ask(SINK_NAMES, RpcMethod.EMPTY, replies -> compare(replies.all()));
    }

    /** Reports a sink that is missing in two consecutive polls, because nodes apply a change at different instants. */
    void compare(List<NodeSinks> peers) {
        Map<String, String> peerBySink = new TreeMap<>();
        for (NodeSinks peer : peers) {
            peer.sinks().forEach(sink -> peerBySink.put(sink, peer.node()));
        }
        enabled.get().forEach(peerBySink::remove);
        Set<String> before = suspected;
        suspected = Set.copyOf(peerBySink.keySet());
        peerBySink.keySet().retainAll(before);
        peerBySink.forEach((sink, peer) -> {
            if (!missing.contains(sink)) {
                LOG.error(
                        "a sink of another node is missing or disabled here;"
                                + " sink={} configuredOn={}; configure it on every node, and keep its queues",
                        sink,
                        peer);
            }
        });
        missing = Set.copyOf(peerBySink.keySet());
    }

    /** Reports the missing sinks for one scrape. Thread-safe. */
    public void report(SinkMetrics metrics) {
        missing.forEach(sink -> metrics.put(Metric.SINK_MISSING, sink, 1));
    }
}
