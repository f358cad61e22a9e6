package io.covey.management.clients;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.broker.Node;
import io.covey.bucket.command.SessionSelection;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.RunningBroker;
import io.covey.observability.ClientEndpoint;
import io.covey.observability.ClientHistory;
import io.covey.observability.Health;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.QueryDeadline;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcResult;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Queries all nodes for the endpoints of clients' latest connections. Confined to the management event loop. */
final class ClientEndpointLookup {
    private static final RpcMethod<Lookup, Connections> FIND =
            new RpcMethod<>("clientContacts", Lookup.class, Connections.class);
    private static final RpcMethod<EndpointSearch, Matches> SEARCH =
            new RpcMethod<>("clientSearch", EndpointSearch.class, Matches.class);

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
    record Candidates(List<String> clientIds, boolean more, RpcResult<?> answers) {}

    private record Lookup(List<String> clients, List<String> counted) {}

    private record Connections(List<LatestConnection> clients) {}

    private record Matches(List<String> clients) {}

    private record EndpointSearch(
            @JsonUnwrapped ClientEndpointFilter filter, String clientIds, String after, int max) {}

    /**
     * Finds the latest connection of each client, and counts transient subscriptions. Clients that are in no node's history are omitted from the map.
     *
     * @param counted the clients whose subscriptions the nodes should count, since buckets do not store those of
     *     transient sessions
     */
    void find(
            List<String> clientIds,
            List<String> counted,
            QueryDeadline deadline,
            BiConsumer<Map<String, LatestConnection>, RpcResult<?>> done) {
        clusterRpc.query(FIND, new Lookup(clientIds, counted), deadline, answers -> {
            Map<String, LatestConnection> newest = new HashMap<>();
            for (Connections node : answers.all()) {
                node.clients().forEach(latest -> newest.merge(latest.clientId(), latest, LatestConnection::newer));
            }
            done.accept(newest, answers);
        });
    }

    private void answerFind(Lookup asked, Consumer<Connections> answer) {
        List<String> clientIds = asked.clients();
        List<String> counted = asked.counted();
        Node node = broker.serving();
        if (node == null || counted.isEmpty()) {
            answer.accept(describe(clientIds, Map.of()));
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
                        answer.accept(describe(clientIds, subscriptions));
                    }
                }));
    }

    private Connections describe(List<String> clientIds, Map<String, Integer> subscriptions) {
        long now = ClusterTime.now(health);
        List<LatestConnection> all = new ArrayList<>();
        for (ClientHistory.LastConnection seen : own.find(clientIds)) {
            ClientEndpoint endpoint = seen.endpoint();
            all.add(new LatestConnection(
                    clusterRpc.nodeName(),
                    seen.clientId(),
                    seen.connected(),
                    now - seen.ageMillis(),
                    endpoint.user(),
                    endpoint.identity().claimedUser(),
                    endpoint.identity().method(),
                    new TreeMap<>(endpoint.identity().attributes()),
                    endpoint.address(),
                    endpoint.listener(),
                    ClientHistories.protocol(endpoint.version()),
                    subscriptions.get(seen.clientId())));
        }
        return new Connections(all);
    }

    /**
     * Searches clients by endpoint. A node may match an outdated connection, so the caller must verify the candidates
     * with {@link #find}.
     *
     * @param clientIds a wildcard pattern for client ids
     * @param after the pagination cursor: only greater client ids match
     */
    void search(
            ClientEndpointFilter filter,
            String clientIds,
            String after,
            int max,
            QueryDeadline deadline,
            Consumer<Candidates> done) {
        EndpointSearch asked = new EndpointSearch(filter, clientIds, after, max);
        clusterRpc.query(SEARCH, asked, deadline, answers -> done.accept(merge(answers, max)));
    }

    /**
     * Merges the nodes' results. Stops at the smallest last id of any truncated result, since later ids may be missing.
     */
    private static Candidates merge(RpcResult<Matches> answers, int max) {
        TreeSet<String> all = new TreeSet<>();
        String reached = null;
        for (Matches answer : answers.all()) {
            List<String> found = answer.clients();
            all.addAll(found);
            if (found.size() == max) {
                String last = found.get(max - 1);
                reached = reached == null || last.compareTo(reached) < 0 ? last : reached;
            }
        }
        List<String> complete = new ArrayList<>(reached == null ? all : all.headSet(reached, true));
        return new Candidates(complete, reached != null, answers);
    }

    private void answerSearch(EndpointSearch search, Consumer<Matches> answer) {
        ClientEndpointFilter filter = search.filter();
        SessionSelection names = new SessionSelection(search.clientIds(), true, 0);
        vertx.executeBlocking(() -> {
            List<ClientHistory.LastConnection> found = own.search(
                    seen -> filter.includes(seen.endpoint()) && names.matchesClientId(seen.clientId()),
                    search.after(),
                    search.max());
            answer.accept(new Matches(
                    found.stream().map(ClientHistory.LastConnection::clientId).toList()));
            return null;
        });
    }
}
