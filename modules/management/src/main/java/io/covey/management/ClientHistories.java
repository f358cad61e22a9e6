package io.covey.management;

import io.covey.observability.ClientEndpoint;
import io.covey.observability.ClientHistory;
import io.covey.observability.Health;
import io.covey.protocol.ProtocolVersion;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ClusterRpc.Answers;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks all nodes what they remember of clients. Events are told as {@code ConnectionEvent} of the API's document. Nodes tell each other the cluster's time of events,
 * since the clocks of their machines may differ. Only the management loop uses this.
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
     * @param own what this node remembers
     * @param health tells the time of the cluster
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
     * Asks for the events of one client id at all nodes.
     *
     * @param done gets the events, newest first, and the answers, which tell the nodes that are missing
     */
    void of(String clientId, BiConsumer<List<JsonObject>, Answers> done) {
        JsonObject asked = new JsonObject().put("clientId", clientId);
        clusterRpc.ask(OF_CLIENT, asked, answers -> done.accept(events(answers), answers));
    }

    /** Asks for the newest refusals and violations of the protocol at all nodes. Takes the same as {@link #of}. */
    void refusals(RefusalFilter filter, int max, BiConsumer<List<JsonObject>, Answers> done) {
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
        ClientEndpoint contact = event.contact();
        return new JsonObject()
                .put(AT, ManagementServer.clusterMillis(health) - event.ageMillis())
                .put("event", name(event.kind()))
                .put("reason", event.reason())
                .put("why", event.why())
                .put("remedy", event.remedy())
                .put("clientId", clientId)
                .put("user", contact.user())
                .put("address", contact.address())
                .put("listener", contact.listener())
                .put("protocol", protocol(contact.version()))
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

    /** A version of MQTT as the API names it, or null. */
    static @Nullable String protocol(@Nullable ProtocolVersion version) {
        return version == null ? null : SessionJson.version(version);
    }

    private List<JsonObject> events(Answers answers) {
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
