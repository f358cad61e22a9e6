package io.covey.connection.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.connection.TestClient;
import io.covey.connection.TestSettings;
import io.covey.protocol.Property;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The window of an MQTT 3 client follows the rate of its acknowledgements. */
@NullMarked
class GrowingWindowTest {
    private static final int USUAL = 128;

    private final TestSettings settings = new TestSettings();
    private int acknowledged;
    private int sent;

    private TestClient flooded(TestClient client) {
        client.connected().wire();
        for (int i = 0; i < 65_000; i++) {
            client.deliver(1, "t");
        }
        return client;
    }

    private TestClient v3() {
        return new TestClient(settings).version(TestClient.V3_1_1);
    }

    /** Acknowledges messages at this rate, and returns how many are then in flight. */
    private int acknowledge(TestClient client, int count, int perMilli) {
        for (int i = 0; i < count; i++) {
            client.nowMillis += i % perMilli == 0 ? 1 : 0;
            client.send(TestClient.pubAck(++acknowledged));
        }
        sent += client.topics().size();
        return sent - acknowledged;
    }

    @Test
    void growsWithAFastClientAndShrinksWhenItSlowsDown() {
        TestClient client = flooded(v3());

        assertThat(acknowledge(client, 20_000, 1_000)).isEqualTo(GrowingWindow.WINDOW_MAX);
        assertThat(acknowledge(client, 20_000, 1)).isEqualTo(USUAL);
    }

    @Test
    void startsSmallAgainAfterAPause() {
        TestClient client = flooded(v3());
        assertThat(acknowledge(client, 65_000, 1_000)).isZero();

        client.nowMillis += 2 * GrowingWindow.IDLE_MILLIS;
        IntStream.range(0, 500).forEach(i -> client.deliver(1, "t"));

        assertThat(client.topics()).hasSize(USUAL);
    }

    @Test
    void staysSmallForADeviceThatHandlesTwoThousandMessagesASecond() {
        assertThat(acknowledge(flooded(v3()), 5_000, 2)).isEqualTo(USUAL);
    }

    @Test
    void neverExceedsTheConfiguredValue() {
        settings.growsForV3 = false;

        assertThat(acknowledge(flooded(v3()), 5_000, 1_000)).isEqualTo(USUAL);
    }

    @Test
    void neverGrowsForABridge() {
        TestClient client = v3();
        client.bridge = true;

        assertThat(acknowledge(flooded(client), 5_000, 1_000)).isEqualTo(USUAL);
    }

    @Test
    void neverExceedsAReceiveMaximum() { // [MQTT-3.3.4-9]
        TestClient client = new TestClient(settings).with(Property.RECEIVE_MAXIMUM, USUAL);

        assertThat(acknowledge(flooded(client), 5_000, 1_000)).isEqualTo(USUAL);
    }
}
