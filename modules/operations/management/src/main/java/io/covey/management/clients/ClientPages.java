package io.covey.management.clients;

import io.covey.api.ClientsApi.ClientSummary;
import io.covey.api.Missing;
import io.covey.broker.Node;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.Result.SessionSummary;
import io.covey.bucket.command.SessionFilter;
import io.covey.management.clients.ClientEndpointLookup.Candidates;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.RunningBroker;
import io.covey.observability.Health;
import io.covey.observability.SubjectNames;
import io.covey.rpc.QueryDeadline;
import io.covey.rpc.RpcResult;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lists clients in pages, ordered by client id. Joins the sessions from the buckets with the endpoints from the nodes.
 * Unless the buckets record connections, a search by endpoint queries the nodes first. It repeats until the page is full.
 * Confined to the management event loop.
 */
final class ClientPages {

    /** The minimum number of candidates fetched per round, which keeps a selective search to few round trips. */
    private static final int CANDIDATES_MIN = 500;

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ClientEndpointLookup endpoints;
    private final Health health;
    private final UnaryOperator<String> redactUserName;

    ClientPages(
            Vertx vertx,
            RunningBroker broker,
            ClientEndpointLookup endpoints,
            Health health,
            UnaryOperator<String> redactUserName) {
        this.vertx = vertx;
        this.broker = broker;
        this.endpoints = endpoints;
        this.health = health;
        this.redactUserName = redactUserName;
    }

    /**
     * One page of clients, sorted by client id.
     *
     * @param next the cursor for the next page, or null on the last page
     * @param missing the nodes and partitions that did not respond
     * @param error the error if the listing failed, or null
     */
    record Page(
            List<ClientSummary> clients,
            @Nullable String next,
            Missing missing,
            @Nullable String error) {}

    /** Lists the clients whose ids sort after the cursor. */
    void list(ClientFilter filter, String after, int max, QueryDeadline deadline, Consumer<Page> done) {
        new Search(filter, after, max, deadline, done).step();
    }

    private final class Search {
        private final ClientFilter filter;
        private final int max;
        private final Consumer<Page> done;
        /** After it, the response is a short page with a cursor for continuing. */
        private final QueryDeadline deadline;

        private final List<ClientSummary> page = new ArrayList<>();
        private Missing missing = Missing.NONE;
        private String after;

        Search(ClientFilter filter, String after, int max, QueryDeadline deadline, Consumer<Page> done) {
            this.deadline = deadline;
            this.filter = filter;
            this.after = after;
            this.max = max;
            this.done = done;
        }

        void step() {
            if (!filter.searchesHistories()) {
                ask(filter.sessions(), after, max, this::joined);
            } else {
                endpoints.search(
                        filter.endpoint(),
                        filter.sessions().clientIds(),
                        after,
                        Math.max(max, CANDIDATES_MIN),
                        deadline,
                        this::take);
            }
        }

        private void take(Candidates found) {
            missing = missing.withNodes(found.answers().silent());
            List<String> clientIds = found.clientIds();
            if (clientIds.isEmpty()) {
                complete(null);
                return;
            }
            // The buckets return at most max sessions. If they truncate, the next round continues after the last one
            // returned.
            ask(filter.sessions().restrictedTo(clientIds), after, max, next -> {
                String last = clientIds.get(clientIds.size() - 1);
                joined(next != null ? next : found.more() ? last : null);
            });
        }

        private void ask(SessionFilter sessions, String from, int count, Consumer<@Nullable String> joined) {
            Context own = vertx.getOrCreateContext();
            Node node = broker.serving();
            if (node == null) {
                refuse("this node is not ready");
                return;
            }
            node.findClients(sessions, from, count, deadline.stepMillis(), new QueryCallback<>() {
                @Override
                public void found(QueryPage<SessionSummary> result) {
                    own.runOnContext(back -> {
                        missing = missing.plus(Missing.ofPartitions(result.missing()));
                        join(result.first(), result.next(), joined);
                    });
                }

                @Override
                public void unavailable(String reason) {
                    own.runOnContext(back -> refuse(reason));
                }
            });
        }

        private void join(List<SessionSummary> lines, @Nullable String next, Consumer<@Nullable String> joined) {
            findEndpoints(lines, deadline, (known, answers) -> {
                missing = missing.withNodes(answers.silent());
                String cursor = next;
                for (SessionSummary line : lines) {
                    LatestConnection endpoint = LatestConnection.of(
                            line.clientId(), line.last(), known.get(line.clientId()), redactUserName);
                    if (page.size() == max) {
                        cursor = page.get(max - 1).clientId();
                        break;
                    }
                    if (filter.ids().matches(line.clientId())
                            && (filter.endpoint().isAny() || endpoint != null && includes(endpoint))) {
                        page.add(summary(line, endpoint));
                    }
                }
                joined.accept(cursor);
            });
        }

        private boolean includes(LatestConnection endpoint) {
            return SubjectNames.spellings(endpoint.user()).anyMatch(filter.users()::matches)
                    && filter.endpoint()
                            .includes(
                                    endpoint.user(),
                                    endpoint.address(),
                                    endpoint.listener(),
                                    endpoint.protocol(),
                                    endpoint.attributes());
        }

        /**
         * Completes the page or starts another round.
         *
         * @param next the cursor at which to continue, or null if there are no more clients
         */
        private void joined(@Nullable String next) {
            if (next == null || page.size() >= max || deadline.isNear()) {
                complete(next);
            } else {
                after = next;
                step();
            }
        }

        private void complete(@Nullable String next) {
            done.accept(new Page(page, next, missing, null));
        }

        private void refuse(String reason) {
            done.accept(new Page(List.of(), null, missing, reason));
        }
    }

    /** Joins sessions with their endpoints, and keeps their order. */
    void describe(
            List<SessionSummary> lines, QueryDeadline deadline, BiConsumer<List<ClientSummary>, RpcResult<?>> done) {
        findEndpoints(
                lines,
                deadline,
                (known, answers) -> done.accept(
                        lines.stream()
                                .map(line -> summary(line, known.get(line.clientId())))
                                .toList(),
                        answers));
    }

    private void findEndpoints(
            List<SessionSummary> lines,
            QueryDeadline deadline,
            BiConsumer<Map<String, LatestConnection>, RpcResult<?>> done) {
        List<String> counted = lines.stream()
                .filter(line -> line.connected() && line.subscriptions() == 0)
                .map(SessionSummary::clientId)
                .toList();
        endpoints.find(lines.stream().map(SessionSummary::clientId).toList(), counted, deadline, done);
    }

    private ClientSummary summary(SessionSummary line, @Nullable LatestConnection endpoint) {
        return ClientViews.summary(line, endpoint, redactUserName, ClusterTime.now(health));
    }
}
