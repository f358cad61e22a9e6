package io.covey.management.clients;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.DiagnosisApi.EventDetails;
import io.covey.api.DiagnosisApi.HistoryEvent;
import io.covey.api.binding.ApiJson;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.NodeReplies;
import io.covey.observability.ClientEndpoint;
import io.covey.observability.ClientHistory;
import io.covey.observability.Health;
import io.covey.observability.MessageId;
import io.covey.protocol.ProtocolVersion;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ClusterRpc.RpcResult;
import io.covey.rpc.QueryDeadline;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queries the client history of all nodes. Nodes exchange timestamps in cluster time, since their system clocks may
 * differ. Confined to the management event loop.
 */
public final class ClientHistories {
    private static final String OF_CLIENT = "clientHistory";
    private static final String REFUSALS = "refusals";

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final ClientHistory own;
    private final Health health;

    /** @param at the cluster time */
    private record NodeEvent(long at, @JsonUnwrapped EventDetails details) {}

    private record NodeEvents(String node, List<NodeEvent> events) {}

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
    public void of(String clientId, QueryDeadline deadline, BiConsumer<List<HistoryEvent>, RpcResult> done) {
        JsonObject asked = new JsonObject().put("clientId", clientId);
        clusterRpc.query(OF_CLIENT, asked, deadline, answers -> done.accept(events(answers), answers));
    }

    /**
     * Fetches recent refusals and protocol violations from all nodes. {@code done} receives the same arguments as in
     * {@link #of}.
     */
    void refusals(RefusalFilter filter, int max, BiConsumer<List<HistoryEvent>, RpcResult> done) {
        JsonObject asked = ApiJson.toJson(filter).put("max", max);
        clusterRpc.query(
                REFUSALS,
                asked,
                answers -> done.accept(events(answers).stream().limit(max).toList(), answers));
    }

    private void answerOfClient(JsonObject asked, Consumer<JsonObject> answer) {
        String clientId = asked.getString("clientId");
        List<NodeEvent> all = new ArrayList<>();
        own.events(clientId).forEach(event -> all.add(describe(clientId, event)));
        answer.accept(ApiJson.toJson(new NodeEvents(clusterRpc.nodeName(), all)));
    }

    private void answerRefusals(JsonObject asked, Consumer<JsonObject> answer) {
        RefusalFilter filter = ApiJson.read(asked, RefusalFilter.class);
        int max = asked.getInteger("max");
        vertx.executeBlocking(() -> {
            List<NodeEvent> all = new ArrayList<>();
            own.refusals(filter, max).forEach(each -> all.add(describe(each.clientId(), each.event())));
            answer.accept(ApiJson.toJson(new NodeEvents(clusterRpc.nodeName(), all)));
            return null;
        });
    }

    private NodeEvent describe(String clientId, ClientHistory.Event event) {
        ClientEndpoint endpoint = event.endpoint();
        MessageId message = MessageId.of(event.why());
        return new NodeEvent(
                ClusterTime.now(health) - event.ageMillis(),
                new EventDetails(
                        name(event.kind()),
                        event.reason(),
                        event.why(),
                        event.remedy(),
                        message.id(),
                        message.values(),
                        clientId,
                        endpoint.user(),
                        endpoint.address(),
                        endpoint.listener(),
                        protocol(endpoint.version()),
                        event.times()));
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
        return version == null ? null : SessionViews.version(version);
    }

    private List<HistoryEvent> events(RpcResult answers) {
        Instant origin = ClusterTime.toInstant(0, ClusterTime.now(health)); // one offset for all keeps their order
        return NodeReplies.read(answers, NodeEvents.class).stream()
                .flatMap(node -> node.events().stream()
                        .map(event -> new HistoryEvent(origin.plusMillis(event.at()), node.node(), event.details())))
                .sorted(Comparator.comparing(HistoryEvent::at).reversed())
                .toList();
    }
}
