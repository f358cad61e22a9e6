package io.covey.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueEntry;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.Unsubscribe;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A connection with its recorded effects, and short words for what a client and the broker do to it. */
public final class TestClient {
    public static final ProtocolVersion V3_1 = ProtocolVersion.V3_1;
    public static final ProtocolVersion V3_1_1 = ProtocolVersion.V3_1_1;
    public static final ProtocolVersion V5 = ProtocolVersion.V5;

    public final RecordingEffects effects;
    public final Connection connection;
    public long nowMillis = 1_700_000_000_000L;

    public TestClient() {
        this(new TestSettings());
    }

    public TestClient(TestSettings settings) {
        this(settings, new RecordingEffects());
    }

    public TestClient(TestSettings settings, RecordingEffects effects) {
        this.effects = effects;
        connection = new Connection(effects, effects, effects, settings.build(), () -> 4711, nowMillis);
    }

    // What the client says in CONNECT.

    ProtocolVersion version = V5;
    public boolean bridge;
    public boolean cleanStart = true;
    public int keepAliveSeconds;
    public String clientId = "c";
    public Connect.@Nullable Will will;
    public final Properties.Builder connectProperties = Properties.builder();

    public TestClient version(ProtocolVersion newVersion) {
        version = newVersion;
        return this;
    }

    public TestClient with(Property property, long value) {
        connectProperties.add(property, value);
        return this;
    }

    /** A session that outlives its connection, in any version. */
    public TestClient persistent() {
        cleanStart = false;
        return version.isV5() ? with(Property.SESSION_EXPIRY_INTERVAL, 3600) : this;
    }

    public Connect connectPacket() {
        return new Connect(
                version, bridge, cleanStart, keepAliveSeconds, connectProperties.build(), clientId, will, null, null);
    }

    public TestClient sendConnect() {
        return send(connectPacket());
    }

    /** CONNECT, all the way to CONNACK, which is then taken off the wire. */
    public TestClient connected() {
        return connected(opened(false, 1));
    }

    public TestClient connected(Result.SessionOpened opened) {
        sendConnect();
        authenticated();
        open(opened);
        assertThat(effects.wire).isNotEmpty();
        effects.wire.remove(0);
        return this;
    }

    public TestClient authenticated() {
        return authenticated(AuthenticationStep.SUCCESS);
    }

    public TestClient authenticated(AuthenticationStep step) {
        connection.authenticated(step, nowMillis);
        return this;
    }

    public TestClient open(Result.SessionOpened opened) {
        connection.opened(opened, nowMillis);
        return this;
    }

    public static Result.SessionOpened opened(boolean sessionPresent, long nextSequence, QueueEntry... entries) {
        return new Result.SessionOpened(
                7, 1, sessionPresent, List.of(), List.of(entries), nextSequence, List.of(), List.of());
    }

    // What else it sends.

    public TestClient send(ControlPacket packet) {
        connection.packet(packet, nowMillis);
        return this;
    }

    public static Publish publish(int qos, int packetId, String topic) {
        return new Publish(false, QoS.of(qos), false, topic, packetId, Properties.EMPTY, bytes("x"));
    }

    public static Publish publish(int qos, int packetId, String topic, Properties properties) {
        return new Publish(false, QoS.of(qos), false, topic, packetId, properties, bytes("x"));
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static PubAck pubAck(int packetId, ReasonCode reason) {
        return new PubAck(packetId, reason, Properties.EMPTY);
    }

    public static PubAck pubAck(int packetId) {
        return pubAck(packetId, ReasonCode.SUCCESS);
    }

    public static PubRec pubRec(int packetId, ReasonCode reason) {
        return new PubRec(packetId, reason, Properties.EMPTY);
    }

    public static PubRec pubRec(int packetId) {
        return pubRec(packetId, ReasonCode.SUCCESS);
    }

    public static PubRel pubRel(int packetId, ReasonCode reason) {
        return new PubRel(packetId, reason, Properties.EMPTY);
    }

    public static PubRel pubRel(int packetId) {
        return pubRel(packetId, ReasonCode.SUCCESS);
    }

    public static PubComp pubComp(int packetId, ReasonCode reason) {
        return new PubComp(packetId, reason, Properties.EMPTY);
    }

    public static PubComp pubComp(int packetId) {
        return pubComp(packetId, ReasonCode.SUCCESS);
    }

    public static Disconnect disconnect(ReasonCode reason) {
        return new Disconnect(reason, Properties.EMPTY);
    }

    public static Subscribe subscribe(int packetId, String... filters) {
        List<SubscriptionRequest> requests = new ArrayList<>();
        for (String filter : filters) {
            requests.add(new SubscriptionRequest(filter, QoS.EXACTLY_ONCE, false, false, 0));
        }
        return new Subscribe(packetId, Properties.EMPTY, requests);
    }

    public static Unsubscribe unsubscribe(int packetId, String... filters) {
        return new Unsubscribe(packetId, Properties.EMPTY, Arrays.asList(filters));
    }

    // What the broker does.

    public TestClient published(long token, ReasonCode reason) {
        connection.published(token, reason, nowMillis);
        return this;
    }

    public TestClient published(long token) {
        return published(token, ReasonCode.SUCCESS);
    }

    public Message message(int qos, String topic) {
        return new Message(topic, bytes("x"), QoS.of(qos), false, Properties.EMPTY, nowMillis, Message.NEVER);
    }

    public Message expiring(int qos, String topic, long millis) {
        return new Message(topic, bytes("x"), QoS.of(qos), false, Properties.EMPTY, nowMillis, nowMillis + millis);
    }

    public TestClient deliver(int qos, String topic) {
        connection.deliver(new Delivery(message(qos, topic), QoS.of(qos), false), nowMillis);
        return this;
    }

    public TestClient hint(long sequence, int qos) {
        connection.hinted(sequence, new Delivery(message(qos, "t" + sequence), QoS.of(qos), false), nowMillis);
        return this;
    }

    public QueueEntry entry(long sequence, int qos) {
        return new QueueEntry(
                sequence,
                new Delivery(message(qos, "t" + sequence), QoS.of(qos), false),
                QueueEntry.State.HANDED,
                false);
    }

    /** An entry that an earlier connection sent. */
    public QueueEntry again(long sequence, int qos) {
        return new QueueEntry(
                sequence,
                new Delivery(message(qos, "t" + sequence), QoS.of(qos), false),
                QueueEntry.State.HANDED,
                true);
    }

    /** An entry for which PUBREC came on an earlier connection. */
    public QueueEntry receivedBefore(long sequence) {
        return new QueueEntry(
                sequence, new Delivery(message(2, "t" + sequence), QoS.of(2), false), QueueEntry.State.RECEIVED, true);
    }

    public TestClient handed(QueueEntry... entries) {
        connection.dispatched(List.of(entries), nowMillis);
        return this;
    }

    public TestClient writable(boolean writable) {
        connection.writable(writable, nowMillis);
        return this;
    }

    public TestClient passMillis(long millis) {
        nowMillis += millis;
        connection.tick(nowMillis);
        return this;
    }

    // What can be seen.

    /** What was sent since the last look. */
    public List<Object> wire() {
        List<Object> sent = List.copyOf(effects.wire);
        effects.wire.clear();
        return sent;
    }

    /** The topics of the PUBLISHes that were sent since the last look. */
    public List<String> topics() {
        return wire().stream()
                .filter(RecordingEffects.Sent.class::isInstance)
                .map(sent -> ((RecordingEffects.Sent) sent).topic())
                .toList();
    }

    public RecordingEffects.Sent onlyPublish() {
        List<Object> sent = wire();
        assertThat(sent).hasSize(1);
        return (RecordingEffects.Sent) sent.get(0);
    }

    /** The connection was ended by this DISCONNECT, and the will goes out. */
    public void assertDisconnected(ReasonCode reason) {
        List<Object> sent = wire();
        assertThat(sent).isNotEmpty();
        assertThat(sent.get(sent.size() - 1))
                .isInstanceOfSatisfying(
                        Disconnect.class, packet -> assertThat(packet.reason()).isEqualTo(reason));
        assertThat(effects.closed).isTrue();
        assertThat(effects.ends)
                .singleElement()
                .satisfies(end -> assertThat(end.publishWill()).isTrue());
    }

    public List<ConnectionEvent> events() {
        return effects.reports.stream().map(RecordingEffects.Report::event).toList();
    }
}
