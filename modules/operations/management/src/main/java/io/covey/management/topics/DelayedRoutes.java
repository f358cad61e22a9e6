package io.covey.management.topics;

import io.covey.api.DelayedApi;
import io.covey.api.DelayedApi.Cancellation;
import io.covey.api.DelayedApi.DelayedEntry;
import io.covey.api.DelayedApi.DelayedList;
import io.covey.api.DelayedApi.DelayedPath;
import io.covey.api.DelayedApi.DelayedSearch;
import io.covey.api.DelayedApi.DelayedSelector;
import io.covey.api.Missing;
import io.covey.broker.delayed.DelayedPort;
import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.model.DelayedKey;
import io.covey.management.audit.AuditLog;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.topic.TopicFilters;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The routes that list and cancel delayed messages. */
public final class DelayedRoutes implements Routes {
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
        new ApiRouter(router)
                .on(DelayedApi.LIST, this::list)
                .on(DelayedApi.CANCEL_MATCHING, this::cancelMatching)
                .on(DelayedApi.CANCEL, this::cancel);
    }

    private static DelayedQuery query(DelayedSelector given) {
        String filter = Objects.requireNonNullElse(given.filter(), "");
        if (!filter.isEmpty() && !TopicFilters.isValidFilter(filter)) {
            throw new ApiException(
                    "filter must be a Topic Filter such as lights/+/set or lights/#, not '" + filter + "'");
        }
        return new DelayedQuery(filter, Objects.requireNonNullElse(given.clientId(), ""));
    }

    private DelayedPort port() {
        return broker.requireServing().delayed();
    }

    private void list(DelayedSearch search, Reply<DelayedList> reply) {
        DelayedQuery query = query(search.selector());
        DelayedPort port = port();
        rankings.rank(query, search.limit()).onSuccess(page -> {
            long now = broker.operatorLoop().clusterMillis();
            List<DelayedEntry> messages = page.first().stream()
                    .map(item -> view(item, port.partitionOf(item.clientId()), now))
                    .toList();
            reply.send(new DelayedList(messages, page.total(), Missing.ofPartitions(page.missing())));
        });
    }

    private static DelayedEntry view(DelayedQuery.Item item, int partition, long clusterMillis) {
        DelayedKey key = item.key();
        return new DelayedEntry(
                partition + "-" + key.dueMillis() + "-" + key.number(),
                item.topic(),
                item.clientId(),
                item.qos(),
                item.retain(),
                item.payloadBytes(),
                ClusterTime.toInstant(item.receivedAtMillis(), clusterMillis),
                ClusterTime.toInstant(key.dueMillis(), clusterMillis));
    }

    private void cancel(DelayedPath path, Reply<Cancellation> reply) {
        String id = path.id();
        Matcher parts = ID.matcher(id);
        if (!parts.matches()) {
            throw new ApiException(
                    "id must be the id of a listed message, such as 17-1798329600000-0, not '" + id + "'");
        }
        AuditLog.setWhat(reply.context(), "cancels the delayed message " + id);
        DelayedKey key = new DelayedKey(Long.parseLong(parts.group(2)), Integer.parseInt(parts.group(3)));
        port().cancel(
                        Integer.parseInt(parts.group(1)),
                        key,
                        outcome -> vertx.runOnContext(back -> {
                            if (!outcome.missing().isEmpty()) {
                                reply.error(
                                        RunningBroker.UNAVAILABLE,
                                        "the partition did not confirm the cancellation; retry");
                            } else if (outcome.messages() == 0) {
                                reply.error(NOT_FOUND, "no delayed message has this id; it may have been published");
                            } else {
                                respond(reply, outcome);
                            }
                        }));
    }

    private void cancelMatching(DelayedSelector selector, Reply<Cancellation> reply) {
        DelayedQuery query = query(selector);
        if (query.filter().isEmpty() && query.clientId().isEmpty()) {
            throw new ApiException("the parameter filter or clientId is required");
        }
        AuditLog.setWhat(
                reply.context(),
                "cancels the delayed messages"
                        + (query.filter().isEmpty() ? "" : " to " + query.filter())
                        + (query.clientId().isEmpty() ? "" : " of " + query.clientId()));
        port().cancel(
                        query,
                        outcome -> vertx.runOnContext(back -> {
                            AuditLog.addWhat(reply.context(), outcome.messages() + " cancelled");
                            respond(reply, outcome);
                        }));
    }

    private static void respond(Reply<Cancellation> reply, DelayedPort.Cancelled outcome) {
        reply.send(new Cancellation(outcome.messages(), Missing.ofPartitions(outcome.missing())));
    }
}
