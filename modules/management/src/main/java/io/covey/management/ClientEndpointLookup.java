package io.covey.management;

import io.covey.broker.Node;
import io.covey.bucket.SessionSelection;
import io.covey.observability.ClientHistory;
import io.covey.observability.Health;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ClusterRpc.RpcResult;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Queries all nodes for the endpoints of clients' latest connections. Confined to the management event loop. */
final class ClientEndpointLookup {
    private static final String FIND = "clientContacts";
    private static final String SEARCH = "clientSearch";
    private static final String CLIENTS = "clients";
    private static final String COUNTED = "counted";

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;
    private final ClientHistory own;
    private final Health health;

    ClientEndpointLookup(Vertx vertx, RunningBroker broker, ClusterRpc clusterRpc, ClientHistory own, Health health) {
        this.health = health;
        this.vertx = vertx;
        this.broker = broker;
        this.clusterRpc = clusterRpc;
        this.own = own;
        clusterRpc.on(FIND, this::answerFind);
        clusterRpc.on(SEARCH, this::answerSearch);
    }

    /**
     * The sorted client ids that may match a search.
     *
     * @param more whether further candidates may follow
     */
    record Candidates(List<String> clientIds, boolean more, RpcResult answers) {}

    /** Finds the latest connection of each client. Clients that are in no node's history are omitted from the map. */
    void find(List<String> clientIds, BiConsumer<Map<String, JsonObject>, RpcResult> done) {
        find(clientIds, List.of(), done);
    }

    /**
     * Finds the latest connection of each client, and counts transient subscriptions.
     *
     * @param counted the clients whose subscriptions the nodes should count, since buckets do not store those of
     *     transient sessions
     */
    void find(List<String> clientIds, List<String> counted, BiConsumer<Map<String, JsonObject>, RpcResult> done) {
        JsonObject asked =
                new JsonObject().put(CLIENTS, new JsonArray(clientIds)).put(COUNTED, new JsonArray(counted));
        clusterRpc.ask(FIND, asked, answers -> {
            Map<String, JsonObject> newest = new HashMap<>();
            for (JsonObject answer : answers.all()) {
                for (Object each : answer.getJsonArray(CLIENTS)) {
                    JsonObject endpoint = ((JsonObject) each).put("node", answer.getString("node"));
                    newest.merge(endpoint.getString("clientId"), endpoint, ClientEndpointLookup::newer);
                }
            }
            done.accept(newest, answers);
        });
    }

    /**
     * Returns the more recent of two connections. An open connection wins over a closed one, regardless of timestamps.
     */
    private static JsonObject newer(JsonObject one, JsonObject other) {
        Comparator<JsonObject> order = Comparator.comparing((JsonObject each) -> !each.getBoolean("connected"))
                .thenComparing(each -> -each.getLong("connectedAt"));
        return order.compare(one, other) <= 0 ? one : other;
    }

    private void answerFind(JsonObject asked, Consumer<JsonObject> answer) {
        List<String> clientIds = strings(asked.getJsonArray(CLIENTS));
        long clusterMillis = ManagementServer.clusterMillis(health);
        JsonArray all = new JsonArray();
        own.find(clientIds)
                .forEach(seen -> all.add(new JsonObject()
                        .put("clientId", seen.clientId())
                        .put("connected", seen.connected())
                        .put("connectedAt", clusterMillis - seen.ageMillis())
                        .put("user", seen.endpoint().user())
                        .put("address", seen.endpoint().address())
                        .put("listener", seen.endpoint().listener())
                        .put(
                                "protocol",
                                ClientHistories.protocol(seen.endpoint().version()))));
        JsonObject response = new JsonObject().put(CLIENTS, all);
        List<String> counted = strings(asked.getJsonArray(COUNTED, new JsonArray()));
        Node node = broker.serving();
        if (node == null || counted.isEmpty()) {
            answer.accept(response);
            return;
        }
        Context back = vertx.getOrCreateContext();
        Map<String, Integer> subscriptions = new HashMap<>();
        int[] shards = {broker.shards()};
        node.countTransientSubscriptions(
                counted,
                found -> back.runOnContext(turn -> {
                    subscriptions.putAll(found);
                    if (--shards[0] == 0) {
                        all.forEach(each -> putSubscriptions((JsonObject) each, subscriptions));
                        answer.accept(response);
                    }
                }));
    }

    private static void putSubscriptions(JsonObject client, Map<String, Integer> counts) {
        Integer count = counts.get(client.getString("clientId"));
        if (count != null) {
            client.put(ClientJson.SUBSCRIPTIONS, count);
        }
    }

    /**
     * Searches clients by endpoint. A node may match an outdated connection, so the caller must verify the candidates
     * with {@link #find}.
     *
     * @param clientIds a wildcard pattern for client ids
     * @param after the pagination cursor: only greater client ids match
     */
    void search(ClientEndpointFilter filter, String clientIds, String after, int max, Consumer<Candidates> done) {
        JsonObject asked =
                filter.toJson().put("clientIds", clientIds).put("after", after).put("max", max);
        clusterRpc.ask(SEARCH, asked, answers -> done.accept(merge(answers, max)));
    }

    /**
     * Merges the nodes' results. Stops at the smallest last id of any truncated result, since later ids may be missing.
     */
    private static Candidates merge(RpcResult answers, int max) {
        TreeSet<String> all = new TreeSet<>();
        String reached = null;
        for (JsonObject answer : answers.all()) {
            List<String> found = strings(answer.getJsonArray(CLIENTS));
            all.addAll(found);
            if (found.size() == max) {
                String last = found.get(max - 1);
                reached = reached == null || last.compareTo(reached) < 0 ? last : reached;
            }
        }
        List<String> complete = new ArrayList<>(reached == null ? all : all.headSet(reached, true));
        return new Candidates(complete, reached != null, answers);
    }

    private void answerSearch(JsonObject asked, Consumer<JsonObject> answer) {
        ClientEndpointFilter filter = ClientEndpointFilter.of(asked);
        SessionSelection names = new SessionSelection(asked.getString("clientIds"), true, 0);
        vertx.executeBlocking(() -> {
            List<ClientHistory.LastConnection> found = own.search(
                    seen -> filter.includes(seen.endpoint()) && names.matchesClientId(seen.clientId()),
                    asked.getString("after"),
                    asked.getInteger("max"));
            answer.accept(new JsonObject()
                    .put(
                            CLIENTS,
                            new JsonArray(found.stream()
                                    .map(ClientHistory.LastConnection::clientId)
                                    .toList())));
            return null;
        });
    }

    private static List<String> strings(JsonArray array) {
        return array.stream().map(String.class::cast).toList();
    }
}
