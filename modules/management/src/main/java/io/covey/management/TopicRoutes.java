package io.covey.management;

import io.covey.broker.Node;
import io.covey.broker.ReceiversCallback;
import io.covey.broker.RetainedCallback;
import io.covey.bucket.RankedQuery;
import io.covey.bucket.Result;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Publish;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.TopicFilters;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ClusterRpc.RpcResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The routes that list a topic's subscribers, list and delete retained messages, publish and subscribe. */
public final class TopicRoutes implements Routes {
    private static final int LISTED = 100;
    private static final int LISTED_MAX = 1_000;
    private static final int PAYLOAD_BYTES_MAX = 65_536;

    /** The maximum number of retained messages deleted per request. The response indicates whether more remain. */
    private static final int DELETED_MAX = 10_000;

    private static final long OLDER_SECONDS_MAX = 100L * 366 * 86_400;
    private static final int UNAVAILABLE = 503;
    private static final int CONFLICT = 409;
    static final String RECEIVERS = "receivers";
    private static final byte[] NOTHING = {};

    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;
    private final Rankings rankings;

    /** @param vertx provides the management event loop */
    public TopicRoutes(Vertx vertx, RunningBroker broker, ClusterRpc clusterRpc) {
        this.broker = broker;
        this.clusterRpc = clusterRpc;
        this.rankings = new Rankings(vertx, broker);
        clusterRpc.on(RECEIVERS, (asked, answer) -> transientReceivers(vertx, asked, answer));
    }

    @Override
    public void mount(Router router) {
        router.get("/api/v1/subscriptions").handler(this::receivers);
        router.get("/api/v1/retained").handler(this::retained);
        router.delete("/api/v1/retained").handler(this::delete);
        router.post("/api/v1/publish").handler(this::publish);
        router.get("/api/v1/subscribe")
                .handler(context -> MessageStream.begin(context, broker.requireServing(), broker.operatorLoop()));
    }

    // The subscribers of a topic.

    private void receivers(RoutingContext context) {
        Parameters parameters = Parameters.of(context);
        String topic = parameters.required("topic");
        if (TopicFilters.hasWildcard(topic)) {
            throw new ApiException("topic must be a Topic Name without + and #, not '" + topic + "'");
        }
        int max = (int) parameters.number("limit", LISTED, 1, LISTED_MAX);
        Context own = context.vertx().getOrCreateContext();
        broker.requireServing().findReceivers(topic, max, new ReceiversCallback() {
            @Override
            public void found(int selected, List<Result.MatchingSubscription> first, int partitionsMissing) {
                own.runOnContext(back -> askShards(context, topic, max, selected, first, partitionsMissing));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> Responses.error(context, UNAVAILABLE, reason));
            }
        });
    }

    /**
     * Queries all nodes for transient subscribers, which buckets do not store, and merges them with the persistent
     * ones.
     */
    private void askShards(
            RoutingContext context,
            String topic,
            int max,
            int durable,
            List<Result.MatchingSubscription> first,
            int partitionsMissing) {
        clusterRpc.ask(RECEIVERS, new JsonObject().put("topic", topic).put("max", max), answers -> {
            Set<JsonObject> all = new LinkedHashSet<>();
            first.forEach(receiver -> all.add(json(receiver)));
            int known = all.size();
            answers.all().forEach(answer -> answer.getJsonArray(RECEIVERS).forEach(each -> all.add((JsonObject) each)));
            Responses.json(
                    context,
                    new JsonObject()
                            .put(
                                    RECEIVERS,
                                    new JsonArray(all.stream().limit(max).toList()))
                            .put("total", durable + all.size() - known)
                            .put("missing", Responses.missing(answers, partitionsMissing)));
        });
    }

    private void transientReceivers(Vertx vertx, JsonObject asked, Consumer<JsonObject> answer) {
        Node node = broker.serving();
        if (node == null) {
            return;
        }
        Context own = vertx.getOrCreateContext();
        JsonArray all = new JsonArray();
        AtomicInteger shards = new AtomicInteger(broker.shards());
        node.findTransientReceivers(
                asked.getString("topic"),
                asked.getInteger("max"),
                found -> own.runOnContext(back -> {
                    found.forEach(receiver -> all.add(json(receiver)));
                    if (shards.decrementAndGet() == 0) {
                        answer.accept(new JsonObject().put(RECEIVERS, all));
                    }
                }));
    }

    static JsonObject json(Result.MatchingSubscription receiver) {
        String filter = receiver.filter();
        return new JsonObject()
                .put("clientId", receiver.clientId())
                .put("state", receiver.connected() ? "connected" : "away")
                .put("filter", filter)
                .put("qos", receiver.qos())
                .put("share", TopicFilters.isShared(filter) ? filter.split("/", -1)[1] : null);
    }

    // Retained messages.

    private void retained(RoutingContext context) {
        Parameters parameters = Parameters.of(context);
        String after = parameters.text("after");
        int max = (int) parameters.number("limit", LISTED, 1, LISTED_MAX);
        int payloadBytes = (int) parameters.number("payloadBytes", MessageJson.PAYLOAD_BYTES, 0, PAYLOAD_BYTES_MAX);
        String filter = filter(parameters.text("filter"));
        Consumer<Page> respond = page -> {
            long now = broker.operatorLoop().clusterMillis();
            JsonArray messages = new JsonArray(page.messages.stream()
                    .map(message -> MessageJson.of(message, message.qos(), true, payloadBytes, now))
                    .toList());
            Responses.json(
                    context,
                    new JsonObject()
                            .put("messages", messages)
                            .put("next", page.next)
                            .put("missing", Responses.missing(new RpcResult(List.of(), List.of()), page.missing)));
        };
        if (parameters.oneOf("order", "topic", List.of("topic", "oldest")).equals("topic")) {
            list(context, filter, wanted(parameters), after, max, respond);
        } else if (after == null) {
            listOldest(new RankedQuery.OldestRetained(filter, contains(parameters), untilMillis(parameters)), max)
                    .onSuccess(respond::accept)
                    .onFailure(context::fail);
        } else {
            throw new ApiException("after cannot be combined with order=oldest; raise limit instead");
        }
    }

    private Future<Page> listOldest(RankedQuery.OldestRetained query, int max) {
        return rankings.rank(query, max).compose(oldest -> rankings.retained(oldest.first().stream()
                        .map(RankedQuery.RetainedTopic::topic)
                        .toList())
                .map(read -> new Page(
                        read.messages(), null, Math.max(oldest.partitionsMissing(), read.partitionsMissing()))));
    }

    private static String contains(Parameters parameters) {
        return Objects.requireNonNullElse(parameters.text("contains"), "").toLowerCase(Locale.ROOT);
    }

    private long untilMillis(Parameters parameters) {
        long olderSeconds = parameters.number("olderSeconds", 0, 0, OLDER_SECONDS_MAX);
        broker.requireServing(); // fail early: a node that has not served yet has no event loop to read the time from
        return olderSeconds == 0
                ? Long.MAX_VALUE
                : broker.operatorLoop().clusterMillis() - TimeUnit.SECONDS.toMillis(olderSeconds);
    }

    /** Builds the predicate for the {@code contains} and {@code olderSeconds} parameters. */
    private Predicate<Message> wanted(Parameters parameters) {
        String contains = contains(parameters);
        long untilMillis = untilMillis(parameters);
        return message -> message.publishedAtMillis() <= untilMillis
                && (contains.isEmpty()
                        || message.topic().toLowerCase(Locale.ROOT).contains(contains));
    }

    private static String filter(@Nullable String given) {
        String filter = given == null ? "#" : given;
        if (!TopicFilters.isValidFilter(filter)) {
            throw new ApiException(
                    "filter must be a Topic Filter such as sensors/+/state or sensors/#, not '" + filter + "'");
        }
        return filter;
    }

    private record Page(List<Message> messages, @Nullable String next, int missing) {}

    private void list(
            RoutingContext context,
            String filter,
            Predicate<Message> wanted,
            @Nullable String after,
            int max,
            Consumer<Page> done) {
        Context own = context.vertx().getOrCreateContext();
        broker.requireServing().listRetained(filter, wanted, after == null ? "" : after, max, new RetainedCallback() {
            @Override
            public void found(List<Message> messages, @Nullable String next, int partitionsMissing) {
                own.runOnContext(back -> done.accept(new Page(messages, next, partitionsMissing)));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> Responses.error(context, UNAVAILABLE, reason));
            }
        });
    }

    private void delete(RoutingContext context) {
        Parameters parameters = Parameters.of(context);
        String filter = filter(parameters.required("filter"));
        boolean dryRun = ParameterCheck.isDryRun(context);
        list(context, filter, wanted(parameters), null, DELETED_MAX, page -> {
            List<String> topics = page.messages.stream().map(Message::topic).toList();
            if (dryRun || topics.isEmpty()) {
                respondDeleted(context, topics, 0, page, dryRun);
                return;
            }
            List<Publish> deletions = topics.stream()
                    .map(topic -> new Publish(false, QoS.AT_LEAST_ONCE, true, topic, 0, Properties.EMPTY, NOTHING))
                    .toList();
            publish(context, deletions, outcome -> {
                long deleted = outcome.reasons().stream()
                        .filter(reason -> !reason.isError())
                        .count();
                respondDeleted(context, topics, (int) deleted, page, false);
            });
        });
    }

    private static void respondDeleted(
            RoutingContext context, List<String> topics, int deleted, Page page, boolean dryRun) {
        Responses.json(
                context,
                new JsonObject()
                        .put("selected", topics.size())
                        .put("deleted", deleted)
                        .put(
                                "topics",
                                new JsonArray(topics.stream().limit(LISTED).toList()))
                        .put("more", page.next != null)
                        .put("dryRun", dryRun)
                        .put("missing", Responses.missing(new RpcResult(List.of(), List.of()), page.missing)));
    }

    // Publishing.

    private void publish(RoutingContext context) {
        JsonObject body = context.body().asJsonObject();
        if (body == null) {
            throw new ApiException("the body must be a JSON object with topic and payload");
        }
        Publish message = MessageJson.read(body);
        AuditLog.setWhat(context, "publishes to " + message.topic());
        publish(context, List.of(message), outcome -> {
            ReasonCode reason = outcome.reasons().get(0);
            if (reason.isError()) {
                Responses.error(context, CONFLICT, "the broker rejected the message: " + reason);
            } else {
                Responses.json(
                        context,
                        new JsonObject()
                                .put("reason", reason.name().toLowerCase(Locale.ROOT))
                                .put(
                                        "receivers",
                                        message.qos() == QoS.AT_MOST_ONCE
                                                ? null
                                                : reason != ReasonCode.NO_MATCHING_SUBSCRIBERS));
            }
        });
    }

    private void publish(RoutingContext context, List<Publish> messages, Consumer<OperatorPublisher.Outcome> done) {
        Context own = context.vertx().getOrCreateContext();
        OperatorPublisher.begin(
                broker.requireServing(),
                broker.operatorLoop(),
                new ArrayList<>(messages),
                outcome -> own.runOnContext(back -> {
                    if (outcome.reasons().isEmpty()) {
                        Responses.error(context, UNAVAILABLE, outcome.failure());
                    } else {
                        done.accept(outcome);
                    }
                }));
    }
}
