package io.covey.management;

import io.covey.broker.DelayedPort;
import io.covey.bucket.DelayedKey;
import io.covey.bucket.DelayedQuery;
import io.covey.protocol.TopicFilters;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The routes that list and cancel delayed messages. */
public final class DelayedRoutes implements Routes {
    private static final String PATH = "/api/v1/delayed";
    private static final int NOT_FOUND = 404;

    /** An id has the partition, the due time and the number of a message. */
    private static final Pattern ID = Pattern.compile("([0-9]{1,9})-([0-9]{1,18})-([0-9]{1,9})");

    private final Vertx vertx;
    private final RunningBroker broker;
    private final Rankings rankings;

    /** @param vertx provides the management event loop */
    public DelayedRoutes(Vertx vertx, RunningBroker broker) {
        this.vertx = vertx;
        this.broker = broker;
        this.rankings = new Rankings(vertx, broker);
    }

    @Override
    public void mount(Router router) {
        router.get(PATH).handler(this::list);
        router.delete(PATH).handler(this::cancelMatching);
        router.delete(PATH + "/:id").handler(this::cancel);
    }

    private static DelayedQuery query(Parameters given) {
        String filter = Objects.requireNonNullElse(given.text("filter"), "");
        if (!filter.isEmpty() && !TopicFilters.isValidFilter(filter)) {
            throw new ApiException(
                    "filter must be a Topic Filter such as lights/+/set or lights/#, not '" + filter + "'");
        }
        return new DelayedQuery(filter, Objects.requireNonNullElse(given.text("clientId"), ""));
    }

    private DelayedPort port() {
        DelayedPort port = broker.requireServing().delayed();
        if (!port.isSupported()) {
            throw new ApiException(
                    RunningBroker.UNAVAILABLE, "a member runs an older release; retry when all nodes are upgraded");
        }
        return port;
    }

    private void list(RoutingContext context) {
        Parameters given = Parameters.of(context);
        DelayedQuery query = query(given);
        int max = Rankings.limit(given);
        DelayedPort port = port();
        rankings.rank(query, max).onSuccess(page -> {
            long now = broker.operatorLoop().clusterMillis();
            JsonArray messages = new JsonArray();
            page.first().forEach(item -> messages.add(json(item, port.partitionOf(item.clientId()), now)));
            Responses.json(
                    context,
                    new JsonObject()
                            .put("messages", messages)
                            .put("total", page.total())
                            .put("missing", Rankings.missing(page.partitionsMissing())));
        });
    }

    private static JsonObject json(DelayedQuery.Item item, int partition, long clusterMillis) {
        DelayedKey key = item.key();
        return new JsonObject()
                .put("id", partition + "-" + key.dueMillis() + "-" + key.number())
                .put("topic", item.topic())
                .put("clientId", item.clientId())
                .put("qos", item.qos())
                .put("retain", item.retain())
                .put("payloadBytes", item.payloadBytes())
                .put("receivedAt", ClientJson.time(item.receivedAtMillis(), clusterMillis))
                .put("dueAt", ClientJson.time(key.dueMillis(), clusterMillis));
    }

    private void cancel(RoutingContext context) {
        String id = context.pathParam("id");
        Matcher parts = ID.matcher(id);
        if (!parts.matches()) {
            throw new ApiException(
                    "id must be the id of a listed message, such as 17-1798329600000-0, not '" + id + "'");
        }
        AuditLog.setWhat(context, "cancels the delayed message " + id);
        DelayedKey key = new DelayedKey(Long.parseLong(parts.group(2)), Integer.parseInt(parts.group(3)));
        port().cancel(
                        Integer.parseInt(parts.group(1)),
                        key,
                        outcome -> vertx.runOnContext(back -> {
                            if (outcome.partitionsMissing() > 0) {
                                context.fail(new ApiException(
                                        RunningBroker.UNAVAILABLE,
                                        "the partition did not confirm the cancellation; retry"));
                            } else if (outcome.messages() == 0) {
                                context.fail(new ApiException(
                                        NOT_FOUND, "no delayed message has this id; it may have been published"));
                            } else {
                                respond(context, outcome);
                            }
                        }));
    }

    private void cancelMatching(RoutingContext context) {
        DelayedQuery query = query(Parameters.of(context));
        if (query.filter().isEmpty() && query.clientId().isEmpty()) {
            throw new ApiException("the parameter filter or clientId is required");
        }
        AuditLog.setWhat(
                context,
                "cancels the delayed messages"
                        + (query.filter().isEmpty() ? "" : " to " + query.filter())
                        + (query.clientId().isEmpty() ? "" : " of " + query.clientId()));
        port().cancel(
                        query,
                        outcome -> vertx.runOnContext(back -> {
                            AuditLog.addWhat(context, outcome.messages() + " cancelled");
                            respond(context, outcome);
                        }));
    }

    private static void respond(RoutingContext context, DelayedPort.Cancelled outcome) {
        Responses.json(
                context,
                new JsonObject()
                        .put("cancelled", outcome.messages())
                        .put("missing", Rankings.missing(outcome.partitionsMissing())));
    }
}
