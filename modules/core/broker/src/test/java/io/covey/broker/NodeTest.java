package io.covey.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.NodeSettings;
import io.covey.control.MembershipView;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubComp;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** From CONNECT to PUBACK through one node, with real shards and real buckets. */
class NodeTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);

    private void pass(long millis) {
        cluster.time.pass(millis);
    }

    @Test
    void aTransientSubscriberReceivesWhatIsPublished() {
        TestClient subscriber = node.client().connect("s", true, 0);
        subscriber.subscribe("a/+", QoS.AT_LEAST_ONCE);
        TestClient publisher = node.client().connect("p", true, 0);

        int first = publisher.publish("a/b", "1", QoS.AT_LEAST_ONCE);
        publisher.publish("a/b", "2", QoS.AT_MOST_ONCE);
        pass(20);

        assertThat(Objects.requireNonNull(subscriber.subAck()).reasons()).containsExactly(ReasonCode.GRANTED_QOS_1);
        assertThat(subscriber.payloads()).containsExactly("1", "2");
        assertThat(publisher.pubAcks()).containsExactly(first);
    }

    @Test
    void aPersistentSubscriberReceivesThroughItsBucket() {
        TestClient subscriber = node.client().connect("s", true, 60);
        subscriber.subscribe("a/+", QoS.EXACTLY_ONCE);
        TestClient publisher = node.client().connect("p", true, 60);

        publisher.publish("a/b", "0", QoS.AT_MOST_ONCE);
        publisher.publish("a/b", "1", QoS.AT_LEAST_ONCE);
        publisher.publish("a/b", "2", QoS.EXACTLY_ONCE);
        pass(100);

        assertThat(subscriber.payloads()).containsExactly("0", "1", "2");
        assertThat(publisher.got).hasSize(4); // CONNACK, PUBACK, PUBREC, PUBCOMP
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aNodeByItselfServesWithItsRealControl() {
        TestCluster alone = new TestCluster().withRealControls();
        TestCluster.TestNode only = alone.start(1, 2);
        alone.time.pass(100);
        exchange(alone, only, only);
    }

    /** Ticks wait for batches to ride with; spread over the period, there is always one that waits. */
    @Test
    void aStopDoesNotWaitForTicks() {
        NodeSettings patient = NodeSettings.SINGLE.withLingering(500, 200_000);
        TestCluster alone = new TestCluster().withRealControls().with(patient);
        TestCluster.TestNode only = alone.start(1, 2);
        only.node.ownedPartitions(new int[] {0, 1, 2, 3, 4, 5, 6});
        alone.time.pass(2_000);
        boolean[] stopped = {false};

        only.node.stop(() -> stopped[0] = true);
        alone.time.pass(1_000);

        assertThat(stopped[0]).isTrue();
    }

    @Test
    void aCrowdIsSentAwayInTheTimeThatIsSaidAlsoByABusyLoop() {
        List<TestClient> crowd = connectIdleClients(1_000, 0);
        boolean[] gone = {false};
        cluster.time.lateMicros = 15_000;

        node.node.disconnect(DisconnectPace.within(500, 500), () -> {}, () -> gone[0] = true);
        pass(250);
        assertThat(crowd).filteredOn(client -> client.closed).hasSizeBetween(400, 600);
        pass(300);

        assertThat(crowd).allMatch(client -> client.closed);
        pass(100);
        assertThat(gone[0]).isTrue();
    }

    /** Whoever is still connected is served, and whoever was sent away waits for a busy node. */
    @Test
    void noMoreClientsAreSentAwayThanBusyNodesKeepUpWith() {
        List<TestClient> crowd = connectIdleClients(100, 60);
        pass(100);
        cluster.buckets.script = submission -> TestBuckets.Fault.ANSWER_HELD;

        node.node.disconnect(DisconnectPace.within(10_000, 0), () -> {}, () -> {});
        pass(1_000);
        assertThat(crowd).filteredOn(client -> client.closed).hasSize(10);

        cluster.buckets.script = submission -> TestBuckets.Fault.NONE;
        cluster.buckets.release();
        pass(1_000);
        assertThat(crowd).allMatch(client -> client.closed);
    }

    @Test
    void disconnectsStartSlowlyAndSpeedUp() {
        List<TestClient> clients = connectIdleClients(3_000, 0);
        pass(100);

        node.node.disconnect(DisconnectPace.within(60_000, 5_000), () -> {}, () -> {});
        pass(1_000);
        assertThat(clients).filteredOn(client -> client.closed).hasSizeBetween(100, 400);

        pass(5_000);
        assertThat(clients).allMatch(client -> client.closed);
    }

    @Test
    void aSlowStartDoesNotDelayAFewClients() {
        List<TestClient> clients = connectIdleClients(10, 0);
        pass(100);

        node.node.disconnect(DisconnectPace.within(60_000, 5_000), () -> {}, () -> {});
        pass(5);

        assertThat(clients).allMatch(client -> client.closed);
    }

    @Test
    void anEvenPaceDoesNotRunAheadAlthoughTheBucketsKeepUp() {
        List<TestClient> clients = connectIdleClients(400, 60);
        pass(100);

        node.node.disconnect(DisconnectPace.evenlyOver(20_000), () -> {}, () -> {});

        for (int second = 1; second <= 20; second++) {
            pass(1_000);
            assertThat(clients).filteredOn(client -> client.closed).hasSizeBetween(20 * second - 2, 20 * second);
        }
    }

    @Test
    void aFasterPaceOvertakesTheFirst() {
        List<TestClient> clients = connectIdleClients(400, 60);
        boolean[] gone = {false};
        node.node.disconnect(DisconnectPace.evenlyOver(20_000), () -> {}, () -> {});
        pass(1_000);

        node.node.disconnect(DisconnectPace.within(500, 0), () -> {}, () -> gone[0] = true);
        pass(1_000);

        assertThat(clients).allMatch(client -> client.closed);
        assertThat(gone[0]).isTrue();
    }

    @Test
    void closeReportsAreAwaitedWhileTheyMakeProgress() {
        connectIdleClients(100, 60);
        pass(100);
        cluster.buckets.script = submission -> TestBuckets.Fault.ANSWER_HELD;
        int[] progress = {0};
        boolean[] gone = {false};
        node.node.disconnect(DisconnectPace.evenlyOver(1_000), () -> progress[0]++, () -> gone[0] = true);
        pass(4_000);
        int stalled = progress[0];

        cluster.buckets.release(); // confirms the first batch of each lane
        pass(4_000);
        assertThat(progress[0]).isGreaterThan(stalled);
        assertThat(gone[0]).isFalse();

        pass(1_500);
        assertThat(gone[0]).as("after 5 s without progress").isTrue();
    }

    private List<TestClient> connectIdleClients(int count, int expirySeconds) {
        List<TestClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(node.client().connect("c" + i, true, expirySeconds));
        }
        return clients;
    }

    @Test
    void nodesServeTogetherWithTheirRealControls() {
        TestCluster three = three(2, 100);
        three.time.pass(12_000);
        exchange(three, node(three, 1), node(three, 3));
    }

    /** An isolated node removes the others one by one, so its first view still has as many members as a quorum. */
    @Test
    void acknowledgementsWaitUntilAQuorumHasConfirmedADeparture() { // [no silent gap]
        TestCluster three = three(2, 100);
        three.time.pass(12_000);
        node(three, 3).client().connect("s", true, 0).subscribe("a", QoS.AT_LEAST_ONCE);
        TestClient publisher = node(three, 1).client().connect("p", true, 0);
        three.time.pass(100);

        three.lost = message -> true;
        int before = publisher.publish("a", "before", QoS.AT_LEAST_ONCE);
        three.time.pass(100);
        node(three, 1).node.members(new MembershipView(100, List.of(1L, 2L), List.of()));
        three.time.pass(100);
        int after = publisher.publish("a", "after", QoS.AT_LEAST_ONCE);
        three.time.pass(1_000);
        assertThat(publisher.pubAcks()).isEmpty();

        three.lost = message -> false;
        three.remove(node(three, 3));
        three.time.pass(1_000);
        assertThat(publisher.pubAcks()).containsExactly(before, after);
    }

    /** The lease of a node that has ended in order would be valid for seconds; it has said that it makes no use of it. */
    @Test
    void aSubAckDoesNotWaitForTheLeaseOfANodeThatHasEndedInOrder() {
        TestCluster three = three(2, 100);
        three.time.pass(12_000);
        TestCluster.TestNode third = node(three, 3);
        boolean[] stopped = {false};
        third.node.stop(() -> stopped[0] = true);
        three.time.pass(500);
        assertThat(stopped[0]).isTrue();

        TestClient subscriber = node(three, 1).client().connect("s", true, 60);
        subscriber.subscribe("a/+", QoS.AT_LEAST_ONCE);
        three.time.pass(500);

        assertThat(subscriber.subAck()).as("SUBACK").isNotNull();
    }

    /** Its lease would run out later, and its end would be taken for that of the next incarnation. */
    @Test
    void anIncarnationThatIsOverAsksForTheNextOnce() {
        TestCluster three = three(2, 100);
        three.time.pass(12_000);
        TestCluster.TestNode first = node(three, 1);
        TestClient client = first.client().connect("s", true, 60);

        first.node.endIncarnation("joined again");
        three.time.pass(20_000);

        assertThat(first.restarts).containsExactly("joined again");
        assertThat(Objects.requireNonNull(client.disconnected()).reason()).isEqualTo(ReasonCode.SERVER_BUSY);
    }

    /** Nodes that are busy answer late: a second from a request to its answer is no reason to wait for ever. */
    @Test
    void aSubAckComesHoweverSlowlyTheNodesAnswer() {
        TestCluster three = three(1, 500_000);
        three.time.pass(20_000);

        TestClient subscriber = node(three, 1).client().connect("s", true, 60);
        subscriber.subscribe("a/+", QoS.AT_LEAST_ONCE);
        three.time.pass(5_000);

        assertThat(subscriber.got).as("got").hasSize(2);
        assertThat(subscriber.subAck()).as("SUBACK").isNotNull();
    }

    /** Three nodes that are just starting, with their real cores. */
    private static TestCluster three(int shardsOfFirst, long linkMicros) {
        TestCluster three = new TestCluster().withRealControls().with(NodeSettings.clustered(3, 2));
        three.linkMicros = linkMicros;
        three.start(1, shardsOfFirst);
        three.start(2, 1);
        three.start(3, 1);
        return three;
    }

    private static TestCluster.TestNode node(TestCluster cluster, long incarnation) {
        return Objects.requireNonNull(cluster.nodes.get(incarnation));
    }

    private static void exchange(TestCluster cluster, TestCluster.TestNode from, TestCluster.TestNode to) {
        TestClient persistentOne = to.client().connect("s", true, 60);
        persistentOne.subscribe("a/+", QoS.AT_LEAST_ONCE);
        TestClient transientOne = to.client().connect("t", true, 0);
        transientOne.subscribe("a/#", QoS.EXACTLY_ONCE);
        TestClient publisher = from.client().connect("p", true, 60);
        cluster.time.pass(100);

        publisher.publish("a/b", "1", QoS.AT_LEAST_ONCE);
        publisher.publish("a/b", "2", QoS.EXACTLY_ONCE);
        publisher.publish("a/b", "3", QoS.AT_MOST_ONCE);
        cluster.time.pass(500);

        assertThat(transientOne.payloads()).containsExactly("1", "2", "3");
        assertThat(persistentOne.payloads()).containsExactlyInAnyOrder("1", "2", "3");
        assertThat(publisher.pubAcks()).hasSize(1);
        assertThat(publisher.all(PubComp.class)).hasSize(1);
    }
}
