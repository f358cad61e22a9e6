package io.covey.broker.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetainedBarrierTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final TestClient other = node.client(1).connect("other", true, 0);

    private void retain(int count) {
        for (int i = 0; i < count; i++) {
            other.publish("state/" + i, "stored", QoS.AT_LEAST_ONCE, true);
            cluster.time.pass(1);
        }
        cluster.time.pass(100);
    }

    private static void subscribeAndPublishMarker(TestClient client, QoS qos) {
        client.packets(
                new Subscribe(1, Properties.EMPTY, List.of(new SubscriptionRequest("state/#", qos, false, false, 0))),
                new Publish(
                        false,
                        QoS.AT_LEAST_ONCE,
                        false,
                        "state/end",
                        2,
                        Properties.EMPTY,
                        "marker".getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @CsvSource({
        "50, AT_MOST_ONCE, 0",
        "50, AT_LEAST_ONCE, 0",
        "50, AT_LEAST_ONCE, 60",
        "2500, AT_MOST_ONCE, 60",
        "2500, AT_LEAST_ONCE, 0",
        "2500, AT_LEAST_ONCE, 60"
    })
    void aMarkerFollowsAllRetainedMessages(int count, QoS qos, int expirySeconds) {
        retain(count);
        TestClient reader = node.client(0);
        reader.receiveMaximum = 100;

        subscribeAndPublishMarker(reader.connect("reader", true, expirySeconds), qos);
        cluster.time.pass(4_000);

        assertThat(reader.payloads()).hasSize(count + 1).endsWith("marker");
    }

    @Test
    void aClientThatAcknowledgesNothingPublishesAfterTheTimeout() {
        retain(50);
        TestClient reader = node.client(0);
        reader.receiveMaximum = 1;
        reader.acknowledges = false;

        subscribeAndPublishMarker(reader.connect("reader", true, 0), QoS.AT_LEAST_ONCE);

        cluster.time.pass(4_000);
        assertThat(reader.pubAcks()).isEmpty();
        cluster.time.pass(2_000);
        assertThat(reader.pubAcks()).containsExactly(2);
    }

    @Test
    void aDisconnectReleasesThePublishes() {
        retain(50);
        other.subscribe("state/end", QoS.AT_LEAST_ONCE);
        TestClient reader = node.client(0);
        reader.receiveMaximum = 1;
        reader.acknowledges = false;
        subscribeAndPublishMarker(reader.connect("reader", true, 0), QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);

        reader.disconnect();
        cluster.time.pass(100);

        assertThat(other.payloads()).containsExactly("marker");
    }
}
