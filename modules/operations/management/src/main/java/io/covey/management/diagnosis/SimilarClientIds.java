package io.covey.management.diagnosis;

import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.config.Spelling;
import io.covey.observability.ClientHistory;
import io.covey.observability.Sessions;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.QueryDeadline;
import io.covey.rpc.RpcMethod;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Suggests a similarly spelled client id for an unknown one. Confined to the management event loop. */
final class SimilarClientIds {
    private static final RpcMethod<Search, Matches> SIMILAR =
            new RpcMethod<>("nearClients", Search.class, Matches.class);

    /** The maximum edit distance between similar client ids. */
    private static final int CHANGED_MAX = 2;

    private static final int FOUND_MAX = 100;

    /** Lets a search that times out at the deadline deliver what the responding nodes have found. */
    private static final int GRACE_MILLIS = 100;

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final Sessions sessions;
    private final ClientHistory own;

    private record Search(String client) {}

    private record Matches(List<String> near) {}

    SimilarClientIds(Vertx vertx, ClusterRpc clusterRpc, Sessions sessions, ClientHistory own) {
        this.vertx = vertx;
        this.clusterRpc = clusterRpc;
        this.sessions = sessions;
        this.own = own;
        clusterRpc.on(SIMILAR, this::answer);
    }

    /**
     * Finds the most similar client id. The suggestion is optional, so the searches that miss the deadline are left out.
     *
     * @param done receives that client id, or the empty string
     */
    void find(String clientId, QueryDeadline deadline, Consumer<String> done) {
        List<String> candidates = new ArrayList<>();
        // A single typo leaves one half of the id intact. Searching by each half also finds sessions that are in no
        // node's history.
        String half = clientId.substring(0, clientId.length() / 2);
        Future.all(
                        searchHistories(clientId, deadline).onSuccess(candidates::addAll),
                        searchSessions(half + "*").onSuccess(candidates::addAll),
                        searchSessions("*" + clientId.substring(half.length())).onSuccess(candidates::addAll))
                .timeout(deadline.stepMillis() + GRACE_MILLIS, TimeUnit.MILLISECONDS)
                .onComplete(finished -> vertx.runOnContext(turn -> done.accept(
                        Spelling.nearest(clientId, candidates.stream().sorted().toList(), CHANGED_MAX))));
    }

    private Future<List<String>> searchHistories(String clientId, QueryDeadline deadline) {
        Promise<List<String>> found = Promise.promise();
        clusterRpc.query(
                SIMILAR,
                new Search(clientId),
                deadline,
                answers -> found.complete(answers.all().stream()
                        .flatMap(answer -> answer.near().stream())
                        .toList()));
        return found.future();
    }

    private Future<List<String>> searchSessions(String pattern) {
        if (pattern.length() == 1) {
            return Future.succeededFuture(List.of()); // it would select all sessions
        }
        Context back = vertx.getOrCreateContext();
        Promise<List<String>> found = Promise.promise();
        SessionSelection selection = new SessionSelection(pattern, true, SessionSelection.ALSO_CONNECTED);
        sessions.list(
                selection,
                MaintenanceCommand.SortOrder.ABSENT,
                MaintenanceCommand.ListSessions.MAX,
                new QueryCallback<>() {
                    @Override
                    public void found(QueryPage<Result.SessionSummary> result) {
                        back.runOnContext(turn -> found.complete(result.first().stream()
                                .map(Result.SessionSummary::clientId)
                                .toList()));
                    }

                    @Override
                    public void unavailable(String reason) {
                        back.runOnContext(turn -> found.complete(List.of()));
                    }
                });
        return found.future();
    }

    /** Searches this node's client history for similar ids, on a worker thread. */
    private void answer(Search asked, Consumer<Matches> answer) {
        String clientId = asked.client();
        vertx.executeBlocking(() -> {
            List<ClientHistory.LastConnection> near =
                    own.search(seen -> isNear(clientId, seen.clientId()), "", FOUND_MAX);
            answer.accept(new Matches(
                    near.stream().map(ClientHistory.LastConnection::clientId).toList()));
            return null;
        });
    }

    private static boolean isNear(String wanted, String known) {
        return Math.abs(wanted.length() - known.length()) <= CHANGED_MAX
                && !Spelling.nearest(wanted, List.of(known), CHANGED_MAX).isEmpty();
    }
}
