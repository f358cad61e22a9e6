package io.covey.management.topics;

import io.covey.api.Missing;
import io.covey.api.SubscriptionsApi;
import io.covey.api.SubscriptionsApi.GroupDetails;
import io.covey.api.SubscriptionsApi.GroupKey;
import io.covey.api.SubscriptionsApi.GroupList;
import io.covey.api.SubscriptionsApi.GroupQuery;
import io.covey.api.SubscriptionsApi.GroupStatus;
import io.covey.api.SubscriptionsApi.Subscriber;
import io.covey.api.SubscriptionsApi.SubscriptionList;
import io.covey.api.SubscriptionsApi.SubscriptionQuery;
import io.covey.broker.Node;
import io.covey.broker.operator.GroupReport;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result.MatchingSubscription;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.NodeReplies;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The routes that list all subscriptions, and the Shared Subscription groups with their backlogs. */
public final class SubscriptionRoutes implements Routes {
    private static final RpcMethod<TransientQuery, NodeSubscriptions> TRANSIENT =
            new RpcMethod<>("transientSubscriptions", TransientQuery.class, NodeSubscriptions.class);
    private static final int MEASURE_MILLIS = 1_000;
    private static final int NOT_FOUND = 404;

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;
    private final Rankings rankings;

    private record TransientQuery(String filter, String clientId, int max) {}

    private record NodeSubscriptions(List<Subscriber> subscriptions, int total) {}

    /** @param vertx provides the management event loop */
    public SubscriptionRoutes(Vertx vertx, RunningBroker broker, ClusterRpc clusterRpc) {
        this.vertx = vertx;
        this.broker = broker;
        this.clusterRpc = clusterRpc;
        this.rankings = new Rankings(vertx, broker);
        clusterRpc.on(TRANSIENT, this::listTransient);
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(SubscriptionsApi.LIST, this::subscriptions)
                .on(SubscriptionsApi.GROUPS, this::groups)
                .on(SubscriptionsApi.GROUP, this::group);
    }

    private void subscriptions(SubscriptionQuery given, Reply<SubscriptionList> reply) {
        RankedQuery.Subscriptions query = new RankedQuery.Subscriptions(given.contains(), given.clientId());
        int max = given.limit();
        TransientQuery request = new TransientQuery(query.filterPart(), query.clientIdPart(), max);
        // The buckets and the nodes scan concurrently.
        Promise<RpcResult<NodeSubscriptions>> transients = Promise.promise();
        Future<QueryPage<MatchingSubscription>> persistent = rankings.rank(query, max);
        clusterRpc.query(TRANSIENT, request, transients::complete);
        persistent.onSuccess(stored -> transients.future().onSuccess(nodes -> {
            List<MatchingSubscription> all = new ArrayList<>(stored.first());
            int total = stored.total();
            for (NodeSubscriptions node : nodes.all()) {
                total += node.total();
                node.subscriptions()
                        .forEach(each ->
                                all.add(new MatchingSubscription(each.clientId(), true, each.filter(), each.qos())));
            }
            reply.send(new SubscriptionList(views(query.merge(all, max)), total, NodeReplies.missing(nodes, stored)));
        }));
    }

    private static List<Subscriber> views(List<MatchingSubscription> subscriptions) {
        return subscriptions.stream().map(TopicRoutes::view).toList();
    }

    private void listTransient(TransientQuery given, Consumer<NodeSubscriptions> respond) {
        Node node = broker.serving();
        if (node == null) {
            return; // the caller reports this node as missing
        }
        RankedQuery.Subscriptions query = new RankedQuery.Subscriptions(given.filter(), given.clientId());
        int max = given.max();
        List<QueryPage<MatchingSubscription>> shards = new ArrayList<>();
        node.ranking()
                .rankTransient(
                        query,
                        max,
                        page -> vertx.runOnContext(back -> {
                            shards.add(page);
                            if (shards.size() == broker.shards()) {
                                List<MatchingSubscription> all = shards.stream()
                                        .flatMap(each -> each.first().stream())
                                        .toList();
                                int total = shards.stream()
                                        .mapToInt(QueryPage::total)
                                        .sum();
                                respond.accept(new NodeSubscriptions(views(query.merge(all, max)), total));
                            }
                        }));
    }

    private void groups(GroupQuery query, Reply<GroupList> reply) {
        rankings.rank(new RankedQuery.Groups(query.contains()), query.limit()).onSuccess(page -> {
            long now = broker.operatorLoop().clusterMillis();
            reply.send(new GroupList(
                    page.first().stream().map(group -> view(group, now)).toList(),
                    page.total(),
                    Missing.ofPartitions(page.missing())));
        });
    }

    private static GroupStatus view(RankedQuery.GroupSummary group, long clusterMillis) {
        return new GroupStatus(
                group.filter().split("/", -1)[1],
                TopicFilters.plainFilter(group.filter()),
                group.members(),
                group.connected(),
                group.messages(),
                group.bytes(),
                group.assigned(),
                ClusterTime.toInstantOrNull(group.oldestAtMillis(), clusterMillis));
    }

    private void group(GroupKey key, Reply<GroupDetails> reply) {
        GroupQueuesQuery query = new GroupQueuesQuery("$share/" + key.share() + "/" + key.filter(), "");
        long startNanos = System.nanoTime();
        readGroup(query)
                .compose(before -> vertx.timer(MEASURE_MILLIS).compose(elapsed -> {
                    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                    return readGroup(query).map(after -> new GroupMeasurement(before, after, millis));
                }))
                .map(measured -> measured.details(key, broker.operatorLoop().clusterMillis()))
                .onSuccess(reply::send)
                .onFailure(reply::fail);
    }

    private Future<GroupReport> readGroup(GroupQueuesQuery query) {
        return rankings.group(query).map(report -> {
            if (report.home() != null) {
                return report;
            }
            throw !report.missing().isEmpty()
                    ? new ApiException(RunningBroker.UNAVAILABLE, "a partition of the group is unavailable; retry")
                    : new ApiException(
                            NOT_FOUND, "the group does not exist, or is still being converted from format version 8");
        });
    }
}
