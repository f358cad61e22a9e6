package io.covey.broker.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.Partitions;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubRec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** [MQTT-3.3.1-9] The retained messages for a new subscription wait while the session's bucket has no memory. */
@NullMarked
class RetainedBackOffTest {
    private static final List<String> ALL =
            IntStream.range(0, 200).mapToObj(i -> i + " ".repeat(1_000)).toList();

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 1);
    private final TestClient publisher = node.client().connect("publisher", true, 0);
    private final TestClient reader = node.client().connect("reader", true, 600);

    @BeforeEach
    void retain() {
        for (int i = 0; i < ALL.size(); i++) {
            publisher.publish("state/" + i, ALL.get(i), QoS.EXACTLY_ONCE, true);
            cluster.time.pass(2);
        }
    }

    /** Exhausts the node's memory once the subscription is stored. */
    private void subscribeOnFullNode() {
        cluster.buckets.script = submission -> {
            if (submission.has(Command.EnqueueRetained.class)) {
                cluster.buckets.pressure = MemoryPressure.NOTHING;
            }
            return Fault.NONE;
        };
        reader.subscribe("state/#", QoS.EXACTLY_ONCE);
        cluster.time.pass(60_000);
        assertThat(reader.subAck()).isNotNull();
        assertThat(reader.payloads()).isEmpty();
    }

    private void freeMemory() {
        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.pressure = MemoryPressure.ALL;
    }

    @Test
    void theyArriveOnceWhenMemoryIsFreeAndRetriesAreFewAndSmall() {
        subscribeOnFullNode();
        assertThat(cluster.buckets.commands(Command.EnqueueRetained.class).stream()
                        .skip(1))
                .hasSizeBetween(10, 25)
                .allMatch(retry -> retry.items().size() == 1);

        freeMemory();
        cluster.time.pass(6_000);

        assertThat(reader.payloads()).containsExactlyInAnyOrderElementsOf(ALL);
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aValueThatHasWaitedNeverFollowsANewerOne() {
        subscribeOnFullNode();
        freeMemory();
        for (int i = 0; i < ALL.size(); i++) {
            publisher.publish("state/" + i, "new", QoS.EXACTLY_ONCE, true);
            cluster.time.pass(1);
        }
        cluster.time.pass(6_000);

        Map<String, String> latest = new HashMap<>();
        reader.all(TestClient.Got.class)
                .forEach(got -> latest.put(got.topic(), got.payload().strip()));
        assertThat(latest.values()).hasSize(ALL.size()).containsOnly("new");
    }

    @Test
    void anUnsubscribeEndsTheRetries() {
        subscribeOnFullNode();
        reader.unsubscribe("state/#");
        cluster.time.pass(6_000);
        cluster.buckets.submissions.clear();
        freeMemory();
        cluster.time.pass(20_000);

        assertThat(reader.payloads()).isEmpty();
        assertThat(cluster.buckets.commands(Command.EnqueueRetained.class)).isEmpty();
    }

    /** Only the client's acknowledgements free the memory, and a disconnect must not skip what was rejected. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theyPassThroughABucketThatHoldsOnlyAFew(boolean reconnects) {
        long used = cluster.buckets
                .owner(Partitions.ofClient("reader", TestCluster.PARTITIONS))
                .statistics()
                .bytes();
        cluster.buckets.limits = BucketLimits.builder().bucketBytesMax(used).build();
        reader.acknowledges = false;
        reader.subscribe("state/#", QoS.EXACTLY_ONCE);
        cluster.time.pass(10_000);
        assertThat(reader.payloads()).hasSizeBetween(1, 50);

        TestClient last = reader;
        if (reconnects) {
            reader.breakConnection();
            last = node.client().connect("reader", false, 600);
        } else {
            reader.acknowledges = true;
            reader.all(TestClient.Got.class)
                    .forEach(got -> reader.packet(new PubRec(got.packetId(), ReasonCode.SUCCESS, Properties.EMPTY)));
        }
        cluster.time.pass(30_000);

        assertThat(last.payloads()).containsExactlyInAnyOrderElementsOf(ALL);
    }
}
