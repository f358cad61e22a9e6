package io.covey.management.messages;

import io.covey.api.MessagesApi;
import io.covey.broker.Node;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.query.RunningBroker;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.protocol.Message;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Context;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The REST requests that wait for a message's outcome. They share one subscription to the delivery receipts, which
 * exists only while some wait. Confined to the management event loop.
 */
final class WaitingPublishes {
    /** Each request holds one of the management port's 256 connections, and health checks need some too. */
    static final int COUNT_MAX = 200;

    /** Beyond this many ended requests, a late response no longer releases its lock early. */
    private static final int LINGERING_MAX = 1_000;

    private static final int CONFLICT = 409;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final List<String> RECEIPTS = Stream.of(EventKind.ACKED, EventKind.DELIVERY_DROPPED)
            .flatMap(kind -> Stream.of(kind.topic(), Namespace.inAllTenants(kind.topic())))
            .toList();

    private record Key(String topic, String id) {}

    private final RunningBroker broker;
    private final PayloadViews payloads;
    private final Meters meters;
    private final ReceiverSearch receivers;
    private final Semaphore lingering = new Semaphore(LINGERING_MAX);
    /** Also read by the shard's event loop, which discards the other receipts. */
    private final Map<Key, WaitingPublish> requests = new ConcurrentHashMap<>();

    private @Nullable OperatorSubscription receipts;

    WaitingPublishes(RunningBroker broker, Meters meters, PayloadViews payloads, ReceiverSearch receivers) {
        this.receivers = receivers;
        this.payloads = payloads;
        this.broker = broker;
        this.meters = meters;
    }

    void begin(MessagesApi.WaitRequest request, Publish message, Reply<MessagesApi.WaitResult> reply) {
        Node node = broker.requireServing();
        if (requests.size() >= COUNT_MAX) {
            meters.counter(Metric.MANAGEMENT_REFUSED, "waiting_publishes").increment();
            throw new ApiException(
                    TOO_MANY_REQUESTS,
                    "nothing was published; " + COUNT_MAX
                            + " requests are waiting on this node. Retry, or use delivery receipts");
        }
        Context own = reply.context().vertx().getOrCreateContext();
        WaitingPublish waiting = new WaitingPublish(
                request,
                message,
                reply,
                new WaitingPublish.Environment(node, broker.operatorLoop(), own, payloads, receivers, lingering));
        Key key = new Key(message.topic(), waiting.id());
        if (requests.putIfAbsent(key, waiting) != null) {
            throw new ApiException(
                    CONFLICT, "nothing was published; another request waits for this topic and message-id");
        }
        if (receipts == null) {
            receipts = new OperatorSubscription(
                    own,
                    RECEIPTS,
                    event -> requests.containsKey(keyOf(event)),
                    this::received,
                    why -> List.copyOf(requests.values()).forEach(each -> each.abandon(why)));
        }
        waiting.start(receipts, () -> remove(key));
    }

    private void remove(Key key) {
        requests.remove(key);
        if (requests.isEmpty() && receipts != null) {
            receipts.close();
            receipts = null;
        }
    }

    private void received(Message event) {
        WaitingPublish waiting = requests.get(keyOf(event));
        if (waiting != null) {
            JsonObject receipt = fieldsOf(event);
            waiting.receipt(
                    receipt.getString("outcome"),
                    receipt.getString("reason"),
                    receipt.getString("clientid"),
                    receipt.getString("group"),
                    receipt.getBoolean("redelivered", false));
        }
    }

    private static Key keyOf(Message event) {
        JsonObject receipt = fieldsOf(event);
        return new Key(
                Namespace.containing(event.topic()).topic(receipt.getString("topic")),
                Objects.requireNonNullElse(receipt.getString("id"), ""));
    }

    private static JsonObject fieldsOf(Message event) {
        return new JsonObject(new String(event.payload(), StandardCharsets.UTF_8));
    }
}
