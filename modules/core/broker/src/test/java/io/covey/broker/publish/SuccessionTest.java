package io.covey.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestClient.Got;
import io.covey.broker.TestCluster;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.Unsubscribe;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client does later takes effect later, however few waits it makes between packets and wherever its connections were. */
class SuccessionTest {
    private static final String STATE = "device/state";

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final TestCluster.TestNode other = cluster.start(2, 1);
    private final TestClient persistentWatcher = node.client().connect("watcher", true, 600);
    private final TestClient transientWatcher = other.client().connect("other", true, 0);

    @BeforeEach
    void watch() {
        persistentWatcher.subscribe("device/#", QoS.EXACTLY_ONCE);
        transientWatcher.subscribe("device/#", QoS.EXACTLY_ONCE);
    }

    private void pass(long millis) {
        cluster.time.pass(millis);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Connect connect(String clientId, long expirySeconds, Connect.@Nullable Will will) {
        Properties properties = Properties.builder()
                .add(Property.SESSION_EXPIRY_INTERVAL, expirySeconds)
                .build();
        return new Connect(ProtocolVersion.V5, false, false, 60, properties, clientId, will, null, null);
    }

    private static Publish publish(String topic, String payload, QoS qos, boolean retain) {
        return publish(topic, payload, qos, retain, 77);
    }

    private static Publish publish(String topic, String payload, QoS qos, boolean retain, int packetId) {
        return new Publish(
                false, qos, retain, topic, qos == QoS.AT_MOST_ONCE ? 0 : packetId, Properties.EMPTY, bytes(payload));
    }

    private static Subscribe subscribe(String filter, QoS qos) {
        return new Subscribe(78, Properties.EMPTY, List.of(new SubscriptionRequest(filter, qos, false, false, 0)));
    }

    private static Unsubscribe unsubscribe(String filter) {
        return new Unsubscribe(79, Properties.EMPTY, List.of(filter));
    }

    private TestClient at(Place place) {
        return switch (place) {
            case SAME_SHARD -> node.client();
            case OTHER_SHARD -> node.client(1);
            case OTHER_NODE -> other.client();
        };
    }

    /** Where a client returns. */
    enum Place {
        SAME_SHARD,
        OTHER_SHARD,
        OTHER_NODE
    }

    static Stream<Arguments> returns() {
        return Stream.of(Place.values())
                .flatMap(place -> Stream.of(QoS.values())
                        .flatMap(qos -> Stream.of(
                                Arguments.of(place, qos, true, 0L),
                                Arguments.of(place, qos, true, 600L),
                                Arguments.of(place, qos, false, 0L),
                                Arguments.of(place, qos, false, 600L))));
    }

    @ParameterizedTest
    @MethodSource("returns") // [MQTT-3.1.2-8] [MQTT-3.1.4-3]
    void theWillOfAnEarlierConnectionComesBeforeWhatTheNextOnePublishes(
            Place place, QoS qos, boolean retain, long expirySeconds) {
        Connect.Will will = new Connect.Will(STATE, bytes("offline"), qos, retain, Properties.EMPTY);
        TestClient before = node.client();
        before.packets(connect("device", expirySeconds, will), publish(STATE, "old", qos, retain));
        pass(100);

        TestClient back = at(place);
        back.packets(connect("device", expirySeconds, will), publish(STATE, "online", qos, retain));
        pass(200);

        assertThat(persistentWatcher.payloads()).containsExactly("old", "offline", "online");
        assertThat(transientWatcher.payloads()).containsExactly("old", "offline", "online");
        TestClient late = node.client().connect("late", true, 0);
        late.subscribe(STATE, QoS.AT_MOST_ONCE);
        assertThat(late.payloads()).isEqualTo(retain ? List.of("online") : List.of());
    }

    @ParameterizedTest
    @EnumSource(Place.class)
    void aWillOfQos1ComesBeforeAStateOfQos0(Place place) { // as devices with small clients have it
        Connect.Will will = new Connect.Will(STATE, bytes("offline"), QoS.AT_LEAST_ONCE, true, Properties.EMPTY);
        node.client().packets(connect("device", 0, will));
        pass(100);

        at(place).packets(connect("device", 0, will), publish(STATE, "online", QoS.AT_MOST_ONCE, false));
        pass(200);

        assertThat(persistentWatcher.payloads()).containsExactly("offline", "online");
        assertThat(transientWatcher.payloads()).containsExactly("offline", "online");
    }

    @Test
    void theWillOfAConnectionThatIsTakenOverComesAfterItsLastPublishes() {
        Connect.Will will = new Connect.Will(STATE, bytes("offline"), QoS.AT_LEAST_ONCE, true, Properties.EMPTY);
        TestClient before = node.client().connect("device", true, 0, will);

        cluster.time.turn(() -> {
            before.packets(publish(STATE, "online", QoS.AT_LEAST_ONCE, true));
            node.client().packets(connect("device", 0, null));
        });
        pass(200);

        assertThat(persistentWatcher.payloads()).containsExactly("online", "offline");
    }

    static Stream<Arguments> sessions() {
        return Stream.of(QoS.values()).flatMap(qos -> Stream.of(Arguments.of(qos, 0L), Arguments.of(qos, 600L)));
    }

    @ParameterizedTest
    @MethodSource("sessions") // [MQTT-3.8.4-1]
    void aMessageBehindItsOwnSubscribeComesBack(QoS qos, long expirySeconds) {
        TestClient client = node.client(1);

        client.packets(
                connect("c", expirySeconds, null),
                subscribe("a", qos),
                subscribe("b", qos),
                unsubscribe("b"),
                publish("b", "not wanted", QoS.AT_MOST_ONCE, false),
                publish("a", "wanted", qos, false));
        pass(200);

        assertThat(client.payloads()).containsExactly("wanted");
        assertThat(client.all(Got.class)).extracting(Got::qos).containsExactly(qos);
    }

    @ParameterizedTest
    @MethodSource("sessions") // [MQTT-3.10.4-2]
    void aMessageBeforeAnUnsubscribeComesAndOneBehindItDoesNot(QoS qos, long expirySeconds) {
        TestClient client = node.client(1).connect("c", true, expirySeconds);
        client.subscribe("a", qos);

        client.packets(
                publish("a", "before", qos, true), unsubscribe("a"), publish("a", "after", QoS.AT_MOST_ONCE, true));
        pass(200);

        assertThat(client.payloads()).containsExactly("before");
    }

    @ParameterizedTest
    @EnumSource(Place.class)
    void aSessionThatMovedHearsItsOwnMessagesOfQos0AtOnce(Place place) {
        TestClient before = node.client().connect("c", true, 600);
        before.subscribe("a", QoS.AT_LEAST_ONCE);
        before.breakConnection();
        pass(50);

        TestClient back = at(place);
        back.packets(connect("c", 600, null), publish("a", "wanted", QoS.AT_MOST_ONCE, false));
        pass(200);

        assertThat(back.payloads()).containsExactly("wanted");
    }

    @Test
    void aRequestLeavesWhenAllNodesKnowWhereItsAnswerGoes() {
        cluster.shardsLiveAfterMicros = 300_000;
        TestClient client = node.client();

        client.packets(
                connect("c", 0, null),
                subscribe("answer", QoS.AT_LEAST_ONCE),
                publish("device/request", "?", QoS.AT_LEAST_ONCE, false));

        pass(290);
        assertThat(transientWatcher.payloads()).isEmpty();
        pass(50);
        assertThat(transientWatcher.payloads()).containsExactly("?");
        assertThat(client.pubAcks()).containsExactly(77);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 600})
    void aPublishWaitsForItsSubscribeHoweverLongANodeStalls(long expirySeconds) {
        cluster.shardsLiveAfterMicros = 12_000_000;
        TestClient client = node.client();

        client.packets(
                connect("c", expirySeconds, null),
                subscribe("answer", QoS.AT_LEAST_ONCE),
                publish("device/request", "?", QoS.AT_LEAST_ONCE, false));
        persistentWatcher.publish("device/other", "unaffected", QoS.AT_LEAST_ONCE);
        pass(11_000);
        assertThat(transientWatcher.payloads()).containsExactly("unaffected");

        pass(2_000);
        assertThat(transientWatcher.payloads()).containsExactly("unaffected", "?");
        assertThat(client.closed).isFalse();
    }

    @ParameterizedTest
    @MethodSource("sessions")
    void whatAClientSaysBeforeItLeavesAtOnceCounts(QoS qos, long expirySeconds) {
        ControlPacket[] all = {
            connect("c", expirySeconds, null),
            publish("device/a", "1", qos, true),
            subscribe("kept", QoS.AT_LEAST_ONCE),
            publish("device/a", "2", qos, false, 80),
            new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY)
        };

        node.client().packets(all);
        pass(200);

        assertThat(persistentWatcher.payloads()).containsExactly("1", "2");
        persistentWatcher.publish("kept", "for later", QoS.AT_LEAST_ONCE);
        pass(50);
        TestClient back = other.client();
        back.packets(connect("c", expirySeconds, null));
        pass(50);
        assertThat(back.payloads()).isEqualTo(expirySeconds > 0 ? List.of("for later") : List.of());
    }
}
