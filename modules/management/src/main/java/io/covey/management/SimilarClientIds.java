package io.covey.management;

import io.covey.broker.SessionsCallback;
import io.covey.bucket.MaintenanceCommand;
import io.covey.bucket.Result;
import io.covey.bucket.SessionSelection;
import io.covey.config.Spelling;
import io.covey.observability.ClientHistory;
import io.covey.observability.Sessions;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Finds the client that was probably meant where nobody knows a client id. Only the management loop uses this. */
final class SimilarClientIds {
    private static final String KIND = "nearClients";

    /** Letters in which two client ids may differ. */
    private static final int CHANGED_MAX = 2;

    private static final int FOUND_MAX = 100;

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final Sessions sessions;
    private final ClientHistory own;

    SimilarClientIds(Vertx vertx, ClusterRpc clusterRpc, Sessions sessions, ClientHistory own) {
        this.vertx = vertx;
        this.clusterRpc = clusterRpc;
        this.sessions = sessions;
        this.own = own;
        clusterRpc.on(KIND, this::answer);
    }

    /** @param done gets the nearest client id, or the empty string */
    void find(String clientId, Consumer<String> done) {
        clusterRpc.ask(KIND, new JsonObject().put("client", clientId), answers -> {
            List<String> candidates = new ArrayList<>();
            answers.all().forEach(answer -> answer.getJsonArray("near").forEach(near -> candidates.add((String) near)));
            // Of a client id with one wrong letter, one half is right. So sessions are found that no node remembers.
            String half = clientId.substring(0, clientId.length() / 2);
            String rest = clientId.substring(half.length());
            addSessions(
                    half + "*",
                    candidates,
                    () -> addSessions(
                            "*" + rest,
                            candidates,
                            () -> done.accept(Spelling.nearest(clientId, candidates, CHANGED_MAX))));
        });
    }

    private void addSessions(String pattern, List<String> candidates, Runnable next) {
        if (pattern.length() == 1) {
            next.run(); // it would select all sessions
            return;
        }
        Context back = vertx.getOrCreateContext();
        SessionSelection selection = new SessionSelection(pattern, true, SessionSelection.ALSO_CONNECTED);
        sessions.list(
                selection,
                MaintenanceCommand.Order.ABSENT,
                MaintenanceCommand.ListSessions.MAX,
                new SessionsCallback() {
                    @Override
                    public void found(int selected, List<Result.SessionLine> first, int partitionsMissing) {
                        back.runOnContext(turn -> {
                            first.forEach(line -> candidates.add(line.clientId()));
                            next.run();
                        });
                    }

                    @Override
                    public void unavailable(String reason) {
                        back.runOnContext(turn -> next.run()); // it is a hint only
                    }
                });
    }

    /** Compares all clients that this node remembers, away from the event loop. */
    private void answer(JsonObject asked, Consumer<JsonObject> answer) {
        String clientId = asked.getString("client");
        vertx.executeBlocking(() -> {
            List<ClientHistory.Seen> near = own.search(seen -> isNear(clientId, seen.clientId()), "", FOUND_MAX);
            answer.accept(new JsonObject()
                    .put(
                            "near",
                            new JsonArray(near.stream()
                                    .map(ClientHistory.Seen::clientId)
                                    .toList())));
            return null;
        });
    }

    private static boolean isNear(String wanted, String known) {
        return Math.abs(wanted.length() - known.length()) <= CHANGED_MAX
                && !Spelling.nearest(wanted, List.of(known), CHANGED_MAX).isEmpty();
    }
}
