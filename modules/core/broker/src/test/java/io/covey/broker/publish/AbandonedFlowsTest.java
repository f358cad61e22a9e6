package io.covey.broker.publish;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Publishers that disconnect before PUBREL fill the deduplication table of their subscriber's partition. */
@NullMarked
class AbandonedFlowsTest {
    private static final int DEVICES = 40;

    private final TestCluster cluster =
            new TestCluster(BucketLimits.builder().bucketBytesMax(64 << 10).build());
    private final TestCluster.TestNode node = cluster.start(1, 1);

    private void publishWithoutPubrel(int device, boolean dup) {
        TestClient client = node.client().connect("device" + device, false, 3_600);
        client.acknowledges = false;
        client.packet(new Publish(dup, QoS.EXACTLY_ONCE, false, "t", 1, Properties.EMPTY, "m".getBytes(UTF_8)));
        cluster.time.pass(50);
        client.breakConnection();
        cluster.time.pass(50);
    }

    @Test // [MQTT-4.3.3-10]
    void onlyTheRecordsOfEndedSessionsAreReleased() {
        TestClient subscriber = node.client().connect("subscriber", false, 3_600);
        subscriber.subscribe("t", QoS.EXACTLY_ONCE);
        subscriber.disconnect();
        IntStream.range(0, DEVICES).forEach(device -> publishWithoutPubrel(device, false));
        node.client().connect("device1", true, 0).disconnect();

        cluster.time.pass(301_000);
        cluster.deliverOutboxes();
        publishWithoutPubrel(0, true);

        assertThat(cluster.buckets.commands(Command.AdvanceWatermark.class))
                .extracting(Command.AdvanceWatermark::source)
                .containsExactly("c:device1");
        assertThat(node.client().connect("subscriber", false, 3_600).payloads()).hasSize(DEVICES);
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }
}
