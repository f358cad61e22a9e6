package io.covey.management.clients;

import io.covey.api.ClientsApi.ClientError;
import io.covey.broker.Node;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.FormatVersion;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.ShardAddress;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcMethod.Empty;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes administrative actions on clients anywhere in the cluster: disconnects them, deletes sessions, purges and
 * moves queues, and changes subscriptions. Confined to the management event loop.
 */
final class ClientActions {
    private static final RpcMethod<Disconnect, Empty> DISCONNECT =
            new RpcMethod<>("disconnect", Disconnect.class, Empty.class);

    /** The number of clients that are processed concurrently. */
    private static final int CONCURRENCY = 50;

    private static final int FAILED_MAX = 100;

    /**
     * The maximum number of attempts to delete a session, which succeeds only after its bucket has recorded the
     * disconnect.
     */
    private static final int TRIES_MAX = 30;

    private static final long TRY_AGAIN_MILLIS = 100;
    static final String NOT_SERVING = "this node is not ready";

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;
    private final SubscriptionActions subscriptions;

    /** @param deletes whether the sessions are deleted next; release 0.4 omits it, which is read as false */
    private record Disconnect(List<String> clients, boolean deletes) {}

    ClientActions(Vertx vertx, RunningBroker broker, ClusterRpc clusterRpc) {
        this.vertx = vertx;
        this.broker = broker;
        this.clusterRpc = clusterRpc;
        this.subscriptions = new SubscriptionActions(vertx, broker, clusterRpc);
        clusterRpc.on(DISCONNECT, (asked, answer) -> {
            Node node = broker.serving();
            if (node != null) {
                asked.clients().forEach(asked.deletes() ? node::disconnectForDeletion : node::disconnectClient);
                answer.accept(RpcMethod.EMPTY);
            }
        });
    }

    /**
     * The result of an action.
     *
     * @param done the number of clients for which it succeeded
     * @param failed the first clients for which it failed
     * @param silent the nodes that did not confirm the action
     */
    record Outcome(int done, List<ClientError> failed, List<String> silent) {}

    /** Applies an action to each of the given clients. */
    void act(ClientAction action, List<String> clientIds, Consumer<Outcome> onComplete) {
        switch (action.kind()) {
            case PURGE -> new BatchRunner(clientIds, CONCURRENCY, this::purge, onComplete).next();
            case SUBSCRIBE, UNSUBSCRIBE ->
                new BatchRunner(
                                clientIds,
                                CONCURRENCY,
                                (String clientId, Consumer<@Nullable String> done) ->
                                        subscriptions.change(clientId, action, done),
                                onComplete)
                        .next();
            // Move sequentially, since all moves share the capacity of the target queue.
            case MOVE ->
                new BatchRunner(
                                clientIds,
                                1,
                                (String clientId, Consumer<@Nullable String> done) -> move(clientId, action.to(), done),
                                onComplete)
                        .next();
            case BIND, UNBIND ->
                new BatchRunner(
                                clientIds,
                                CONCURRENCY,
                                (String clientId, Consumer<@Nullable String> done) -> bind(clientId, action.to(), done),
                                onComplete)
                        .next();
            case DISCONNECT, END -> close(action, clientIds, onComplete);
        }
    }

    private void close(ClientAction action, List<String> clientIds, Consumer<Outcome> onComplete) {
        boolean deletes = action.kind() == ClientAction.Kind.END;
        clusterRpc.ask(DISCONNECT, new Disconnect(clientIds, deletes), answers -> {
            Consumer<Outcome> withSilent =
                    outcome -> onComplete.accept(new Outcome(outcome.done(), outcome.failed(), answers.silent()));
            if (deletes) {
                new BatchRunner(clientIds, CONCURRENCY, this::end, withSilent).next();
            } else if (answers.silent().isEmpty() && !answers.all().isEmpty()) {
                onComplete.accept(new Outcome(clientIds.size(), List.of(), List.of()));
            } else {
                ClientOperation confirm = (String clientId, Consumer<@Nullable String> done) ->
                        confirmClosed(clientId, answers.silent(), done);
                new BatchRunner(clientIds, CONCURRENCY, confirm, withSilent).next();
            }
        });
    }

    /** Fails for a client whose connection is, or may be, on a node that did not confirm the disconnect. */
    private void confirmClosed(String clientId, List<String> silent, Consumer<@Nullable String> done) {
        Node node = broker.serving();
        if (node == null) {
            vertx.runOnContext(turn -> done.accept(NOT_SERVING));
            return;
        }
        Context own = vertx.getOrCreateContext();
        node.describe(clientId, new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                ShardAddress owner = report.session().owner();
                String name = owner == null ? null : clusterRpc.name(owner.node());
                boolean unconfirmed = name != null && silent.contains(name);
                own.runOnContext(
                        back -> done.accept(unconfirmed ? "the client's node " + name + " did not respond" : null));
            }

            @Override
            public void unknown() {
                own.runOnContext(back -> done.accept(null));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> done.accept(reason));
            }
        });
    }

    /** An asynchronous operation on one client. It completes with null on success, or with an error message. */
    private interface ClientOperation {
        void begin(String clientId, Consumer<@Nullable String> done);
    }

    /** Runs an operation on a list of clients, in order and with bounded concurrency. */
    private static final class BatchRunner {
        private final Deque<String> left;
        private final int concurrency;
        private final ClientOperation step;
        private final Consumer<Outcome> onComplete;
        private final List<ClientError> failed = new ArrayList<>();
        private int running;
        private int done;

        BatchRunner(List<String> clientIds, int concurrency, ClientOperation step, Consumer<Outcome> onComplete) {
            this.left = new ArrayDeque<>(clientIds);
            this.concurrency = concurrency;
            this.step = step;
            this.onComplete = onComplete;
        }

        void next() {
            while (running < concurrency && !left.isEmpty()) {
                String clientId = left.remove();
                running++;
                step.begin(clientId, error -> finished(clientId, error));
            }
            if (running == 0) {
                onComplete.accept(new Outcome(done, failed, List.of()));
            }
        }

        private void finished(String clientId, @Nullable String error) {
            running--;
            if (error == null) {
                done++;
            } else if (failed.size() < FAILED_MAX) {
                failed.add(new ClientError(clientId, error));
            }
            next();
        }
    }

    private void purge(String clientId, Consumer<@Nullable String> done) {
        Node node = broker.serving();
        if (node == null) {
            vertx.runOnContext(turn -> done.accept(NOT_SERVING));
            return;
        }
        Context own = vertx.getOrCreateContext();
        node.command(
                clientId,
                new MaintenanceCommand.PurgeQueue(clientId, List.of()),
                result -> own.runOnContext(back -> done.accept(
                        result instanceof Result.MessagesDropped ? null : "the client's partition is not responding")));
    }

    private void bind(String clientId, String owner, Consumer<@Nullable String> done) {
        Node node = broker.serving();
        if (node == null || node.state().members().formatVersion() < FormatVersion.OWNERS) {
            vertx.runOnContext(turn -> done.accept(
                    node == null
                            ? NOT_SERVING
                            : "this needs format version " + FormatVersion.OWNERS
                                    + "; complete the upgrade, or set auth.bind-sessions=false until then"));
            return;
        }
        // A session's owner is named within its tenant.
        String local = Namespace.containing(clientId).owns(owner) ? Namespace.local(owner) : owner;
        Context own = vertx.getOrCreateContext();
        node.command(
                clientId,
                new MaintenanceCommand.BindSession(clientId, local),
                result -> own.runOnContext(back -> {
                    if (result == null) {
                        done.accept("the client's partition is not responding");
                    } else {
                        done.accept(result instanceof Result.Done ? null : "no client has a session with this id");
                    }
                }));
    }

    private static @Nullable String problemOfMove(String from, String to) {
        if (!Namespace.tenantOf(from).equals(Namespace.tenantOf(to))) { // [tenant isolation]
            return "the source and the target must belong to the same tenant; give both with their prefix";
        }
        return from.equals(to) ? "the source and the target are the same client" : null;
    }

    private void move(String from, String to, Consumer<@Nullable String> done) {
        Node node = broker.serving();
        String problem = problemOfMove(from, to);
        if (node == null || problem != null) {
            vertx.runOnContext(turn -> done.accept(node == null ? NOT_SERVING : problem));
            return;
        }
        Context own = vertx.getOrCreateContext();
        node.moveQueue(
                from,
                to,
                outcome -> own.runOnContext(back -> done.accept(
                        outcome.failure().isEmpty()
                                ? null
                                : outcome.failure() + "; " + outcome.messages() + " messages were moved")));
    }

    private void end(String clientId, Consumer<@Nullable String> done) {
        end(clientId, 1, done);
    }

    private void end(String clientId, int tries, Consumer<@Nullable String> done) {
        Node node = broker.serving();
        if (node == null) {
            vertx.runOnContext(turn -> done.accept(NOT_SERVING));
            return;
        }
        Context own = vertx.getOrCreateContext();
        node.endSessions(new SessionSelection(clientId, false, 0), new QueryCallback<>() {
            @Override
            public void found(QueryPage<Result.SessionSummary> result) {
                own.runOnContext(back -> {
                    if (result.total() > 0) {
                        done.accept(null);
                    } else {
                        endLater(node, clientId, tries, done);
                    }
                });
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> done.accept(reason));
            }
        });
    }

    /**
     * Handles a delete that matched no session. Succeeds if the session expired with its connection, and retries if the
     * disconnect is not recorded yet.
     */
    private void endLater(Node node, String clientId, int tries, Consumer<@Nullable String> done) {
        Context own = vertx.getOrCreateContext();
        node.describe(clientId, new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                own.runOnContext(back -> {
                    if (tries == TRIES_MAX) {
                        done.accept("the client keeps reconnecting; revoke its credentials first");
                    } else {
                        vertx.setTimer(TRY_AGAIN_MILLIS, timer -> end(clientId, tries + 1, done));
                    }
                });
            }

            @Override
            public void unknown() {
                own.runOnContext(back -> done.accept(null));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> done.accept(reason));
            }
        });
    }
}
