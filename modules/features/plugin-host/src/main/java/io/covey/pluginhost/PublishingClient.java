package io.covey.pluginhost;

import io.covey.broker.Node;
import io.covey.broker.publish.Violation;
import io.covey.broker.spi.InProcessClient;
import io.covey.broker.spi.MessageSource;
import io.covey.control.EventLoop;
import io.covey.observability.TopicTraffic;
import io.covey.pluginhost.PluginPublisher.Pending;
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
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The in-process connection of a {@link PluginPublisher}. Confined to the operator's event loop, unless noted. */
final class PublishingClient extends InProcessClient {
    private static final int IN_FLIGHT_MAX = 256;
    private static final int PACKET_ID_MAX = 65_535;

    private final PluginPublisher publisher;
    private final String plugin;
    private final Node node;
    private final Map<Integer, Pending> unacknowledged = new HashMap<>();
    /** The broker reports these without an id, in the order in which they were sent. */
    private final Queue<Pending> atQos0 = new ArrayDeque<>();

    private boolean connecting;
    private int window;
    private int packetId;

    PublishingClient(PluginPublisher publisher, String plugin, Node node, EventLoop loop) {
        super(loop, "plugin");
        this.publisher = publisher;
        this.plugin = plugin;
        this.node = node;
    }

    /** Connects if necessary, and sends the waiting messages. Thread-safe. */
    void wake() {
        loop.submit(this::proceed);
        loop.wakeUp();
    }

    /** Closes the connection. Thread-safe. */
    void disconnect() {
        loop.submit(() -> {
            packet(new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
            drop();
        });
    }

    private void proceed() {
        if (!connecting) {
            connecting = true;
            String id = TopicTraffic.OPERATOR_PREFIX + plugin + "/" + UUID.randomUUID();
            connect(
                    connection -> node.connect(node.operatorShard(), connection),
                    new Connect(ProtocolVersion.V5, false, true, 0, Properties.EMPTY, id, null, null, null));
        }
        for (int sent = 0; !isDropped() && unacknowledged.size() + atQos0.size() < window; sent++) {
            if (sent == IN_FLIGHT_MAX) { // invalid messages do not fill the window, and must not monopolize the loop
                wake();
                return;
            }
            Pending next = publisher.next(this);
            if (next == null) {
                return;
            }
            publish(next);
        }
    }

    private void publish(Pending pending) {
        Publish message = pending.packet;
        Violation violation = node.previewPublish(message); // it could otherwise close the connection of the others
        if (violation != null) {
            publisher.finish(pending, violation.reason(), violation.detail());
        } else if (message.qos() == QoS.AT_MOST_ONCE) {
            atQos0.add(pending);
            packet(message);
        } else {
            do {
                packetId = packetId % PACKET_ID_MAX + 1;
            } while (unacknowledged.putIfAbsent(packetId, pending) != null);
            packet(new Publish(
                    false,
                    message.qos(),
                    message.retain(),
                    message.topic(),
                    packetId,
                    message.properties(),
                    message.payload()));
        }
    }

    @Override
    public void send(ControlPacket packet) {
        loop.submit(() -> receive(packet)); // deferred, since the broker is not reentrant
    }

    private void receive(ControlPacket packet) {
        if (packet instanceof ConnAck ack && !ack.reason().isError()) {
            window = Math.min(IN_FLIGHT_MAX, receiveMaximumOf(ack));
        } else if (packet instanceof PubAck ack) {
            finish(unacknowledged.remove(ack.packetId()), ack.reason(), ack.properties());
        } else if (packet instanceof PubRec received) {
            finish(unacknowledged.get(received.packetId()), received.reason(), received.properties());
            if (received.reason().isError()) {
                unacknowledged.remove(received.packetId());
            } else {
                packet(new PubRel(received.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            }
        } else if (packet instanceof PubComp complete) {
            unacknowledged.remove(complete.packetId());
        }
        proceed();
    }

    @Override
    public void completedAtQos0(ReasonCode reason, String detail) {
        loop.submit(() -> {
            publisher.finish(atQos0.remove(), reason, detail);
            proceed();
        });
    }

    private void finish(@Nullable Pending pending, ReasonCode reason, Properties properties) {
        if (pending != null) {
            publisher.finish(
                    pending, reason, Objects.requireNonNullElse(properties.string(Property.REASON_STRING), ""));
        }
    }

    @Override
    public void sendPublish(Delivery delivery, int id, boolean dup, int topicAlias) {
        throw new IllegalStateException("the publisher has no subscriptions");
    }

    @Override
    protected void closedByBroker() {
        publisher.reconnect(this, node, loop);
    }

    @Override
    public MessageSource source() {
        return MessageSource.PLUGIN;
    }

    @Override
    public boolean isOwn() {
        return true;
    }

    @Override
    public boolean isTraced() {
        return true;
    }
}
