package io.covey.broker.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.routing.LocalSubscriptions;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SubscriptionLimitTest {
    private static final long BYTES_MAX = 2 << 20;
    private static final ReasonCode GRANTED = ReasonCode.granted(QoS.AT_LEAST_ONCE);

    private final TestCluster cluster = new TestCluster().with(NodeSettings.SINGLE.withSubscriptionBytesMax(BYTES_MAX));
    private final TestCluster.TestNode node = cluster.start(1, 1);

    private List<ReasonCode> subscribe(TestClient client, List<String> filters) {
        List<SubscriptionRequest> requests = filters.stream()
                .map(filter -> new SubscriptionRequest(filter, QoS.AT_LEAST_ONCE, false, false, 0))
                .toList();
        client.packet(new Subscribe(1, Properties.EMPTY, requests));
        cluster.time.pass(200);
        List<SubAck> responses = client.all(SubAck.class);
        return responses.get(responses.size() - 1).reasons();
    }

    private static String filter(String clientId, int number) {
        return "%s/%04d/%s".formatted(clientId, number, "x".repeat(1_000));
    }

    /** Requests more than the whole limit, and returns the size of what was granted. */
    private long leak(TestClient client, String clientId) {
        List<String> filters =
                IntStream.range(0, 1_000).mapToObj(i -> filter(clientId, i)).toList();
        List<ReasonCode> reasons = subscribe(client.connect(clientId, true, 0), filters);
        assertThat(reasons).hasSize(filters.size()).endsWith(ReasonCode.QUOTA_EXCEEDED);
        return Collections.frequency(reasons, GRANTED) * LocalSubscriptions.bytesOf(filter(clientId, 0));
    }

    @Test
    void everyClientGetsAFewSubscriptionsAboveTheCeiling() {
        assertThat(leak(node.client(), "a")).isBetween(BYTES_MAX * 99 / 100, BYTES_MAX);
        assertThat(leak(node.client(), "b")).isBetween(1L, 8L << 10);

        TestClient device = node.client().connect("device", true, 0);
        assertThat(subscribe(
                        device,
                        IntStream.range(0, 10).mapToObj(i -> "device/" + i).toList()))
                .containsOnly(GRANTED);
    }

    @Test
    void aRejectedFilterHasNoEffectAndAnExistingOneCanBeReplaced() {
        TestClient publisher = node.client().connect("publisher", true, 0);
        String rejected = filter("a", 999);
        publisher.publish(rejected, "retained", QoS.AT_LEAST_ONCE, true);
        TestClient client = node.client();
        leak(client, "a");

        assertThat(subscribe(client, List.of("$share/g/" + rejected, filter("a", 0), rejected)))
                .containsExactly(ReasonCode.QUOTA_EXCEEDED, GRANTED, ReasonCode.QUOTA_EXCEEDED); // [MQTT-3.9.3-1]

        publisher.publish(rejected, "rejected", QoS.AT_LEAST_ONCE);
        publisher.publish(filter("a", 0), "granted", QoS.AT_LEAST_ONCE);
        cluster.time.pass(200);
        assertThat(client.payloads()).containsExactly("granted");
    }

    @Test
    void unsubscribingAndDisconnectingFreeTheMemory() {
        TestClient client = node.client();
        long granted = leak(client, "a");

        client.unsubscribe(filter("a", 0));
        assertThat(subscribe(client, List.of(filter("a", 999)))).containsExactly(GRANTED);

        client.disconnect();
        assertThat(leak(node.client(), "b")).isEqualTo(granted);
    }
}
