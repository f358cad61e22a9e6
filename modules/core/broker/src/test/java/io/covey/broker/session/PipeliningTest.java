package io.covey.broker.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.link.ShardMessage;
import io.covey.bucket.model.SessionKind;
import io.covey.connection.spi.PublishOutcome;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Unsubscribe;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that send packets without waiting for responses. */
@NullMarked
class PipeliningTest {
    private static final Disconnect DISCONNECT = new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY);

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);

    private static Publish publish(String topic, int qos, int number, boolean retain) {
        return new Publish(
                false,
                QoS.of(qos),
                retain,
                topic,
                qos == 0 ? 0 : number,
                Properties.EMPTY,
                Integer.toString(number).getBytes(UTF_8));
    }

    private TestClient subscriber(int shard) {
        TestClient client = node.client(shard).connect("subscriber", true, 60);
        client.subscribe("t/#", QoS.EXACTLY_ONCE);
        return client;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void aTopicStaysInOrderWhateverTheQos(int seed) {
        Random random = new Random(seed);
        TestClient subscriber = subscriber(seed % 2);
        List<TestClient> publishers =
                List.of(node.client(0).connect("a", true, 0), node.client(1).connect("b", true, 60));
        cluster.lost = message -> message instanceof ShardMessage.Publishes && random.nextInt(10) == 0;
        for (int i = 1; i <= 200; i++) {
            int topic = random.nextInt(4);
            publishers.get(topic % 2).packet(publish("t/" + topic, random.nextInt(3), i, random.nextInt(5) == 0));
        }
        cluster.time.pass(10_000);

        assertThat(subscriber.payloads()).hasSize(200);
        assertThat(subscriber.all(TestClient.Got.class).stream()
                        .collect(Collectors.groupingBy(TestClient.Got::topic))
                        .values())
                .allSatisfy(ofTopic -> assertThat(ofTopic)
                        .map(got -> Integer.parseInt(got.payload()))
                        .isSorted());
    }

    @Test
    void qos0OnAnotherTopicDoesNotWaitForBuckets() {
        TestClient subscriber = subscriber(1);
        TestClient publisher = node.client(0).connect("a", true, 0);
        cluster.buckets.latencyMicros = 1_000_000;
        publisher.packets(publish("t/a", 1, 1, false), publish("t/b", 0, 2, false));
        cluster.time.pass(10);

        assertThat(subscriber.payloads()).containsExactly("2");
    }

    @Test
    void aRequestBehindARetainedMessageDoesNotStallTheTeardown() {
        node.client(0)
                .connect("a", true, 60)
                .packets(publish("t", 0, 1, true), new Unsubscribe(2, Properties.EMPTY, List.of("t")), DISCONNECT);
        cluster.time.pass(100);

        assertThat(node.client(1).connect("a", false, 60).connAck()).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "0, false", "1, false"})
    void theNextConnectionWaitsForTheInputOfAClosedOne(int shard, boolean finishesInTime) {
        TestClient subscriber = subscriber(0);
        TestClient first = node.client(0)
                .connect(
                        "a",
                        true,
                        0,
                        new Connect.Will("t/a", "will".getBytes(UTF_8), QoS.AT_LEAST_ONCE, false, Properties.EMPTY));
        first.closeInput();
        TestClient second = node.client(shard).connect("a", true, 0);
        second.packet(publish("t/a", 1, 2, false));
        cluster.time.pass(4_000);
        assertThat(second.connAck()).isNull();

        if (finishesInTime) {
            first.packets(publish("t/a", 1, 1, false), DISCONNECT);
        }
        cluster.time.pass(finishesInTime ? 100 : 2_000);

        assertThat(subscriber.payloads()).containsExactly(finishesInTime ? "1" : "will", "2");
    }

    @Test
    void everyPublishHasOneOutcome() {
        subscriber(1);
        node.client(0)
                .connect("a", true, 0)
                .packets(
                        publish("t", 2, 1, false),
                        publish("t", 2, 1, false),
                        publish("t", 1, 1, false),
                        publish("$SYS/t", 1, 2, false),
                        publish("other", 0, 3, true),
                        DISCONNECT,
                        publish("t", 0, 4, false));
        node.client(0).packet(publish("t", 0, 5, false));
        Connect connect = new Connect(ProtocolVersion.V5, false, true, 60, Properties.EMPTY, "b", null, null, null);
        node.client(0).packets(connect, DISCONNECT, publish("t", 0, 6, false));
        node.client(0)
                .packets(connect.withClientId(SessionKind.SINK_QUEUE.clientId("refused")), publish("t", 0, 7, false));
        cluster.time.pass(100);

        assertThat(node.events.arrived).isEqualTo(9);
        assertThat(node.events.outcomes)
                .isEqualTo(Map.of(
                        PublishOutcome.ROUTED,
                        1,
                        PublishOutcome.DROPPED_DUPLICATE,
                        1,
                        PublishOutcome.REJECTED,
                        2,
                        PublishOutcome.UNMATCHED,
                        1,
                        PublishOutcome.DROPPED_CONNECTION_CLOSED,
                        4));
    }
}
