package io.covey.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.deadletter.DeadLetterBudget;
import io.covey.bucket.deadletter.MessageLetter;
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
    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode node = cluster.start(1, 1);

    @Override
    public boolean matches(String topic) {
        return true;
    }

    @Override
    public Violation validate(SinkInput input, @Nullable Tracer tracer) {
        return new Violation(ReasonCode.PAYLOAD_FORMAT_INVALID, "too hot", false, true);
    }

    private TestClient publish(ProtocolVersion version) {
        node.node.validateWith(() -> this);
        TestClient device = node.client(0);
        device.packet(new Connect(version, false, true, 60, Properties.EMPTY, "device", null, null, null));
        cluster.time.pass(20);
        device.publish("t", "300", QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);
        return device;
    }

    @Test
    void theLetterHasThePublisherAndTheCause() {
        assertThat(publish(ProtocolVersion.V3_1_1).pubAcks()).hasSize(1);

        assertThat(cluster.buckets.commands(DeclarationCommand.AppendDeadLetter.class))
                .singleElement()
                .extracting(append -> MessageLetter.decode(append.letter()))
                .extracting("reason", "clientId")
                .containsExactly("too hot", "device");
    }

    @Test
    void anMqtt5PublisherKeepsItsMessage() {
        publish(ProtocolVersion.V5);

        assertThat(cluster.buckets.commands(DeclarationCommand.AppendDeadLetter.class))
                .isEmpty();
    }

    @Test
    void fullDeadLettersCloseTheConnection() {
        node.node.state().setDeadLetterBudget(new DeadLetterBudget() {
            @Override
            public long limitForInvalid(String publisher, long bytes) {
                return 0;
            }
        });

        TestClient device = publish(ProtocolVersion.V3_1_1);

        assertThat(device.pubAcks()).isEmpty();
        assertThat(device.closed).isTrue();
    }
}
