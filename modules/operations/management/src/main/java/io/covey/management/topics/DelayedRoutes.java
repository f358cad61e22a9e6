package io.covey.management.topics;

import io.covey.api.DelayedApi;
import io.covey.api.DelayedApi.Cancellation;
import io.covey.api.DelayedApi.DelayedCancellation;
import io.covey.api.DelayedApi.DelayedContent;
import io.covey.api.DelayedApi.DelayedEntry;
import io.covey.api.DelayedApi.DelayedList;
import io.covey.api.DelayedApi.DelayedRead;
import io.covey.api.DelayedApi.DelayedSearch;
import io.covey.api.DelayedApi.DelayedSelector;
import io.covey.api.DelayedApi.SingleCancellation;
import io.covey.api.Missing;
import io.covey.api.confirm.Effect;
import io.covey.broker.delayed.DelayedPort;
import io.covey.broker.delayed.DelayedPort.Cancelled;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.command.DelayedQuery.Item;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Page;
import io.covey.management.confirm.Removal;
import io.covey.management.confirm.Selection;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.messages.PayloadViews;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The routes that list, show and cancel delayed messages. */
public final class DelayedRoutes implements Routes {
    private static final int NOT_FOUND = 404;

    private static final String UNKNOWN = "no delayed message has this id; it may have been published";

    private final Vertx vertx;
    private final RunningBroker broker;
    private final Rankings rankings;
    private final PayloadViews payloads;

    /** @param vertx provides the management event loop */
    public DelayedRoutes(Vertx vertx, RunningBroker broker, PayloadViews payloads) {
        this.payloads = payloads;
        this.vertx = vertx;
        this.broker = broker;
        this.rankings = new Rankings(vertx, broker);
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(DelayedApi.LIST, this::list)
                .on(DelayedApi.CANCEL_MATCHING, this::cancelMatching)
                .on(DelayedApi.SHOW, this::show)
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

    private static Predicate<Item> search(DelayedSelector given) {
        String part = TopicRoutes.lowerCase(given.contains());
        return item -> TopicRoutes.lowerCase(item.topic()).contains(part)
                || TopicRoutes.lowerCase(item.clientId()).contains(part);
    }

    private static DelayedPort.Id id(String name, String text) {
        DelayedPort.Id id = DelayedPort.Id.parse(text);
        if (id == null) {
            throw new ApiException(
                    name + " must be the id of a listed message, such as 17-1798329600000-0, not '" + text + "'");
        }
        return id;
    }

    private <T> Future<T> call(Consumer<Consumer<T>> operation) {
        Promise<T> result = Promise.promise();
        operation.accept(value -> vertx.runOnContext(back -> result.complete(value)));
        return result.future();
    }

    private Future<QueryPage<Item>> read(DelayedQuery query, Predicate<Item> wanted, String after, int max) {
        return call(done -> port().list(query, wanted, after, max, done));
    }

    private void list(DelayedSearch search, Reply<DelayedList> reply) {
        DelayedQuery query = query(search.selector());
        Predicate<Item> wanted = search(search.selector());
        boolean searches = search.selector().contains() != null;
        String after = search.after() == null ? "" : id("after", search.after()).text();
        DelayedPort port = port();

        Future<QueryPage<Item>> page = read(query, wanted, after, search.limit());
        Future<QueryPage<Item>> all =
                searches ? call(done -> port.count(query, wanted, done)) : rankings.rank(query, 1);
        Future.all(page, all)
                .map(both -> {
                    long now = broker.clusterMillis();
                    return new DelayedList(
                            page.result().first().stream()
                                    .map(item -> view(item, port.idOf(item), now))
                                    .toList(),
                            all.result().total(),
                            page.result().next(),
                            Missing.ofPartitions(page.result().missing())
                                    .plus(Missing.ofPartitions(all.result().missing())));
                })
                .onComplete(reply::send, reply::fail);
    }

    private static DelayedEntry view(Item item, DelayedPort.Id id, long clusterMillis) {
        return new DelayedEntry(
                id.text(),
                item.topic(),
                item.clientId(),
                item.qos(),
                item.retain(),
                item.payloadBytes(),
                ClusterTime.toInstant(item.receivedAtMillis(), clusterMillis),
                ClusterTime.toInstant(item.key().dueMillis(), clusterMillis));
    }

    private void show(DelayedRead request, Reply<DelayedContent> reply) {
        DelayedPort.Id id = id("id", request.id());
        long now = broker.clusterMillis();
        this.<QueryPage<Message>>call(done -> port().read(id, done))
                .map(found -> {
                    requireFound(found.first().size(), found.missing());
                    return found.first().get(0);
                })
                .compose(message -> payloads.of(message, message.qos(), message.retain(), request.payloadBytes(), now))
                .map(view -> new DelayedContent(
                        id.text(), ClusterTime.toInstant(id.key().dueMillis(), now), view))
                .onComplete(reply::send, reply::fail);
    }

    private static void requireFound(int messages, List<Integer> missing) {
        if (messages == 0 && !missing.isEmpty()) {
            throw new ApiException(RunningBroker.UNAVAILABLE, "the message's partition did not respond; retry");
        }
        if (messages == 0) {
            throw new ApiException(NOT_FOUND, UNKNOWN);
        }
    }

    private void cancel(SingleCancellation request, Reply<Cancellation> reply) {
        DelayedPort.Id id = id("id", request.id());
        Removal removal = new Removal(
                reply,
                request.confirmation(),
                List.of("delayed", id),
                "cancels the delayed message " + id.text(),
                broker.clusterMillis(),
                Effect.DELAYED);
        Future<Cancelled> outcome = removal.isDryRun() ? find(id) : cancel(id);
        outcome.map(found -> {
                    requireFound(found.messages(), found.missing());
                    removal.counts().add(Effect.DELAYED, found.messages());
                    return response(removal, removal.finish());
                })
                .onComplete(reply::send, reply::fail);
    }

    private Future<Cancelled> find(DelayedPort.Id id) {
        String after = id.predecessor().text();
        DelayedPort port = port();
        return read(new DelayedQuery("", ""), item -> true, after, 1)
                .map(page -> new Cancelled(
                        (int) page.first().stream()
                                .filter(item -> port.idOf(item).equals(id))
                                .count(),
                        page.missing()));
    }

    private Future<Cancelled> cancel(DelayedPort.Id id) {
        return call(done -> port().cancel(id.partition(), id.key(), done));
    }

    private void cancelMatching(DelayedCancellation request, Reply<Cancellation> reply) {
        DelayedSelector selector = request.selector();
        DelayedQuery query = query(selector);
        if (query.filter().isEmpty() && query.clientId().isEmpty() && selector.contains() == null) {
            throw new ApiException("the parameter filter or clientId is required, or contains");
        }
        String what = "cancels the delayed messages"
                + (query.filter().isEmpty() ? "" : " to " + query.filter())
                + (query.clientId().isEmpty() ? "" : " of " + query.clientId());
        Removal removal = new Removal(
                reply, request.confirmation(), List.of(selector), what, broker.clusterMillis(), Effect.DELAYED);
        Future<Effect> effect = removal.run(new Matches(removal, query, search(selector)), "");
        effect.map(result -> response(removal, result)).onComplete(reply::send, removal::fail);
    }

    private static void record(Cancelled outcome, Removal removal) {
        removal.counts().add(Effect.DELAYED, outcome.messages());
        removal.scan().addMissing(Missing.ofPartitions(outcome.missing()));
    }

    private static Cancellation response(Removal removal, Effect effect) {
        return new Cancellation(
                removal.isDryRun() ? 0 : effect.count(Effect.DELAYED),
                removal.scan().missing(),
                effect);
    }

    /** The selected messages that had been received at the time of the preview. */
    private final class Matches implements Selection<Item> {
        private final Removal removal;
        private final DelayedQuery query;
        private final Predicate<Item> wanted;

        Matches(Removal removal, DelayedQuery query, Predicate<Item> wanted) {
            long asOfMillis = removal.asOfMillis();
            this.removal = removal;
            this.query = query;
            this.wanted = wanted.and(item -> item.receivedAtMillis() <= asOfMillis);
        }

        @Override
        public Future<Page<Item>> read(String after) {
            return DelayedRoutes.this.read(query, wanted, after, Page.ITEMS_MAX).map(Page::of);
        }

        @Override
        public void count(Item item, Counts counts) {
            counts.add(Effect.DELAYED, 1);
        }

        @Override
        public Future<?> remove(List<Item> items, Counts removed) {
            return Future.all(items.stream()
                    .map(item -> cancel(port().idOf(item)).onSuccess(outcome -> record(outcome, removal)))
                    .toList());
        }

        @Override
        public boolean mayGrow() {
            return false;
        }

        @Override
        public boolean pauses() {
            return removal.isSliceOver();
        }
    }
}
