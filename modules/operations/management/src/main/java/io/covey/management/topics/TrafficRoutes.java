package io.covey.management.topics;

import io.covey.api.Missing;
import io.covey.api.TopicsApi;
import io.covey.api.TopicsApi.Traffic;
import io.covey.api.TopicsApi.TrafficQuery;
import io.covey.api.TopicsApi.TrafficRanking;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.NodeReplies;
import io.covey.observability.TopicTraffic;
import io.covey.observability.TopicTraffic.Rates;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.vertx.ext.web.Router;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The route that ranks the topics and publishers of the last hour. */
public final class TrafficRoutes implements Routes {
    private static final RpcMethod<Period, NodeTraffic> TRAFFIC =
            new RpcMethod<>("traffic", Period.class, NodeTraffic.class);
    private static final int LISTED_MAX = 100;

    private static final Map<String, ToDoubleFunction<Rates>> ORDERS =
            Map.of("messages", Rates::messages, "bytes", Rates::bytes, "rate", Rates::endRate, "growth", Rates::growth);

    private final ClusterRpc clusterRpc;

    private record Period(int minutes) {}

    private record NodeTraffic(List<Traffic> topics, List<Traffic> clients) {}

    /** @param clusterMillis the cluster clock */
    public TrafficRoutes(ClusterRpc clusterRpc, TopicTraffic traffic, LongSupplier clusterMillis) {
        this.clusterRpc = clusterRpc;
        clusterRpc.on(TRAFFIC, (request, respond) -> {
            int minutes = request.minutes();
            long now = clusterMillis.getAsLong();
            respond.accept(new NodeTraffic(
                    candidates(traffic.rates(false, minutes, now)), candidates(traffic.rates(true, minutes, now))));
        });
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(TopicsApi.TRAFFIC, this::rank);
    }

    /**
     * Returns the names that lead in any order, or that led at the start. Without the latter, a client that has moved
     * to another node would seem to have grown.
     */
    private static List<Traffic> candidates(Map<String, Rates> all) {
        return views(Stream.concat(ORDERS.values().stream(), Stream.<ToDoubleFunction<Rates>>of(Rates::startRate))
                .flatMap(order -> first(all, order, LISTED_MAX))
                .distinct());
    }

    private static Stream<Map.Entry<String, Rates>> first(
            Map<String, Rates> all, ToDoubleFunction<Rates> order, int max) {
        return all.entrySet().stream()
                .sorted(Comparator.<Map.Entry<String, Rates>>comparingDouble(
                                entry -> -order.applyAsDouble(entry.getValue()))
                        .thenComparing(Map.Entry::getKey))
                .limit(max);
    }

    private static List<Traffic> views(Stream<Map.Entry<String, Rates>> entries) {
        return entries.map(entry -> view(entry.getKey(), entry.getValue())).toList();
    }

    private static Traffic view(String name, Rates rates) {
        return new Traffic(name, rates.messages(), rates.bytes(), rates.startRate(), rates.endRate());
    }

    private void rank(TrafficQuery query, Reply<TrafficRanking> reply) {
        clusterRpc.query(
                TRAFFIC,
                new Period(query.minutes()),
                NodeReplies.merging(reply, (nodes, missing) -> merge(query, nodes, missing)));
    }

    private static TrafficRanking merge(TrafficQuery query, List<NodeTraffic> nodes, Missing missing) {
        ToDoubleFunction<Rates> order = Objects.requireNonNull(ORDERS.get(query.order()));
        return new TrafficRanking(
                views(first(sum(nodes, NodeTraffic::topics), order, query.limit())),
                views(first(sum(nodes, NodeTraffic::clients), order, query.limit())),
                missing);
    }

    private static Map<String, Rates> sum(List<NodeTraffic> nodes, Function<NodeTraffic, List<Traffic>> list) {
        Map<String, Rates> all = new HashMap<>();
        for (NodeTraffic node : nodes) {
            for (Traffic each : list.apply(node)) {
                Rates rates = new Rates(each.messages(), each.bytes(), each.startRate(), each.endRate());
                all.merge(each.name(), rates, Rates::plus);
            }
        }
        return all;
    }
}
