package io.covey.broker.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoredRetainedTest {
    @Test
    void aWildcardReadDoesNotTakeARoundTripPerPartition() { // [degraded progress]
        TestCluster cluster = new TestCluster();
        TestCluster.TestNode node = cluster.start(1, 1);
        TestClient publisher = node.client().connect("publisher", true, 0);
        List<String> topics = IntStream.range(0, 50).mapToObj(i -> "state/" + i).toList();
        for (String topic : topics) {
            publisher.publish(topic, "on", QoS.AT_LEAST_ONCE, true);
            cluster.time.pass(2);
        }
        cluster.buckets.latencyMicros = 250_000; // each way
        List<String> found = new ArrayList<>();
        AtomicInteger done = new AtomicInteger();

        node.node.retained(0).read("state/#", message -> found.add(message.topic()), done::incrementAndGet);
        cluster.time.pass(1_500);

        assertThat(done).hasValue(1);
        assertThat(found).containsExactlyInAnyOrderElementsOf(topics);
    }
}
