package io.covey.broker.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestClient;
import io.covey.broker.TestClient.Got;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.UnsubAck;
import io.covey.protocol.packet.Unsubscribe;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Retained messages: stored before they are sent on, read after the subscription is live. */
class RetainedTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);

    private void pass(long millis) {
        cluster.time.pass(millis);
    }

    private void retain(String topic, String payload, QoS qos) {
        TestClient publisher = node.client().connect("publisher", true, 0);
        publisher.publish(topic, payload, qos, true);
        pass(20);
        publisher.disconnect();
        pass(5);
    }

    @Test
    @DisplayName("[MQTT-3.3.1-5] [MQTT-3.3.1-6] [MQTT-3.3.1-8]")
    void aNewSubscriptionGetsTheLastValueWithRetainSet() {
        retain("a/b", "111", QoS.AT_LEAST_ONCE);
        retain("a/b", "222", QoS.AT_LEAST_ONCE);
        retain("a/c", "333", QoS.AT_MOST_ONCE);
        retain("a/d", "gone", QoS.AT_MOST_ONCE);
        retain("a/d", "", QoS.AT_MOST_ONCE);

        TestClient transientOne = node.client().connect("t", true, 0);
        transientOne.subscribe("a/+", QoS.AT_LEAST_ONCE);
        TestClient persistentOne = node.client().connect("s", true, 60);
        persistentOne.subscribe("a/+", QoS.AT_LEAST_ONCE);

        for (TestClient client : List.of(transientOne, persistentOne)) {
            assertThat(client.payloads()).containsExactlyInAnyOrder("222", "333");
            assertThat(client.all(Got.class)).allMatch(Got::retain);
            assertThat(client.all(Got.class))
                    .filteredOn(got -> got.payload().equals("222"))
                    .extracting(Got::qos)
                    .containsExactly(QoS.AT_LEAST_ONCE);
            assertThat(client.got.get(1)).as("SUBACK comes first").isInstanceOf(SubAck.class);
        }
        assertThat(cluster.buckets.commands(Command.EnqueueRetained.class)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOperatorDeletesOnlyTheValueThatWasSelected(boolean replaced) {
        retain("state", "old", QoS.AT_LEAST_ONCE);
        TestClient request = node.client().connect("request", true, 0);
        request.source = MessageSource.REST;
        request.selectedRetainedMillis = cluster.buckets
                .commands(Command.StoreRetained.class)
                .getLast()
                .message()
                .publishedAtMillis();
        if (replaced) {
            retain("state", "new", QoS.AT_LEAST_ONCE);
        }
        TestClient watcher = node.client().connect("watcher", true, 0);
        watcher.subscribe("state", QoS.AT_LEAST_ONCE);

        request.publish("state", "", QoS.AT_LEAST_ONCE, true);
        pass(20);

        assertThat(request.all(PubAck.class)).extracting(PubAck::reason).containsExactly(ReasonCode.SUCCESS);
        assertThat(watcher.payloads()).isEqualTo(replaced ? List.of("new") : List.of("old", ""));
        TestClient later = node.client().connect("later", true, 0);
        later.subscribe("state", QoS.AT_LEAST_ONCE);
        assertThat(later.payloads()).isEqualTo(replaced ? List.of("new") : List.of());
    }

    @Test
    void eachPartitionIsAskedForManySubscriptionsAtOnce() {
        retain("a/7/b", "1", QoS.AT_LEAST_ONCE);
        TestClient client = node.client().connect("c", true, 0);
        List<SubscriptionRequest> requests = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            requests.add(new SubscriptionRequest("+/" + i + "/+", QoS.AT_LEAST_ONCE, false, true, 0));
        }
        client.packet(new Subscribe(1, Properties.EMPTY, requests));
        pass(100);

        assertThat(client.payloads()).containsExactly("1");
        List<MaintenanceCommand.FindRetained> asked = cluster.buckets.commands(MaintenanceCommand.FindRetained.class);
        assertThat(asked.stream().mapToInt(each -> each.reads().size()).sum()).isEqualTo(100 * TestCluster.PARTITIONS);
        assertThat(asked.size()).isLessThan(10 * TestCluster.PARTITIONS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"command/7", "command/7/#", "command/7/+"})
    void aDeviceThatSubscribesToItsOwnTopicsDoesNotWaitForDashboardsThatReadEverything(String own) {
        TestClient publisher = node.client().connect("publisher", true, 0);
        for (int i = 0; i < 300; i++) {
            publisher.publish("state/" + i, "v", QoS.AT_LEAST_ONCE, true);
        }
        pass(1_000);
        List<TestClient> dashboards = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            dashboards.add(node.client().connect("dashboard" + i, true, 0));
        }
        TestClient device = node.client().connect("device", true, 0);
        Subscribe all = new Subscribe(
                1, Properties.EMPTY, List.of(new SubscriptionRequest("state/+", QoS.AT_MOST_ONCE, false, true, 0)));
        dashboards.forEach(each -> each.packet(all));
        pass(5);
        device.packet(new Subscribe(
                1, Properties.EMPTY, List.of(new SubscriptionRequest(own, QoS.AT_LEAST_ONCE, false, true, 0))));
        while (device.all(SubAck.class).isEmpty()) {
            pass(1);
        }

        assertThat(dashboards)
                .filteredOn(each -> each.payloads().size() == 300)
                .as("dashboards that were served first")
                .hasSizeLessThan(100);
        pass(10_000);
        assertThat(dashboards).allMatch(each -> each.payloads().size() == 300);
    }

    private List<String> stored() {
        return cluster.buckets.commands(Command.StoreRetained.class).stream()
                .map(retain -> retain.message().topic())
                .toList();
    }

    /** Otherwise a client that sets a thousand values would wait for a thousand round trips. */
    @Test
    void retainedMessagesAreStoredTogetherButForThoseOfOneTopic() {
        TestClient publisher = node.client().connect("publisher", true, 0);
        TestClient subscriber = node.client().connect("subscriber", true, 0);
        subscriber.subscribe("#", QoS.AT_LEAST_ONCE);
        cluster.buckets.script =
                submission -> submission.has(Command.StoreRetained.class) ? Fault.ANSWER_HELD : Fault.NONE;

        for (String topic : List.of("a", "b", "c", "a", "d")) {
            publisher.publish(topic, "v", QoS.AT_LEAST_ONCE, true);
        }
        pass(20);
        assertThat(stored()).containsExactlyInAnyOrder("a", "b", "c", "d");

        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.release();
        pass(20);
        assertThat(stored()).containsExactlyInAnyOrder("a", "b", "c", "a", "d");
        assertThat(subscriber.all(Got.class)).extracting(Got::topic).containsExactly("a", "b", "c", "a", "d");
        assertThat(publisher.all(PubAck.class)).hasSize(5);
    }

    /** Otherwise a gateway that sends a state and an event in turn would wait for a round trip for every other message. */
    @Test
    void messagesBetweenThemDoNotKeepRetainedOnesFromBeingStoredTogether() {
        TestClient publisher = node.client().connect("publisher", true, 0);
        TestClient subscriber = node.client().connect("subscriber", true, 0);
        subscriber.subscribe("#", QoS.AT_LEAST_ONCE);
        cluster.buckets.script =
                submission -> submission.has(Command.StoreRetained.class) ? Fault.ANSWER_HELD : Fault.NONE;

        for (int i = 0; i < 50; i++) {
            publisher.publish("state/" + i, "v", QoS.AT_LEAST_ONCE, true);
            publisher.publish("event/" + i, "v", QoS.AT_LEAST_ONCE);
        }
        pass(20);
        assertThat(stored())
                .as("one batch at a time to each partition")
                .hasSizeGreaterThanOrEqualTo(TestCluster.PARTITIONS);
        assertThat(subscriber.payloads()).isEmpty();

        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.release();
        pass(50);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            expected.addAll(List.of("state/" + i, "event/" + i));
        }
        assertThat(subscriber.all(Got.class)).extracting(Got::topic).containsExactlyElementsOf(expected);
        assertThat(publisher.all(PubAck.class)).hasSize(100);
    }

    /** The client would get its own message as one that was there before it subscribed. */
    @Test
    void aRetainedMessageIsNotStoredBeforeAnEarlierSubscribeHasItsTurn() {
        TestClient client = node.client().connect("c", true, 0);
        cluster.buckets.script =
                submission -> submission.has(Command.StoreRetained.class) ? Fault.ANSWER_HELD : Fault.NONE;

        client.publish("a", "v", QoS.AT_LEAST_ONCE, true);
        client.packet(new Subscribe(
                9, Properties.EMPTY, List.of(new SubscriptionRequest("b", QoS.AT_LEAST_ONCE, false, false, 0))));
        client.publish("b", "v", QoS.AT_LEAST_ONCE, true);
        pass(20);
        assertThat(stored()).containsExactly("a");

        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.release();
        pass(50);
        assertThat(client.all(Got.class)).extracting(Got::retain).containsExactly(false);
    }

    /** [message ordering]: who subscribes in between gets no message of a topic before an earlier one. */
    @Test
    void aRetainedMessageIsNotStoredBeforeAnEarlierOneOfItsTopicHasItsTurn() {
        TestClient publisher = node.client().connect("publisher", true, 0);
        cluster.buckets.script =
                submission -> submission.has(Command.StoreRetained.class) ? Fault.ANSWER_HELD : Fault.NONE;

        publisher.publish("a", "v", QoS.AT_LEAST_ONCE, true);
        publisher.publish("b", "v", QoS.AT_LEAST_ONCE);
        publisher.publish("b", "v", QoS.AT_LEAST_ONCE, true);
        pass(20);
        assertThat(stored()).containsExactly("a");

        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.release();
        pass(20);
        assertThat(stored()).containsExactly("a", "b");
    }

    @Test // [MQTT-3.8.4-4]
    @DisplayName("[MQTT-3.3.1-9] [MQTT-3.3.1-10] [MQTT-3.3.1-11]")
    void retainHandlingDecides() {
        retain("a", "v", QoS.AT_LEAST_ONCE);
        for (long expirySeconds : new long[] {0, 60}) {
            TestClient client = node.client().connect("c" + expirySeconds, true, expirySeconds);

            client.subscribe("a", QoS.AT_LEAST_ONCE, 2);
            assertThat(client.payloads()).isEmpty();
            client.subscribe("a", QoS.AT_LEAST_ONCE, 1);
            assertThat(client.payloads()).as("it existed").isEmpty();
            client.unsubscribe("a");
            client.subscribe("a", QoS.AT_LEAST_ONCE, 1);
            assertThat(client.payloads()).containsExactly("v");
            client.subscribe("a", QoS.AT_LEAST_ONCE, 0);
            assertThat(client.payloads()).containsExactly("v", "v");
        }
    }

    @Test
    @DisplayName("[MQTT-3.3.1-12] towards a subscription that was there RETAIN is 0")
    void anEstablishedSubscriptionGetsRetainedPublishesAsNormalOnes() {
        TestClient client = node.client().connect("c", true, 0);
        client.subscribe("a", QoS.AT_LEAST_ONCE);

        retain("a", "v", QoS.AT_LEAST_ONCE);

        assertThat(client.all(Got.class)).extracting(Got::retain).containsExactly(false);
    }

    @Test
    @DisplayName("[durable before ack] PUBACK of a retained publish stands for the stored value")
    void aRetainedPublishIsAcknowledgedOnceStored() {
        TestClient publisher = node.client().connect("p", true, 0);
        TestClient subscriber = node.client().connect("s", true, 0);
        subscriber.subscribe("#", QoS.AT_LEAST_ONCE);
        cluster.buckets.script =
                submission -> submission.has(Command.StoreRetained.class) ? Fault.ANSWER_HELD : Fault.NONE;

        publisher.publish("a", "1", QoS.AT_LEAST_ONCE, true);
        publisher.publish("b", "2", QoS.AT_LEAST_ONCE);
        pass(1_000);
        assertThat(publisher.pubAcks()).isEmpty();
        assertThat(subscriber.payloads())
                .as("stored first, and the next waits [message ordering]")
                .isEmpty();
        cluster.buckets.release();
        pass(20);

        assertThat(publisher.pubAcks()).hasSize(2);
        assertThat(cluster.buckets.commands(Command.StoreRetained.class)).hasSize(1);
        assertThat(subscriber.payloads()).containsExactly("1", "2");
    }

    @Test
    void manyRetainedMessagesComeAtThePaceOfTheClient() {
        TestClient publisher = node.client().connect("publisher", true, 0);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            publisher.publish("m/" + i, "" + i, QoS.AT_MOST_ONCE, true);
            expected.add("" + i);
            pass(10);
        }
        TestClient client = node.client().connect("c", true, 0);
        client.isWritable = false;
        client.subscribe("m/#", QoS.AT_MOST_ONCE);
        pass(200);
        assertThat(client.payloads()).isEmpty();

        client.writable(true);
        pass(1_500);

        assertThat(client.payloads()).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(client.all(SubAck.class)).hasSize(1);
    }

    @Test
    void moreRetainedMessagesThanAQueueHoldsWaitForRoomInIt() {
        int queueMax = 1_000;
        TestCluster small = new TestCluster(new BucketLimits(queueMax, 64 << 20, 1 << 30, 2))
                .with(NodeSettings.SINGLE.with(new NodeSettings.QueueSettings(queueMax, 64 << 20)));
        TestCluster.TestNode only = small.start(1, 1);
        TestClient publisher = only.client().connect("publisher", true, 0);
        for (int i = 0; i < 3 * queueMax; i++) {
            publisher.publish("m/" + i, "" + i, QoS.AT_LEAST_ONCE, true);
            small.time.pass(10);
        }
        TestClient client = only.client();
        client.receiveMaximum = 10;
        client.acknowledges = false;
        client.connect("c", true, 600);
        client.subscribe("m/#", QoS.AT_LEAST_ONCE);
        small.time.pass(1_000);
        assertThat(client.payloads()).hasSize(client.receiveMaximum);
        assertThat(client.all(SubAck.class)).hasSize(1);

        client.acknowledges = true;
        client.all(Got.class)
                .forEach(got -> client.packet(new PubAck(got.packetId(), ReasonCode.SUCCESS, Properties.EMPTY)));
        small.time.pass(60_000);

        assertThat(client.payloads()).doesNotHaveDuplicates().hasSize(3 * queueMax);
    }

    @Test
    void retainedMessagesComeToQueuesOfAnySize() {
        for (int queueMax = 1; queueMax <= 5; queueMax++) {
            TestCluster tiny = new TestCluster(new BucketLimits(queueMax, 64 << 20, 1 << 30, 2))
                    .with(NodeSettings.SINGLE.with(new NodeSettings.QueueSettings(queueMax, 64 << 20)));
            TestCluster.TestNode only = tiny.start(1, 1);
            TestClient publisher = only.client().connect("publisher", true, 0);
            for (int i = 0; i < 10; i++) {
                publisher.publish("m/" + i, "" + i, QoS.AT_LEAST_ONCE, true);
                tiny.time.pass(10);
            }
            for (QoS qos : QoS.values()) {
                TestClient client = only.client().connect("c" + qos, true, 600);
                client.subscribe("m/#", qos);
                tiny.time.pass(10_000);

                assertThat(client.payloads())
                        .as("%s, a queue of %d", qos, queueMax)
                        .doesNotHaveDuplicates()
                        .hasSize(10);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(value = QoS.class, names = "EXACTLY_ONCE", mode = EnumSource.Mode.EXCLUDE)
    void olderRetainedValuesThatWaitedForTheClientDoNotFollowNewerLiveOnes(QoS qos) {
        retain("a", "old", qos);
        retain("b", "old", qos);
        TestClient client = node.client().connect("c", true, 0);
        TestClient publisher = node.client().connect("p", true, 0);
        client.writable(false);
        client.subscribe("#", qos);

        publisher.publish("a", "new", qos, true);
        for (int i = 0; i < 3_000; i++) {
            publisher.publish("other/" + i, "", qos, true);
            pass(10);
        }
        publisher.publish("b", "new", qos, true);
        pass(50);
        client.writable(true);
        pass(50);

        assertThat(client.all(Got.class))
                .filteredOn(got -> !got.payload().isEmpty())
                .extracting(got -> got.topic() + got.payload())
                .containsExactly("anew", "bnew");
    }

    @Test
    void anOlderRetainedValueDoesNotFollowANewerOneThatWaitsInThePersistentSessionsQueue() {
        retain("a", "old", QoS.AT_LEAST_ONCE);
        TestClient client = node.client();
        client.receiveMaximum = 1;
        client.acknowledges = false;
        client.connect("c", true, 600);
        client.subscribe("busy", QoS.AT_LEAST_ONCE);
        TestCluster.TestNode other = cluster.start(2, 1);
        TestClient elsewhere = other.client().connect("e", true, 0);
        for (int i = 0; i < 300; i++) { // more than is handed to a connection ahead of its acknowledgements
            elsewhere.publish("busy", "", QoS.AT_LEAST_ONCE);
        }
        pass(50);
        cluster.buckets.script =
                submission -> submission.has(MaintenanceCommand.FindRetained.class) ? Fault.ANSWER_HELD : Fault.NONE;
        client.packet(new Subscribe(
                9, Properties.EMPTY, List.of(new SubscriptionRequest("a", QoS.AT_LEAST_ONCE, false, true, 0))));
        pass(50);
        cluster.buckets.script = submission -> Fault.NONE;
        elsewhere.publish("a", "new", QoS.AT_LEAST_ONCE, true);
        pass(50);
        cluster.buckets.release();
        pass(50);

        client.acknowledges = true;
        client.packet(new PubAck(client.all(Got.class).get(0).packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        pass(10_000);

        assertThat(client.all(Got.class))
                .filteredOn(got -> got.topic().equals("a"))
                .extracting(Got::payload)
                .containsExactly("new");
    }

    @Test
    void anOlderRetainedValueDoesNotFollowANewerLiveOne() {
        retain("a", "old", QoS.AT_LEAST_ONCE);
        TestClient client = node.client().connect("c", true, 0);
        TestClient publisher = node.client().connect("p", true, 0);
        cluster.buckets.script =
                submission -> submission.has(MaintenanceCommand.FindRetained.class) ? Fault.ANSWER_HELD : Fault.NONE;
        client.packet(new Subscribe(
                1, Properties.EMPTY, List.of(new SubscriptionRequest("a", QoS.AT_LEAST_ONCE, false, true, 0))));
        pass(50);
        cluster.buckets.script = submission -> Fault.NONE;
        // The lane of the topic is busy with the read; the value is published by a node whose lane is not.
        TestCluster.TestNode other = cluster.start(2, 1);
        TestClient elsewhere = other.client().connect("e", true, 0);
        elsewhere.publish("a", "new", QoS.AT_LEAST_ONCE, true);
        pass(50);
        cluster.buckets.release();
        pass(50);

        assertThat(client.payloads()).containsExactly("new");
        assertThat(publisher.closed).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisplayName("[routes active before SUBACK] SUBACK comes when the routes of bucket and shard are known everywhere")
    void subAckWaitsForTheRoutes(boolean bucketsAreSlow) {
        cluster.partitionsLiveAfterMicros = bucketsAreSlow ? 700_000 : 100;
        cluster.shardsLiveAfterMicros = bucketsAreSlow ? 100 : 700_000;
        TestClient persistentOne = node.client().connect("s", true, 60);
        persistentOne.subscribe("a", QoS.AT_LEAST_ONCE);
        TestClient transientOne = node.client().connect("t", true, 0);
        transientOne.subscribe("a", QoS.AT_LEAST_ONCE);
        pass(600);
        assertThat(persistentOne.subAck()).isNull();
        assertThat(transientOne.subAck() == null).isEqualTo(!bucketsAreSlow);

        pass(500);

        assertThat(persistentOne.subAck()).isNotNull();
        assertThat(transientOne.subAck()).isNotNull();
    }

    @Test
    @DisplayName(
            "[MQTT-3.8.4-5] [MQTT-3.10.4-6] several filters in one packet are like several packets, with one answer")
    void severalFiltersHaveOneAnswer() {
        retain("a", "v", QoS.AT_LEAST_ONCE);
        retain("b", "w", QoS.AT_LEAST_ONCE);
        for (long expirySeconds : new long[] {0, 60}) {
            TestClient client = node.client().connect("c" + expirySeconds, true, expirySeconds);

            client.packet(new Subscribe(
                    1,
                    Properties.EMPTY,
                    List.of(
                            new SubscriptionRequest("a", QoS.AT_MOST_ONCE, false, false, 0),
                            new SubscriptionRequest("b", QoS.AT_LEAST_ONCE, false, false, 0),
                            new SubscriptionRequest("a", QoS.EXACTLY_ONCE, false, false, 2))));
            pass(20);
            client.packet(new Unsubscribe(2, Properties.EMPTY, List.of("a", "b", "c")));
            pass(20);

            assertThat(client.all(SubAck.class))
                    .containsExactly(new SubAck(
                            1,
                            Properties.EMPTY,
                            List.of(ReasonCode.SUCCESS, ReasonCode.GRANTED_QOS_1, ReasonCode.GRANTED_QOS_2)));
            assertThat(client.payloads()).containsExactlyInAnyOrder("v", "w");
            assertThat(client.all(UnsubAck.class))
                    .containsExactly(new UnsubAck(
                            2,
                            Properties.EMPTY,
                            List.of(ReasonCode.SUCCESS, ReasonCode.SUCCESS, ReasonCode.NO_SUBSCRIPTION_EXISTED)));
        }
    }

    @Test
    @DisplayName("[MQTT-3.10.4-3] what was being delivered when UNSUBSCRIBE came is completed")
    void handshakesGoOnAfterUnsubscribe() {
        for (long expirySeconds : new long[] {0, 60}) {
            TestClient client = node.client().connect("c" + expirySeconds, true, expirySeconds);
            client.acknowledges = false;
            client.subscribe("x", QoS.EXACTLY_ONCE);
            TestClient publisher = node.client().connect("p" + expirySeconds, true, 0);
            publisher.publish("x", "1", QoS.EXACTLY_ONCE);
            pass(20);
            int packetId = client.all(Got.class).get(0).packetId();

            client.unsubscribe("x");
            client.packet(new PubRec(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
            pass(20);

            assertThat(client.all(PubRel.class))
                    .containsExactly(new PubRel(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
            client.packet(new PubComp(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
            pass(20);
            assertThat(client.closed).isFalse();
        }
    }

    @Test
    @DisplayName("[MQTT-3.10.4-2]")
    void nothingComesAfterUnsubAck() {
        TestClient publisher = node.client().connect("publisher", true, 0);
        for (long expirySeconds : new long[] {0, 60}) {
            TestClient client = node.client().connect("c" + expirySeconds, true, expirySeconds);
            client.subscribe("a", QoS.AT_LEAST_ONCE);
            client.unsubscribe("a");
            assertThat(client.unsubAck()).isNotNull();

            publisher.publish("a", "1", QoS.AT_LEAST_ONCE);
            publisher.publish("a", "2", QoS.AT_MOST_ONCE);
            pass(50);

            assertThat(client.payloads()).isEmpty();
        }
    }
}
