package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.Partitions;
import io.covey.connection.subscribe.SubscriptionChange;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.SubscriptionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An offline session that an operator subscribes gets each retained message once, whatever interrupts the search. */
class OfflineRetainedTest {
    private static final List<String> ALL =
            IntStream.range(0, 200).mapToObj(i -> i + " ".repeat(1_000)).toList();

    private final TestCluster cluster = new TestCluster();
    private final List<ReasonCode> responses = new ArrayList<>();
    private TestCluster.TestNode node;
    private TestClient publisher;

    private void start() {
        node = cluster.start(1, 1);
        publisher = node.client().connect("publisher", true, 0);
        node.client().connect("device", true, 3_600).disconnect();
        for (int i = 0; i < ALL.size(); i++) {
            publisher.publish("state/" + i, ALL.get(i), QoS.EXACTLY_ONCE, true);
            cluster.time.pass(2);
        }
    }

    private void subscribe() {
        long epoch =
                cluster.buckets.commands(Command.CloseSession.class).getLast().epoch();
        SubscriptionRequest request = new SubscriptionRequest("state/#", QoS.EXACTLY_ONCE, false, false, 0);
        node.node.changeOfflineSubscription("device", epoch, new SubscriptionChange(request, false), responses::add);
    }

    private List<String> receivedAfterReconnect() {
        TestClient device = node.client().connect("device", false, 3_600);
        cluster.time.pass(30_000);
        assertThat(responses).containsExactly(ReasonCode.GRANTED_QOS_2);
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
        return device.payloads();
    }

    private void subscribeWhileMemoryIsExhausted() {
        cluster.buckets.script = submission -> {
            if (submission.has(Command.EnqueueRetained.class)) {
                cluster.buckets.pressure = MemoryPressure.NOTHING;
            }
            return Fault.NONE;
        };
        subscribe();
        cluster.time.pass(1_000);
        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.pressure = MemoryPressure.ALL;
    }

    @Test
    void aFullNodeDropsNone() {
        start();
        subscribeWhileMemoryIsExhausted();

        assertThat(receivedAfterReconnect()).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void aValueThatIsPublishedAfterTheResponseArrivesOnce() {
        start();
        subscribeWhileMemoryIsExhausted();
        publisher.publish("state/0", "new", QoS.EXACTLY_ONCE, true);
        cluster.time.pass(50);

        assertThat(receivedAfterReconnect()).hasSize(ALL.size()).containsOnlyOnce("new");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30_000, 60_000, 120_000})
    void aFullPartitionDropsNone(int freeBytes) {
        start();
        long used = cluster.buckets
                .owner(Partitions.ofClient("device", TestCluster.PARTITIONS))
                .statistics()
                .bytes();
        cluster.buckets.limits =
                BucketLimits.builder().bucketBytesMax(used + freeBytes).build();
        subscribe();
        cluster.time.pass(1_000);

        assertThat(receivedAfterReconnect()).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void aConnectDuringTheSearchContinuesIt() {
        start();
        subscribe();
        while (cluster.buckets.commands(Command.EnqueueRetained.class).isEmpty()) {
            cluster.time.pass(1);
        }

        assertThat(receivedAfterReconnect()).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void aCompleteSearchLeavesNothingToContinue() {
        start();
        subscribe();
        cluster.time.pass(1_000);

        assertThat(cluster.buckets.commands(Command.FinishRetained.class)).hasSize(1);
        assertThat(receivedAfterReconnect()).containsExactlyInAnyOrderElementsOf(ALL);
    }
}
