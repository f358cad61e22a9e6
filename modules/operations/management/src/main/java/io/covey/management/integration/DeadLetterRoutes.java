package io.covey.management.integration;

import io.covey.api.DeadLettersApi;
import io.covey.api.DeadLettersApi.DeadLetterEndpoints;
import io.covey.api.DeadLettersApi.DeadLetterList;
import io.covey.api.DeadLettersApi.DeadLetterQuery;
import io.covey.api.DeadLettersApi.DeadLetterQueueList;
import io.covey.api.DeadLettersApi.DeadLetterQueueView;
import io.covey.api.DeadLettersApi.DeadLetterView;
import io.covey.api.DeadLettersApi.PurgeRequest;
import io.covey.api.DeadLettersApi.Purged;
import io.covey.api.DeadLettersApi.ReplayRequest;
import io.covey.api.DeadLettersApi.Replayed;
import io.covey.api.Missing;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.model.SessionKind;
import io.covey.deadletter.DeadLetter;
import io.covey.deadletter.DeadLetterException;
import io.covey.deadletter.DeadLetterQueue;
import io.covey.deadletter.DeadLetterQueueId;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.management.audit.AuditLog;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Page;
import io.covey.management.confirm.Removal;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.covey.management.messages.PayloadText;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.sink.SinkLetters;
import io.covey.source.SourceLetters;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes that list, replay and purge dead letters. Confined to the management event loop. */
public final class DeadLetterRoutes implements Routes {
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int QUERY_MILLIS_MAX = 3_000;

    private final RunningBroker broker;
    private final Queues sinks;
    private final Queues sources;
    private final GroupDirectory groups;
    private final Supplier<Collection<String>> bridges;

    /** The dead-letter queues of one kind of component. */
    public interface Queues {
        /** Returns null if the component is not configured. */
        @Nullable
        DeadLetterQueue find(String name);
    }

    /** @param bridges returns the names of the configured bridges */
    public DeadLetterRoutes(
            RunningBroker broker,
            Queues sinks,
            Queues sources,
            GroupRoutes groups,
            Supplier<Collection<String>> bridges) {
        this.broker = broker;
        this.sinks = sinks;
        this.sources = sources;
        this.groups = groups.groups;
        this.bridges = bridges;
    }

    @Override
    public void mount(Router router) {
        ApiRouter api = new ApiRouter(router).on(DeadLettersApi.LIST, this::listQueues);
        mount(api, DeadLettersApi.OF_QUEUES, DeadLetterRoutes::parse);
        mount(api, DeadLettersApi.OF_SINKS, Owner.SINKS::named);
        mount(api, DeadLettersApi.OF_SOURCES, Owner.SOURCES::named);
        mount(api, DeadLettersApi.OF_BRIDGES, Owner.BRIDGES::named);
        mount(api, DeadLettersApi.OF_GROUPS, Owner.GROUPS::named);
    }

    private void mount(ApiRouter api, DeadLetterEndpoints endpoints, Function<String, DeadLetterQueueId> id) {
        api.on(
                        endpoints.list(),
                        (query, reply) -> withQueue(id.apply(query.name()), reply, queue -> list(queue, query, reply)))
                .on(endpoints.replay(), (request, reply) -> replay(id.apply(request.name()), request, reply))
                .on(endpoints.purge(), (request, reply) -> purge(id.apply(request.name()), request, reply));
    }

    private static DeadLetterQueueId parse(String name) {
        DeadLetterQueueId id = DeadLetterQueueId.parse(name);
        if (id == null || (id.owner() == Owner.INVALID && !id.equals(DeadLetterQueueId.INVALID_MESSAGES))) {
            throw new ApiException(
                    NOT_FOUND, "'" + name + "' is no dead-letter queue; expected a name such as sinks.archive");
        }
        if (id.owner() == Owner.BACKLOGS && !TopicFilters.isShared(id.name())) {
            throw new ApiException(
                    NOT_FOUND, "'" + name + "' is no dead-letter queue; expected backlogs.$share/NAME/FILTER");
        }
        return id;
    }

    private @Nullable DeadLetterQueue configured(DeadLetterQueueId id) {
        return switch (id.owner()) {
            case SINKS -> sinks.find(id.name());
            case SOURCES -> sources.find(id.name());
            case GROUPS -> groups.deadLetters(id.name());
            case INVALID, BACKLOGS, DENIED -> groups.deadLetters.of(id);
            case BRIDGES -> bridges.get().contains(id.name()) ? groups.deadLetters.of(id) : null;
        };
    }

    private static ApiException notConfigured(DeadLetterQueueId id) {
        String owner = id.owner().label();
        return new ApiException(
                NOT_FOUND, "this node has no " + owner.substring(0, owner.length() - 1) + " named '" + id.name() + "'");
    }

    /** Runs an action on a queue that is configured, or in which a removed sink, source or bridge has left letters. */
    private void withQueue(DeadLetterQueueId id, Reply<?> reply, Consumer<DeadLetterQueue> action) {
        DeadLetterQueue queue = configured(id);
        if (queue != null) {
            action.accept(queue);
            return;
        }
        DeadLetterQueue left = switch (id.owner()) {
            case SINKS -> withoutReplay(id, SinkLetters::ofSink);
            case SOURCES -> withoutReplay(id, SourceLetters::describe);
            case GROUPS, INVALID, BACKLOGS, DENIED, BRIDGES -> groups.deadLetters.of(id);
        };
        await(reply, left.count(), letters -> {
            if (letters == 0) {
                throw notConfigured(id);
            }
            action.accept(left);
        });
    }

    private DeadLetterQueue withoutReplay(DeadLetterQueueId id, Function<Message, DeadLetter> decoder) {
        return new DeadLetterQueue(
                id, broker::serving, decoder, (node, max) -> CompletableFuture.failedFuture(notConfigured(id)));
    }

    private void listQueues(Reply<DeadLetterQueueList> reply) {
        find(SessionKind.SINK_QUEUE)
                .compose(first -> find(SessionKind.BRIDGE).map(second -> view(List.of(first, second))))
                .onComplete(reply::send, reply::fail);
    }

    private Future<Page<Result.SessionSummary>> find(SessionKind kind) {
        SessionFilter filter = new SessionFilter(
                kind.clientId("*/dead-letters"), List.of(), SessionFilter.ConnectionState.ANY, false, false, 0);
        return Page.read(
                done -> broker.requireServing().findClients(filter, "", Page.ITEMS_MAX, QUERY_MILLIS_MAX, done));
    }

    private DeadLetterQueueList view(List<Page<Result.SessionSummary>> pages) {
        List<DeadLetterQueueView> queues = new ArrayList<>();
        for (Result.SessionSummary session :
                pages.stream().flatMap(page -> page.items().stream()).toList()) {
            DeadLetterQueueId id = DeadLetterQueueId.ofClientId(session.clientId());
            if (id != null && session.queueMessages() > 0) {
                queues.add(new DeadLetterQueueView(nameOf(id), session.queueMessages(), session.queueBytes()));
            }
        }
        queues.sort(Comparator.comparing(DeadLetterQueueView::name));
        return new DeadLetterQueueList(
                queues,
                pages.stream().anyMatch(page -> page.next() != null),
                pages.stream()
                        .map(Page::missing)
                        .max(Comparator.comparingInt(Missing::partitions))
                        .orElseThrow());
    }

    private String nameOf(DeadLetterQueueId stored) {
        return groups.port().latest().stream()
                .filter(group -> stored.equals(Owner.GROUPS.named(group.filter())))
                .map(group -> Owner.GROUPS.named(group.name()))
                .findFirst()
                .orElse(stored)
                .toString();
    }

    private void list(DeadLetterQueue queue, DeadLetterQuery query, Reply<DeadLetterList> reply) {
        await(reply, queue.list(query.limit()), letters -> {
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
        String receivers = letter.receivers().isEmpty() ? null : letter.receivers();
        if (content == null) {
            return new DeadLetterView(
                    failedAt, letter.reason(), null, receivers, null, null, null, null, null, null, null, null);
        }
        byte[] body = content.body();
        PayloadText shown = PayloadText.of(body, body.length, payloadBytes);
        return new DeadLetterView(
                failedAt,
                letter.reason(),
                letter.tenant().isEmpty() ? null : letter.tenant(),
                receivers,
                content.clientId(),
                content.topic(),
                Instant.ofEpochMilli(content.timestamp()),
                body.length,
                shown.text(),
                shown.encoding(),
                content.original() ? "message" : "row",
                body.length > payloadBytes);
    }

    private void replay(DeadLetterQueueId id, ReplayRequest request, Reply<Replayed> reply) {
        long limit = Objects.requireNonNullElse(request.limit(), Long.MAX_VALUE);
        DeadLetterQueue queue = configured(id);
        if (queue == null) {
            throw notConfigured(id);
        }
        await(reply, queue.replay(limit), result -> {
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

    private void purge(DeadLetterQueueId id, PurgeRequest request, Reply<Purged> reply) {
        String tenant = request.tenant();
        if (tenant != null && id.owner() == Owner.SOURCES) {
            throw new ApiException(BAD_REQUEST, "the dead letters of a source are Kafka records, which have no tenant");
        }
        if (tenant != null && !Namespace.isValidName(tenant)) {
            throw new ApiException(BAD_REQUEST, "tenant must have " + Namespace.NAME_SYNTAX);
        }
        if (request.limit() != null && !request.confirmation().equals(Confirmation.NONE)) {
            throw new ApiException(BAD_REQUEST, "limit cannot be combined with dryRun or confirm");
        }
        withQueue(id, reply, queue -> purge(id, queue, request, reply));
    }

    private void purge(DeadLetterQueueId id, DeadLetterQueue queue, PurgeRequest request, Reply<Purged> reply) {
        String tenant = request.tenant();
        Removal removal = new Removal(
                reply,
                request.confirmation(),
                List.of("dead-letters", id, Objects.requireNonNullElse(tenant, "")),
                "purges the dead letters" + (tenant == null ? "" : " of the tenant " + tenant),
                broker.clusterMillis(),
                Effect.DEAD_LETTERS);
        (tenant == null ? purgeAll(queue, removal) : purgeTenant(queue, tenant, request.limit(), removal))
                .onFailure(failure -> AuditLog.addWhat(reply.context(), "failed: " + failure.getMessage()))
                .onComplete(reply::send, removal::fail);
    }

    private Future<Purged> purgeAll(DeadLetterQueue queue, Removal removal) {
        Future<?> done;
        if (removal.isConfirmed()) {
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
