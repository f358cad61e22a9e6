package io.covey.management.topics;

import io.covey.api.MessagesApi;
import io.covey.api.MessagesApi.MessageView;
import io.covey.api.MessagesApi.SubscribeQuery;
import io.covey.api.Missing;
import io.covey.api.RetainedApi;
import io.covey.api.RetainedApi.RetainedList;
import io.covey.api.RetainedApi.RetainedQuery;
import io.covey.api.SubscriptionsApi;
import io.covey.api.SubscriptionsApi.ReceiverList;
import io.covey.api.SubscriptionsApi.ReceiverQuery;
import io.covey.api.SubscriptionsApi.Subscriber;
import io.covey.broker.Node;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.covey.management.messages.MessageStream;
import io.covey.management.messages.PayloadViews;
import io.covey.management.query.NodeReplies;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.QueryDeadline;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The routes that list a topic's subscribers, list retained messages, and subscribe. */
public final class TopicRoutes implements Routes {
    private static final int FORBIDDEN = 403;
    private static final int UNAVAILABLE = 503;
    private static final int STREAMS_MAX = 32;
    private static final RpcMethod<ReceiverSearch, NodeReceivers> RECEIVERS =
            new RpcMethod<>("receivers", ReceiverSearch.class, NodeReceivers.class);

    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;
    private final PayloadViews payloads;
    private final Rankings rankings;
    private int streams;

    private record ReceiverSearch(String topic, int max) {}

    private record NodeReceivers(List<Subscriber> receivers) {}

    /** @param vertx provides the management event loop */
    public TopicRoutes(Vertx vertx, RunningBroker broker, ClusterRpc clusterRpc, PayloadViews payloads) {
        this.payloads = payloads;
        this.broker = broker;
        this.clusterRpc = clusterRpc;
        this.rankings = new Rankings(vertx, broker);
        clusterRpc.on(RECEIVERS, (asked, answer) -> transientReceivers(vertx, asked, answer));
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(SubscriptionsApi.RECEIVERS, this::receivers)
                .on(RetainedApi.LIST, this::retained)
                .on(RetainedApi.DELETE, (request, reply) -> new RetainedRemoval(broker, request, reply).run())
                .on(MessagesApi.SUBSCRIBE, this::subscribe);
    }

    private void subscribe(SubscribeQuery query, Reply<MessageView> reply) {
        if (Responses.hidesPayloads(reply.context())) {
            throw new ApiException(FORBIDDEN, "subscribing shows payloads, so it requires the read role");
        }
        if (streams >= STREAMS_MAX) {
            throw new ApiException(
                    UNAVAILABLE,
                    "this node has reached its limit of " + STREAMS_MAX
                            + " message streams; stop one, or use another node");
        }
        MessageStream.begin(query, reply.context(), broker.requireServing(), broker.operatorLoop(), payloads);
        streams++;
        reply.context().addEndHandler(ended -> streams--);
    }

    // The subscribers of a topic.

    private void receivers(ReceiverQuery query, Reply<ReceiverList> reply) {
        String topic = query.topic();
        if (TopicFilters.hasWildcard(topic)) {
            throw new ApiException("topic must be a Topic Name without + and #, not '" + topic + "'");
        }
        int max = query.limit();
        Context own = reply.context().vertx().getOrCreateContext();
        QueryDeadline deadline = new QueryDeadline();
        broker.requireServing().findReceivers(topic, max, new QueryCallback<>() {
            @Override
            public void found(QueryPage<Result.MatchingSubscription> result) {
                own.runOnContext(back ->
                        addTransientReceivers(clusterRpc, query, result.first(), deadline, (all, nodes) -> {
                            int total =
                                    result.total() + all.size() - result.first().size();
                            Missing missing = NodeReplies.missing(nodes, result);
                            reply.send(new ReceiverList(all.stream().limit(max).toList(), total, missing));
                        }));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> reply.error(UNAVAILABLE, reason));
            }
        });
    }

    /** Implements {@link io.covey.management.messages.ReceiverSearch}. Call it on the management event loop. */
    public Future<List<Subscriber>> findAllReceivers(String topic, int max) {
        Context own = Objects.requireNonNull(Vertx.currentContext());
        Promise<List<Subscriber>> receivers = Promise.promise();
        QueryDeadline deadline = new QueryDeadline();
        broker.requireServing().findReceivers(topic, max, new QueryCallback<>() {
            @Override
            public void found(QueryPage<Result.MatchingSubscription> result) {
                ReceiverQuery query = new ReceiverQuery(topic, max);
                own.runOnContext(back ->
                        addTransientReceivers(clusterRpc, query, result.first(), deadline, (all, nodes) -> {
                            if (result.missing().isEmpty() && nodes.silent().isEmpty()) {
                                receivers.complete(all);
                            } else {
                                receivers.fail("a part of the cluster did not respond");
                            }
                        }));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> receivers.fail(reason));
            }
        });
        return receivers.future();
    }

    /**
     * Queries all nodes for transient subscribers, which buckets do not store, and merges them with the persistent
     * ones.
     */
    public static void addTransientReceivers(
            ClusterRpc clusterRpc,
            ReceiverQuery query,
            List<Result.MatchingSubscription> persistent,
            QueryDeadline deadline,
            BiConsumer<List<Subscriber>, RpcResult<?>> done) {
        clusterRpc.query(RECEIVERS, new ReceiverSearch(query.topic(), query.limit()), deadline, answers -> {
            Set<Subscriber> all = new LinkedHashSet<>();
            persistent.forEach(receiver -> all.add(view(receiver)));
            answers.all().forEach(node -> all.addAll(node.receivers()));
            done.accept(List.copyOf(all), answers);
        });
    }

    private void transientReceivers(Vertx vertx, ReceiverSearch asked, Consumer<NodeReceivers> answer) {
        Node node = broker.serving();
        if (node == null) {
            return;
        }
        Context own = vertx.getOrCreateContext();
        List<Subscriber> all = new ArrayList<>();
        AtomicInteger shards = new AtomicInteger(broker.shards());
        node.findTransientReceivers(
                asked.topic(),
                asked.max(),
                found -> own.runOnContext(back -> {
                    found.forEach(receiver -> all.add(view(receiver)));
                    if (shards.decrementAndGet() == 0) {
                        answer.accept(new NodeReceivers(all));
                    }
                }));
    }

    static Subscriber view(Result.MatchingSubscription receiver) {
        String filter = receiver.filter();
        return new Subscriber(
                receiver.clientId(),
                receiver.connected() ? "connected" : "away",
                filter,
                receiver.qos(),
                TopicFilters.isShared(filter) ? filter.split("/", -1)[1] : null);
    }

    // Retained messages.

    private void retained(RetainedQuery query, Reply<RetainedList> reply) {
        String after = query.after();
        int max = query.limit();
        int payloadBytes = query.payloadBytes();
        String filter = filter(query.filter());

        if (query.order().equals("topic")) {
            list(
                    reply,
                    filter,
                    wanted(query.contains(), query.olderSeconds()),
                    after,
                    max,
                    page -> views(page.first(), payloadBytes)
                            .map(views -> new RetainedList(views, page.next(), Missing.ofPartitions(page.missing())))
                            .onSuccess(reply::send)
                            .onFailure(reply::fail));
        } else if (after == null) {
            listOldest(
                            new RankedQuery.OldestRetained(
                                    filter, lowerCase(query.contains()), untilMillis(query.olderSeconds())),
                            max)
                    .compose(oldest -> views(oldest.messages(), payloadBytes)
                            .map(views -> new RetainedList(views, null, oldest.missing())))
                    .onSuccess(reply::send)
                    .onFailure(reply::fail);
        } else {
            throw new ApiException("after cannot be combined with order=oldest; raise limit instead");
        }
    }

    private Future<List<MessageView>> views(List<Message> retained, int payloadBytes) {
        long now = broker.operatorLoop().clusterMillis();
        return PayloadViews.all(
                retained.stream().map(message -> payloads.of(message, message.qos(), true, payloadBytes, now)));
    }

    private Future<Rankings.Retained> listOldest(RankedQuery.OldestRetained query, int max) {
        return rankings.rank(query, max)
                .compose(oldest -> rankings.retained(oldest.first().stream()
                                .map(RankedQuery.RetainedTopic::topic)
                                .toList())
                        .map(read -> new Rankings.Retained(
                                read.messages(), read.missing().plus(Missing.ofPartitions(oldest.missing())))));
    }

    static String lowerCase(@Nullable String text) {
        return text == null ? "" : text.toLowerCase(Locale.ROOT);
    }

    private long untilMillis(long olderSeconds) {
        broker.requireServing(); // fail early: a node that has not served yet has no event loop to read the time from
        return olderSeconds == 0
                ? Long.MAX_VALUE
                : broker.operatorLoop().clusterMillis() - TimeUnit.SECONDS.toMillis(olderSeconds);
    }

    /** Builds the predicate for the {@code contains} and {@code olderSeconds} parameters. */
    private Predicate<Message> wanted(@Nullable String topicPart, long olderSeconds) {
        String contains = lowerCase(topicPart);
        long untilMillis = untilMillis(olderSeconds);
        return message -> message.publishedAtMillis() <= untilMillis
                && (contains.isEmpty()
                        || message.topic().toLowerCase(Locale.ROOT).contains(contains));
    }

    static String filter(String filter) {
        if (!TopicFilters.isValidFilter(filter)) {
            throw new ApiException(
                    "filter must be a Topic Filter such as sensors/+/state or sensors/#, not '" + filter + "'");
        }
        return filter;
    }

    private void list(
            Reply<?> reply,
            String filter,
            Predicate<Message> wanted,
            @Nullable String after,
            int max,
            Consumer<QueryPage<Message>> done) {
        Context own = reply.context().vertx().getOrCreateContext();
        broker.requireServing().listRetained(filter, wanted, after == null ? "" : after, max, new QueryCallback<>() {
            @Override
            public void found(QueryPage<Message> result) {
                own.runOnContext(back -> done.accept(result));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> reply.error(UNAVAILABLE, reason));
            }
        });
    }
}
