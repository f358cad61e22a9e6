package io.covey.connection.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.connection.TestClient;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mosquitto's bridge discards the QoS 2 messages beyond its own window, which MQTT 3 cannot announce. */
class BridgeWindowTest {
    @ParameterizedTest
    @CsvSource({"true, 2, 20", "true, 1, 30", "false, 2, 30"})
    void onlyQos2ToABridgeIsLimitedToTwenty(boolean bridge, int qos, int inFlight) {
        TestClient client = new TestClient().version(TestClient.V3_1_1);
        client.bridge = bridge;
        client.connected().wire();
        for (int i = 0; i < 30; i++) {
            client.deliver(qos, "t" + i);
        }

        assertThat(client.topics()).hasSize(inFlight);
    }
}
