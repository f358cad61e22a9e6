package io.covey.management;

import io.covey.bucket.RankedQuery;
import io.covey.observability.LiveTopics;
import io.covey.observability.TopicTraffic;
import io.covey.protocol.Message;
import io.covey.protocol.TopicFilters;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes of the topic tree: the live and the retained topics of one level, and the last values of a topic. A
 * request for live topics starts the statistics on all nodes, and they stop a minute after the last one.
 */
public final class TopicTreeRoutes implements Routes {
    static final long IDLE_MILLIS = 60_000;

    /** The number of payload bytes shown beside a name. */
    private static final int PREVIEW_BYTES = 80;

    private static final String LEVEL = "topicLevel";
    private static final String VALUES = "topicValues";
    private static final String TOPICS = "topics";
    private static final Logger LOG = LoggerFactory.getLogger(TopicTreeRoutes.class);

    private final Vertx vertx;
    private final ClusterRpc clusterRpc;
    private final TopicTraffic traffic;
    private final LongSupplier clusterMillis;
    private final Rankings rankings;
    private long idleTimer = -1;
    private long watchedSinceMillis;

    /** @param vertx provides the management event loop */
    public TopicTreeRoutes(
            Vertx vertx,
            RunningBroker broker,
            ClusterRpc clusterRpc,
            TopicTraffic traffic,
            LongSupplier clusterMillis) {
        this.vertx = vertx;
        this.clusterRpc = clusterRpc;
        this.traffic = traffic;
        this.clusterMillis = clusterMillis;
        this.rankings = new Rankings(vertx, broker);
        clusterRpc.on(LEVEL, this::describeLevel);
        clusterRpc.on(VALUES, this::describeValues);
    }

    @Override
    public void mount(Router router) {
        router.get("/api/v1/topics").handler(this::liveLevel);
        router.get("/api/v1/topics/values").handler(this::values);
        router.get("/api/v1/retained/tree").handler(this::retainedLevel);
    }

    private static RankedQuery.RetainedLevel level(Parameters given) {
        String prefix = Objects.requireNonNullElse(given.text("prefix"), "");
        String from = Objects.requireNonNullElse(given.text("from"), "");
        if (!prefix.isEmpty() && (!prefix.endsWith("/") || TopicFilters.hasWildcard(prefix))) {
            throw new ApiException("prefix must end with / and contain no + or #, such as home/, not '" + prefix + "'");
        }
        if (from.contains("/")) {
            throw new ApiException("from must be one topic level, without /, not '" + from + "'");
        }
        return new RankedQuery.RetainedLevel(prefix, from);
    }

    // This node's statistics.

    private List<LiveTopics> watch() {
        if (!vertx.cancelTimer(idleTimer)) {
            watchedSinceMillis = clusterMillis.getAsLong();
        }
        idleTimer = vertx.setTimer(IDLE_MILLIS, timer -> traffic.stopWatching());
        return traffic.watch();
    }

    private void describeLevel(JsonObject request, Consumer<JsonObject> respond) {
        List<LiveTopics> shards = watch();
        long since = watchedSinceMillis;
        Callable<JsonObject> scan = () -> {
            Map<String, JsonObject> names = new TreeMap<>();
            int max = request.getInteger("max");
            for (LiveTopics shard : shards) {
                shard.level(request.getString("prefix"), request.getString("from"), max, clusterMillis.getAsLong())
                        .forEach(branch -> names.merge(branch.name(), json(branch), TopicTreeRoutes::sum));
            }
            return new JsonObject()
                    .put(
                            TOPICS,
                            new JsonArray(names.values().stream().limit(max).toList()))
                    .put("since", since)
                    .put(
                            "skipped",
                            shards.stream().mapToLong(LiveTopics::skipped).sum());
        };
        vertx.executeBlocking(scan, false)
                .onSuccess(respond::accept)
                .onFailure(failure -> LOG.warn("could not list live topics", failure));
    }

    private void describeValues(JsonObject request, Consumer<JsonObject> respond) {
        JsonArray values = new JsonArray();
        for (LiveTopics shard : watch()) {
            for (LiveTopics.Value value : shard.values(request.getString("topic"))) {
                JsonObject json = json(value, LiveTopics.PAYLOAD_BYTES_MAX);
                if (value.payload().length == value.bytes()) {
                    MessageJson.putSparkplug(json, request.getString("topic"), value.payload());
                }
                values.add(json);
            }
        }
        respond.accept(new JsonObject().put("values", values));
    }

    private static JsonObject json(LiveTopics.Branch branch) {
        LiveTopics.Value last = branch.last();
        return new JsonObject()
                .put("name", branch.name())
                .put("below", branch.below())
                .put("messages", branch.messages())
                .put("messagesPerSecond", branch.rate())
                .put("last", last == null ? null : json(last, PREVIEW_BYTES));
    }

    /** Serializes a value. Its {@code clusterMillis} is the same in every response, unlike a wall-clock time. */
    private static JsonObject json(LiveTopics.Value value, int payloadBytes) {
        JsonObject json = new JsonObject();
        MessageJson.putPayload(json, value.payload(), value.bytes(), payloadBytes);
        return json.put("bytes", value.bytes())
                .put("truncated", value.bytes() > Math.min(payloadBytes, value.payload().length))
                .put("qos", value.qos().value())
                .put("retain", value.retain())
                .put("clientId", TopicTraffic.displayedId(value.clientId()))
                .put("clusterMillis", value.atMillis());
    }

    private static JsonObject sum(JsonObject one, JsonObject other) {
        JsonObject last = other.getJsonObject("last");
        return one.put("below", one.getLong("below") + other.getLong("below"))
                .put("messages", one.getLong("messages") + other.getLong("messages"))
                .put("messagesPerSecond", one.getDouble("messagesPerSecond") + other.getDouble("messagesPerSecond"))
                .put("last", timeOf(last) > timeOf(one.getJsonObject("last")) ? last : one.getJsonObject("last"));
    }

    private static long timeOf(@Nullable JsonObject value) {
        return value == null ? Long.MIN_VALUE : value.getLong("clusterMillis");
    }

    // The cluster's statistics.

    private void liveLevel(RoutingContext context) {
        Parameters given = Parameters.of(context);
        RankedQuery.RetainedLevel level = level(given);
        int max = Rankings.limit(given);
        JsonObject request = new JsonObject()
                .put("prefix", level.prefix())
                .put("from", level.from())
                .put("max", max + 1);
        Responses.fromNodes(context, clusterRpc, LEVEL, request, nodes -> {
            Map<String, JsonObject> names = new TreeMap<>();
            long since = Long.MIN_VALUE;
            long skipped = 0;
            for (JsonObject node : nodes) {
                since = Math.max(since, node.getLong("since"));
                skipped += node.getLong("skipped");
                for (Object each : node.getJsonArray(TOPICS)) {
                    names.merge(((JsonObject) each).getString("name"), (JsonObject) each, TopicTreeRoutes::sum);
                }
            }
            names.values().forEach(name -> putTime(name.getJsonObject("last")));
            return page(List.copyOf(names.values()), max)
                    .put("since", MessageJson.time(since, clusterMillis.getAsLong()))
                    .put("skipped", skipped);
        });
    }

    private static JsonObject page(List<JsonObject> names, int max) {
        names.forEach(name -> name.getMap().values().removeIf(Objects::isNull));
        return new JsonObject()
                .put(TOPICS, new JsonArray(names.stream().limit(max).toList()))
                .put("next", names.size() > max ? names.get(max).getString("name") : null);
    }

    private void putTime(@Nullable JsonObject value) {
        if (value != null) {
            value.put("publishedAt", MessageJson.time(timeOf(value), clusterMillis.getAsLong()));
        }
    }

    private void values(RoutingContext context) {
        JsonObject request =
                new JsonObject().put("topic", Parameters.of(context).required("topic"));
        Responses.fromNodes(context, clusterRpc, VALUES, request, nodes -> {
            List<JsonObject> all = new ArrayList<>();
            nodes.forEach(node -> node.getJsonArray("values").forEach(each -> all.add((JsonObject) each)));
            all.sort(Comparator.comparingLong(TopicTreeRoutes::timeOf));
            all.forEach(this::putTime);
            return new JsonObject().put("values", new JsonArray(all.subList(Math.max(0, all.size() - 2), all.size())));
        });
    }

    private void retainedLevel(RoutingContext context) {
        Parameters given = Parameters.of(context);
        RankedQuery.RetainedLevel level = level(given);
        int max = Rankings.limit(given);
        rankings.rank(level, max + 1)
                .compose(page -> rankings.retained(page.first().stream()
                                .limit(max)
                                .filter(RankedQuery.Branch::retained)
                                .map(branch -> level.prefix() + branch.name())
                                .toList())
                        .map(own -> page(json(level.prefix(), page.first(), own.messages()), max)
                                .put(
                                        "missing",
                                        Rankings.missing(Math.max(page.partitionsMissing(), own.partitionsMissing())))))
                .onSuccess(json -> Responses.json(context, json))
                .onFailure(context::fail);
    }

    private List<JsonObject> json(String prefix, List<RankedQuery.Branch> branches, List<Message> messages) {
        long now = clusterMillis.getAsLong();
        Map<String, JsonObject> byTopic = new HashMap<>();
        messages.forEach(each -> byTopic.put(each.topic(), MessageJson.of(each, each.qos(), true, PREVIEW_BYTES, now)));
        return branches.stream()
                .map(branch -> new JsonObject()
                        .put("name", branch.name())
                        .put("below", branch.below())
                        .put("message", byTopic.get(prefix + branch.name())))
                .toList();
    }
}
