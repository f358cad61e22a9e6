package io.covey.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.share.Shortage;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueuedQos0Test {
    private static final NodeSettings QUEUEING = NodeSettings.SINGLE.with(
            SessionSettings.DEFAULT.with(new SessionSettings.Extensions(true, false, DelayedSettings.DEFAULT)));

    private TestCluster cluster = new TestCluster().with(QUEUEING);

    private static TestClient resume(TestCluster.TestNode node, String clientId) {
        return node.client().connect(clientId, false, 3_600);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 1", "1, 0"})
    void anOfflineSessionGetsThemInOrderAtQos0(int published, int granted) { // [MQTT-3.8.4-8]
        TestCluster.TestNode first = cluster.start(1, 2);
        TestCluster.TestNode second = cluster.start(2, 2);
        TestClient publisher = first.client().connect("p", true, 0);
        TestClient before = resume(second, "s");
        before.subscribe("t/#", QoS.of(granted));
        publisher.publish("t/a", "online", QoS.of(published));
        cluster.time.pass(100);
        before.disconnect();
        publisher.publish("t/a", "1", QoS.of(published));
        publisher.publish("t/b", "2", QoS.of(published));
        cluster.time.pass(100);

        TestClient after = resume(first, "s");
        cluster.time.pass(100);
        after.disconnect();

        assertThat(before.payloads()).containsExactly("online");
        assertThat(after.payloads()).containsExactly("1", "2");
        assertThat(after.deliveries).allMatch(each -> each.qos() == QoS.AT_MOST_ONCE);
        assertThat(resume(second, "s").payloads()).isEmpty();
    }

    @Test
    void transientSessionsAndSystemTopicsStayDirect() {
        TestCluster.TestNode node = cluster.start(1, 1);
        TestClient kept = resume(node, "kept");
        TestClient passing = node.client().connect("passing", true, 0);
        kept.subscribe("$SYS/#", QoS.AT_MOST_ONCE);
        kept.subscribe("t", QoS.AT_MOST_ONCE);
        passing.subscribe("t", QoS.AT_MOST_ONCE);

        passing.publish("t", "m", QoS.AT_MOST_ONCE);
        cluster.time.pass(100);
        node.node.publishSystemTopics(List.of(new Message(
                "$SYS/broker/uptime", new byte[] {'1'}, QoS.AT_MOST_ONCE, true, Properties.EMPTY, 0, Message.NEVER)));
        cluster.time.pass(100);

        assertThat(passing.payloads()).containsExactly("m");
        assertThat(kept.payloads()).containsExactly("m", "1");
    }

    @Test
    void aFullQueueDoesNotCostOtherSessionsTheMessage() {
        cluster = new TestCluster(new BucketLimits(2, 1 << 20, 1 << 20, 128).withQueueOverflow(QueueOverflow.REFUSE))
                .with(QUEUEING);
        TestCluster.TestNode node = cluster.start(1, 1);
        for (int i = 0; i < 30; i++) { // in every partition
            TestClient offline = resume(node, "offline" + i);
            offline.subscribe("t", QoS.AT_MOST_ONCE);
            offline.disconnect();
        }
        TestClient online = resume(node, "online");
        online.subscribe("t", QoS.AT_MOST_ONCE);

        for (int i = 0; i < 4; i++) {
            online.publish("t", "m" + i, QoS.AT_MOST_ONCE);
            cluster.time.pass(100);
        }

        assertThat(online.payloads()).containsExactly("m0", "m1", "m2", "m3");
        assertThat(resume(node, "offline0").payloads()).containsExactly("m0", "m1");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void noneArrivesTwiceWhileNodesDieAndTheClientMoves(long seed) { // [MQTT-4.3.1-1]
        Random random = new Random(seed);
        TestClient publisher = cluster.start(1, 1).client().connect("p", true, 0);
        long incarnation = 2;
        TestCluster.TestNode node = cluster.start(incarnation, 2);
        List<TestClient> connections = new ArrayList<>(List.of(resume(node, "s")));
        connections.get(0).subscribe("t", QoS.AT_MOST_ONCE);
        for (int i = 0; i < 500; i++) {
            publisher.publish("t", Integer.toString(i), QoS.AT_MOST_ONCE);
            cluster.time.pass(random.nextInt(3));
            int fault = random.nextInt(60);
            if (fault == 0) {
                cluster.kill(node);
                node = cluster.start(++incarnation, 2);
            }
            if (fault < 3) {
                connections.add(resume(node, "s"));
            }
        }
        cluster.time.pass(500);

        assertThat(connections.stream()
                        .flatMap(each -> each.payloads().stream())
                        .map(Integer::valueOf)
                        .toList())
                .isSorted()
                .doesNotHaveDuplicates()
                .hasSizeGreaterThan(400);
    }

    @Test
    void aMessageSkipsOnlyTheQueueAboveItsFairShare() {
        TestCluster.TestNode node = cluster.start(1, 1);
        TestClient abandoned = node.client().connect("abandoned", true, 3_600);
        abandoned.subscribe("large", QoS.AT_LEAST_ONCE);
        TestClient live = node.client().connect("live", true, 0);
        live.subscribe("large", QoS.AT_MOST_ONCE);
        cluster.time.pass(50);
        abandoned.disconnect();
        BitSet all = new BitSet();
        all.set(0, TestCluster.PARTITIONS);
        node.node.shortages(List.of(
                new Shortage("limit", all, Collections.nCopies(3, new Shortage.Share(0, Map.of())))));
        cluster.time.pass(50);

        node.client().connect("sensor", true, 0).publish("large", "value", QoS.AT_MOST_ONCE, true);
        cluster.time.pass(50);
        TestClient resumed = node.client().connect("abandoned", false, 3_600);
        TestClient late = node.client().connect("late", true, 0);
        late.subscribe("large", QoS.AT_MOST_ONCE);
        cluster.time.pass(50);

        assertThat(live.payloads()).containsExactly("value");
        assertThat(late.payloads()).containsExactly("value");
        assertThat(resumed.payloads()).isEmpty();
    }
}
