package io.covey.management.clients;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.DiagnosisApi.EventDetails;
import io.covey.api.DiagnosisApi.HistoryEvent;
import io.covey.management.query.ClusterTime;
import io.covey.observability.ClientEndpoint;
import io.covey.observability.ClientHistory;
import io.covey.observability.Health;
import io.covey.observability.MessageId;
import io.covey.protocol.ProtocolVersion;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.QueryDeadline;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcResult;
import io.vertx.core.Vertx;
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
    private static final RpcMethod<OfClient, NodeEvents> OF_CLIENT =
            new RpcMethod<>("clientHistory", OfClient.class, NodeEvents.class);
    private static final RpcMethod<Refusals, NodeEvents> REFUSALS =
            new RpcMethod<>("refusals", Refusals.class, NodeEvents.class);

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final ClientHistory own;
    private final Health health;

    private record OfClient(String clientId) {}

    private record Refusals(@JsonUnwrapped RefusalFilter filter, int max) {}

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
    public void of(String clientId, QueryDeadline deadline, BiConsumer<List<HistoryEvent>, RpcResult<?>> done) {
        clusterRpc.query(OF_CLIENT, new OfClient(clientId), deadline, answers -> done.accept(events(answers), answers));
    }

    /**
     * Fetches recent refusals and protocol violations from all nodes. {@code done} receives the same arguments as in
     * {@link #of}.
     */
    void refusals(RefusalFilter filter, int max, BiConsumer<List<HistoryEvent>, RpcResult<?>> done) {
        clusterRpc.query(
                REFUSALS,
                new Refusals(filter, max),
                answers -> done.accept(events(answers).stream().limit(max).toList(), answers));
    }

    private void answerOfClient(OfClient asked, Consumer<NodeEvents> answer) {
        String clientId = asked.clientId();
        List<NodeEvent> all = new ArrayList<>();
        own.events(clientId).forEach(event -> all.add(describe(clientId, event)));
        answer.accept(new NodeEvents(clusterRpc.nodeName(), all));
    }

    private void answerRefusals(Refusals asked, Consumer<NodeEvents> answer) {
        vertx.executeBlocking(() -> {
            List<NodeEvent> all = new ArrayList<>();
            own.refusals(asked.filter(), asked.max()).forEach(each -> all.add(describe(each.clientId(), each.event())));
            answer.accept(new NodeEvents(clusterRpc.nodeName(), all));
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
                        endpoint.identity().claimedUser(),
                        endpoint.identity().method(),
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

    private List<HistoryEvent> events(RpcResult<NodeEvents> answers) {
        Instant origin = ClusterTime.toInstant(0, ClusterTime.now(health)); // one offset for all keeps their order
        return answers.all().stream()
                .flatMap(node -> node.events().stream()
                        .map(event -> new HistoryEvent(origin.plusMillis(event.at()), node.node(), event.details())))
                .sorted(Comparator.comparing(HistoryEvent::at).reversed())
                .toList();
    }
}
