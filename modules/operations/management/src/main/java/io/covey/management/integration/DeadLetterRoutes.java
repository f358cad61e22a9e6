package io.covey.management.integration;

import io.covey.api.DeadLettersApi;
import io.covey.api.DeadLettersApi.DeadLetterEndpoints;
import io.covey.api.DeadLettersApi.DeadLetterList;
import io.covey.api.DeadLettersApi.DeadLetterQuery;
import io.covey.api.DeadLettersApi.DeadLetterView;
import io.covey.api.DeadLettersApi.PurgeRequest;
import io.covey.api.DeadLettersApi.Purged;
import io.covey.api.DeadLettersApi.ReplayRequest;
import io.covey.api.DeadLettersApi.Replayed;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import io.covey.bucket.model.FormatVersion;
import io.covey.deadletter.DeadLetter;
import io.covey.deadletter.DeadLetterException;
import io.covey.deadletter.DeadLetterQueue;
import io.covey.management.audit.AuditLog;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Removal;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.covey.management.messages.PayloadText;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes that list, replay and purge the dead letters of sinks, bridges or groups. */
public final class DeadLetterRoutes implements Routes {
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;

    private final DeadLetterEndpoints endpoints;
    private final RunningBroker broker;
    private final Queues queues;

    /** Finds the dead-letter queues. */
    public interface Queues {
        /** Returns the queue of a sink, bridge or group, or null if this node has none of that name. */
        @Nullable
        DeadLetterQueue named(String name);
    }

    private DeadLetterRoutes(DeadLetterEndpoints endpoints, RunningBroker broker, Queues queues) {
        this.endpoints = endpoints;
        this.broker = broker;
        this.queues = queues;
    }

    static DeadLetterRoutes ofSources(RunningBroker broker, Queues queues) {
        return new DeadLetterRoutes(DeadLettersApi.OF_SOURCES, broker, queues);
    }

    static DeadLetterRoutes ofSinks(RunningBroker broker, Queues queues) {
        return new DeadLetterRoutes(DeadLettersApi.OF_SINKS, broker, queues);
    }

    public static DeadLetterRoutes ofBridges(RunningBroker broker, Queues queues) {
        return new DeadLetterRoutes(DeadLettersApi.OF_BRIDGES, broker, queues);
    }

    /** @param queues may return the queue of a group that this node's configuration lacks */
    static DeadLetterRoutes ofGroups(RunningBroker broker, Queues queues) {
        return new DeadLetterRoutes(DeadLettersApi.OF_GROUPS, broker, queues);
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(endpoints.list(), this::list)
                .on(endpoints.replay(), this::replay)
                .on(endpoints.purge(), this::purge);
    }

    private DeadLetterQueue queue(String name) {
        DeadLetterQueue queue = queues.named(name);
        if (queue == null) {
            throw new ApiException(NOT_FOUND, "this node has no " + endpoints.owner() + " named '" + name + "'");
        }
        return queue;
    }

    private void list(DeadLetterQuery query, Reply<DeadLetterList> reply) {
        await(reply, queue(query.name()).list(query.limit()), letters -> {
            long now = broker.operatorLoop().clusterMillis();
            reply.send(new DeadLetterList(
                    letters.oldest().stream()
                            .map(letter -> view(letter, query.payloadBytes(), now))
                            .toList(),
                    letters.total(),
                    letters.oldest().size() < Math.min(query.limit(), letters.total())));
        });
    }

    static DeadLetterView view(DeadLetter letter, int payloadBytes, long clusterMillis) {
        Instant failedAt = ClusterTime.toInstantOrNull(letter.failedAtMillis(), clusterMillis);
        DeadLetter.Content content = letter.content();
        if (content == null) {
            return new DeadLetterView(failedAt, letter.reason(), null, null, null, null, null, null, null, null);
        }
        byte[] body = content.body();
        PayloadText shown = PayloadText.of(body, body.length, payloadBytes);
        return new DeadLetterView(
                failedAt,
                letter.reason(),
                content.clientId(),
                content.topic(),
                Instant.ofEpochMilli(content.timestamp()),
                body.length,
                shown.text(),
                shown.encoding(),
                content.original() ? "message" : "row",
                body.length > payloadBytes);
    }

    private void replay(ReplayRequest request, Reply<Replayed> reply) {
        long limit = Objects.requireNonNullElse(request.limit(), Long.MAX_VALUE);
        await(reply, queue(request.name()).replay(limit), result -> {
            String error = result.error();
            Replayed counts = new Replayed(
                    result.replayed(), result.failed(), result.filtered(), result.expired(), result.remaining());
            if (error == null) {
                AuditLog.setWhat(
                        reply.context(),
                        "replayed " + result.replayed() + " dead letters"
                                + (result.failed() > 0 ? ", of which " + result.failed() + " failed again" : ""));
                reply.send(counts);
            } else {
                AuditLog.setWhat(reply.context(), "failed: " + error);
                reply.error(RunningBroker.UNAVAILABLE, error, counts);
            }
        });
    }

    private void purge(PurgeRequest request, Reply<Purged> reply) {
        String tenant = request.tenant();
        if (tenant != null && endpoints.equals(DeadLettersApi.OF_SOURCES)) {
            throw new ApiException(BAD_REQUEST, "the dead letters of a source are Kafka records, which have no tenant");
        }
        if (tenant != null && !Namespace.isValidName(tenant)) {
            throw new ApiException(BAD_REQUEST, "tenant must have " + Namespace.NAME_SYNTAX);
        }
        if (request.limit() != null && !request.confirmation().equals(Confirmation.NONE)) {
            throw new ApiException(BAD_REQUEST, "limit cannot be combined with dryRun or confirm");
        }
        DeadLetterQueue queue = queue(request.name());
        Removal removal = new Removal(
                reply,
                request.confirmation(),
                List.of(endpoints.owner(), request.name(), Objects.requireNonNullElse(tenant, "")),
                "purges the dead letters" + (tenant == null ? "" : " of the tenant " + tenant),
                broker.clusterMillis(),
                Effect.DEAD_LETTERS);
        (tenant == null ? purgeAll(queue, removal) : purgeTenant(queue, tenant, request.limit(), removal))
                .onFailure(failure -> AuditLog.addWhat(reply.context(), "failed: " + failure.getMessage()))
                .onComplete(reply::send, removal::fail);
    }

    private Future<Purged> purgeAll(DeadLetterQueue queue, Removal removal) {
        Future<?> done;
        if (removal.isConfirmed()
                && broker.requireServing().state().members().formatVersion() >= FormatVersion.BOUNDED_PURGES) {
            removal.keepAlive();
            long previewed = removal.previewed(Effect.DEAD_LETTERS);
            done = removal.survey(counts ->
                            count(queue, () -> queue.count().thenApply(all -> Math.min(all, previewed)), counts))
                    .compose(covered -> removal.repeat(
                            Effect.DEAD_LETTERS,
                            previewed,
                            max -> onLoop(queue.purgeOldest(max, removal.asOfMillis()))));
        } else {
            done = removal.survey(counts -> count(queue, queue::count, counts))
                    .compose(covered ->
                            removal.isDryRun() ? Future.succeededFuture(0L) : add(queue.purge(), removal.counts()));
        }
        return done.map(purged -> response(removal, null, null));
    }

    private static Future<Purged> purgeTenant(
            DeadLetterQueue queue, String tenant, @Nullable Long limit, Removal removal) {
        String rest = removal.resumesAfter();
        Long remaining = rest == null ? limit : Long.valueOf(rest);
        return removal.survey(counts -> count(queue, () -> queue.count(tenant), counts))
                .compose(covered -> removal.isDryRun()
                        ? Future.succeededFuture(response(removal, null, null))
                        : onLoop(queue.purgeTenant(tenant, Objects.requireNonNullElse(remaining, Long.MAX_VALUE)))
                                .map(done -> {
                                    removal.counts().add(Effect.DEAD_LETTERS, done.purged());
                                    if (done.remaining() > 0) {
                                        removal.leaveRest(Long.toString(done.remaining()));
                                    }
                                    return response(removal, done.remaining(), done.left());
                                }));
    }

    private static Purged response(Removal removal, @Nullable Long remaining, @Nullable Long left) {
        Effect effect = removal.finish();
        return new Purged(removal.isDryRun() ? 0 : effect.count(Effect.DEAD_LETTERS), remaining, left, effect);
    }

    /** Counts dead letters and binds the queue's position. It reads the position first, so that it is never the newer one. */
    private static Future<?> count(DeadLetterQueue queue, Supplier<CompletableFuture<Long>> letters, Counts counts) {
        return onLoop(queue.position())
                .compose(position -> add(letters.get(), counts).map(count -> {
                    if (count > 0) {
                        counts.bind(position);
                    }
                    return count;
                }));
    }

    private static Future<Long> add(CompletableFuture<Long> letters, Counts counts) {
        return onLoop(letters)
                .andThen(result -> counts.add(Effect.DEAD_LETTERS, result.succeeded() ? result.result() : 0));
    }

    /** Returns a future of the current event loop, which fails with status 503 if the operation cannot complete now. */
    static <T> Future<T> onLoop(CompletableFuture<T> operation) {
        return Future.fromCompletionStage(operation, Objects.requireNonNull(Vertx.currentContext()))
                .recover(failure -> Future.failedFuture(
                        Responses.causeOf(failure) instanceof DeadLetterException cause
                                ? new ApiException(RunningBroker.UNAVAILABLE, String.valueOf(cause.getMessage()))
                                : failure));
    }

    /** Continues on the management event loop. An operation that cannot complete now gets status 503. */
    private static <T> void await(Reply<?> reply, CompletableFuture<T> operation, Consumer<T> then) {
        Future.fromCompletionStage(operation, reply.context().vertx().getOrCreateContext())
                .andThen(done -> {
                    if (done.succeeded()) {
                        then.accept(done.result());
                    }
                })
                .onFailure(failure -> {
                    if (Responses.causeOf(failure) instanceof DeadLetterException cause) {
                        AuditLog.setWhat(reply.context(), "failed: " + cause.getMessage());
                        reply.error(RunningBroker.UNAVAILABLE, String.valueOf(cause.getMessage()));
                    } else {
                        reply.fail(failure);
                    }
                });
    }
}
