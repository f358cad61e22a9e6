package io.covey.broker.delayed;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PubAck;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Delayed publish from the PUBLISH to the subscribers, with real shards and buckets. */
@NullMarked
class DelayedPublishTest {
    private TestCluster cluster = new TestCluster();

    private TestCluster.TestNode start(DelayedSettings delayed) {
        SessionSettings session = SessionSettings.DEFAULT.with(new SessionSettings.Extensions(false, true, delayed));
        return cluster.with(NodeSettings.SINGLE.with(session)).start(1, 2);
    }

    private static TestClient subscriber(
            TestCluster.TestNode node, String clientId, long expirySeconds, String filter) {
        TestClient client = node.client(1).connect(clientId, false, expirySeconds);
        client.subscribe(filter, QoS.EXACTLY_ONCE);
        return client;
    }

    private ReasonCode publish(TestClient client, String topic, String payload) {
        int before = client.pubAcks().size();
        client.publish(topic, payload, QoS.AT_LEAST_ONCE);
        cluster.time.pass(20);
        return client.all(PubAck.class).get(before).reason();
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.time.pass(1_000);
            cluster.tick();
        }
        cluster.time.pass(100);
    }

    @ParameterizedTest
    @EnumSource(QoS.class)
    void allKindsOfSubscribersReceiveTheMessagesInOrderAfterTheDelay(QoS qos) {
        TestCluster.TestNode node = start(DelayedSettings.DEFAULT);
        List<TestClient> subscribers = List.of(
                subscriber(node, "transient", 0, "t"),
                subscriber(node, "persistent", 600, "t"),
                subscriber(node, "member", 600, "$share/g/t"));
        TestClient literal = subscriber(node, "literal", 0, "$delayed/#");
        TestClient publisher = node.client().connect("p", true, 600);
        List<String> sent = IntStream.range(0, 200).mapToObj(Integer::toString).toList();
        sent.forEach(payload -> publisher.publish("$delayed/3/t", payload, qos, payload.endsWith("7")));

        passSeconds(2);
        assertThat(subscriber(node, "early", 0, "t").payloads())
                .as("not retained yet")
                .isEmpty();
        assertThat(subscribers).allSatisfy(each -> assertThat(each.payloads()).isEmpty());
        passSeconds(3);

        assertThat(subscribers).allSatisfy(each -> assertThat(each.payloads()).isEqualTo(sent));
        assertThat(subscriber(node, "late", 0, "t").payloads()).containsExactly("197");
        assertThat(literal.payloads()).isEmpty();
    }

    @Test
    void theAcknowledgementWaitsForTheBucket() { // [durable before ack]
        TestClient publisher = start(DelayedSettings.DEFAULT).client().connect("p", true, 0);
        cluster.buckets.script = submission ->
                submission.has(DelayedCommand.Store.class) ? TestBuckets.Fault.ANSWER_HELD : TestBuckets.Fault.NONE;
        publisher.publish("$delayed/42949669/t", "x", QoS.AT_LEAST_ONCE);
        cluster.time.pass(50);
        assertThat(publisher.pubAcks()).isEmpty();
        cluster.buckets.release();
        cluster.time.pass(50);
        assertThat(publisher.all(PubAck.class)).extracting(PubAck::reason).containsExactly(ReasonCode.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "5/",
                "/t",
                "x/t",
                "-1/t",
                "1.5/t",
                " 5/t",
                "\u0665/t",
                "42949670/t",
                "4294967297/t",
                "1/$delayed/1/t"
            })
    void anInvalidDelayIsRejected(String rest) {
        TestClient publisher = start(DelayedSettings.DEFAULT).client().connect("p", true, 0);
        assertThat(publish(publisher, "$delayed/" + rest, "x")).isEqualTo(ReasonCode.TOPIC_NAME_INVALID);
        publisher.publish("$delayed/" + rest, "x", QoS.AT_MOST_ONCE);
        assertThat(publisher.all(Disconnect.class))
                .extracting(Disconnect::reason)
                .containsExactly(ReasonCode.TOPIC_NAME_INVALID);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"$SYS/x", "$events/client_connected", "$share/g/t", "$sparkplug/certificates/spBv1.0/g/NBIRTH/n"
            })
    void aReservedTargetIsRejected(String target) {
        TestClient publisher = start(DelayedSettings.DEFAULT).client().connect("p", true, 0);
        assertThat(publish(publisher, "$delayed/1/" + target, "x")).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(cluster.buckets.commands(DelayedCommand.Store.class)).isEmpty();
    }

    @Test
    void aDelayedWillTopicIsRejected() {
        Connect.Will will = new Connect.Will("$delayed/5/t", new byte[0], QoS.AT_LEAST_ONCE, false, Properties.EMPTY);
        TestClient client = start(DelayedSettings.DEFAULT).client().connect("p", true, 0, will);
        assertThat(client.all(ConnAck.class))
                .extracting(ConnAck::reason)
                .containsExactly(ReasonCode.TOPIC_NAME_INVALID);
    }

    @Test
    void theTopicsAreOrdinaryWhenTheFeatureIsOff() {
        TestCluster.TestNode node = start(new DelayedSettings(false, 1));
        TestClient literal = subscriber(node, "literal", 0, "$delayed/#");
        assertThat(publish(node.client().connect("p", true, 0), "$delayed/soon", "x"))
                .isEqualTo(ReasonCode.SUCCESS);
        assertThat(literal.payloads()).containsExactly("x");
    }

    @Test
    void aFullStoreRejectsThePublish() {
        TestCluster.TestNode node = start(new DelayedSettings(true, 1));
        TestClient publisher = node.client().connect("p", true, 0);
        assertThat(publish(publisher, "$delayed/9/t", "1")).isEqualTo(ReasonCode.SUCCESS);
        assertThat(publish(publisher, "$delayed/9/t", "2")).isEqualTo(ReasonCode.QUOTA_EXCEEDED);

        assertThat(node.events.shortages).containsExactly(QuotaReason.DELAYED_MESSAGES);
        assertThat(cluster.buckets.commands(DelayedCommand.Store.class)).hasSize(2);
    }

    @Test
    void aMessageThatIsDueInAFullPartitionWaitsForCapacity() {
        cluster = new TestCluster(BucketLimits.builder().bucketBytesMax(20_000).build());
        TestCluster.TestNode node = start(new DelayedSettings(true, 100));
        subscriber(node, "offline", 600, "t").disconnect();
        TestClient publisher = node.client().connect("p", true, 0);
        String due = "due".repeat(1_000);
        publish(publisher, "$delayed/2/t", due);
        for (int i = 0; i < 30; i++) {
            publish(publisher, "t", "x".repeat(1_000));
        }
        assertThat(node.events.shortages).contains(QuotaReason.BUCKET);

        passSeconds(90);
        TestClient resumed = node.client().connect("offline", false, 600);
        passSeconds(5);

        assertThat(resumed.payloads()).endsWith(due);
        assertThat(node.events.lost).isEmpty();
    }

    @Test
    void aFullQueueTakesTheMessagesThatAreDue() {
        cluster = new TestCluster(BucketLimits.DEFAULT.withQueues(1, 1 << 20, QueueOverflow.REFUSE));
        TestCluster.TestNode node = start(new DelayedSettings(true, 100));
        TestClient live = subscriber(node, "live", 0, "t");
        subscriber(node, "offline", 600, "t").disconnect();
        TestClient publisher = node.client().connect("p", true, 0);
        List.of("1", "2", "3").forEach(payload -> publish(publisher, "$delayed/1/t", payload));

        passSeconds(13);
        TestClient resumed = node.client().connect("offline", false, 600);
        passSeconds(10);

        assertThat(live.payloads()).containsExactly("1", "2", "3");
        assertThat(resumed.payloads()).containsExactly("1", "2", "3");
        assertThat(node.events.lost).isEmpty();
    }

    @Test
    void aDelayedSparkplugBirthBecomesACertificate() {
        TestCluster.TestNode node = start(DelayedSettings.DEFAULT);
        publish(node.client().connect("p", true, 0), "$delayed/1/spBv1.0/g/NBIRTH/n", "birth");
        passSeconds(2);
        assertThat(subscriber(node, "host", 0, "$sparkplug/certificates/#").payloads())
                .containsExactly("birth");
    }
}
