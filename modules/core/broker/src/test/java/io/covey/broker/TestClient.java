package io.covey.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.broker.spi.MessageSource;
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
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.UnsubAck;
import io.covey.protocol.packet.Unsubscribe;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A client and its connection, as packets: sends what a test says, keeps what comes, and acknowledges by itself unless told not to. */
public final class TestClient implements ClientConnection {
    private final VirtualTime time;
    private final ClientInput input;
    private final boolean isOfCluster;

    public MessageSource source = MessageSource.CLIENT;

    public boolean awaitsOutcomes;

    public long selectedRetainedMillis = ANY_RETAINED;

    /** Everything that came, in order, publishes as {@link Got}. */
    public final List<Object> got = new ArrayList<>();

    /** The publishes that came, with their Subscription Identifiers. */
    public final List<Delivery> deliveries = new ArrayList<>();

    public int receiveMaximum = 65_535;
    public int packetBytesMax;
    public int transportBytes;
    public boolean acknowledges = true;

    /** Selects the payloads whose handler fails, so that they are not acknowledged. */
    public Predicate<String> fails = payload -> false;

    public boolean isWritable = true;

    /** Whether each message makes the socket unwritable, as one that reaches the high-water mark does. */
    public boolean fillsSocket;

    public boolean reads = true;
    public boolean closed;

    /** The number of the turn in which the broker first closed the connection, or 0. */
    public int closedInTurn;

    private int packetIds;

    /** A PUBLISH that came. */
    public record Got(String topic, String payload, int packetId, QoS qos, boolean dup, boolean retain) {}

    TestClient(VirtualTime time, Function<ClientConnection, ClientInput> connect) {
        this(time, connect, false);
    }

    TestClient(VirtualTime time, Function<ClientConnection, ClientInput> connect, boolean isOfCluster) {
        this.time = time;
        this.isOfCluster = isOfCluster;
        this.input = connect.apply(this);
    }

    // What the broker does.

    @Override
    public void send(ControlPacket packet) {
        assertThat(closed).as("nothing is sent after the close").isFalse();
        got.add(packet);
        if (acknowledges
                && packet instanceof PubRec received
                && !received.reason().isError()) {
            later(new PubRel(received.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        } else if (acknowledges && packet instanceof PubRel released) {
            later(new PubComp(released.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
        assertThat(closed).as("nothing is sent after the close").isFalse();
        deliveries.add(delivery);
        if (fillsSocket) {
            isWritable = false;
            input.writable(false);
        }
        got.add(new Got(
                delivery.message().topic(),
                new String(delivery.message().payload(), StandardCharsets.UTF_8),
                packetId,
                delivery.qos(),
                dup,
                delivery.retain()));
        if (fails.test(new String(delivery.message().payload(), StandardCharsets.UTF_8))) {
            return;
        }
        if (acknowledges && delivery.qos() == QoS.AT_LEAST_ONCE) {
            later(new PubAck(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        } else if (acknowledges && delivery.qos() == QoS.EXACTLY_ONCE) {
            later(new PubRec(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    /** Acknowledges the QoS 1 messages received so far, and all later messages. */
    public void acknowledgeAll() {
        acknowledges = true;
        for (Object each : got) {
            if (each instanceof Got message) {
                later(new PubAck(message.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            }
        }
    }

    private void later(ControlPacket packet) {
        time.after(50, () -> {
            if (!closed) {
                input.packet(packet);
            }
        });
    }

    @Override
    public void reading(boolean on) {
        reads = on;
    }

    @Override
    public boolean isWritable() {
        return isWritable;
    }

    @Override
    public void close() {
        closedInTurn = closedInTurn == 0 ? time.turns : closedInTurn;
        if (!closed) {
            closed = true;
            time.after(10, input::lost);
        }
    }

    @Override
    public boolean isInternal() {
        return isOfCluster;
    }

    @Override
    public boolean awaitsOutcomes() {
        return awaitsOutcomes;
    }

    @Override
    public long selectedRetainedMillis(String topic) {
        return selectedRetainedMillis;
    }

    @Override
    public MessageSource source() {
        return source;
    }

    @Override
    public int transportBytes() {
        return transportBytes;
    }

    @Override
    public String remoteAddress() {
        return "test";
    }

    @Override
    public String listener() {
        return "test";
    }

    // What the client does.

    public void packet(ControlPacket packet) {
        time.turn(() -> input.packet(packet));
    }

    /** Packets that arrive in one piece. */
    public void packets(ControlPacket... packets) {
        time.turn(() -> List.of(packets).forEach(input::packet));
    }

    /** CONNECT of MQTT 5.0. */
    public TestClient connect(String clientId, boolean cleanStart, long expirySeconds) {
        return connect(clientId, cleanStart, expirySeconds, null);
    }

    public TestClient connect(String clientId, boolean cleanStart, long expirySeconds, Connect.@Nullable Will will) {
        Properties.Builder properties = Properties.builder()
                .add(Property.SESSION_EXPIRY_INTERVAL, expirySeconds)
                .add(Property.RECEIVE_MAXIMUM, receiveMaximum);
        if (packetBytesMax > 0) {
            properties.add(Property.MAXIMUM_PACKET_SIZE, packetBytesMax);
        }
        packet(new Connect(ProtocolVersion.V5, false, cleanStart, 60, properties.build(), clientId, will, null, null));
        time.pass(20);
        return this;
    }

    public void subscribe(String filter, QoS qos) {
        subscribe(filter, qos, 0);
    }

    public void subscribe(String filter, QoS qos, int retainHandling) {
        packet(new Subscribe(
                ++packetIds,
                Properties.EMPTY,
                List.of(new SubscriptionRequest(filter, qos, false, false, retainHandling))));
        time.pass(20);
    }

    public void unsubscribe(String filter) {
        packet(new Unsubscribe(++packetIds, Properties.EMPTY, List.of(filter)));
        time.pass(20);
    }

    /** PUBLISH; returns its Packet Identifier. */
    public int publish(String topic, String payload, QoS qos) {
        return publish(topic, payload, qos, false);
    }

    public int publish(String topic, String payload, QoS qos, boolean retain) {
        int packetId = qos == QoS.AT_MOST_ONCE ? 0 : ++packetIds;
        publish(topic, payload, qos, retain, packetId, false);
        return packetId;
    }

    public void publish(String topic, String payload, QoS qos, boolean retain, int packetId, boolean dup) {
        packet(new Publish(
                dup, qos, retain, topic, packetId, Properties.EMPTY, payload.getBytes(StandardCharsets.UTF_8)));
    }

    public void disconnect() {
        packet(new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
    }

    /** Closes the connection while some packets are unprocessed. The test passes those afterwards. */
    public void closeInput() {
        isWritable = false;
        time.turn(input::inputClosed);
    }

    /** The network connection breaks. */
    public void breakConnection() {
        if (!closed) {
            closed = true;
            time.turn(input::lost);
        }
    }

    public void writable(boolean writable) {
        isWritable = writable;
        time.turn(() -> input.writable(writable));
    }

    // What came.

    public @Nullable ConnAck connAck() {
        return first(ConnAck.class);
    }

    public @Nullable SubAck subAck() {
        return first(SubAck.class);
    }

    public @Nullable UnsubAck unsubAck() {
        return first(UnsubAck.class);
    }

    public @Nullable Disconnect disconnected() {
        return first(Disconnect.class);
    }

    <P> @Nullable P first(Class<P> kind) {
        for (Object each : got) {
            if (kind.isInstance(each)) {
                return kind.cast(each);
            }
        }
        return null;
    }

    public <P> List<P> all(Class<P> kind) {
        List<P> found = new ArrayList<>();
        for (Object each : got) {
            if (kind.isInstance(each)) {
                found.add(kind.cast(each));
            }
        }
        return found;
    }

    public List<String> payloads() {
        return all(Got.class).stream().map(Got::payload).toList();
    }

    /** Packet Identifiers of the PUBACKs, in order. */
    public List<Integer> pubAcks() {
        return all(PubAck.class).stream().map(PubAck::packetId).toList();
    }
}
