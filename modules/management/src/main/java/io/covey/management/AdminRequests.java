package io.covey.management;

import io.covey.admin.Administration;
import io.covey.admin.StoreFullException;
import io.covey.admin.StoreUnavailableException;
import io.covey.config.ConfigurationException;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Metric;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ExpectedNodes;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs requests on the cluster's administrative state. A change is stored first. The response then waits until the
 * running nodes have applied it, and names those that have not.
 */
public final class AdminRequests {
    static final int NOT_FOUND = 404;
    static final int CONFLICT = 409;

    private static final String SYNC = "admin-sync";

    final Administration state;
    private final ClusterRpc clusterRpc;
    private final ExpectedNodes roster;
    private final BrokerMetrics metrics;

    public AdminRequests(Administration state, ClusterRpc clusterRpc, ExpectedNodes roster, BrokerMetrics metrics) {
        this.metrics = metrics;
        this.state = state;
        this.clusterRpc = clusterRpc;
        this.roster = roster;
        clusterRpc.on(SYNC, (request, reply) -> {
            JsonObject own = roster.describe(new JsonObject());
            var unused = state.sync()
                    .thenAccept(
                            problem -> reply.accept(problem.isEmpty() ? own : own.put(ChangeResult.ERROR, problem)));
        });
    }

    /** Runs a task on the current state, off the event loop. A failure becomes the error response. */
    <T> void run(RoutingContext context, Supplier<T> task, Consumer<T> then) {
        Future.fromCompletionStage(state.run(task), context.vertx().getOrCreateContext())
                .onComplete(then::accept, failure -> fail(context, failure));
    }

    /** Responds with the result of a query. */
    void read(RoutingContext context, Supplier<JsonObject> query) {
        run(context, query, json -> Responses.json(context, json));
    }

    /** Stores a change, and responds with its result once the running nodes have applied it. */
    void change(RoutingContext context, Function<AuditNotes, JsonObject> change) {
        requireSupported();
        AuditNotes notes = new AuditNotes();
        run(context, () -> change.apply(notes), json -> {
            notes.applyTo(context);
            applyEverywhere(result -> send(context, result, json));
        });
    }

    void requireSupported() {
        if (!state.isSupported()) {
            throw new ApiException(
                    RunningBroker.UNAVAILABLE, "a member runs an older release; finish the rolling upgrade first");
        }
    }

    /** Makes all running nodes apply what is stored. */
    void applyEverywhere(Consumer<ChangeResult> done) {
        clusterRpc.ask(SYNC, new JsonObject(), answers -> done.accept(ChangeResult.of(answers, roster.down(answers))));
    }

    /** Responds to a stored change. Nodes in {@code missing} apply it by themselves, so it needs no retry. */
    static void send(RoutingContext context, ChangeResult result, JsonObject json) {
        Responses.json(
                context,
                json.put("stored", true)
                        .put("failed", new JsonArray(result.failed()))
                        .put("missing", Responses.missing(new ClusterRpc.RpcResult(List.of(), result.missing()), 0)));
    }

    private void fail(RoutingContext context, Throwable failure) {
        Throwable cause = causeOf(failure);
        if (cause instanceof ConfigurationException) {
            context.fail(new ApiException(String.valueOf(cause.getMessage())));
        } else if (cause instanceof StoreFullException) {
            metrics.meters().counter(Metric.ADMIN_FAILURES, "limit").increment();
            context.fail(new ApiException(String.valueOf(cause.getMessage())));
        } else if (cause instanceof StoreUnavailableException) {
            metrics.meters().counter(Metric.ADMIN_FAILURES, "unavailable").increment();
            context.fail(new ApiException(RunningBroker.UNAVAILABLE, String.valueOf(cause.getMessage())));
        } else {
            context.fail(cause);
        }
    }

    static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /** Returns a request's JSON body, which is empty if there is none. */
    static JsonObject body(RoutingContext context) {
        JsonObject body = context.body().isEmpty() ? null : context.body().asJsonObject();
        return body == null ? new JsonObject() : body;
    }

    /** Returns a field that must be a list of strings, or null if it is missing. */
    static @Nullable List<String> texts(JsonObject body, String field) {
        Object value = body.getValue(field);
        if (value == null) {
            return null;
        }
        if (value instanceof JsonArray list && list.stream().allMatch(String.class::isInstance)) {
            return list.stream().map(String::valueOf).toList();
        }
        throw new ApiException(field + " must be a list of strings");
    }

    static String pathParameter(RoutingContext context, String name) {
        return Objects.requireNonNull(context.pathParam(name), "the route has it");
    }
}
