package io.covey.management;

import io.covey.observability.ClientEndpoint;
import io.covey.observability.ClientHistory;
import io.covey.observability.Health;
import io.covey.observability.MessageId;
import io.covey.protocol.ProtocolVersion;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ClusterRpc.RpcResult;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queries the client history of all nodes, and returns events in the OpenAPI schema {@code ConnectionEvent}. Nodes
 * exchange timestamps in cluster time, since their system clocks may differ. Confined to the management event loop.
 */
public final class ClientHistories {
    private static final String OF_CLIENT = "clientHistory";
    private static final String REFUSALS = "refusals";
    private static final String EVENTS = "events";
    private static final String AT = "at";

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final ClientHistory own;
    private final Health health;

    /**
     * @param own this node's client history
     * @param health provides the cluster time
     */
    public ClientHistories(Vertx vertx, ClusterRpc clusterRpc, ClientHistory own, Health health) {
        this.health = health;
        this.vertx = vertx;
        this.clusterRpc = clusterRpc;
        this.own = own;
        clusterRpc.on(OF_CLIENT, this::answerOfClient);
        clusterRpc.on(REFUSALS, this::answerRefusals);
    }

    /**
     * Fetches the events of one client id from all nodes.
     *
     * @param done receives the events, newest first, and the RPC result, which names the nodes that did not respond
     */
    void of(String clientId, BiConsumer<List<JsonObject>, RpcResult> done) {
        JsonObject asked = new JsonObject().put("clientId", clientId);
        clusterRpc.ask(OF_CLIENT, asked, answers -> done.accept(events(answers), answers));
    }

    /**
     * Fetches recent refusals and protocol violations from all nodes. {@code done} receives the same arguments as in
     * {@link #of}.
     */
    void refusals(RefusalFilter filter, int max, BiConsumer<List<JsonObject>, RpcResult> done) {
        JsonObject asked = filter.toJson().put("max", max);
        clusterRpc.ask(
                REFUSALS,
                asked,
                answers -> done.accept(events(answers).stream().limit(max).toList(), answers));
    }

    private void answerOfClient(JsonObject asked, Consumer<JsonObject> answer) {
        String clientId = asked.getString("clientId");
        JsonArray all = new JsonArray();
        own.events(clientId).forEach(event -> all.add(json(clientId, event)));
        answer.accept(new JsonObject().put(EVENTS, all));
    }

    private void answerRefusals(JsonObject asked, Consumer<JsonObject> answer) {
        RefusalFilter filter = RefusalFilter.of(asked);
        int max = asked.getInteger("max");
        vertx.executeBlocking(() -> {
            JsonArray all = new JsonArray();
            own.refusals(filter, max).forEach(each -> all.add(json(each.clientId(), each.event())));
            answer.accept(new JsonObject().put(EVENTS, all));
            return null;
        });
    }

    private JsonObject json(String clientId, ClientHistory.Event event) {
        ClientEndpoint endpoint = event.endpoint();
        MessageId message = MessageId.of(event.why());
        return new JsonObject()
                .put(AT, ManagementServer.clusterMillis(health) - event.ageMillis())
                .put("event", name(event.kind()))
                .put("reason", event.reason())
                .put("why", event.why())
                .put("remedy", event.remedy())
                .put("messageId", message.id())
                .put("messageValues", new JsonObject(Map.copyOf(message.values())))
                .put("clientId", clientId)
                .put("user", endpoint.user())
                .put("address", endpoint.address())
                .put("listener", endpoint.listener())
                .put("protocol", protocol(endpoint.version()))
                .put("times", event.times());
    }

    private static String name(ClientHistory.Kind kind) {
        return switch (kind) {
            case CONNECTED -> "connected";
            case DISCONNECTED -> "disconnected";
            case REFUSED -> "refused";
            case VIOLATION -> "violation";
            case TAKEN_OVER -> "takenOver";
            case SUBSCRIPTION_REFUSED -> "subscriptionRefused";
        };
    }

    /** Returns the API name of an MQTT version, or null if the version is unknown. */
    static @Nullable String protocol(@Nullable ProtocolVersion version) {
        return version == null ? null : SessionJson.version(version);
    }

    private List<JsonObject> events(RpcResult answers) {
        long clusterMillis = ManagementServer.clusterMillis(health);
        List<JsonObject> all = new ArrayList<>();
        for (JsonObject answer : answers.all()) {
            for (Object each : answer.getJsonArray(EVENTS)) {
                all.add(((JsonObject) each).put("node", answer.getString("node")));
            }
        }
        all.sort(Comparator.comparingLong((JsonObject event) -> event.getLong(AT))
                .reversed());
        all.forEach(event -> event.put(AT, ClientJson.time(event.getLong(AT), clusterMillis)));
        return all;
    }
}
