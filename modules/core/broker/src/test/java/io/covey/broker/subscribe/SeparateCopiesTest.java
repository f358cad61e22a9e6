package io.covey.broker.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Node-RED discards a message with several Subscription Identifiers, so it gets one copy per subscription. */
class SeparateCopiesTest {
    private static final String NODE_RED = "nodered5f2a9c1e7b3d4a60";
    private static final long PERSISTENT = 600;

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final TestCluster.TestNode other = cluster.start(2, 1);
    private final TestClient publisher = node.client().connect("publisher", true, 0);

    private static Subscribe subscribe(String filter, QoS qos, int id) {
        Properties properties =
                Properties.builder().add(Property.SUBSCRIPTION_IDENTIFIER, id).build();
        return new Subscribe(id, properties, List.of(new SubscriptionRequest(filter, qos, false, false, 0)));
    }

    private TestClient withOverlap(TestClient client, QoS exact, QoS wildcard) {
        client.packets(subscribe("in/a", exact, 1), subscribe("in/#", wildcard, 2));
        cluster.time.pass(20);
        return client;
    }

    private void publish(String topic, QoS qos) {
        publisher.publish(topic, "v", qos);
        cluster.time.pass(100);
    }

    private static List<String> copies(TestClient client) {
        return client.deliveries.stream()
                .map(each -> each.message().topic() + " " + Arrays.toString(each.subscriptionIds()) + " QoS "
                        + each.qos().value())
                .toList();
    }

    static Stream<Arguments> sessions() {
        return Stream.of(QoS.values()).flatMap(qos -> Stream.of(Arguments.of(qos, 0L), Arguments.of(qos, PERSISTENT)));
    }

    @ParameterizedTest
    @MethodSource("sessions") // [MQTT-3.3.4-5]
    void eachSubscriptionGetsACopyWithItsOwnIdentifierAndQos(QoS exact, long expirySeconds) {
        TestClient client =
                withOverlap(other.client().connect(NODE_RED, true, expirySeconds), exact, QoS.AT_LEAST_ONCE);

        publish("in/a", QoS.EXACTLY_ONCE);
        publish("in/a", QoS.AT_MOST_ONCE);
        publish("in/b", QoS.EXACTLY_ONCE);

        assertThat(copies(client))
                .containsExactlyInAnyOrder(
                        "in/a [1] QoS " + exact.value(),
                        "in/a [2] QoS 1",
                        "in/a [1] QoS 0",
                        "in/a [2] QoS 0",
                        "in/b [2] QoS 1");
    }

    @Test
    void queuedAndUnacknowledgedCopiesSurviveTheLossOfTheNode() {
        TestClient first =
                withOverlap(other.client().connect(NODE_RED, true, PERSISTENT), QoS.EXACTLY_ONCE, QoS.EXACTLY_ONCE);
        first.acknowledges = false;
        publish("in/a", QoS.EXACTLY_ONCE);
        cluster.kill(other);
        publish("in/a", QoS.AT_LEAST_ONCE);

        TestClient second = node.client().connect(NODE_RED, false, PERSISTENT);
        publish("in/a", QoS.AT_MOST_ONCE);

        assertThat(second.all(TestClient.Got.class).subList(0, 2))
                .allMatch(TestClient.Got::dup)
                .extracting(TestClient.Got::packetId)
                .isEqualTo(first.all(TestClient.Got.class).stream()
                        .map(TestClient.Got::packetId)
                        .toList());
        assertThat(copies(second))
                .containsExactlyInAnyOrder(
                        "in/a [1] QoS 2",
                        "in/a [2] QoS 2",
                        "in/a [1] QoS 1",
                        "in/a [2] QoS 1",
                        "in/a [1] QoS 0",
                        "in/a [2] QoS 0");
    }

    @ParameterizedTest
    @MethodSource("sessions")
    void aRetainedMessageThatRacesWithTheSubscribesReachesBothSubscriptions(QoS qos, long expirySeconds) {
        other.client().connect("neighbour", true, 0).subscribe("race/#", QoS.AT_MOST_ONCE);
        for (int delayMicros = 0; delayMicros < 4_000; delayMicros += 100) {
            String topic = "race/" + delayMicros;
            TestClient client = other.client().connect(NODE_RED + delayMicros, true, expirySeconds);
            int packetId = qos == QoS.AT_MOST_ONCE ? 0 : 77;
            Publish retained = new Publish(
                    false, qos, true, topic, packetId, Properties.EMPTY, "v".getBytes(StandardCharsets.UTF_8));
            cluster.time.after(2_000, () -> publisher.packet(retained));
            cluster.time.after(delayMicros, () -> client.packets(subscribe(topic, qos, 1)));
            cluster.time.after(delayMicros + 300, () -> client.packets(subscribe(topic + "/#", qos, 2)));
            cluster.time.pass(100);

            assertThat(client.deliveries)
                    .as("after %d us", delayMicros)
                    .extracting(each -> Arrays.toString(each.subscriptionIds()))
                    .containsOnly("[1]", "[2]");
        }
    }

    @Test
    void otherClientsAndMqtt3GetOneCopy() {
        TestClient plain = withOverlap(other.client().connect("app", true, 0), QoS.AT_LEAST_ONCE, QoS.AT_LEAST_ONCE);
        TestClient mqtt3 = other.client();
        mqtt3.packet(
                new Connect(ProtocolVersion.V3_1_1, false, true, 60, Properties.EMPTY, NODE_RED, null, null, null));
        cluster.time.pass(20);
        mqtt3.subscribe("in/a", QoS.AT_LEAST_ONCE);
        mqtt3.subscribe("in/#", QoS.AT_LEAST_ONCE);

        publish("in/a", QoS.AT_LEAST_ONCE);

        assertThat(plain.deliveries)
                .singleElement()
                .satisfies(only -> assertThat(only.subscriptionIds()).containsExactlyInAnyOrder(1, 2));
        assertThat(copies(mqtt3)).containsExactly("in/a [] QoS 1");
    }
}
