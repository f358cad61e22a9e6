package io.covey.broker.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.Partitions;
import io.covey.protocol.QoS;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A wildcard below a device's own prefix reads only the partitions that may have its retained messages. */
class RetainedLocatorTest {
    private static final int DEVICES = 300;

    private final TestCluster cluster = new TestCluster();
    private int clients;

    private TestCluster.TestNode startWithFleet() {
        TestCluster.TestNode node = cluster.start(1, 2);
        TestClient publisher = node.client().connect("publisher", true, 0);
        for (int i = 0; i < DEVICES; i++) {
            publisher.publish("device/" + i + "/status", "status " + i, QoS.AT_LEAST_ONCE, true);
        }
        cluster.time.pass(1_000);
        assertThat(subscribe(node, "device/0/#").payloads()).containsExactly("status 0");
        cluster.time.pass(100);
        cluster.buckets.submissions.clear();
        return node;
    }

    private TestClient subscribe(TestCluster.TestNode node, String filter) {
        TestClient client = node.client(1).connect("c" + clients++, true, 0);
        client.subscribe(filter, QoS.AT_LEAST_ONCE);
        cluster.time.pass(50);
        return client;
    }

    private int reads() {
        return cluster.buckets.commands(MaintenanceCommand.FindRetained.class).size();
    }

    @Test
    void aDevicesSubtreeCostsOneReadAndAnEmptyOneNone() {
        TestCluster.TestNode node = startWithFleet();

        assertThat(subscribe(node, "device/7/command/#").subAck()).isNotNull();
        assertThat(reads()).isZero();
        assertThat(subscribe(node, "device/7/#").payloads()).containsExactly("status 7");
        assertThat(reads()).isEqualTo(1);
        assertThat(subscribe(node, "device/+/status").payloads()).hasSize(DEVICES);
        assertThat(cluster.buckets.commands(MaintenanceCommand.IndexRetained.class))
                .isEmpty();
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void anExactFilterIsReadOnlyIfItHasAKnownShape() {
        TestCluster.TestNode node = startWithFleet();

        assertThat(subscribe(node, "device/7/config").subAck()).isNotNull();
        assertThat(reads()).isZero();
        assertThat(subscribe(node, "device/7/status").payloads()).containsExactly("status 7");
        assertThat(reads()).isEqualTo(1);
    }

    @Test
    void anUnavailablePartitionDoesNotDelayOtherDevices() {
        TestCluster.TestNode node = startWithFleet();
        TestClient device = node.client().connect("device", true, 0);
        int own = Partitions.ofTopic("device/7/status", TestCluster.PARTITIONS);
        cluster.buckets.script = batch -> batch.partition() == own ? TestBuckets.Fault.NONE : TestBuckets.Fault.REFUSED;

        device.subscribe("device/7/#", QoS.AT_LEAST_ONCE);

        assertThat(device.payloads()).containsExactly("status 7");
    }

    @Test
    void aTopicOfANewShapeIsAcknowledgedOnlyWhenAllNodesKnowTheShape() {
        TestCluster.TestNode node = startWithFleet();
        TestClient first = node.client(0).connect("first", true, 0);
        TestClient second = node.client(1).connect("second", true, 0);
        cluster.partitionsLiveAfterMicros = 500_000;

        first.publish("device/7/config", "1", QoS.AT_LEAST_ONCE, true);
        cluster.time.pass(50);
        second.publish("device/7/config", "2", QoS.AT_LEAST_ONCE, true); // changes no shape itself
        cluster.time.pass(300);
        assertThat(first.pubAcks()).isEmpty();
        assertThat(second.pubAcks()).isEmpty();

        cluster.time.pass(300);
        assertThat(first.pubAcks()).hasSize(1);
        assertThat(second.pubAcks()).hasSize(1);
        assertThat(subscribe(node, "device/7/#").payloads()).containsExactlyInAnyOrder("status 7", "2");
    }

    @Test
    void aNewTopicOfAKnownShapeCostsOneCommand() {
        TestCluster.TestNode node = startWithFleet();
        TestClient publisher = node.client().connect("other", true, 0);
        IntConsumer publish = i -> publisher.publish("device/" + i + "/status", "v", QoS.AT_LEAST_ONCE, true);
        IntStream.range(0, DEVICES).forEach(publish);
        cluster.time.pass(1_000);
        cluster.buckets.submissions.clear();
        cluster.partitionsLiveAfterMicros = 500_000;

        publish.accept(DEVICES);
        cluster.time.pass(10);

        assertThat(publisher.pubAcks()).hasSize(DEVICES + 1);
        assertThat(cluster.buckets.commands(Command.class)).hasSize(1);
    }

    @Test
    void messagesAreFoundAfterARestoreToAnyPartitionCount() {
        startWithFleet();
        for (int partitions : new int[] {TestCluster.PARTITIONS, 3}) {
            TestCluster restored = cluster.restoredTo(partitions);
            for (int i = 0; i < 10; i++) {
                TestClient device =
                        restored.nodes.values().iterator().next().client().connect("d" + i, true, 0);
                device.subscribe("device/" + i + "/#", QoS.AT_LEAST_ONCE);
                restored.time.pass(50);
                assertThat(device.payloads()).containsExactly("status " + i);
            }
        }
    }
}
