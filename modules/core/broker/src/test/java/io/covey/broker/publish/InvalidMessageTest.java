package io.covey.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** An invalid MQTT 3 message is acknowledged only if its dead letter is stored. */
@NullMarked
class InvalidMessageTest implements MessageValidator {
    private TestCluster cluster = new TestCluster();
    private boolean full;

    @Override
    public boolean matches(String topic) {
        return true;
    }

    @Override
    public Violation validate(SinkInput input, @Nullable Tracer tracer) {
        return new Violation(ReasonCode.PAYLOAD_FORMAT_INVALID, "too hot", false, new Violation.DeadLetters("v", full));
    }

    private TestClient publish(ProtocolVersion version, String payload) {
        TestCluster.TestNode node = cluster.start(1, 1);
        node.node.validateWith(() -> this);
        TestClient device = node.client(0);
        device.packet(new Connect(version, false, true, 60, Properties.EMPTY, "device", null, null, null));
        cluster.time.pass(20);
        device.publish("t", payload, QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);
        return device;
    }

    @Test
    void theLetterHasThePublisherAndTheCause() {
        assertThat(publish(ProtocolVersion.V3_1_1, "300").pubAcks()).hasSize(1);

        assertThat(cluster.buckets.commands(Command.AppendToSinks.class))
                .singleElement()
                .satisfies(append -> {
                    InvalidMessage letter =
                            InvalidMessage.decode(append.rows().get(0).message());
                    assertThat(letter.reason()).isEqualTo("too hot");
                    assertThat(letter.input().clientId()).isEqualTo("device");
                });
    }

    @Test
    void anMqtt5PublisherKeepsItsMessage() {
        publish(ProtocolVersion.V5, "300");

        assertThat(cluster.buckets.commands(Command.AppendToSinks.class)).isEmpty();
    }

    @Test
    void fullDeadLettersCloseTheConnection() {
        full = true;

        TestClient device = publish(ProtocolVersion.V3_1_1, "300");

        assertThat(device.pubAcks()).isEmpty();
        assertThat(device.closed).isTrue();
    }

    @Test
    void aFullPartitionClosesTheConnection() {
        BucketLimits all = BucketLimits.DEFAULT;
        cluster = new TestCluster(new BucketLimits(all.queueMessagesMax(), 10_000, 10_000, all.prefetchMin()));

        TestClient device = publish(ProtocolVersion.V3_1_1, "3".repeat(20_000));

        assertThat(device.pubAcks()).isEmpty();
        assertThat(device.closed).isTrue();
    }
}
