package io.covey.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.ReasonCode;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadLetterBudgetTest {
    @Test
    void rejectedMessagesWaitInTheBridgesQueueWhileTheBudgetIsUsedUp() {
        try (BridgeModel model = new BridgeModel()) {
            model.deadLetterBytesMax = 1;
            model.remote.onPublish = packet -> ReasonCode.NOT_AUTHORIZED;
            model.start("x/# out 1");
            for (String payload : List.of("1", "2", "3")) {
                model.device.publish("x/a", payload, 1, false);
                model.time.pass(60);
            }
            assertThat(model.deadLetters()).containsExactly("1");
            assertThat(model.bridge.state().queued()).isEqualTo(2);
            assertThat(model.bridge.state().problem()).contains("budget");

            model.deadLetterBytesMax = Long.MAX_VALUE;
            model.time.pass(5);
            assertThat(model.deadLetters()).containsExactly("1", "2", "3");
            assertThat(model.bridge.state().problem()).isEmpty();
        }
    }
}
