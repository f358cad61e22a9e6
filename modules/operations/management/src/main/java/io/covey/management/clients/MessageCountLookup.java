package io.covey.management.clients;

import io.covey.api.ClientsApi.ClientCounters;
import io.covey.api.ClientsApi.ClientPath;
import io.covey.broker.Node;
import io.covey.broker.operator.ManagedClient.MessageCounts;
import io.covey.management.http.Reply;
import io.covey.management.query.NodeReplies;
import io.covey.management.query.RunningBroker;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Queries all nodes for the message counts of a client's connection. Confined to the management event loop. */
final class MessageCountLookup {
    private static final RpcMethod<ClientPath, NodeCounts> COUNTS =
            new RpcMethod<>("clientMessageCounts", ClientPath.class, NodeCounts.class);

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;

    private record NodeCounts(List<MessageCounts> connections) {}

    MessageCountLookup(Vertx vertx, RunningBroker broker, ClusterRpc clusterRpc) {
        this.vertx = vertx;
        this.broker = broker;
        this.clusterRpc = clusterRpc;
        clusterRpc.on(COUNTS, this::countLocally);
    }

    void show(ClientPath path, Reply<ClientCounters> reply) {
        clusterRpc.query(
                COUNTS,
                path,
                NodeReplies.merging(
                        reply,
                        (nodes, missing) -> nodes.stream()
                                .flatMap(node -> node.connections().stream())
                                .findFirst()
                                .map(counts -> new ClientCounters(true, counts.received(), counts.sent(), missing))
                                .orElseGet(() -> new ClientCounters(false, 0, 0, missing))));
    }

    private void countLocally(ClientPath request, Consumer<NodeCounts> respond) {
        Node node = broker.serving();
        if (node == null) {
            return; // the response lists this node as missing
        }
        Context own = vertx.getOrCreateContext();
        List<MessageCounts> found = new ArrayList<>();
        AtomicInteger shards = new AtomicInteger(broker.shards());
        node.countMessages(
                request.clientId(),
                counts -> own.runOnContext(back -> {
                    counts.ifPresent(found::add);
                    if (shards.decrementAndGet() == 0) {
                        respond.accept(new NodeCounts(found));
                    }
                }));
    }
}
