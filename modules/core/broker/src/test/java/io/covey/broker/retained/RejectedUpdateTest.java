package io.covey.broker.retained;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.memory.NodeAccount;
import io.covey.broker.memory.StoredMemory;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.PubAck;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a new subscriber gets after a limit has rejected the update of a retained message. */
@NullMarked
class RejectedUpdateTest {
    private static final String TOPIC = "spBv1.0/g/NBIRTH/n";
    private static final String LARGE = "x".repeat(20_000);

    private enum Limit {
        RETAINED_BYTES(BucketLimits.DEFAULT.withCounts(100, 100, 10_000)),
        BUCKET(BucketLimits.builder().bucketBytesMax(19_000).build());

        @SuppressWarnings("ImmutableEnumChecker") // a record of immutable values
        private final BucketLimits limits;

        Limit(BucketLimits limits) {
            this.limits = limits;
        }
    }

    private static final class Fixture {
        private final TestCluster cluster;
        private final TestCluster.TestNode node;

        Fixture(BucketLimits limits, boolean sparkplugAware) {
            SessionSettings session = SessionSettings.DEFAULT.with(
                    new SessionSettings.Extensions(false, sparkplugAware, new DelayedSettings(true, 100)));
            cluster = new TestCluster(limits).with(NodeSettings.SINGLE.with(session));
            node = cluster.start(1, 2);
            node.node.accountTo(new NodeAccount(1L << 30, Long.MAX_VALUE, new StoredMemory() {
                @Override
                public boolean evicts() {
                    return true;
                }
            }));
            publish(v5(), TOPIC, "old", QoS.AT_LEAST_ONCE);
        }

        Fixture(Limit limit) {
            this(limit.limits, false);
        }

        TestClient v5() {
            return node.client().connect("device", true, 0);
        }

        TestClient v3() {
            TestClient client = node.client();
            client.packet(
                    new Connect(ProtocolVersion.V3_1_1, false, true, 60, Properties.EMPTY, "device", null, null, null));
            cluster.time.pass(100);
            return client;
        }

        TestClient publish(TestClient client, String topic, String payload, QoS qos) {
            client.publish(topic, payload, qos, true);
            cluster.time.pass(100);
            return client;
        }

        void passSeconds(int seconds) {
            for (int i = 0; i < seconds; i++) {
                cluster.time.pass(1_000);
                cluster.tick();
            }
            cluster.time.pass(100);
        }

        List<String> retained(String topic) {
            TestClient reader = node.client().connect("reader", true, 0);
            reader.subscribe(topic, QoS.AT_MOST_ONCE);
            reader.disconnect();
            return reader.payloads();
        }

        List<String> deletionsLogged() {
            return node.events.lost.stream()
                    .filter(drop -> drop.cause().reason().equals("retained_deleted"))
                    .map(DropReport::topic)
                    .toList();
        }

        void assertDeleted(String topic) {
            assertThat(retained(topic)).isEmpty();
            assertThat(deletionsLogged()).containsExactly(topic);
            assertThat(node.events.dropped).containsEntry(DropReason.RETAINED_DELETED, 1);
            assertThat(cluster.buckets.replicasAreEqual()).isTrue();
        }

        void assertKept() {
            assertThat(retained(TOPIC)).containsExactly("old");
            assertThat(deletionsLogged()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(QoS.class)
    void anMqtt3ClientThatContinuesDeletesTheOldValue(QoS qos) {
        Fixture full = new Fixture(Limit.RETAINED_BYTES);
        assertThat(full.publish(full.v3(), TOPIC, LARGE, qos).closed).isFalse();
        full.assertDeleted(TOPIC);
    }

    @Test
    void anMqtt3ClientThatIsDisconnectedKeepsTheOldValue() {
        Fixture full = new Fixture(Limit.BUCKET);
        TestClient device = full.publish(full.v3(), TOPIC, LARGE, QoS.AT_LEAST_ONCE);
        assertThat(device.closed).isTrue();
        assertThat(device.pubAcks()).isEmpty();
        full.assertKept();
    }

    @ParameterizedTest
    @EnumSource(Limit.class)
    void aClientThatGetsAReasonCodeKeepsTheOldValue(Limit limit) {
        Fixture full = new Fixture(limit);
        assertThat(full.publish(full.v5(), TOPIC, LARGE, QoS.AT_LEAST_ONCE).all(PubAck.class))
                .extracting(PubAck::reason)
                .containsExactly(ReasonCode.QUOTA_EXCEEDED);
        full.assertKept();
    }

    @ParameterizedTest
    @EnumSource(Limit.class)
    void aQos0UpdateDeletesTheOldValue(Limit limit) {
        Fixture full = new Fixture(limit);
        full.publish(full.v5(), TOPIC, LARGE, QoS.AT_MOST_ONCE);
        full.assertDeleted(TOPIC);
    }

    @Test
    void theRestApiKeepsTheOldValueAtQos0BecauseItReportsTheRejection() {
        Fixture full = new Fixture(Limit.RETAINED_BYTES);
        TestClient request = full.v5();
        request.source = MessageSource.REST;
        full.publish(request, TOPIC, LARGE, QoS.AT_MOST_ONCE);
        full.assertKept();
    }

    @ParameterizedTest
    @EnumSource(Limit.class)
    void aWillExceedsTheLimit(Limit limit) { // [MQTT-3.1.2-15]
        assertThat(afterWill(limit).retained(TOPIC)).containsExactly(LARGE);
    }

    private static Fixture afterWill(Limit limit) {
        Fixture full = new Fixture(limit.limits, false);
        Connect.Will will = new Connect.Will(TOPIC, LARGE.getBytes(UTF_8), QoS.AT_LEAST_ONCE, true, Properties.EMPTY);
        full.node.client().connect("dying", true, 0, will).breakConnection();
        full.passSeconds(1);
        return full;
    }

    @Test
    void aSparkplugBirthDeletesTheOldCertificate() {
        Fixture full = new Fixture(Limit.RETAINED_BYTES.limits, true);
        String certificate = "$sparkplug/certificates/" + TOPIC;
        assertThat(full.retained(certificate)).containsExactly("old");
        full.v5().publish(TOPIC, LARGE, QoS.AT_LEAST_ONCE);
        full.passSeconds(1);
        full.assertDeleted(certificate);
    }
}
