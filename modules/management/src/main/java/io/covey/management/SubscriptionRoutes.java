package io.covey.management;

import io.covey.broker.Node;
import io.covey.broker.RankingPort;
import io.covey.bucket.RankedQuery;
import io.covey.bucket.Result.MatchingSubscription;
import io.covey.protocol.TopicFilters;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** The routes that list all subscriptions, and the Shared Subscription groups with their backlogs. */
public final class SubscriptionRoutes implements Routes {
    private static final String TRANSIENT = "transientSubscriptions";
    private static final String SUBSCRIPTIONS = "subscriptions";

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;
    private final Rankings rankings;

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
        router.get("/api/v1/subscriptions/all").handler(this::subscriptions);
        router.get("/api/v1/subscriptions/groups").handler(this::groups);
    }

    private void subscriptions(RoutingContext context) {
        Parameters given = Parameters.of(context);
        RankedQuery.Subscriptions query = new RankedQuery.Subscriptions(
                Objects.requireNonNullElse(given.text("contains"), ""),
                Objects.requireNonNullElse(given.text("clientId"), ""));
        int max = Rankings.limit(given);
        JsonObject request = new JsonObject()
                .put("filter", query.filterPart())
                .put("clientId", query.clientIdPart())
                .put("max", max);
        rankings.rank(query, max)
                .onSuccess(stored -> clusterRpc.ask(TRANSIENT, request, nodes -> {
                    List<MatchingSubscription> all = new ArrayList<>(stored.first());
                    int total = stored.total();
                    for (JsonObject node : nodes.all()) {
                        total += node.getInteger("total");
                        node.getJsonArray(SUBSCRIPTIONS).forEach(each -> all.add(parseTransient((JsonObject) each)));
                    }
                    Responses.json(
                            context,
                            json(query.merge(all, max), total)
                                    .put("missing", Responses.missing(nodes, stored.partitionsMissing())));
                }));
    }

    private static MatchingSubscription parseTransient(JsonObject json) {
        return new MatchingSubscription(
                json.getString("clientId"), true, json.getString("filter"), json.getInteger("qos"));
    }

    private static JsonObject json(List<MatchingSubscription> first, int total) {
        return new JsonObject()
                .put(
                        SUBSCRIPTIONS,
                        new JsonArray(first.stream().map(TopicRoutes::json).toList()))
                .put("total", total);
    }

    private void listTransient(JsonObject request, Consumer<JsonObject> respond) {
        Node node = broker.serving();
        if (node == null) {
            return; // the caller reports this node as missing
        }
        RankedQuery.Subscriptions query =
                new RankedQuery.Subscriptions(request.getString("filter"), request.getString("clientId"));
        int max = request.getInteger("max");
        List<RankingPort.Page<MatchingSubscription>> shards = new ArrayList<>();
        node.ranking()
                .rankTransient(
                        query,
                        max,
                        page -> vertx.runOnContext(back -> {
                            shards.add(page);
                            if (shards.size() == broker.shards()) {
                                respond.accept(json(
                                        query.merge(
                                                shards.stream()
                                                        .flatMap(each -> each.first().stream())
                                                        .toList(),
                                                max),
                                        shards.stream()
                                                .mapToInt(RankingPort.Page::total)
                                                .sum()));
                            }
                        }));
    }

    private void groups(RoutingContext context) {
        Parameters given = Parameters.of(context);
        RankedQuery.Groups query = new RankedQuery.Groups(Objects.requireNonNullElse(given.text("contains"), ""));
        rankings.rank(query, Rankings.limit(given)).onSuccess(page -> {
            long now = broker.operatorLoop().clusterMillis();
            Responses.json(
                    context,
                    new JsonObject()
                            .put(
                                    "groups",
                                    new JsonArray(page.first().stream()
                                            .map(group -> json(group, now))
                                            .toList()))
                            .put("total", page.total())
                            .put("missing", Rankings.missing(page.partitionsMissing())));
        });
    }

    private static JsonObject json(RankedQuery.GroupSummary group, long clusterMillis) {
        return new JsonObject()
                .put("share", group.filter().split("/", -1)[1])
                .put("filter", TopicFilters.plainFilter(group.filter()))
                .put("members", group.members())
                .put("connected", group.connected())
                .put("queueMessages", group.messages())
                .put("queueBytes", group.bytes())
                .put("unacknowledged", group.assigned())
                .put("oldestAt", ClientJson.time(group.oldestAtMillis(), clusterMillis));
    }
}
