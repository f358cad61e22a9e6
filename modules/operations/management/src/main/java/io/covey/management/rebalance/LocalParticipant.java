package io.covey.management.rebalance;

import io.covey.broker.Node;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.RunningBroker;
import io.covey.observability.Health;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** Connects a {@link Rebalancer} to the running node. */
record LocalParticipant(Vertx vertx, RunningBroker broker, ClusterRpc rpc, Health health, Meters meters)
        implements Participant {
    static final RpcMethod<Rebalancer.Request, ClusterReport.NodeReport> METHOD =
            new RpcMethod<>("rebalance", Rebalancer.Request.class, ClusterReport.NodeReport.class);

    @Override
    public String name() {
        return rpc.nodeName();
    }

    @Override
    public List<Long> members() {
        Node node = broker.serving();
        return node == null ? List.of() : node.state().members().nodes();
    }

    @Override
    public boolean isOldest() {
        Node node = broker.serving();
        return node != null && members().indexOf(node.state().node()) == 0;
    }

    @Override
    public int nodesDown() {
        Node node = broker.serving();
        return node == null
                ? 0
                : Math.max(0, node.state().membersExpected() - members().size());
    }

    @Override
    public boolean isReady() {
        return health.conditions().stream().allMatch(Health.Condition::met);
    }

    @Override
    public int connections() {
        return (int) meters.sum(Metric.CONNECTIONS);
    }

    @Override
    public long clusterMillis() {
        return ClusterTime.now(health);
    }

    @Override
    public void shed(int count, long startedAtMillis, IntConsumer done) {
        Node node = broker.serving();
        if (node == null || count == 0) {
            done.accept(0);
            return;
        }
        Context management = vertx.getOrCreateContext();
        node.shedConnections(
                count,
                startedAtMillis,
                closed -> management.runOnContext(turn -> {
                    meters.counter(Metric.CONNECTIONS_REBALANCED).add(closed);
                    done.accept(closed);
                }));
    }

    @Override
    public void broadcast(Rebalancer.Request request, Consumer<ClusterReport> done) {
        rpc.ask(METHOD, request, result -> done.accept(new ClusterReport(result.all(), result.silent())));
    }
}
