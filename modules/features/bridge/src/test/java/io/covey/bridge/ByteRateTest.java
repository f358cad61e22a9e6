package io.covey.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.settings.BridgeSettings;
import io.covey.protocol.QoS;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
@Tag("slow")
class ByteRateTest {
    @ParameterizedTest
    @CsvSource({"0, 1000, 46", "5, 1000, 25", "0, 30000, 2"})
    void theLowerLimitDecidesAndNothingIsDropped(int messageRate, int payloadBytes, int afterFiveSeconds) {
        try (BridgeModel model = new BridgeModel()) {
            model.limits = new BridgeSettings.Limits(0, QoS.EXACTLY_ONCE, messageRate, 10_000, 30);
            model.start("x/# out 1");
            for (int i = 0; i < 60; i++) {
                model.device.publish("x/a", "p".repeat(payloadBytes), 1, false);
            }
            model.time.pass(5);
            assertThat(model.remote.accepted).hasSizeBetween(afterFiveSeconds, afterFiveSeconds + 2);

            model.time.pass(180);
            assertThat(model.remote.accepted).hasSize(60);
        }
    }
}
