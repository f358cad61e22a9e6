package io.covey.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.model.Partitions;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Connect;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node with more wills than fit in a batch's result fails. */
class WillBacklogTest {
    private final TestCluster cluster = new TestCluster().withRealControls().with(NodeSettings.clustered(3, 2));

    /** Kills a node with these wills, and returns a subscriber to them. */
    private TestClient killWith(int wills, int bytes, boolean lostByItsReporter) {
        TestCluster.TestNode owner = cluster.start(1, 1);
        TestCluster.TestNode other = cluster.start(2, 1);
        TestCluster.TestNode dying = cluster.start(3, 1);
        owner.node.ownedPartitions(IntStream.range(0, TestCluster.PARTITIONS).toArray());
        cluster.time.pass(6_000);
        TestClient watcher = other.client().connect("watcher", true, 0);
        watcher.subscribe("will/#", QoS.AT_LEAST_ONCE);
        byte[] payload = new byte[bytes];
        IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "c" + i)
                .filter(id -> Partitions.ofClient(id, TestCluster.PARTITIONS) == 0)
                .limit(wills)
                .forEach(id -> dying.client()
                        .connect(
                                id,
                                true,
                                0,
                                new Connect.Will("will/" + id, payload, QoS.AT_LEAST_ONCE, false, Properties.EMPTY)));
        cluster.time.pass(100);
        if (lostByItsReporter) {
            cluster.buckets.declareDeparted(0, dying.incarnation);
        }
        cluster.remove(dying);
        cluster.nodes.values().forEach(each -> each.node.processExited(dying.incarnation));
        return watcher;
    }

    private static void assertEachOnce(TestClient watcher, int wills) {
        assertThat(watcher.all(TestClient.Got.class).stream().map(TestClient.Got::topic))
                .hasSize(wills)
                .doesNotHaveDuplicates();
    }

    @Test
    void largeWillsArePublishedWithoutAGracePeriod() {
        TestClient watcher = killWith(600, 32 << 10, false);
        cluster.time.pass(1_500);
        assertEachOnce(watcher, 600);

        cluster.time.pass(5_000);
        assertEachOnce(watcher, 600);
        assertThat(cluster.buckets.figures(0).outbox()).isZero();
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void willsThatTheirPublisherHasLostFollowTogetherAfterTheGracePeriod() {
        TestClient watcher = killWith(2_000, 1_000, true);
        cluster.time.pass(1_500);
        assertEachOnce(watcher, 0);

        cluster.time.pass(2_000);
        assertEachOnce(watcher, 2_000);
    }
}
