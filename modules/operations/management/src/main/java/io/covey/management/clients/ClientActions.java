package io.covey.management.clients;

import io.covey.api.ClientsApi.ClientError;
import io.covey.api.Missing;
import io.covey.api.confirm.Effect;
import io.covey.broker.Node;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.management.confirm.Removal;
import io.covey.management.http.ApiException;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.ShardAddress;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcMethod.Empty;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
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

    static final int FAILED_MAX = 100;

    /**
     * The maximum number of attempts to delete a session, which succeeds only after its bucket has recorded the
     * disconnect.
     */
    private static final int TRIES_MAX = 30;

    private static final long TRY_AGAIN_MILLIS = 100;
    /** How far the time of a bucket's owner may be behind this node's. */
    private static final long CLOCK_SKEW_MILLIS = 1_000;

    private static final String NO_RESPONSE = "the client's partition is not responding";

    static final String NOT_SERVING = "this node is not ready";

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;
    private final SubscriptionActions subscriptions;

    /** @param deletes whether the sessions are deleted next */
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
     * @param done the clients for which it succeeded
     * @param failed the first clients for which it failed
     * @param silent the nodes that did not confirm the action
     */
    record Outcome(List<Target> done, List<ClientError> failed, List<String> silent) {}

    /**
     * A client as it was when it was selected.
     *
     * @param messages the messages that the action would take out of its queue
     * @param offlineMillis for how long it had been offline, if the action applies only while it stays so; otherwise -1
     * @param dropped the messages that its queue has dropped at its limit
     * @param isTransient whether its session ends with its connection
     */
    record Target(String clientId, long messages, long offlineMillis, long dropped, boolean isTransient) {}

    /** The result of {@link #deleteOffline}. */
    record Deletion(boolean deleted, Missing missing) {}

    /** Applies an action to each of the given clients, and counts the messages that it removes. */
    void act(ClientAction action, List<Target> targets, Removal removal, Consumer<Outcome> onComplete) {
        switch (action.kind()) {
            case PURGE ->
                new BatchRunner(
                                targets,
                                CONCURRENCY,
                                removal,
                                (Target target, Consumer<@Nullable String> done) -> purge(target, removal, done),
                                onComplete)
                        .next();
            case SUBSCRIBE, UNSUBSCRIBE ->
                new BatchRunner(
                                targets,
                                CONCURRENCY,
                                removal,
                                (Target target, Consumer<@Nullable String> done) ->
                                        subscriptions.change(target.clientId(), action, done),
                                onComplete)
                        .next();
            // Move sequentially, since all moves share the capacity of the target queue.
            case MOVE ->
                new BatchRunner(
                                targets,
                                1,
                                removal,
                                (Target target, Consumer<@Nullable String> done) ->
                                        move(target, action.to(), removal, done),
                                onComplete)
                        .next();
            case BIND, UNBIND ->
                new BatchRunner(
                                targets,
                                CONCURRENCY,
                                removal,
                                (Target target, Consumer<@Nullable String> done) ->
                                        bind(target.clientId(), action.to(), done),
                                onComplete)
                        .next();
            case DISCONNECT, END -> close(action, targets, removal, onComplete);
        }
    }

    private void close(ClientAction action, List<Target> targets, Removal removal, Consumer<Outcome> onComplete) {
        boolean deletes = action.kind() == ClientAction.Kind.END;
        List<String> clientIds = targets.stream()
                .filter(target -> target.offlineMillis() < 0)
                .map(Target::clientId)
                .toList();
        clusterRpc.ask(DISCONNECT, new Disconnect(clientIds, deletes), answers -> {
            Consumer<Outcome> withSilent =
                    outcome -> onComplete.accept(new Outcome(outcome.done(), outcome.failed(), answers.silent()));
            if (deletes) {
                new BatchRunner(
                                targets,
                                CONCURRENCY,
                                removal,
                                (Target target, Consumer<@Nullable String> done) -> end(target, removal, done),
                                withSilent)
                        .next();
            } else if (answers.silent().isEmpty() && !answers.all().isEmpty()) {
                onComplete.accept(new Outcome(targets, List.of(), List.of()));
            } else {
                ClientOperation confirm = (Target target, Consumer<@Nullable String> done) ->
                        confirmClosed(target.clientId(), answers.silent(), done);
                new BatchRunner(targets, CONCURRENCY, removal, confirm, withSilent).next();
            }
        });
    }

    /**
     * Deletes an offline session, unless its client has connected since it was selected, or it has messages that the
     * request must spare.
     */
    Future<Deletion> deleteOffline(Target target, Removal removal) {
        String clientId = target.clientId();
        long offlineMillisMin = Math.max(0, target.offlineMillis() - CLOCK_SKEW_MILLIS);
        Context own = vertx.getOrCreateContext();
        Promise<Deletion> deletion = Promise.promise();
        Node node = broker.serving();
        if (node == null) {
            own.runOnContext(turn -> deletion.fail(new ApiException(RunningBroker.UNAVAILABLE, NOT_SERVING)));
            return deletion.future();
        }
        if (removal.sparesNewMessages()) {
            node.command(
                    clientId,
                    new MaintenanceCommand.DeleteUnchanged(
                            clientId, offlineMillisMin, target.messages(), removal.asOfMillis()),
                    result -> own.runOnContext(back -> {
                        if (result instanceof Result.SessionsDeleted deleted) {
                            deletion.complete(new Deletion(deleted.sessions() > 0, Missing.NONE));
                        } else {
                            deletion.fail(new ApiException(RunningBroker.UNAVAILABLE, NO_RESPONSE));
                        }
                    }));
            return deletion.future();
        }
        node.endSessions(new SessionSelection(clientId, false, offlineMillisMin), new QueryCallback<>() {
            @Override
            public void found(QueryPage<Result.SessionSummary> result) {
                own.runOnContext(back ->
                        deletion.complete(new Deletion(result.total() > 0, Missing.ofPartitions(result.missing()))));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> deletion.fail(new ApiException(RunningBroker.UNAVAILABLE, reason)));
            }
        });
        return deletion.future();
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
        void begin(Target target, Consumer<@Nullable String> done);
    }

    /** Runs an operation on a list of clients, in order and with bounded concurrency. */
    private static final class BatchRunner {
        private final Deque<Target> left;
        private final Removal removal;
        private final int concurrency;
        private final ClientOperation step;
        private final Consumer<Outcome> onComplete;
        private final List<ClientError> failed = new ArrayList<>();
        private final List<Target> done = new ArrayList<>();
        private int running;

        BatchRunner(
                List<Target> targets,
                int concurrency,
                Removal removal,
                ClientOperation step,
                Consumer<Outcome> onComplete) {
            this.left = new ArrayDeque<>(targets);
            this.removal = removal;
            this.concurrency = concurrency;
            this.step = step;
            this.onComplete = onComplete;
        }

        void next() {
            while (running < concurrency && !left.isEmpty() && !removal.scan().isCancelled()) {
                Target target = left.remove();
                running++;
                step.begin(target, error -> finished(target, error));
            }
            if (running == 0) {
                onComplete.accept(new Outcome(done, failed, List.of()));
            }
        }

        private void finished(Target target, @Nullable String error) {
            running--;
            if (error == null) {
                done.add(target);
            } else if (failed.size() < FAILED_MAX) {
                failed.add(new ClientError(target.clientId(), error));
            }
            next();
        }
    }

    private void purge(Target target, Removal removal, Consumer<@Nullable String> done) {
        String clientId = target.clientId();
        Future.succeededFuture(clientId)
                .compose(id -> removal.sparesNewMessages()
                        ? removal.repeat(
                                        Effect.MESSAGES,
                                        Math.min(target.messages(), removal.previewed(Effect.MESSAGES)),
                                        max -> purge(
                                                id, new MaintenanceCommand.PurgeOldest(id, max, removal.asOfMillis())))
                                .mapEmpty()
                        : purge(id, new MaintenanceCommand.PurgeQueue(id, List.of()))
                                .onSuccess(count -> removal.counts().add(Effect.MESSAGES, count))
                                .mapEmpty())
                .onComplete(result -> vertx.runOnContext(turn -> done.accept(
                        result.succeeded()
                                ? null
                                : String.valueOf(result.cause().getMessage()))));
    }

    private Future<Long> purge(String clientId, MaintenanceCommand command) {
        Context own = vertx.getOrCreateContext();
        Promise<Long> purged = Promise.promise();
        broker.requireServing()
                .command(
                        clientId,
                        command,
                        result -> own.runOnContext(back -> {
                            if (result instanceof Result.MessagesDropped dropped) {
                                purged.complete((long) dropped.messages());
                            } else if (result instanceof Result.Fenced) {
                                purged.fail("the queue is being moved; retry when the move has finished");
                            } else {
                                purged.fail(NO_RESPONSE);
                            }
                        }));
        return purged.future();
    }

    private void bind(String clientId, String owner, Consumer<@Nullable String> done) {
        Node node = broker.serving();
        if (node == null) {
            vertx.runOnContext(turn -> done.accept(NOT_SERVING));
            return;
        }
        // A session's owner is named within its tenant.
        String local = Namespace.containing(clientId).owns(owner) ? Namespace.local(owner) : owner;
        Context own = vertx.getOrCreateContext();
        node.command(
                clientId,
                new Command.BindSession(clientId, local),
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

    private void move(Target target, String to, Removal removal, Consumer<@Nullable String> done) {
        String from = target.clientId();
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
                outcome -> own.runOnContext(back -> {
                    removal.counts().add(Effect.MESSAGES, outcome.messages());
                    done.accept(
                            outcome.failure().isEmpty()
                                    ? null
                                    : outcome.failure() + "; " + outcome.messages() + " messages were moved");
                }));
    }

    private void end(Target target, Removal removal, Consumer<@Nullable String> done) {
        Consumer<@Nullable String> counting = error -> {
            removal.counts().add(Effect.MESSAGES, error == null ? target.messages() : 0);
            done.accept(error);
        };
        if (target.offlineMillis() < 0) {
            end(target, removal, 1, counting);
            return;
        }
        deleteOffline(target, removal)
                .onComplete(
                        result -> counting.accept(
                                result.deleted()
                                        ? null
                                        : result.missing().partitions() > 0
                                                ? NO_RESPONSE
                                                : "the client has connected, or its session has expired or received messages, since it was selected"),
                        failure -> counting.accept(String.valueOf(failure.getMessage())));
    }

    private void end(Target target, Removal removal, int tries, Consumer<@Nullable String> done) {
        deleteOffline(target, removal)
                .onComplete(
                        result -> {
                            if (result.deleted()) {
                                done.accept(null);
                            } else {
                                endLater(target, removal, tries, done);
                            }
                        },
                        failure -> done.accept(String.valueOf(failure.getMessage())));
    }

    /**
     * Handles a delete that matched no session. Succeeds if the session expired with its connection, and retries if the
     * disconnect is not recorded yet.
     */
    private void endLater(Target target, Removal removal, int tries, Consumer<@Nullable String> done) {
        Node node = broker.serving();
        if (node == null) {
            done.accept(NOT_SERVING);
            return;
        }
        Context own = vertx.getOrCreateContext();
        node.describe(target.clientId(), new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                own.runOnContext(back -> {
                    if (tries == TRIES_MAX) {
                        done.accept(
                                removal.sparesNewMessages() && report.session().owner() == null
                                        ? "the client is disconnected, but its session stays, because it has received messages since the dry run"
                                        : "the client keeps reconnecting; revoke its credentials first");
                    } else {
                        vertx.setTimer(TRY_AGAIN_MILLIS, timer -> end(target, removal, tries + 1, done));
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
