package io.covey.broker.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.SubAck;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** [MQTT-3.3.1-9] A persistent session that disconnects early gets the rest of its retained messages when it resumes. */
@NullMarked
class RetainedCursorTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 1);
    private final TestClient publisher = node.client().connect("publisher", true, 0);

    private List<String> retain(int count) {
        List<String> payloads = IntStream.range(0, count).mapToObj(i -> "v" + i).toList();
        for (int i = 0; i < count; i++) {
            publisher.publish("state/" + i, payloads.get(i), QoS.AT_LEAST_ONCE, true);
            cluster.time.pass(i % 100 == 0 ? 5 : 0);
        }
        cluster.time.pass(100);
        return payloads;
    }

    private void disconnectBeforeSubAck() {
        TestClient reader = node.client().connect("reader", true, 600);
        cluster.buckets.inject(MaintenanceCommand.FindRetained.class, Fault.ANSWER_HELD);
        reader.subscribe("state/#", QoS.AT_LEAST_ONCE);
        reader.breakConnection();
        assertThat(reader.subAck()).isNull();
        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.release();
        cluster.time.pass(100);
    }

    private static TestClient resume(TestCluster cluster, TestCluster.TestNode node) {
        TestClient reader = node.client().connect("reader", false, 600);
        cluster.time.pass(2_000);
        return reader;
    }

    private void assertNoCursors() {

        cluster.buckets.submissions.clear();
        assertThat(resume(cluster, node).payloads()).isEmpty();
        assertThat(cluster.buckets.commands(MaintenanceCommand.FindRetained.class))
                .isEmpty();
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aDisconnectBeforeSubAckLosesNone() {
        List<String> all = retain(50);
        disconnectBeforeSubAck();

        TestClient reader = resume(cluster, node);

        assertThat(reader.payloads()).containsExactlyInAnyOrderElementsOf(all);
        assertThat(reader.all(TestClient.Got.class)).allMatch(TestClient.Got::retain);
        assertThat(reader.all(SubAck.class)).isEmpty();
        assertNoCursors();
    }

    @Test
    void aLargeDeliveryContinuesOnOtherNodesWithoutDuplicates() {
        List<String> all = retain(3_000);
        cluster.buckets.limits = BucketLimits.DEFAULT.withQueues(400, 1 << 20, QueueOverflow.DROP_NEWEST);
        cluster.with(NodeSettings.SINGLE.with(new NodeSettings.QueueSettings(400, 1 << 20)));
        List<String> received = new ArrayList<>();
        for (int visit = 0; visit < 4; visit++) {
            TestCluster.TestNode visited = cluster.start(2 + visit, 1);
            TestClient reader = visited.client();
            reader.acknowledges = false;
            reader.receiveMaximum = 10;
            reader.connect("reader", false, 600);
            if (visit == 0) {
                reader.subscribe("state/#", QoS.AT_LEAST_ONCE);
            }
            for (int i = 0; i < 300; i++) {
                TestClient.Got got = reader.all(TestClient.Got.class).get(i);
                received.add(got.payload());
                reader.packet(new PubAck(got.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
                cluster.time.pass(20);
            }
            cluster.time.pass(500); // a lost PUBACK would cause a legitimate duplicate
            cluster.kill(visited);
            cluster.time.pass(20);
        }

        TestClient last = resume(cluster, cluster.start(9, 1));
        cluster.time.pass(10_000);
        received.addAll(last.payloads());

        assertThat(received).hasSameSizeAs(all).hasSameElementsAs(all);
        assertNoCursors();
    }

    @Test
    void aValueThatWasQueuedLiveIsNotRepeated() {
        retain(2);
        disconnectBeforeSubAck();
        cluster.time.pass(30_000);
        publisher.publish("state/1", "newer", QoS.AT_LEAST_ONCE, true);
        cluster.time.pass(100);

        assertThat(resume(cluster, node).payloads()).containsExactly("newer", "v0");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRepeatedSubscribeGetsThemOnce(int retainHandling) {
        List<String> all = retain(50);
        disconnectBeforeSubAck();
        cluster.partitionsLiveAfterMicros = 100_000;

        TestClient reader = node.client().connect("reader", false, 600);
        reader.subscribe("state/#", QoS.AT_LEAST_ONCE, retainHandling);
        cluster.time.pass(2_000);

        assertThat(reader.payloads()).containsExactlyInAnyOrderElementsOf(all);
        assertNoCursors();
    }

    @Test
    void anUnsubscribeEndsTheDelivery() {
        retain(50);
        disconnectBeforeSubAck();
        cluster.partitionsLiveAfterMicros = 100_000;

        TestClient reader = node.client().connect("reader", false, 600);
        reader.unsubscribe("state/#");
        cluster.time.pass(2_000);

        assertThat(reader.payloads()).isEmpty();
        assertNoCursors();
    }

    @Test
    void aNewSessionInheritsNoCursor() {
        retain(50);
        disconnectBeforeSubAck();

        node.client().connect("reader", true, 600).subscribe("state/#", QoS.AT_LEAST_ONCE, 2);

        assertNoCursors();
    }

    @ParameterizedTest
    @ValueSource(ints = {TestCluster.PARTITIONS, 11})
    void aCursorSurvivesARestore(int partitions) {
        List<String> all = retain(50);
        disconnectBeforeSubAck();

        TestCluster restored = cluster.restoredTo(partitions);

        assertThat(resume(restored, restored.nodes.values().iterator().next()).payloads())
                .containsExactlyInAnyOrderElementsOf(all);
    }
}
