package io.covey.broker.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueOverflow;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.Namespace;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages arrive once and in order when deferral begins or ends [exactly once, message ordering]. */
class DeferralTest {
    private static final String TOPIC = "$tenants/acme/data";
    private static final int QUEUE_BYTES = 20_000;
    private static final TenantQuotas FULL =
            new TenantQuotas(new TenantQuota(Map.of(TenantResource.QUEUED_BYTES, 1L), false), Map.of());

    private final TestCluster cluster = new TestCluster(
                    BucketLimits.DEFAULT.withQueues(1_000, QUEUE_BYTES, QueueOverflow.REFUSE))
            .with((connect, peer, answer) ->
                    answer.accept(AuthenticationStep.success(new IsolatedPermissions(Permissions.ALL, Namespace.ALL))));
    private final TestCluster.TestNode first = cluster.start(1, 2);
    private final TestCluster.TestNode second = cluster.start(2, 2);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRetryAfterANodeFailureTakesThePathOfTheFirstAttempt(boolean deferredFirst) {
        TestClient slow = subscriber("slow", 3_600, TOPIC);
        slow.writable(false);
        second.client().connect("other", true, 0).publish(TOPIC, "0", QoS.EXACTLY_ONCE);
        limit(deferredFirst ? FULL : TenantQuotas.UNLIMITED);
        TestClient bridge = bridge(first);
        bridge.acknowledges = false;
        bridge.publish(TOPIC, "1", QoS.EXACTLY_ONCE, false, 1, false);
        pass(1);
        cluster.kill(first);
        limit(deferredFirst ? TenantQuotas.UNLIMITED : FULL);
        pass(50);

        bridge(second).publish(TOPIC, "1", QoS.EXACTLY_ONCE, false, 1, true);
        slow.writable(true);
        pass(10);

        assertThat(slow.payloads()).containsExactly("0", "1");
    }

    @ParameterizedTest
    @CsvSource({"1,'',''", "2,'',''", "1,$share/g/,''", "2,$share/g/,''", "1,'',$delayed/1/", "2,'',$delayed/1/"})
    void aFullQueueDefersOnlyForItselfAndSmallMessagesDoNotOvertake(int qos, String group, String delay) {
        TestClient slow = subscriber("slow", 3_600, group + TOPIC);
        List<TestClient> all = List.of(slow, subscriber("fast", 3_600, TOPIC), subscriber("transient", 0, TOPIC));
        TestClient beta = subscriber("beta", 3_600, "$tenants/beta/data");
        limit(TenantQuotas.UNLIMITED);
        slow.writable(false);
        TestClient bridge = bridge(first);
        bridge.packets(IntStream.range(0, 12)
                .mapToObj(i -> new Publish(
                        false,
                        QoS.of(qos),
                        false,
                        delay + TOPIC,
                        i + 1,
                        Properties.EMPTY,
                        (i + " ".repeat(i % 3 == 0 ? QUEUE_BYTES / 2 : 0)).getBytes(StandardCharsets.UTF_8)))
                .toArray(Publish[]::new));
        bridge.publish(delay + "$tenants/beta/data", "served", QoS.of(qos), false, 100, false);
        pass(6);
        assertThat(beta.payloads()).containsExactly("served");

        slow.writable(true);
        pass(30);

        for (TestClient each : all) {
            assertThat(each.payloads().stream()
                            .map(payload -> Integer.valueOf(payload.strip()))
                            .toList())
                    .isEqualTo(IntStream.range(0, 12).boxed().toList());
        }
    }

    @Test
    void aPublisherOnANodeThatHasNotMeasuredTheDeferralDoesNotOvertake() {
        TestClient slow = subscriber("slow", 3_600, TOPIC);
        limit(TenantQuotas.UNLIMITED);
        slow.writable(false);
        TestClient bridge = bridge(first);
        bridge.publish(TOPIC, "0" + " ".repeat(QUEUE_BYTES / 2), QoS.AT_LEAST_ONCE);
        bridge.publish(TOPIC, "1" + " ".repeat(QUEUE_BYTES / 2), QoS.AT_LEAST_ONCE);
        cluster.time.pass(20);

        bridge(second).publish(TOPIC, "2", QoS.AT_LEAST_ONCE);
        slow.writable(true);
        pass(10);

        assertThat(slow.payloads()).map(String::strip).containsExactly("0", "1", "2");
    }

    @Test // [message ordering]
    void aNewSubscriberDoesNotReadADeferredValueBeforeItsPredecessors() {
        cluster.atFormat(FormatVersion.NEWEST);
        TestClient slow = subscriber("slow", 3_600, TOPIC);
        slow.writable(false);
        second.client().connect("other", true, 0).publish(TOPIC, "0", QoS.AT_LEAST_ONCE);
        limit(FULL);
        TestClient bridge = bridge(first);
        for (int value = 1; value <= 120; value++) { // more than the queue of "slow" can hold
            bridge.publish(TOPIC, Integer.toString(value), QoS.AT_LEAST_ONCE, true);
        }
        limit(TenantQuotas.UNLIMITED);
        pass(10);

        TestClient late = subscriber("late", 3_600, TOPIC);
        slow.writable(true);
        pass(30);

        assertThat(late.payloads()).map(Integer::valueOf).endsWith(120).isSorted();
    }

    /** Kills the publisher's node at each point of its publishes, and begins to defer before it resends them. */
    @ParameterizedTest
    @MethodSource("killTimes") // [message ordering]
    @Tag("slow")
    void aResentQos2MessageDoesNotOvertakeAResentQos1Message(int killAfterMicros) {
        subscriber("slow", 3_600, TOPIC).writable(false);
        TestClient live = subscriber("transient", 0, TOPIC);
        second.client().connect("other", true, 0).publish(TOPIC, "0", QoS.AT_LEAST_ONCE);
        limit(TenantQuotas.UNLIMITED);
        TestClient bridge = bridge(first);
        bridge.acknowledges = false;
        // The second and the fourth are numbered in one batch, so that the last three could get their paths together.
        List<Publish> sent = List.of(
                publish("1", QoS.EXACTLY_ONCE, 1),
                publish("2", QoS.EXACTLY_ONCE, 2),
                publish("3", QoS.AT_LEAST_ONCE, 3),
                publish("4", QoS.EXACTLY_ONCE, 4));
        bridge.packets(sent.toArray(Publish[]::new));
        cluster.time.after(killAfterMicros, () -> cluster.kill(first));
        pass(1);
        List<Integer> acknowledged = bridge.pubAcks();
        limit(FULL);
        pass(5);

        bridge(second)
                .packets(sent.stream()
                        .filter(each -> !acknowledged.contains(each.packetId()))
                        .toArray(Publish[]::new));
        pass(3);
        limit(TenantQuotas.UNLIMITED);
        pass(10);

        assertThat(live.payloads().stream().distinct()).containsExactly("0", "1", "2", "3", "4");
        assertThat(live.payloads()).containsOnlyOnce("1", "2", "4");
    }

    static IntStream killTimes() {
        return IntStream.range(0, 50).map(step -> 500 * step);
    }

    private static Publish publish(String payload, QoS qos, int packetId) {
        return new Publish(
                false, qos, false, TOPIC, packetId, Properties.EMPTY, payload.getBytes(StandardCharsets.UTF_8));
    }

    private TestClient subscriber(String clientId, int expirySeconds, String filter) {
        TestClient client = second.client().connect(clientId, false, expirySeconds);
        client.subscribe(filter, QoS.EXACTLY_ONCE);
        return client;
    }

    private static TestClient bridge(TestCluster.TestNode node) {
        TestClient client = node.client(1);
        client.source = MessageSource.BRIDGE;
        return client.connect("bridge", false, 3_600);
    }

    private void limit(TenantQuotas quotas) {
        cluster.nodes.values().forEach(each -> each.node.limitTenants(quotas));
        pass(3);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.time.pass(900);
            cluster.deliverOutboxes();
        }
    }
}
