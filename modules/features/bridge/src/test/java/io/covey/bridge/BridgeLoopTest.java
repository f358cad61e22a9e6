package io.covey.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.runtime.LoopDetector;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The remote broker sends messages that carry the properties of one that the bridge has sent. */
@NullMarked
class BridgeLoopTest {
    private final BridgeModel model = new BridgeModel().start("x/# both 1");

    @BeforeEach
    void sendAReading() {
        model.device.subscribe("x/#");
        model.device.publish("x/reading", "21", 1, false);
        model.time.pass(5);
    }

    @AfterEach
    void close() {
        model.close();
    }

    private String trail() {
        return model.remote.accepted.get(0).properties().userProperties().get(0).value();
    }

    private void receive(String topic, String payload, String trail) {
        Properties properties =
                Properties.builder().addUserProperty("bridged-by", trail).build();
        model.remote.inject(
                new Publish(false, QoS.AT_MOST_ONCE, false, topic, 0, properties, ModelRemote.bytes(payload)));
        model.time.pass(1);
    }

    @ParameterizedTest
    @CsvSource({"x/command, 21", "x/reading, 22", "x/reply, ok"})
    void aDerivedMessageArrives(String topic, String payload) {
        receive(topic, payload, trail());

        assertThat(model.device.received).containsExactly(payload);
        assertThat(model.dropped).isEmpty();
    }

    @Test
    void theSameMessageIsDroppedAndLogged() {
        receive("x/reading", "21", trail() + ",another");

        assertThat(model.device.received).isEmpty();
        assertThat(model.log()).contains("WARN bridge dropped an incoming message (loop); name=hub topic=x/reading");
    }

    @Test
    void aLoopThatChangesTheMessageEnds() {
        receive("x/a", "before", (trail() + ",").repeat(LoopDetector.PASSES_MAX - 1));
        receive("x/a", "at the limit", (trail() + ",").repeat(LoopDetector.PASSES_MAX));

        assertThat(model.device.received).containsExactly("before");
    }

    @Test
    void aMarkWithoutFingerprintStillStopsALoop() {
        receive("x/reading", "21", trail().substring(0, trail().indexOf(',')));

        assertThat(model.device.received).isEmpty();
    }
}
