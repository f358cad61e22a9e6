package io.covey.management.messages;

import io.covey.broker.Node;
import io.covey.broker.spi.InProcessClient;
import io.covey.broker.spi.MessageSource;
import io.covey.control.EventLoop;
import io.covey.observability.TopicTraffic;
import io.covey.protocol.Delivery;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;
import java.util.UUID;

/**
 * An in-process MQTT client through which the REST API publishes and subscribes. Its packets take the same path as
 * other clients' packets, but it bypasses authentication and ACLs and is hidden from client listings. Confined to its
 * event loop.
 */
public final class OperatorClient extends InProcessClient {
    /** The prefix of these clients' ids. */
    private static final String ID = TopicTraffic.OPERATOR_PREFIX;

    private final Listener owner;
    private String why = "this node closed the connection";

    /** Receives the client's events. All methods are called on the event loop and, unless noted, may send packets. */
    interface Listener {
        /**
         * Reports that the client is connected.
         *
         * @param receiveMaximum the maximum number of unacknowledged publishes that the node accepts
         */
        void connected(OperatorClient client, int receiveMaximum);

        /** Delivers a packet other than PUBLISH. The outcome of a QoS 0 publish arrives as a PUBACK. */
        void answered(OperatorClient client, ControlPacket packet);

        /** Delivers a message. Must not send packets. */
        void received(Delivery delivery);

        /** Reports that the connection was closed or refused. Not called after {@link #disconnect}. */
        void ended(String why);

        /** Returns whether the client's messages get delivery receipts, whatever their topics. */
        default boolean awaitsOutcomes() {
            return false;
        }

        /** Implements {@link OperatorClient#selectedRetainedMillis}. Must not send packets. */
        default long selectedRetainedMillis(String topic) {
            return ANY_RETAINED;
        }
    }

    private OperatorClient(EventLoop loop, Listener owner) {
        super(loop, "management");
        this.owner = owner;
    }

    /** Connects a new client to the node. Thread-safe. */
    static OperatorClient connect(Node node, EventLoop loop, Listener owner) {
        OperatorClient client = new OperatorClient(loop, owner);
        loop.submit(() -> client.begin(node));
        return client;
    }

    private void begin(Node node) {
        connect(
                connection -> node.connect(node.operatorShard(), connection),
                new Connect(
                        ProtocolVersion.V5,
                        false,
                        true,
                        0,
                        Properties.EMPTY,
                        ID + UUID.randomUUID(),
                        null,
                        null,
                        null));
    }

    /**
     * Subscribes to copies of the matching messages at QoS 0. A Shared Subscription is replaced by its Topic Filter,
     * because a member would take the group's messages.
     */
    void watch(List<String> filters, int retainHandling) {
        packet(new Subscribe(
                1,
                Properties.EMPTY,
                filters.stream()
                        .map(filter -> new SubscriptionRequest(
                                unshared(filter), QoS.AT_MOST_ONCE, false, true, retainHandling))
                        .toList()));
    }

    /** Removes the prefixes of Shared Subscriptions. What follows one may again start with such a prefix. */
    static String unshared(String filter) {
        String plain = filter;
        while (TopicFilters.isValidShared(TopicFilters.canonical(plain))) {
            plain = TopicFilters.plainFilter(TopicFilters.canonical(plain));
        }
        return plain;
    }

    /** Disconnects the client. Thread-safe. */
    void disconnect() {
        loop.submit(() -> {
            packet(new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
            drop();
        });
    }

    @Override
    public void send(ControlPacket packet) {
        loop.submit(() -> take(packet)); // deferred, since the broker is not reentrant
    }

    private void take(ControlPacket packet) {
        if (isDropped()) {
            return;
        }
        if (packet instanceof ConnAck ack) {
            if (ack.reason().isError()) {
                why = "this node refused the connection: " + ack.reason();
            } else {
                owner.connected(this, receiveMaximumOf(ack));
            }
        } else if (packet instanceof Disconnect disconnect) {
            why = "this node closed the connection: " + disconnect.reason();
        } else {
            owner.answered(this, packet);
        }
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
        owner.received(delivery);
    }

    @Override
    protected void closedByBroker() {
        owner.ended(why);
    }

    @Override
    public MessageSource source() {
        return MessageSource.REST;
    }

    @Override
    public void completedAtQos0(ReasonCode reason, String detail) {
        Properties properties = detail.isEmpty()
                ? Properties.EMPTY
                : Properties.builder().add(Property.REASON_STRING, detail).build();
        send(new PubAck(0, reason.isError() ? reason : ReasonCode.SUCCESS, properties));
    }

    @Override
    public boolean awaitsOutcomes() {
        return owner.awaitsOutcomes();
    }

    @Override
    public long selectedRetainedMillis(String topic) {
        return owner.selectedRetainedMillis(topic);
    }

    @Override
    public boolean isOwn() {
        return true;
    }

    @Override
    public boolean isTraced() {
        return true;
    }

    /** Returns whether a client id belongs to one of these in-process clients. */
    public static boolean matches(String clientId) {
        return clientId.startsWith(ID);
    }
}
