package io.covey.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.PubRec;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A QoS 2 publish that one bucket refuses and another has taken, of which its publisher does not hear: it sends it again, and all have it once. */
class RefusedPublishTest {
    private final TestCluster cluster =
            new TestCluster(new BucketLimits(1, 1 << 20, 1 << 20, 128).withQueueOverflow(QueueOverflow.REFUSE));
    private final TestCluster.TestNode node = cluster.start(1, 2);
    private final TestClient roomy = node.client().connect("spacious", true, 60);

    @BeforeEach
    void fillOneQueue() {
        assertThat(Partitions.ofClient("full", TestCluster.PARTITIONS))
                .isNotEqualTo(Partitions.ofClient("spacious", TestCluster.PARTITIONS));
        roomy.subscribe("both", QoS.EXACTLY_ONCE);
        TestClient away = node.client().connect("full", true, 60);
        away.subscribe("both", QoS.EXACTLY_ONCE);
        away.subscribe("filler", QoS.EXACTLY_ONCE);
        away.disconnect();
        TestClient filler = node.client().connect("filler", true, 0);
        filler.publish("filler", "before", QoS.AT_LEAST_ONCE);
        pass();
        assertThat(filler.pubAcks()).hasSize(1);
    }

    private void pass() {
        cluster.time.pass(200);
    }

    private TestClient connectV311() {
        TestClient client = node.client();
        client.packet(new Connect(ProtocolVersion.V3_1_1, false, false, 60, Properties.EMPTY, "p", null, null, null));
        pass();
        return client;
    }

    private void assertBothHaveItOnce(TestClient back) {
        assertThat(back.payloads()).containsExactly("before", "message");
        assertThat(roomy.payloads()).as("the one that had room at once").containsExactly("message");
    }

    @Test
    @DisplayName("[MQTT311-4.8.0-2] [exactly once] MQTT 3.1.1 has no word for a refusal")
    void aClientOfMqtt311SendsItAgainAndItComesOnce() {
        TestClient publisher = connectV311();
        int packetId = publisher.publish("both", "message", QoS.EXACTLY_ONCE);
        pass();
        assertThat(publisher.closed).isTrue();
        assertThat(publisher.all(PubRec.class)).isEmpty();

        TestClient back = node.client().connect("full", false, 60);
        pass();
        TestClient again = connectV311();
        again.publish("both", "message", QoS.EXACTLY_ONCE, false, packetId, true);
        pass();

        assertThat(again.all(PubRec.class)).hasSize(1);
        assertBothHaveItOnce(back);
    }

    @Test
    @DisplayName("[exactly once] the connection breaks before the refusal is known")
    void aClientThatIsGoneBeforeTheRefusalSendsItAgainAndItComesOnce() {
        TestClient publisher = node.client().connect("p", true, 60);
        cluster.buckets.inject(Command.Append.class, Fault.ANSWER_HELD);
        int packetId = publisher.publish("both", "message", QoS.EXACTLY_ONCE);
        pass();
        publisher.breakConnection();
        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.release();
        pass();

        TestClient back = node.client().connect("full", false, 60);
        pass();
        TestClient again = node.client().connect("p", false, 60);
        again.publish("both", "message", QoS.EXACTLY_ONCE, false, packetId, true);
        pass();

        assertThat(again.all(PubRec.class)).hasSize(1);
        assertBothHaveItOnce(back);
    }

    private TestClient connectBridge() {
        TestClient bridge = node.client();
        bridge.source = MessageSource.BRIDGE;
        return bridge.connect("p", false, 60);
    }

    @Test
    @DisplayName("[exactly once] the remote broker of a bridge is not notified of a temporary rejection")
    void aBridgedMessageIsDeliveredOnceAfterARetry() {
        TestClient bridge = connectBridge();
        int packetId = bridge.publish("both", "message", QoS.EXACTLY_ONCE);
        pass();
        assertThat(bridge.all(PubRec.class)).extracting(PubRec::reason).containsExactly(ReasonCode.QUOTA_EXCEEDED);
        bridge.disconnect();

        TestClient back = node.client().connect("full", false, 60);
        pass();
        connectBridge().publish("both", "message", QoS.EXACTLY_ONCE, false, packetId, true);
        pass();

        assertBothHaveItOnce(back);
    }

    @ParameterizedTest
    @CsvSource({"true, AT_LEAST_ONCE", "true, EXACTLY_ONCE", "false, AT_LEAST_ONCE", "false, EXACTLY_ONCE"})
    @DisplayName("[MQTT-4.6.0-6] no message overtakes one whose validation could not run")
    void resentMessagesKeepTheirOrder(boolean bridged, QoS qos) {
        roomy.subscribe("ordered", qos);
        TestClient observer = node.client().connect("observer", true, 0);
        observer.subscribe("ordered", qos);
        failSecondValidation();
        TestClient publisher = bridged ? connectBridge() : connectV311();
        // The first acknowledgement is held, so that the third message arrives before the rejection is sent.
        cluster.buckets.inject(Command.Append.class, Fault.ANSWER_HELD);
        publisher.publish("ordered", "1", qos);
        int second = publisher.publish("ordered", "2", qos);
        int third = publisher.publish("ordered", "3", qos);
        pass();
        cluster.buckets.script = submission -> Fault.NONE;
        cluster.buckets.release();
        pass();

        TestClient again = bridged ? connectBridge() : connectV311();
        again.publish("ordered", "2", qos, false, second, true);
        pass();
        again.publish("ordered", "3", qos, false, third, true);
        pass();

        assertThat(observer.payloads()).containsExactly("1", "2", "3");
    }

    private void failSecondValidation() {
        AtomicInteger calls = new AtomicInteger();
        node.node.validateWith(() -> new MessageValidator() {
            @Override
            public boolean matches(String topic) {
                return true;
            }

            @Override
            public @Nullable Violation validate(SinkInput input, @Nullable Tracer tracer) {
                return calls.incrementAndGet() == 2 ? Violation.retryable("unavailable") : null;
            }
        });
    }
}
