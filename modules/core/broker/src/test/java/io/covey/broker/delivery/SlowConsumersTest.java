package io.covey.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.memory.NodeAccount;
import io.covey.broker.memory.StoredMemory;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantQuotas;
import io.covey.broker.tenant.TenantResource;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.QueueOverflow;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.topic.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A connected transient subscriber gets every acknowledged message, or is disconnected [no silent gap]. */
@NullMarked
class SlowConsumersTest {
    private static final QoS QOS = QoS.AT_LEAST_ONCE;
    private static final int LIMIT = 10;

    private final TestCluster cluster = new TestCluster();

    /** Where the publisher is connected. The subscriber is on shard 0 of node 1. */
    enum Place {
        SAME_SHARD(1, 0),
        OTHER_SHARD(1, 1),
        OTHER_NODE(2, 0);

        final long node;
        final int shard;

        Place(long node, int shard) {
            this.node = node;
            this.shard = shard;
        }
    }

    private TestCluster.TestNode start() {
        TestCluster.TestNode first = cluster.start(1, 2);
        cluster.start(2, 2);
        return first;
    }

    private TestCluster.TestNode startWithLimit(QueueOverflow overflow) {
        cluster.with(NodeSettings.SINGLE.with(
                SessionSettings.DEFAULT.with(new SessionSettings.QueueSettings(LIMIT, 1 << 20, 1 << 20, overflow))));
        return start();
    }

    private TestClient stalled(TestCluster.TestNode node) {
        TestClient client = node.client(0);
        client.receiveMaximum = 1;
        client.acknowledges = false;
        client.connect("slow", true, 0).subscribe("t/#", QOS);
        cluster.time.pass(10);
        return client;
    }

    private TestClient publisher(Place place, String clientId) {
        return Objects.requireNonNull(cluster.nodes.get(place.node))
                .client(place.shard)
                .connect(clientId, true, 0);
    }

    private void publish(TestClient publisher, int count, String padding) {
        for (int i = 0; i < count; i++) {
            publisher.publish("t/1", i + padding, QOS);
            cluster.time.pass(1);
        }
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(String::valueOf).toList();
    }

    private static void assertDisconnected(TestClient client) {
        assertThat(client.all(Disconnect.class))
                .extracting(Disconnect::reason)
                .containsExactly(ReasonCode.QUOTA_EXCEEDED);
    }

    @ParameterizedTest
    @EnumSource
    void byDefaultABurstWaitsInFreeMemory(Place place) {
        TestCluster.TestNode node = start();
        node.node.accountTo(new NodeAccount(64 << 20, Long.MAX_VALUE, StoredMemory.NONE));
        TestClient slow = stalled(node);
        TestClient publisher = publisher(place, "publisher");

        publish(publisher, 15_000, "");
        assertThat(publisher.pubAcks()).hasSize(15_000);
        slow.acknowledgeAll();
        cluster.time.pass(5_000);

        assertThat(slow.payloads()).isEqualTo(numbers(15_000));
        assertThat(slow.closed).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void aFullQueuePausesOnlyItsPublishersUntilItDrains(Place place) {
        TestClient slow = stalled(startWithLimit(QueueOverflow.REFUSE));
        TestClient publisher = publisher(place, "publisher");
        TestClient other = publisher(place, "other");

        publish(publisher, 100, "");
        other.publish("elsewhere", "x", QOS);
        cluster.time.pass(1_000);
        assertThat(publisher.pubAcks()).hasSize(LIMIT + 1);
        assertThat(other.pubAcks()).hasSize(1);

        slow.acknowledgeAll();
        cluster.time.pass(50);
        assertThat(slow.payloads()).isEqualTo(numbers(100));
        assertThat(slow.closed).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void aHungClientIsDisconnectedAfterItsBudget(Place place) { // [bounded waits]
        TestCluster.TestNode node = startWithLimit(QueueOverflow.REFUSE);
        TestClient slow = stalled(node);
        TestClient healthy = node.client(1).connect("healthy", true, 0);
        healthy.subscribe("t/#", QOS);
        TestClient publisher = publisher(place, "publisher");

        publish(publisher, 100, "");
        cluster.time.pass(SlowConsumers.BUDGET_MILLIS - 200);
        assertThat(slow.closed).isFalse();
        cluster.time.pass(300);

        assertDisconnected(slow);
        assertThat(publisher.pubAcks()).hasSize(100);
        assertThat(healthy.payloads()).isEqualTo(numbers(100));
        assertThat(node.events.disconnectCauses).singleElement().asString().contains("slow: ", "is full");
        assertThat(node.events.dropped).containsOnlyKeys(DropReason.QUEUE_FULL);
    }

    @Test
    void aClientThatHasLongBeenHungPausesNobody() { // [bounded waits]
        TestClient slow = stalled(startWithLimit(QueueOverflow.REFUSE));
        TestClient publisher = publisher(Place.OTHER_NODE, "publisher");
        publish(publisher, 1, "");
        cluster.time.pass(5_000);

        publish(publisher, 100, "");

        assertThat(publisher.pubAcks()).hasSize(101);
        assertDisconnected(slow);
    }

    @Test
    void thePausesOfManyHungClientsDoNotAddUp() { // [bounded waits]
        TestCluster.TestNode node = startWithLimit(QueueOverflow.REFUSE);
        TestClient publisher = publisher(Place.OTHER_NODE, "publisher");
        int waitedMillis = 0;

        for (int client = 1; client <= 20; client++) {
            stalled(node);
            publish(publisher, 2 * LIMIT, "");
            for (; publisher.pubAcks().size() < client * 2 * LIMIT; waitedMillis += 10) {
                cluster.time.pass(10);
            }
        }

        assertThat(waitedMillis).isBetween(SlowConsumers.BUDGET_MILLIS, SlowConsumerThrottle.BUDGET_MILLIS + 200);
    }

    @Test
    void aClientThatStaysSlowerThanItsPublisherIsDisconnected() { // [bounded waits]
        TestClient slow = stalled(startWithLimit(QueueOverflow.REFUSE));
        TestClient publisher = publisher(Place.SAME_SHARD, "publisher");

        for (int burst = 0; burst < 3; burst++) {
            assertThat(slow.closed).isFalse();
            pauseAndDrain(slow, publisher);
        }

        assertDisconnected(slow);
    }

    @Test
    void aClientRegainsItsBudgetBetweenBursts() {
        TestClient slow = stalled(startWithLimit(QueueOverflow.REFUSE));
        TestClient publisher = publisher(Place.SAME_SHARD, "publisher");

        for (int burst = 0; burst < 5; burst++) {
            pauseAndDrain(slow, publisher);
            cluster.time.pass(30_000);
        }

        assertThat(slow.closed).isFalse();
        assertThat(slow.payloads()).hasSize(5 * (LIMIT + 2));
    }

    private void pauseAndDrain(TestClient slow, TestClient publisher) {
        slow.acknowledges = false;
        publish(publisher, LIMIT + 2, "");
        cluster.time.pass(900);
        slow.acknowledgeAll();
        cluster.time.pass(10);
    }

    @Test
    void aClientThatFillsTheFreeMemoryPausesItsPublishersBeforeItIsDisconnected() {
        TestCluster.TestNode node = start();
        node.node.accountTo(new NodeAccount(4 << 20, Long.MAX_VALUE, StoredMemory.NONE));
        TestClient slow = stalled(node);
        TestClient publisher = publisher(Place.OTHER_NODE, "publisher");

        publish(publisher, 600, "x".repeat(10_000));
        assertThat(publisher.pubAcks()).hasSizeBetween(350, 400);
        assertThat(slow.closed).isFalse();
        cluster.time.pass(SlowConsumers.BUDGET_MILLIS);

        assertDisconnected(slow);
        assertThat(publisher.pubAcks()).hasSize(600);
    }

    @Test
    void aHungClientDoesNotUseUpItsTenantsQuota() {
        cluster.with((connect, peer, answer) -> answer.accept(
                AuthenticationStep.success(new IsolatedPermissions(Permissions.ALL, Namespace.of("acme")))));
        TestCluster.TestNode node = start();
        TenantQuota quota = new TenantQuota(Map.of(TenantResource.QUEUED_BYTES, 100_000L), false);
        cluster.nodes.values().forEach(each -> each.node.limitTenants(new TenantQuotas(quota, Map.of())));
        cluster.time.pass(2_000);
        TestClient slow = stalled(node);
        TestClient publisher = publisher(Place.OTHER_NODE, "publisher");

        for (int i = 0; i < 200; i++) {
            publish(publisher, 1, "x".repeat(1_000));
            cluster.time.pass(100);
        }

        assertDisconnected(slow);
        assertThat(publisher.all(PubAck.class))
                .hasSize(200)
                .noneMatch(ack -> ack.reason().isError());
    }

    @Test
    void aPauseEndsIfItsNodeFallsSilent() {
        stalled(startWithLimit(QueueOverflow.REFUSE));
        TestClient publisher = publisher(Place.OTHER_NODE, "publisher");
        publish(publisher, 100, "");

        cluster.lost = ShardMessage.FullQueues.class::isInstance;
        cluster.time.pass(500);

        assertThat(publisher.pubAcks()).hasSize(100);
    }

    @Test
    void filtersBeyondTheLimitAreNotAnnounced() {
        TestClient slow = stalled(startWithLimit(QueueOverflow.REFUSE));
        IntStream.range(0, SlowConsumers.FILTERS_MAX).forEach(i -> slow.subscribe("more/" + i, QOS));

        publish(publisher(Place.OTHER_NODE, "publisher"), 100, "");

        assertThat(cluster.sent)
                .filteredOn(ShardMessage.FullQueues.class::isInstance)
                .extracting(
                        message -> ((ShardMessage.FullQueues) message).filters().size())
                .containsOnly(SlowConsumers.FILTERS_MAX);
    }

    @ParameterizedTest
    @EnumSource(names = {"DROP_NEWEST", "DROP_OLDEST"})
    void anExplicitPolicyDropsAndPausesNobody(QueueOverflow overflow) {
        TestClient slow = stalled(startWithLimit(overflow));
        TestClient publisher = publisher(Place.OTHER_NODE, "publisher");

        publish(publisher, 100, "");
        assertThat(publisher.pubAcks()).hasSize(100);
        cluster.time.pass(2L * SlowConsumers.BUDGET_MILLIS);
        slow.acknowledgeAll();
        cluster.time.pass(100);

        assertThat(slow.payloads()).hasSize(LIMIT + 1);
        assertThat(slow.closed).isFalse();
    }
}
