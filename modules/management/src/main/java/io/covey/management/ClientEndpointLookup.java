package io.covey.management;

import io.covey.broker.Node;
import io.covey.bucket.SessionSelection;
import io.covey.observability.ClientHistory;
import io.covey.observability.Health;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ClusterRpc.Answers;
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

/** Asks all nodes from where clients have connected last. Only the management loop uses this. */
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
     * Client ids that may be meant, sorted.
     *
     * @param more whether others may follow
     */
    record Candidates(List<String> clientIds, boolean more, Answers answers) {}

    /** Finds the newest connection of each of these clients. Those that no node remembers are missing in the map. */
    void find(List<String> clientIds, BiConsumer<Map<String, JsonObject>, Answers> done) {
        find(clientIds, List.of(), done);
    }

    /** @param counted those of the clients whose subscriptions their nodes are to count, since they may be in no bucket */
    void find(List<String> clientIds, List<String> counted, BiConsumer<Map<String, JsonObject>, Answers> done) {
        JsonObject asked =
                new JsonObject().put(CLIENTS, new JsonArray(clientIds)).put(COUNTED, new JsonArray(counted));
        clusterRpc.ask(FIND, asked, answers -> {
            Map<String, JsonObject> newest = new HashMap<>();
            for (JsonObject answer : answers.all()) {
                for (Object each : answer.getJsonArray(CLIENTS)) {
                    JsonObject contact = ((JsonObject) each).put("node", answer.getString("node"));
                    newest.merge(contact.getString("clientId"), contact, ClientEndpointLookup::newer);
                }
            }
            done.accept(newest, answers);
        });
    }

    /** A connection that is open counts before one that has ended, since that node knows better than any clock. */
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
                        .put("user", seen.contact().user())
                        .put("address", seen.contact().address())
                        .put("listener", seen.contact().listener())
                        .put("protocol", ClientHistories.protocol(seen.contact().version()))));
        JsonObject told = new JsonObject().put(CLIENTS, all);
        List<String> counted = strings(asked.getJsonArray(COUNTED, new JsonArray()));
        Node node = broker.serving();
        if (node == null || counted.isEmpty()) {
            answer.accept(told);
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
                        answer.accept(told);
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
     * Looks for clients by where they connected from. A node may remember a connection that is not the client's newest, so the caller has to check what
     * {@link #find} says.
     *
     * @param clientIds a pattern of client ids
     * @param after only client ids that come after this one
     */
    void search(ClientEndpointFilter filter, String clientIds, String after, int max, Consumer<Candidates> done) {
        JsonObject asked =
                filter.toJson().put("clientIds", clientIds).put("after", after).put("max", max);
        clusterRpc.ask(SEARCH, asked, answers -> done.accept(merge(answers, max)));
    }

    /** A node that has reached its maximum has said nothing of the client ids behind its last one. */
    private static Candidates merge(Answers answers, int max) {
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
            List<ClientHistory.Seen> found = own.search(
                    seen -> filter.includes(seen.contact()) && names.names(seen.clientId()),
                    asked.getString("after"),
                    asked.getInteger("max"));
            answer.accept(new JsonObject()
                    .put(
                            CLIENTS,
                            new JsonArray(found.stream()
                                    .map(ClientHistory.Seen::clientId)
                                    .toList())));
            return null;
        });
    }

    private static List<String> strings(JsonArray array) {
        return array.stream().map(String.class::cast).toList();
    }
}
