package io.covey.management.integration;

import io.covey.api.binding.ApiJson;
import io.covey.management.query.NodeReplies;
import io.covey.observability.Metric;
import io.covey.observability.SinkMetrics;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the sinks that other nodes have and this node lacks. They miss every message that is published here, and nothing
 * else would show that. Confined to the management event loop, except for {@link #report}.
 */
public final class MissingSinks {
    /** The interval at which {@link #poll} must be called. */
    public static final int POLL_MILLIS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.MissingSinks");
    private static final String SINK_NAMES = "sinkNames";

    private final ClusterRpc clusterRpc;
    private final Supplier<List<String>> enabled;
    private Set<String> suspected = Set.of();
    private volatile Set<String> missing = Set.of();

    private record NodeSinks(String node, List<String> sinks) {}

    /** @param enabled returns the names of this node's enabled sinks */
    public MissingSinks(ClusterRpc clusterRpc, Supplier<List<String>> enabled) {
        this.clusterRpc = clusterRpc;
        this.enabled = enabled;
        clusterRpc.on(
                SINK_NAMES,
                (request, respond) ->
                        respond.accept(ApiJson.toJson(new NodeSinks(clusterRpc.nodeName(), enabled.get()))));
    }

    public void poll() {
        clusterRpc.ask(SINK_NAMES, new JsonObject(), this::compare);
    }

    /** Reports a sink that is missing in two consecutive polls, because nodes apply a change at different instants. */
    void compare(ClusterRpc.RpcResult replies) {
        Map<String, String> peerBySink = new TreeMap<>();
        for (NodeSinks peer : NodeReplies.read(replies, NodeSinks.class)) {
            peer.sinks().forEach(sink -> peerBySink.put(sink, peer.node()));
        }
        enabled.get().forEach(peerBySink::remove);
        Set<String> before = suspected;
        suspected = Set.copyOf(peerBySink.keySet());
        peerBySink.keySet().retainAll(before);
        peerBySink.forEach((sink, peer) -> {
            if (!missing.contains(sink)) {
                LOG.error(
                        "a sink of another node is missing here, and gets no message that is published on this node;"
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
