package io.covey.management.clients;

import io.covey.api.ClientsApi;
import io.covey.api.ClientsApi.Client;
import io.covey.api.ClientsApi.ClientPath;
import io.covey.api.ClientsApi.QueuePage;
import io.covey.api.ClientsApi.QueueQuery;
import io.covey.api.ClientsApi.QueuedMessage;
import io.covey.api.SessionsApi.SessionView;
import io.covey.broker.Node;
import io.covey.broker.link.LiveConnection;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.SessionReport;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.SessionKind;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.messages.PayloadViews;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.LastConnectionLookup;
import io.covey.management.query.NodeReplies;
import io.covey.management.query.RunningBroker;
import io.covey.observability.Health;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.rpc.QueryDeadline;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Handles requests for one client's session, connection, queue and history. Confined to the management event loop. */
final class ClientDetails {
    /** The maximum number of subscriptions in a response. Some clients have hundreds of thousands. */
    private static final int SUBSCRIPTIONS_MAX = 1_000;

    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    private final RunningBroker broker;
    private final ClientEndpointLookup endpoints;
    private final ClientHistories histories;
    private final PayloadViews payloads;
    private final Health health;
    private final UnaryOperator<String> redactUserName;

    ClientDetails(
            RunningBroker broker,
            ClientEndpointLookup endpoints,
            ClientHistories histories,
            Health health,
            PayloadViews payloads,
            UnaryOperator<String> redactUserName) {
        this.payloads = payloads;
        this.broker = broker;
        this.endpoints = endpoints;
        this.histories = histories;
        this.health = health;
        this.redactUserName = redactUserName;
    }

    /** Responds with a client's details, or with 404 if it has no session. */
    void show(ClientPath path, Reply<Client> reply) {
        QueryDeadline deadline = new QueryDeadline();
        ask(
                reply,
                path.clientId(),
                report -> complete(reply, path.clientId(), report, deadline),
                reason -> reply.error(UNAVAILABLE, reason));
    }

    /** Responds with a client's last connection, or with 404 if nothing is stored about the client. */
    void showLastConnection(ClientPath path, Reply<ClientsApi.ClientSummary> reply) {
        LastConnectionLookup.find(
                        broker.requireServing(),
                        path.clientId(),
                        reply.context().vertx().getOrCreateContext())
                .map(found -> found.orElseThrow(
                        () -> new ApiException(NOT_FOUND, "no session for this client id, and no stored connection")))
                .onComplete(
                        line -> reply.send(ClientViews.summary(line, null, redactUserName, ClusterTime.now(health))),
                        reply::fail);
    }

    /** Responds with the owner of a reserved client id. */
    void showOwner(ClientPath path, Reply<ClientsApi.ClientOwner> reply) {
        findReservation(
                reply,
                path.clientId(),
                owner -> reply.send(new ClientsApi.ClientOwner(path.clientId(), redactUserName.apply(owner))));
    }

    /** Looks up the owner of a client id without a session, and responds with 404 if there is none. */
    void findReservation(Reply<?> reply, String clientId, Consumer<String> found) {
        Node node = broker.requireServing();
        if (node.state().members().formatVersion() < FormatVersion.RESERVED_CLIENT_IDS) {
            respondUnknown(reply);
            return;
        }
        Context own = reply.context().vertx().getOrCreateContext();
        node.command(
                clientId,
                new AccessCommand.FindReservation(clientId),
                result -> own.runOnContext(back -> {
                    if (result instanceof Result.Owners owners && owners.found()) {
                        found.accept(owners.names().getFirst());
                    } else if (result == null) {
                        reply.error(UNAVAILABLE, "the client's partition is not responding");
                    } else {
                        respondUnknown(reply);
                    }
                }));
    }

    static void respondUnknown(Reply<?> reply) {
        reply.error(NOT_FOUND, "no session for this client id; see /api/v1/explain?client= for its history");
    }

    /** Looks up the client's session, and responds with 404 if there is none. */
    void ask(Reply<?> reply, String clientId, Consumer<SessionReport> found, Consumer<String> unavailable) {
        ask(reply, clientId, found, () -> respondUnknown(reply), unavailable);
    }

    /** Looks up the client's session. */
    void ask(
            Reply<?> reply,
            String clientId,
            Consumer<SessionReport> found,
            Runnable unknown,
            Consumer<String> unavailable) {
        Context own = reply.context().vertx().getOrCreateContext();
        broker.requireServing().describe(clientId, new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                own.runOnContext(back -> found.accept(report));
            }

            @Override
            public void unknown() {
                own.runOnContext(back -> unknown.run());
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> unavailable.accept(reason));
            }
        });
    }

    private void complete(Reply<Client> reply, String clientId, SessionReport report, QueryDeadline deadline) {
        endpoints.find(
                List.of(clientId),
                List.of(),
                deadline,
                (known, ignored) -> histories.of(clientId, deadline, (events, answers) -> {
                    long now = ClusterTime.now(health);
                    SessionView session = SessionViews.of(report, redactUserName, now, System.currentTimeMillis());
                    reply.send(new Client(
                            ClientViews.summary(report.session(), session, known.get(clientId), redactUserName, now),
                            session.boundTo(),
                            session.sending(),
                            session.connection(),
                            session.subscriptions().stream()
                                    .limit(SUBSCRIPTIONS_MAX)
                                    .toList(),
                            session.queue(),
                            session.drops(),
                            events,
                            NodeReplies.missing(answers)));
                }));
    }

    /** Responds with the first messages in a client's queue. */
    void showQueue(QueueQuery query, Reply<QueuePage> reply) {
        if (SessionKind.of(query.clientId()) != SessionKind.BRIDGE) {
            readQueue(query, reply, true);
            return;
        }
        // A bridge's local session takes messages from the queue even while the remote broker is unreachable.
        ask(
                reply,
                query.clientId(),
                report -> {
                    LiveConnection live = report.live();
                    readQueue(query, reply, live == null || live.view().writable());
                },
                reason -> reply.error(UNAVAILABLE, reason));
    }

    private void readQueue(QueueQuery query, Reply<QueuePage> reply, boolean maySend) {
        String clientId = query.clientId();
        Context own = reply.context().vertx().getOrCreateContext();
        Node node = broker.requireServing();
        Long after = query.after();
        node.command(
                clientId,
                new MaintenanceCommand.ReadQueue(clientId, false, after == null ? query.limit() : 1),
                head -> {
                    if (after == null || !(head instanceof Result.QueueContents all)) {
                        own.runOnContext(back -> respondWithQueue(reply, head, null, query, maySend));
                    } else {
                        node.command(
                                clientId,
                                new MaintenanceCommand.ReadQueueAfter(clientId, after, query.limit()),
                                page -> own.runOnContext(
                                        back -> respondWithQueue(reply, page, all.messages(), query, maySend)));
                    }
                });
    }

    /** @param total the size of the whole queue, if the result counts only the messages after a cursor */
    private void respondWithQueue(
            Reply<QueuePage> reply,
            @Nullable Result result,
            @Nullable Integer total,
            QueueQuery query,
            boolean maySend) {
        if (!(result instanceof Result.QueueContents queue)) {
            reply.error(UNAVAILABLE, "the client's partition is not responding");
            return;
        }
        if (!queue.present()) {
            reply.error(NOT_FOUND, "no session for this client id");
            return;
        }
        long now = ClusterTime.now(health);
        List<Future<QueuedMessage>> messages = new ArrayList<>();
        for (QueueEntry entry : queue.first()) {
            Delivery delivery = entry.delivery();
            String state = maySend && entry.sequence() < queue.nextSequence() ? "sent" : "waiting";
            MessageLetter letter =
                    MessageLetter.hasPublishers(query.clientId()) ? MessageLetter.decode(delivery.message()) : null;
            Message shown = letter == null ? delivery.message() : letter.message();
            messages.add(payloads.of(
                            shown,
                            letter == null ? delivery.qos() : shown.qos(),
                            letter == null ? delivery.retain() : shown.retain(),
                            query.payloadBytes(),
                            now)
                    .map(view -> new QueuedMessage(view, entry.sequence(), state)));
        }
        int following = Math.max(0, queue.messages() - queue.first().size());
        Long next = following > 0 && !queue.first().isEmpty()
                ? queue.first().get(queue.first().size() - 1).sequence()
                : null;
        PayloadViews.all(messages.stream())
                .onSuccess(all -> reply.send(new QueuePage(
                        all, Objects.requireNonNullElse(total, queue.messages()), next, next == null ? following : 0)))
                .onFailure(reply::fail);
    }
}
