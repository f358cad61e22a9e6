package io.covey.management;

import io.covey.observability.TopicTraffic;
import io.covey.observability.TopicTraffic.Rates;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The route that ranks the topics and publishers of the last hour. */
public final class TrafficRoutes implements Routes {
    private static final String TRAFFIC = "traffic";
    private static final String TOPICS = "topics";
    private static final String CLIENTS = "clients";
    private static final int LISTED = 20;
    private static final int LISTED_MAX = 100;
    private static final int MINUTES_MIN = 3;

    private static final Map<String, ToDoubleFunction<Rates>> ORDERS =
            Map.of("messages", Rates::messages, "bytes", Rates::bytes, "rate", Rates::endRate, "growth", Rates::growth);

    private final ClusterRpc clusterRpc;

    /** @param clusterMillis the cluster clock */
    public TrafficRoutes(ClusterRpc clusterRpc, TopicTraffic traffic, LongSupplier clusterMillis) {
        this.clusterRpc = clusterRpc;
        clusterRpc.on(TRAFFIC, (request, respond) -> {
            int minutes = request.getInteger("minutes");
            long now = clusterMillis.getAsLong();
            respond.accept(new JsonObject()
                    .put(TOPICS, candidates(traffic.rates(false, minutes, now)))
                    .put(CLIENTS, candidates(traffic.rates(true, minutes, now))));
        });
    }

    @Override
    public void mount(Router router) {
        router.get("/api/v1/traffic").handler(this::rank);
    }

    /**
     * Returns the names that lead in any order, or that led at the start. Without the latter, a client that has moved
     * to another node would seem to have grown.
     */
    private static JsonArray candidates(Map<String, Rates> all) {
        return json(Stream.concat(ORDERS.values().stream(), Stream.<ToDoubleFunction<Rates>>of(Rates::startRate))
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

    private static JsonArray json(Stream<Map.Entry<String, Rates>> entries) {
        return new JsonArray(entries.map(entry -> new JsonObject()
                        .put("name", entry.getKey())
                        .put("messages", entry.getValue().messages())
                        .put("bytes", entry.getValue().bytes())
                        .put("startRate", entry.getValue().startRate())
                        .put("endRate", entry.getValue().endRate()))
                .toList());
    }

    private void rank(RoutingContext context) {
        Parameters given = Parameters.of(context);
        long minutes = given.number("minutes", TopicTraffic.MINUTES_MAX, MINUTES_MIN, TopicTraffic.MINUTES_MAX);
        int max = (int) given.number("limit", LISTED, 1, LISTED_MAX);
        ToDoubleFunction<Rates> order = ORDERS.getOrDefault(
                given.oneOf("order", "", ORDERS.keySet().stream().sorted().toList()), Rates::messages);
        Responses.fromNodes(
                context, clusterRpc, TRAFFIC, new JsonObject().put("minutes", minutes), nodes -> new JsonObject()
                        .put(TOPICS, json(first(sum(nodes, TOPICS), order, max)))
                        .put(CLIENTS, json(first(sum(nodes, CLIENTS), order, max))));
    }

    private static Map<String, Rates> sum(List<JsonObject> nodes, String field) {
        Map<String, Rates> all = new HashMap<>();
        for (JsonObject node : nodes) {
            for (Object each : node.getJsonArray(field)) {
                JsonObject json = (JsonObject) each;
                Rates rates = new Rates(
                        json.getLong("messages"),
                        json.getLong("bytes"),
                        json.getDouble("startRate"),
                        json.getDouble("endRate"));
                all.merge(json.getString("name"), rates, Rates::plus);
            }
        }
        return all;
    }
}
