package io.covey.management.topics;

import io.covey.api.MessagesApi.MessageView;
import io.covey.api.MessagesApi.SparkplugView;
import io.covey.api.Missing;
import io.covey.api.RetainedApi;
import io.covey.api.RetainedApi.RetainedBranch;
import io.covey.api.RetainedApi.RetainedTree;
import io.covey.api.TopicsApi;
import io.covey.api.TopicsApi.LevelQuery;
import io.covey.api.TopicsApi.LiveValue;
import io.covey.api.TopicsApi.TopicBranch;
import io.covey.api.TopicsApi.TopicLevel;
import io.covey.api.TopicsApi.TopicMatches;
import io.covey.api.TopicsApi.TopicQuery;
import io.covey.api.TopicsApi.TopicSearch;
import io.covey.api.TopicsApi.TopicValues;
import io.covey.api.TopicsApi.ValueSample;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.retained.TopicOrder;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.messages.MessageViews;
import io.covey.management.messages.PayloadText;
import io.covey.management.messages.PayloadViews;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.NodeReplies;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.observability.LiveTopics;
import io.covey.observability.TopicTraffic;
import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ExpectedNodes;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes of the topic tree: the live and the retained topics of one level, search, and the recent values of a topic. A
 * request for live topics starts the statistics on all nodes, and they stop a minute after the last one.
 */
public final class TopicTreeRoutes implements Routes {
    static final long IDLE_MILLIS = 60_000;

    /** The number of payload bytes shown beside a name. */
    private static final int PREVIEW_BYTES = 80;

    /** Sorts the many statistics under $SYS after the clients' topics. */
    private static final Comparator<String> SEARCH_ORDER =
            Comparator.comparing((String topic) -> topic.startsWith("$SYS/")).thenComparing(TopicOrder.LEVEL_BY_LEVEL);

    /** Stands for the publisher of a value from the retained store. */
    private static final String STORE_PUBLISHER = "$retained";

    /** A younger live value may not have reached the retained store yet. */
    private static final long SETTLE_MILLIS = 2_000;

    /** Keeps the live tree responsive while partitions fail over. */
    private static final long STORE_TIMEOUT_MILLIS = 1_500;

    /** The timeout of the comparison if the query has already waited for a node that does not respond. */
    private static final long LATE_STORE_TIMEOUT_MILLIS = 300;

    private static final RpcMethod<SearchRequest, NodeLevel> SEARCH =
            new RpcMethod<>("topicSearch", SearchRequest.class, NodeLevel.class);
    private static final RpcMethod<LevelRequest, NodeLevel> LEVEL =
            new RpcMethod<>("topicLevel", LevelRequest.class, NodeLevel.class);
    private static final RpcMethod<ValuesRequest, NodeValues> VALUES =
            new RpcMethod<>("topicValues", ValuesRequest.class, NodeValues.class);
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.TopicTreeRoutes");

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final ExpectedNodes roster;
    private final TopicTraffic traffic;
    private final LongSupplier clusterMillis;
    private final PayloadViews payloads;
    private final Rankings rankings;
    private long idleTimer = -1;
    private long watchedSinceMillis;

    /** @param systemNode the one node that includes its {@code $SYS} topics, whose names all nodes share */
    private record LevelRequest(String prefix, String from, int max, String systemNode) {}

    private record ValuesRequest(String topic, int limit, String systemNode) {}

    private record SearchRequest(String contains, int max, String systemNode) {}

    /** @param since the cluster time at which the node started its statistics */
    private record NodeLevel(List<NodeBranch> topics, long since, long skipped) {}

    private record NodeValues(List<ValueSample> values) {}

    private record NodeBranch(
            String name,
            long below,
            long messages,
            double messagesPerSecond,
            @Nullable ValueSample last) {
        NodeBranch plus(NodeBranch other) {
            return new NodeBranch(
                    name,
                    below + other.below,
                    messages + other.messages,
                    messagesPerSecond + other.messagesPerSecond,
                    other.lastMillis() > lastMillis() ? other.last : last);
        }

        private long lastMillis() {
            return last == null ? Long.MIN_VALUE : last.clusterMillis();
        }
    }

    /**
     * Where the retained store contradicts the live values.
     *
     * @param newer the retained messages that were published after the last live value, by topic
     * @param deleted the topics whose last live value is a retained message that the store does not have
     */
    private record Corrections(Map<String, LiveTopics.Value> newer, Set<String> deleted, Missing missing) {
        static Corrections of(Map<String, ValueSample> live, Rankings.Retained store) {
            Map<String, Message> byTopic = new HashMap<>();
            store.messages().forEach(message -> byTopic.put(message.topic(), message));
            Map<String, LiveTopics.Value> newer = new HashMap<>();
            Set<String> deleted = new HashSet<>();
            live.forEach((topic, last) -> {
                Message stored = byTopic.get(topic);
                if (stored != null && stored.publishedAtMillis() > last.clusterMillis()) {
                    byte[] payload = stored.payload();
                    newer.put(
                            topic,
                            new LiveTopics.Value(
                                    payload,
                                    payload.length,
                                    stored.publishedAtMillis(),
                                    stored.qos(),
                                    true,
                                    STORE_PUBLISHER,
                                    stored.properties()));
                } else if (stored == null
                        && last.retain()
                        && last.bytes() > 0
                        && store.missing().partitions() == 0) {
                    deleted.add(topic);
                }
            });
            return new Corrections(newer, deleted, store.missing());
        }

        @Nullable
        ValueSample preview(String topic, @Nullable ValueSample live) {
            LiveTopics.Value stored = newer.get(topic);
            if (stored != null) {
                return sample(stored, PREVIEW_BYTES, null);
            }
            return deleted.contains(topic) ? null : live;
        }
    }

    /** @param vertx provides the management event loop */
    public TopicTreeRoutes(
            Vertx vertx,
            RunningBroker broker,
            ClusterRpc clusterRpc,
            ExpectedNodes roster,
            TopicTraffic traffic,
            LongSupplier clusterMillis,
            PayloadViews payloads) {
        this.payloads = payloads;
        this.vertx = vertx;
        this.clusterRpc = clusterRpc;
        this.roster = roster;
        this.traffic = traffic;
        this.clusterMillis = clusterMillis;
        this.rankings = new Rankings(vertx, broker);
        clusterRpc.on(LEVEL, this::describeLevel);
        clusterRpc.on(SEARCH, this::describeMatches);
        clusterRpc.on(VALUES, this::describeValues);
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(TopicsApi.LEVEL, this::liveLevel)
                .on(TopicsApi.SEARCH, this::search)
                .on(TopicsApi.VALUES, this::values)
                .on(RetainedApi.TREE, this::retainedLevel);
    }

    private static RankedQuery.RetainedLevel level(LevelQuery query) {
        String prefix = query.prefix();
        String from = query.from();
        if (!prefix.isEmpty() && (!prefix.endsWith("/") || TopicFilters.hasWildcard(prefix))) {
            throw new ApiException("prefix must end with / and contain no + or #, such as home/, not '" + prefix + "'");
        }
        if (from.contains("/")) {
            throw new ApiException("from must be one topic level, without /, not '" + from + "'");
        }
        return new RankedQuery.RetainedLevel(prefix, from);
    }

    // This node's statistics.

    private List<LiveTopics> watch(String systemNode) {
        if (!vertx.cancelTimer(idleTimer)) {
            watchedSinceMillis = clusterMillis.getAsLong();
        }
        idleTimer = vertx.setTimer(IDLE_MILLIS, timer -> traffic.stopWatching());
        List<LiveTopics> all = new ArrayList<>(traffic.watch());
        if (clusterRpc.nodeName().equals(systemNode)) {
            all.add(traffic.watchSystem());
        }
        return all;
    }

    private void describeLevel(LevelRequest level, Consumer<NodeLevel> respond) {
        describe(
                watch(level.systemNode()),
                shard -> shard.level(level.prefix(), level.from(), level.max(), clusterMillis.getAsLong()),
                Comparator.naturalOrder(),
                level.max(),
                respond);
    }

    private void describeMatches(SearchRequest search, Consumer<NodeLevel> respond) {
        describe(
                watch(search.systemNode()),
                shard -> shard.search(search.contains(), search.max(), clusterMillis.getAsLong()),
                SEARCH_ORDER,
                search.max(),
                respond);
    }

    private void describe(
            List<LiveTopics> shards,
            Function<LiveTopics, List<LiveTopics.Branch>> query,
            Comparator<String> order,
            int max,
            Consumer<NodeLevel> respond) {
        long since = watchedSinceMillis;
        Callable<NodeLevel> scan = () -> {
            Map<String, NodeBranch> names = new TreeMap<>(order);
            for (LiveTopics shard : shards) {
                query.apply(shard).forEach(branch -> names.merge(branch.name(), report(branch), NodeBranch::plus));
            }
            return new NodeLevel(
                    names.values().stream().limit(max).toList(),
                    since,
                    shards.stream().mapToLong(LiveTopics::skipped).sum());
        };
        vertx.executeBlocking(scan, false)
                .onSuccess(respond::accept)
                .onFailure(failure -> LOG.warn("could not list live topics", failure));
    }

    private void describeValues(ValuesRequest request, Consumer<NodeValues> respond) {
        String topic = request.topic();
        List<ValueSample> values = new ArrayList<>();
        List<LiveTopics.Value> all = watch(request.systemNode()).stream()
                .flatMap(shard -> shard.values(topic).stream())
                .sorted(Comparator.comparingLong(LiveTopics.Value::atMillis))
                .toList();
        for (LiveTopics.Value value : last(all, request.limit())) {
            values.add(detailed(topic, value));
        }
        respond.accept(new NodeValues(values));
    }

    private static ValueSample detailed(String topic, LiveTopics.Value value) {
        boolean isWhole = value.payload().length == value.bytes() && value.bytes() <= LiveTopics.PAYLOAD_BYTES_MAX;
        return sample(
                value, LiveTopics.PAYLOAD_BYTES_MAX, isWhole ? MessageViews.sparkplug(topic, value.payload()) : null);
    }

    private static <T> List<T> last(List<T> all, int max) {
        return all.subList(Math.max(0, all.size() - max), all.size());
    }

    private static NodeBranch report(LiveTopics.Branch branch) {
        LiveTopics.Value last = branch.last();
        return new NodeBranch(
                branch.name(),
                branch.below(),
                branch.messages(),
                branch.rate(),
                last == null ? null : sample(last, PREVIEW_BYTES, null));
    }

    /** Converts a value. Its {@code clusterMillis} is the same in every response, unlike a wall-clock time. */
    private static ValueSample sample(LiveTopics.Value value, int payloadBytes, @Nullable SparkplugView sparkplug) {
        PayloadText shown = PayloadText.of(value.payload(), value.bytes(), payloadBytes);
        return new ValueSample(
                shown.text(),
                shown.encoding(),
                value.bytes(),
                value.bytes() > Math.min(payloadBytes, value.payload().length),
                value.qos().value(),
                value.retain(),
                TopicTraffic.displayedId(value.clientId()),
                value.atMillis(),
                payloadBytes == PREVIEW_BYTES || value.properties().isEmpty()
                        ? null
                        : MessageViews.properties(value.properties()),
                sparkplug,
                null);
    }

    // The cluster's statistics.

    private void liveLevel(LevelQuery query, Reply<TopicLevel> reply) {
        RankedQuery.RetainedLevel level = level(query);
        int max = query.limit();
        ask(LEVEL, new LevelRequest(level.prefix(), level.from(), max + 1, clusterRpc.nodeName()))
                .compose(replies -> merge(replies, level.prefix(), Comparator.naturalOrder(), max))
                .onSuccess(reply::send)
                .onFailure(reply::fail);
    }

    private void search(TopicSearch query, Reply<TopicMatches> reply) {
        ask(SEARCH, new SearchRequest(query.contains(), query.limit() + 1, clusterRpc.nodeName()))
                .compose(replies -> merge(replies, "", SEARCH_ORDER, query.limit()))
                .map(found -> new TopicMatches(
                        found.topics(), found.next() != null, found.since(), found.skipped(), found.missing()))
                .onSuccess(reply::send)
                .onFailure(reply::fail);
    }

    private <Q extends Record, R> Future<RpcResult<R>> ask(RpcMethod<Q, R> method, Q request) {
        Promise<RpcResult<R>> result = Promise.promise();
        clusterRpc.query(method, request, replies -> {
            if (replies.all().isEmpty()) {
                result.fail(new ApiException(RunningBroker.UNAVAILABLE, "this node is not ready; use another node"));
            } else {
                result.complete(replies);
            }
        });
        return result.future();
    }

    private Missing missing(RpcResult<?> replies, Corrections corrections) {
        return NodeReplies.missing(replies).plus(corrections.missing()).withNodes(roster.down(replies));
    }

    private Future<TopicLevel> merge(RpcResult<NodeLevel> replies, String prefix, Comparator<String> order, int max) {
        List<NodeLevel> nodes = replies.all();
        Map<String, NodeBranch> names = new TreeMap<>(order);
        nodes.forEach(node -> node.topics().forEach(each -> names.merge(each.name(), each, NodeBranch::plus)));
        long since = nodes.stream().mapToLong(NodeLevel::since).max().orElseThrow();
        List<NodeBranch> page = names.values().stream().limit(max).toList();
        Map<String, ValueSample> live = new HashMap<>();
        for (NodeBranch branch : page) {
            if (branch.last() != null) {
                live.put(prefix + branch.name(), branch.last());
            }
        }
        return compareWithStore(replies, live)
                .map(corrections -> new TopicLevel(
                        page.stream()
                                .map(each -> view(each, corrections.preview(prefix + each.name(), each.last())))
                                .toList(),
                        names.keySet().stream().skip(max).findFirst().orElse(null),
                        ClusterTime.toInstant(since, clusterMillis.getAsLong()),
                        nodes.stream().mapToLong(NodeLevel::skipped).sum(),
                        missing(replies, corrections)));
    }

    /** Checks the last live value of each topic. A node that stops takes its values with it, which exposes older ones. */
    private Future<Corrections> compareWithStore(RpcResult<?> replies, Map<String, ValueSample> live) {
        long settled = clusterMillis.getAsLong() - SETTLE_MILLIS;
        Map<String, ValueSample> checked = new HashMap<>(live);
        checked.entrySet()
                .removeIf(each ->
                        each.getKey().startsWith("$SYS/") || each.getValue().clusterMillis() > settled);
        return rankings.retained(List.copyOf(checked.keySet()))
                .timeout(
                        replies.silent().isEmpty() ? STORE_TIMEOUT_MILLIS : LATE_STORE_TIMEOUT_MILLIS,
                        TimeUnit.MILLISECONDS)
                .otherwise(new Rankings.Retained(
                        List.of(), new Missing(List.of(), 1, null))) // the response reports a missing partition
                .map(stored -> Corrections.of(checked, stored));
    }

    private TopicBranch view(NodeBranch branch, @Nullable ValueSample last) {
        return new TopicBranch(
                branch.name(),
                branch.below(),
                branch.messages(),
                branch.messagesPerSecond(),
                last == null ? null : withTime(last));
    }

    private LiveValue withTime(ValueSample sample) {
        return new LiveValue(sample, ClusterTime.toInstant(sample.clusterMillis(), clusterMillis.getAsLong()));
    }

    private void values(TopicQuery query, Reply<TopicValues> reply) {
        ask(VALUES, new ValuesRequest(query.topic(), query.limit(), clusterRpc.nodeName()))
                .compose(replies -> mergeValues(query, replies))
                .onSuccess(reply::send)
                .onFailure(reply::fail);
    }

    private Future<TopicValues> mergeValues(TopicQuery query, RpcResult<NodeValues> replies) {
        String topic = query.topic();
        List<ValueSample> all = new ArrayList<>();
        replies.all().forEach(node -> all.addAll(node.values()));
        all.sort(Comparator.comparingLong(ValueSample::clusterMillis));
        return compareWithStore(replies, all.isEmpty() ? Map.of() : Map.of(topic, all.get(all.size() - 1)))
                .compose(corrections -> {
                    LiveTopics.Value newer = corrections.newer().get(topic);
                    if (newer != null) {
                        all.add(detailed(topic, newer));
                    }
                    return PayloadViews.all(last(all, query.limit()).stream()
                                    .map(sample -> payloads.of(topic, sample).map(this::withTime)))
                            .map(values -> new TopicValues(
                                    values, corrections.deleted().contains(topic), missing(replies, corrections)));
                });
    }

    private void retainedLevel(LevelQuery query, Reply<RetainedTree> reply) {
        RankedQuery.RetainedLevel level = level(query);
        int max = query.limit();
        rankings.rank(level, max + 1)
                .compose(page -> rankings.retained(page.first().stream()
                                .limit(max)
                                .filter(RankedQuery.Branch::retained)
                                .map(branch -> level.prefix() + branch.name())
                                .toList())
                        .map(own -> tree(query, page, own)))
                .onSuccess(reply::send)
                .onFailure(reply::fail);
    }

    private RetainedTree tree(LevelQuery query, QueryPage<RankedQuery.Branch> page, Rankings.Retained own) {
        long now = clusterMillis.getAsLong();
        Map<String, MessageView> byTopic = new HashMap<>();
        own.messages()
                .forEach(
                        each -> byTopic.put(each.topic(), MessageViews.of(each, each.qos(), true, PREVIEW_BYTES, now)));
        List<RetainedBranch> branches = page.first().stream()
                .limit(query.limit())
                .map(each -> new RetainedBranch(each.name(), each.below(), byTopic.get(query.prefix() + each.name())))
                .toList();
        return new RetainedTree(
                branches,
                page.first().size() > query.limit()
                        ? page.first().get(query.limit()).name()
                        : null,
                Missing.ofPartitions(page.missing()).plus(own.missing()));
    }
}
