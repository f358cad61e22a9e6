package io.covey.broker.publish;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.waiting.PublishWait;
import io.covey.broker.waiting.WaitingPublish;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A publish that does not advance has one reason, which the node reports for its client. */
class PublishWaitTest {
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 2);

    @ParameterizedTest
    @CsvSource({"ReceiveQos2,QOS_2_NUMBER", "StoreRetained,RETAINED_STORE", "Append,CONFIRMATION"})
    void aPublishNamesTheResponseThatItLacks(String command, PublishWait expected) {
        node.client(1).connect("subscriber", true, 600).subscribe("a", QoS.AT_LEAST_ONCE);
        TestClient client = node.client().connect("c", true, 600);
        holdResponsesTo(command);

        client.publish("a", "v", QoS.EXACTLY_ONCE, true);
        cluster.time.pass(200);

        assertThat(waits()).singleElement().satisfies(wait -> {
            assertThat(wait.reason()).isEqualTo(expected);
            assertThat(wait.topic()).isEqualTo("a");
            assertThat(wait.ageMillis()).isBetween(200L, 300L);
        });
        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.release();
        cluster.time.pass(100);
        assertThat(waits()).isEmpty();
    }

    @Test
    void aPublishNamesTheSubscribeBeforeIt() {
        TestClient client = node.client().connect("c", true, 600);
        holdResponsesTo("Subscribe");

        client.subscribe("b", QoS.AT_LEAST_ONCE);
        client.publish("a", "v", QoS.AT_MOST_ONCE);

        assertThat(waits()).extracting(WaitingPublish::reason).containsExactly(PublishWait.SUBSCRIPTION_STORE);
    }

    @Test
    void aRejectedDelayedMessageWaitsForItsRetry() {
        TestClient subscriber = node.client(1).connect("subscriber", true, 600);
        subscriber.subscribe("a", QoS.AT_LEAST_ONCE);
        subscriber.disconnect();
        TestClient client = node.client().connect("c", true, 0);

        client.publish("$delayed/1/a", "v", QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);
        cluster.buckets.pressure = MemoryPressure.NOTHING;
        cluster.time.pass(1_500);
        cluster.deliverOutboxes();

        assertThat(waits()).extracting(WaitingPublish::reason).containsExactly(PublishWait.RETRY);
        assertThat(waits()).extracting(WaitingPublish::quota).containsExactly(QuotaReason.NODE);
    }

    @ParameterizedTest
    @CsvSource({"0", "1"})
    void aClientReconnectsWhileItsWillIsRetried(int shard) {
        TestClient subscriber = node.client(1).connect("subscriber", true, 600);
        subscriber.subscribe("a", QoS.AT_LEAST_ONCE);
        Connect.Will will = new Connect.Will("a", "will".getBytes(UTF_8), QoS.AT_LEAST_ONCE, false, Properties.EMPTY);
        TestClient first = node.client(0).connect("c", false, 600, will);
        cluster.time.pass(100);
        cluster.buckets.pressure = MemoryPressure.NOTHING;
        first.breakConnection();
        cluster.time.pass(100);
        TestClient second = node.client(0).connect("c", false, 600);
        second.publish("a", "unacknowledged", QoS.AT_LEAST_ONCE);
        second.publish("a", "unacknowledged", QoS.EXACTLY_ONCE);
        cluster.time.pass(100);

        TestClient third = node.client(shard).connect("c", false, 600);
        cluster.time.pass(1_000);

        assertThat(second.pubAcks()).isEmpty();
        assertThat(third.all(ConnAck.class)).extracting(ConnAck::sessionPresent).containsExactly(true);
        third.publish("a", "later", QoS.AT_LEAST_ONCE);
        cluster.buckets.pressure = MemoryPressure.ALL;
        cluster.time.pass(1_000);
        assertThat(subscriber.payloads()).containsExactly("will", "later");
    }

    private void holdResponsesTo(String command) {
        cluster.buckets.script = submission -> submission.batch().commands().stream()
                        .anyMatch(each -> each.getClass().getSimpleName().equals(command))
                ? Fault.ANSWER_HELD
                : Fault.NONE;
    }

    private List<WaitingPublish> waits() {
        List<WaitingPublish> found = new ArrayList<>();
        node.node.findWaits("c", waits -> found.addAll(waits.publishes()));
        cluster.time.pass(1);
        return found;
    }
}
