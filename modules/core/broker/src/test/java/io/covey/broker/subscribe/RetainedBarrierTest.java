package io.covey.broker.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.UnsubAck;
import io.covey.protocol.packet.Unsubscribe;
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

    @ParameterizedTest
    @CsvSource({"AT_MOST_ONCE, 0", "AT_MOST_ONCE, 60", "AT_LEAST_ONCE, 0"})
    void liveMessagesOfABusyTreeFollowAllRetainedMessages(QoS qos, int expirySeconds) {
        retain(2_500);
        TestClient reader = node.client(0).connect("reader", true, expirySeconds);

        reader.packet(
                new Subscribe(1, Properties.EMPTY, List.of(new SubscriptionRequest("state/#", qos, false, false, 0))));
        for (int i = 0; i < 200; i++) {
            other.publish("state/busy", "live", qos);
            cluster.time.pass(1);
        }
        cluster.time.pass(100);

        assertThat(reader.payloads().subList(0, 2_500)).containsOnly("stored");
        assertThat(reader.payloads()).hasSizeGreaterThan(2_690);
    }

    @Test
    void liveMessagesAtQos0FollowTheQueuedRetainedMessagesOfAPersistentSession() {
        retain(500);
        TestClient reader = node.client(0).connect("reader", true, 60);

        reader.packet(new Subscribe(
                1, Properties.EMPTY, List.of(new SubscriptionRequest("state/#", QoS.AT_LEAST_ONCE, false, false, 0))));
        for (int i = 0; i < 50; i++) {
            other.publish("state/busy", "live", QoS.AT_MOST_ONCE);
            cluster.time.pass(1);
        }

        assertThat(reader.payloads().subList(0, 500)).containsOnly("stored");
    }

    @Test
    void aStalledPartitionLetsNothingOvertakeTheRetainedMessages() {
        retain(50);
        TestClient reader = node.client(0).connect("reader", true, 0);
        cluster.buckets.inject(MaintenanceCommand.FindRetained.class, TestBuckets.Fault.ANSWER_HELD);
        subscribeAndPublishMarker(reader, QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);
        other.publish("state/busy", "live", QoS.AT_LEAST_ONCE);
        cluster.time.pass(15_000);

        cluster.buckets.script = submission -> TestBuckets.Fault.NONE;
        cluster.buckets.release();
        cluster.time.pass(100);

        assertThat(reader.payloads()).hasSize(52).endsWith("live", "marker");
    }

    @Test
    void liveMessagesWaitForASlowReaderOnlyUntilTheTimeout() {
        retain(50);
        TestClient reader = node.client(0);
        reader.receiveMaximum = 1;
        reader.acknowledges = false;
        reader.connect("reader", true, 0).subscribe("state/#", QoS.AT_LEAST_ONCE);
        other.publish("state/busy", "live", QoS.AT_MOST_ONCE);

        cluster.time.pass(4_000);
        assertThat(reader.payloads()).containsExactly("stored");
        cluster.time.pass(2_000);
        assertThat(reader.payloads()).containsExactly("stored", "live");
    }

    @Test
    void aPersistentSessionHasAllRetainedMessagesOnceItHasItsSubAck() {
        retain(20_000);
        TestClient reader = node.client(0).connect("reader", true, 60);
        reader.acknowledges = false;
        reader.packet(new Subscribe(
                1, Properties.EMPTY, List.of(new SubscriptionRequest("state/#", QoS.AT_LEAST_ONCE, false, false, 0))));
        for (int millis = 0; millis < 5_000 && reader.subAck() == null; millis++) {
            cluster.time.pass(1);
        }
        reader.breakConnection();

        TestClient again = node.client(0).connect("reader", false, 60);
        cluster.time.pass(10_000);

        assertThat(again.payloads()).hasSize(20_000);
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

    @Test
    void anUnrelatedPublishDoesNotWaitForASlowReader() {
        retain(50);
        TestClient reader = node.client(0);
        reader.receiveMaximum = 1;
        reader.acknowledges = false;
        reader.connect("reader", true, 0).subscribe("state/#", QoS.AT_LEAST_ONCE);

        int packetId = reader.publish("elsewhere", "x", QoS.AT_LEAST_ONCE, true);
        cluster.time.pass(10);

        assertThat(reader.pubAcks()).containsExactly(packetId);
    }

    @ParameterizedTest
    @CsvSource({"AT_MOST_ONCE, 0", "AT_LEAST_ONCE, 0", "AT_MOST_ONCE, 60", "AT_LEAST_ONCE, 60"})
    void anUnsubscribeFollowsTheRetainedMessages(QoS qos, int expirySeconds) {
        retain(50);
        TestClient reader = node.client(0).connect("reader", true, expirySeconds);

        reader.packets(
                new Subscribe(1, Properties.EMPTY, List.of(new SubscriptionRequest("state/#", qos, false, false, 0))),
                new Unsubscribe(2, Properties.EMPTY, List.of("state/#")));
        cluster.time.pass(100);

        assertThat(reader.payloads()).hasSize(50);
        assertThat(reader.got).last().isInstanceOf(UnsubAck.class);
    }
}
