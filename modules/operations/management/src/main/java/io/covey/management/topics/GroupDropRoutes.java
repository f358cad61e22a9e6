package io.covey.management.topics;

import io.covey.api.SubscriptionsApi;
import io.covey.api.SubscriptionsApi.GroupDropList;
import io.covey.api.SubscriptionsApi.GroupDrops;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.NodeReplies;
import io.covey.observability.BrokerMetrics;
import io.covey.protocol.topic.Namespace;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.vertx.ext.web.Router;
import java.util.Map;
import java.util.TreeMap;

/** The route that sums the messages that Shared Subscription groups have dropped on each node. */
public final class GroupDropRoutes implements Routes {
    private static final RpcMethod<RpcMethod.Empty, NodeDrops> DROPS =
            new RpcMethod<>("groupDrops", RpcMethod.Empty.class, NodeDrops.class);

    private final ClusterRpc clusterRpc;

    private record NodeDrops(Map<String, Long> byGroup) {}

    public GroupDropRoutes(ClusterRpc clusterRpc, BrokerMetrics metrics) {
        this.clusterRpc = clusterRpc;
        clusterRpc.on(DROPS, (request, respond) -> respond.accept(new NodeDrops(metrics.groupDrops())));
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(SubscriptionsApi.GROUP_DROPS, this::list);
    }

    private void list(Reply<GroupDropList> reply) {
        clusterRpc.query(DROPS, RpcMethod.EMPTY, nodes -> {
            Map<String, Long> sums = new TreeMap<>();
            nodes.all().forEach(node -> node.byGroup().forEach((group, count) -> sums.merge(group, count, Long::sum)));
            reply.send(new GroupDropList(
                    sums.entrySet().stream().map(GroupDropRoutes::view).toList(), NodeReplies.missing(nodes)));
        });
    }

    private static GroupDrops view(Map.Entry<String, Long> sum) {
        String tenant = Namespace.tenantOf(sum.getKey());
        return new GroupDrops(
                sum.getKey(), Namespace.local(sum.getKey()), tenant.isEmpty() ? null : tenant, sum.getValue());
    }
}
