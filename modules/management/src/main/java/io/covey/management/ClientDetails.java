package io.covey.management;

import io.covey.broker.SessionCallback;
import io.covey.broker.SessionReport;
import io.covey.bucket.MaintenanceCommand;
import io.covey.bucket.QueueEntry;
import io.covey.bucket.Result;
import io.covey.observability.Health;
import io.vertx.core.Context;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Handles requests for one client's session, connection, queue and history. Confined to the management event loop. */
final class ClientDetails {
    /** The maximum number of subscriptions in a response. Some clients have hundreds of thousands. */
    private static final int SUBSCRIPTIONS_MAX = 1_000;

    private static final int MESSAGES = 20;
    private static final int MESSAGES_MAX = 1_000;
    private static final int PAYLOAD_BYTES_MAX = 65_536;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    private final RunningBroker broker;
    private final ClientEndpointLookup endpoints;
    private final ClientHistories histories;
    private final Health health;

    ClientDetails(RunningBroker broker, ClientEndpointLookup endpoints, ClientHistories histories, Health health) {
        this.broker = broker;
        this.endpoints = endpoints;
        this.histories = histories;
        this.health = health;
    }

    static String clientId(RoutingContext context) {
        return Objects.requireNonNull(context.pathParam("clientId"), "the path has it");
    }

    /** Responds with a client's details, or with 404 if it has no session. */
    void show(RoutingContext context) {
        String clientId = clientId(context);
        ask(
                context,
                report -> complete(context, clientId, report),
                reason -> Responses.error(context, UNAVAILABLE, reason));
    }

    /**
     * Runs the action unless the client is known to have no session. If the lookup fails, the action still runs, since
     * the client may be connected.
     */
    void ifSessionExists(RoutingContext context, Runnable action) {
        ask(context, report -> action.run(), reason -> action.run());
    }

    /** Looks up the client's session, and responds with 404 if there is none. */
    private void ask(RoutingContext context, Consumer<SessionReport> found, Consumer<String> unavailable) {
        Context own = context.vertx().getOrCreateContext();
        broker.requireServing().describe(clientId(context), new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                own.runOnContext(back -> found.accept(report));
            }

            @Override
            public void unknown() {
                own.runOnContext(back -> Responses.error(
                        context,
                        NOT_FOUND,
                        "no session for this client id; see /api/v1/explain?client= for its history"));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> unavailable.accept(reason));
            }
        });
    }

    private void complete(RoutingContext context, String clientId, SessionReport report) {
        endpoints.find(
                List.of(clientId),
                (known, ignored) -> histories.of(clientId, (events, answers) -> {
                    long now = ManagementServer.clusterMillis(health);
                    JsonObject session = SessionJson.of(report, now, System.currentTimeMillis());
                    JsonObject drops = session.getJsonObject("drops");
                    JsonObject queue = session.getJsonObject("queue");
                    JsonObject json = new JsonObject()
                            .put("clientId", clientId)
                            .put("state", session.getBoolean("connected") ? "connected" : "away");
                    ClientJson.putEndpoint(json, known.get(clientId), now);
                    JsonArray subscriptions = session.getJsonArray("subscriptions");
                    Responses.json(
                            context,
                            json.put("disconnectedAt", session.getValue("disconnectedAt"))
                                    .put("expirySeconds", session.getValue("expirySeconds"))
                                    .put("subscriptions", subscriptions.size())
                                    .put("queueMessages", queue.getValue("messages"))
                                    .put("queueBytes", queue.getValue("bytes"))
                                    .put("dropped", drops.getValue("queue_full"))
                                    .put("sending", session.getValue("sending"))
                                    .put("connection", session.getValue("connection"))
                                    .put(
                                            "subscriptionList",
                                            new JsonArray(subscriptions.stream()
                                                    .limit(SUBSCRIPTIONS_MAX)
                                                    .toList()))
                                    .put("queue", queue)
                                    .put("drops", drops)
                                    .put("history", new JsonArray(events))
                                    .put("missing", Responses.missing(answers, 0)));
                }));
    }

    /** Responds with the first messages in a client's queue. */
    void showQueue(RoutingContext context) {
        Parameters given = Parameters.of(context);
        int max = (int) given.number("limit", MESSAGES, 1, MESSAGES_MAX);
        int payloadBytes = (int) given.number("payloadBytes", MessageJson.PAYLOAD_BYTES, 0, PAYLOAD_BYTES_MAX);
        String clientId = clientId(context);
        Context own = context.vertx().getOrCreateContext();
        broker.requireServing()
                .command(
                        clientId,
                        new MaintenanceCommand.ReadQueue(clientId, false, max),
                        result -> own.runOnContext(back -> respondWithQueue(context, result, payloadBytes)));
    }

    private void respondWithQueue(RoutingContext context, @Nullable Result result, int payloadBytes) {
        if (!(result instanceof Result.QueueContents queue)) {
            Responses.error(context, UNAVAILABLE, "the client's partition is not responding");
            return;
        }
        if (!queue.present()) {
            Responses.error(context, NOT_FOUND, "no session for this client id");
            return;
        }
        long now = ManagementServer.clusterMillis(health);
        JsonArray messages = new JsonArray();
        for (QueueEntry entry : queue.first()) {
            messages.add(MessageJson.of(
                            entry.delivery().message(),
                            entry.delivery().qos(),
                            entry.delivery().retain(),
                            payloadBytes,
                            now)
                    .put("sequence", entry.sequence())
                    .put("state", entry.sequence() < queue.nextSequence() ? "sent" : "waiting"));
        }
        Responses.json(context, new JsonObject().put("messages", messages).put("total", queue.messages()));
    }
}
