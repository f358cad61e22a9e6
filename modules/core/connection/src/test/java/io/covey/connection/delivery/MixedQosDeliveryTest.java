package io.covey.connection.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.connection.RecordingEffects;
import io.covey.connection.TestClient;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class MixedQosDeliveryTest {
    @Test
    void aSlowReaderGetsATopicInOrder() {
        TestClient client = new TestClient().connected().writable(false);
        List<Integer> levels = List.of(0, 1, 0, 0, 2, 1, 0);
        levels.forEach(qos -> client.deliver(qos, "t"));

        assertThat(client.writable(true).wire())
                .map(sent -> ((RecordingEffects.Sent) sent).packetId())
                .containsExactly(0, 1, 0, 0, 2, 3, 0);
    }

    @Test
    void qos0WaitsForTheHintsThatArrivedBeforeIt() {
        TestClient client = new TestClient().persistent().connected();

        assertThat(client.hint(2, 1).deliver(0, "later").hint(3, 1).topics()).isEmpty();
        assertThat(client.hint(1, 1).topics()).containsExactly("t1", "t2", "later", "t3");
    }
}
