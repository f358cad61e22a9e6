package io.covey.management.admin;

import io.covey.access.AccessControl;
import io.covey.admin.Administration;
import io.covey.admin.StoreFullException;
import io.covey.admin.StoreUnavailableException;
import io.covey.api.ChangeStatus;
import io.covey.auth.provider.AuthThreadPool;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.StorageKeys;
import io.covey.management.admin.ChangeResult.NodeOutcome;
import io.covey.management.audit.AuditNotes;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.query.RunningBroker;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Metric;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ExpectedNodes;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcMethod.Empty;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs requests on the cluster's administrative state. A change is stored first. The response then waits until the
 * running nodes have applied it, and names those that have not.
 */
public final class AdminRequests {
    static final int NOT_FOUND = 404;
    static final int CONFLICT = 409;

    private static final RpcMethod<Empty, NodeOutcome> SYNC =
            new RpcMethod<>("admin-sync", Empty.class, NodeOutcome.class);

    final Administration state;
    final Configuration started;
    /** Lists users, which would delay bans on the administration's thread. Its thread exits when idle. */
    final Executor lister = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), AuthThreadPool.named("covey-users"));

    private final ClusterRpc clusterRpc;
    private final ExpectedNodes roster;
    private final BrokerMetrics metrics;

    public AdminRequests(
            Administration state,
            ClusterRpc clusterRpc,
            ExpectedNodes roster,
            BrokerMetrics metrics,
            Configuration started) {
        this.started = started;
        this.metrics = metrics;
        this.state = state;
        this.clusterRpc = clusterRpc;
        this.roster = roster;
        clusterRpc.on(SYNC, (request, reply) -> {
            var unused = state.sync()
                    .thenAccept(problem ->
                            reply.accept(problem.isEmpty() ? NodeOutcome.APPLIED : NodeOutcome.failed(problem)));
        });
        state.syncOthersWith(() -> {
            CompletableFuture<Object> responses = new CompletableFuture<>();
            clusterRpc.ask(SYNC, RpcMethod.EMPTY, responses::complete);
            return responses;
        });
    }

    /** Runs a task on the current state, off the event loop. A failure becomes the error response. */
    <T> void run(RoutingContext context, Supplier<T> task, Consumer<T> then) {
        await(context, state.run(task), then);
    }

    /** Like {@link #run}, while no other node changes the state. */
    <T> void runExclusively(RoutingContext context, Supplier<T> task, Consumer<T> then) {
        await(context, state.change(task), then);
    }

    /** Continues on the event loop with the result of a task. A failure becomes the error response. */
    <T> void await(RoutingContext context, CompletableFuture<T> task, Consumer<T> then) {
        Future.fromCompletionStage(task, context.vertx().getOrCreateContext())
                .onComplete(then::accept, failure -> context.fail(errorOf(failure)));
    }

    /** Responds with the result of a query. */
    <R> void read(Reply<R> reply, Supplier<R> query) {
        run(reply.context(), query, reply::send);
    }

    /** Stores a change, and responds with its result once the running nodes have applied it. */
    <T, R> void change(Reply<R> reply, Function<AuditNotes, T> change, BiFunction<T, ChangeStatus, R> response) {
        changeThen(reply, change, (outcome, status) -> reply.send(response.apply(outcome, status)));
    }

    /** Stores a change, and continues once the running nodes have applied it. */
    <T> void changeThen(Reply<?> reply, Function<AuditNotes, T> change, BiConsumer<T, ChangeStatus> then) {
        AuditNotes notes = new AuditNotes();
        runExclusively(reply.context(), () -> withAccessWarning(notes, change), outcome -> {
            notes.applyTo(reply.context());
            applyEverywhere(result -> then.accept(outcome, status(result, notes)));
        });
    }

    /** Makes a change, and warns if it locks out the clients without rules, or opens all topics to them. */
    <T> T withAccessWarning(AuditNotes notes, Function<AuditNotes, T> change) {
        AccessControl access = state.access();
        boolean refused = access.refusesWithoutRules();
        boolean restricted = refused || access.hasNodeWideRules();
        T outcome = change.apply(notes);
        if (!refused && access.refusesWithoutRules()) {
            notes.warn(
                    List.of(
                            "clients without a role or rule are now disconnected and refused, and their sessions are kept; give"
                                    + " their users a role, add a rule with `covey acl add`, or set access.allow-without-rules=true"));
        } else if (restricted && !access.refusesWithoutRules() && !access.hasNodeWideRules()) {
            notes.warn(
                    List.of(
                            "no rule is left for clients without a role or rules of their own, so everything is now allowed to them, including all groups"));
        }
        return outcome;
    }

    /** Stores a change that has no result, and responds once the running nodes have applied it. */
    void change(Reply<ChangeStatus> reply, Consumer<AuditNotes> change) {
        change(
                reply,
                notes -> {
                    change.accept(notes);
                    return notes;
                },
                (notes, status) -> status);
    }

    /** Describes where a stored change has taken effect. */
    ChangeStatus status(ChangeResult result, AuditNotes notes) {
        List<String> warnings = new ArrayList<>(notes.warnings());
        if (started.get(StorageKeys.DURABILITY).equals("memory")) {
            warnings.add("storage.durability is memory, so this change is lost when "
                    + (started.get(ClusterKeys.ENABLED) ? "the whole cluster" : "the node")
                    + " restarts; also change the files, or set storage.durability=fsync");
        }
        return result.stored(warnings);
    }

    /** Makes all running nodes apply what is stored. */
    void applyEverywhere(Consumer<ChangeResult> done) {
        clusterRpc.ask(SYNC, RpcMethod.EMPTY, answers -> done.accept(ChangeResult.of(answers, roster.down(answers))));
    }

    /** Counts the failure of a task, and converts it to its error response. */
    Throwable errorOf(Throwable failure) {
        Throwable cause = Responses.causeOf(failure);
        if (cause instanceof ConfigurationException) {
            return new ApiException(String.valueOf(cause.getMessage()));
        } else if (cause instanceof StoreFullException) {
            metrics.meters().counter(Metric.ADMIN_FAILURES, "limit").increment();
            return new ApiException(String.valueOf(cause.getMessage()));
        } else if (cause instanceof StoreUnavailableException) {
            metrics.meters().counter(Metric.ADMIN_FAILURES, "unavailable").increment();
            return new ApiException(RunningBroker.UNAVAILABLE, String.valueOf(cause.getMessage()));
        } else {
            return cause;
        }
    }
}
