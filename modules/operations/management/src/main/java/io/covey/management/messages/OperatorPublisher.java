package io.covey.management.messages;

import io.covey.broker.Node;
import io.covey.broker.spi.ClientConnection;
import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Publishes messages on behalf of the REST API and reports the result of each. Confined to the event loop. */
public final class OperatorPublisher implements OperatorClient.Listener {
    private static final int IN_FLIGHT_MAX = 100;

    private Iterator<Publish> messages;
    private Consumer<Outcome> done;
    private Map<Integer, Result> results = new HashMap<>();

    /** Where the client waits for another request; null if it disconnects after this one. */
    private @Nullable PublisherPool pool;

    private @Nullable OperatorClient connected;

    /** The index of each message in flight at QoS 1 or 2, by its Packet Identifier. */
    private final Map<Integer, Integer> byPacketId = new HashMap<>();

    /** The indexes of the messages in flight at QoS 0, which complete in order. */
    private final Queue<Integer> atMostOnce = new ArrayDeque<>();

    private int sent;
    private int inFlight;
    private int window;
    private int lastPacketId;
    private boolean completed;
    private boolean tracked;

    /** The publish times of the retained messages to delete, by topic. */
    private final Map<String, Long> selected = new HashMap<>(0);

    /**
     * The broker's response to one message.
     *
     * @param detail the Reason String, or the empty string
     */
    public record Result(ReasonCode reason, String detail) {
        /** Returns whether an earlier request had the same message id. */
        boolean isDuplicate() {
            return isRedundant() || (!reason.isError() && detail.equals(ClientConnection.RESUMED));
        }

        /** Returns whether nothing was sent, because an earlier request has reached all receivers. */
        public boolean isRedundant() {
            return !reason.isError() && detail.equals(ClientConnection.DUPLICATE);
        }
    }

    /**
     * The result of publishing.
     *
     * @param results the response to each completed message, by its index
     * @param failure why the remaining messages did not complete, or the empty string
     */
    public record Outcome(Map<Integer, Result> results, String failure) {}

    private OperatorPublisher(List<Publish> messages, Consumer<Outcome> done) {
        this.messages = messages.iterator();
        this.done = done;
    }

    /**
     * Publishes the messages in order. Thread-safe.
     *
     * @param messages the messages; their Packet Identifiers are ignored. One at QoS 0 must have passed
     *     {@link Node#previewPublish}, because a connection drops a denied one without a response
     * @param done runs once, on the event loop
     */
    public static void begin(Node node, EventLoop loop, List<Publish> messages, Consumer<Outcome> done) {
        OperatorClient.connect(node, loop, new OperatorPublisher(messages, done));
    }

    /**
     * Deletes retained messages by publishing an empty one on each topic. The result of one that has been replaced or
     * deleted since it was read {@linkplain Result#isRedundant is redundant}. Thread-safe.
     */
    public static void deleteRetained(Node node, EventLoop loop, List<Message> retained, Consumer<Outcome> done) {
        byte[] empty = {};
        OperatorPublisher publisher = new OperatorPublisher(
                retained.stream()
                        .map(each ->
                                new Publish(false, QoS.AT_LEAST_ONCE, true, each.topic(), 0, Properties.EMPTY, empty))
                        .toList(),
                done);
        retained.forEach(each -> publisher.selected.put(each.topic(), each.publishedAtMillis()));
        OperatorClient.connect(node, loop, publisher);
    }

    /** Like {@link #begin}, for one message that gets delivery receipts. */
    static void beginTracked(Node node, EventLoop loop, Publish message, Consumer<Outcome> done) {
        OperatorPublisher publisher = new OperatorPublisher(List.of(message), done);
        publisher.tracked = true;
        OperatorClient.connect(node, loop, publisher);
    }

    /** Like {@link #begin}, with a client that afterwards waits in the pool until {@link #retire}. */
    static OperatorPublisher beginReusable(PublisherPool pool, List<Publish> messages, Consumer<Outcome> done) {
        OperatorPublisher publisher = new OperatorPublisher(messages, done);
        publisher.pool = pool;
        OperatorClient.connect(pool.node, pool.loop, publisher);
        return publisher;
    }

    /** Publishes the messages of another request, once the previous one is complete. */
    void publish(List<Publish> next, Consumer<Outcome> nextDone) {
        messages = next.iterator();
        done = nextDone;
        sent = 0;
        completed = false;
        proceed(Objects.requireNonNull(connected));
    }

    /** Disconnects the client if it is idle, or else after its current request. */
    void retire() {
        if (pool != null && completed) {
            pool.remove(this);
            Objects.requireNonNull(connected).disconnect();
        }
        pool = null;
    }

    @Override
    public boolean awaitsOutcomes() {
        return tracked;
    }

    @Override
    public long selectedRetainedMillis(String topic) {
        return selected.getOrDefault(topic, ClientConnection.ANY_RETAINED);
    }

    @Override
    public void connected(OperatorClient client, int receiveMaximum) {
        connected = client;
        window = Math.min(IN_FLIGHT_MAX, receiveMaximum);
        proceed(client);
    }

    private void proceed(OperatorClient client) {
        while (messages.hasNext() && inFlight < window) {
            Publish next = messages.next();
            inFlight++;
            if (next.qos() == QoS.AT_MOST_ONCE) {
                atMostOnce.add(sent++);
                client.packet(next);
            } else {
                lastPacketId = lastPacketId % 65_535 + 1;
                byPacketId.put(lastPacketId, sent++);
                client.packet(new Publish(
                        false,
                        next.qos(),
                        next.retain(),
                        next.topic(),
                        lastPacketId,
                        next.properties(),
                        next.payload()));
            }
        }
        if (!messages.hasNext() && inFlight == 0) {
            // After a rejection, a connection may also reject later messages to keep their order.
            if (pool == null || results.values().stream().anyMatch(result -> result.reason.isError())) {
                pool = null;
                client.disconnect();
            } else {
                pool.add(this);
            }
            complete("");
        }
    }

    @Override
    public void answered(OperatorClient client, ControlPacket packet) {
        if (packet instanceof PubAck ack) {
            finished(client, ack.packetId(), ack.reason(), ack.properties());
        } else if (packet instanceof PubRec received) {
            if (received.reason().isError()) {
                finished(client, received.packetId(), received.reason(), received.properties());
            } else {
                record(received.packetId(), received.reason(), received.properties());
                client.packet(new PubRel(received.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            }
        } else if (packet instanceof PubComp) {
            inFlight--;
            proceed(client);
        }
    }

    private void finished(OperatorClient client, int packetId, ReasonCode reason, Properties properties) {
        record(packetId, reason, properties);
        inFlight--;
        proceed(client);
    }

    private void record(int packetId, ReasonCode reason, Properties properties) {
        results.put(
                packetId == 0 ? atMostOnce.remove() : Objects.requireNonNull(byPacketId.remove(packetId)),
                new Result(reason, Objects.requireNonNullElse(properties.string(Property.REASON_STRING), "")));
    }

    @Override
    public void received(Delivery delivery) {
        throw new IllegalStateException("the publisher has no subscriptions");
    }

    @Override
    public void ended(String why) {
        if (pool != null) {
            pool.remove(this);
            pool = null;
        }
        complete(why);
    }

    private void complete(String failure) {
        if (!completed) {
            completed = true;
            Outcome outcome = new Outcome(results, failure);
            Consumer<Outcome> request = done;
            messages = Collections.emptyIterator(); // an idle client must not hold the request's memory
            results = new HashMap<>();
            done = none -> {};
            request.accept(outcome);
        }
    }
}
