package io.covey.connection.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.DropReport;
import io.covey.connection.TestClient;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import org.junit.jupiter.api.Test;

/** Messages in the queues of transient sessions count towards the shard's limit. */
class LargeTransientMessagesTest {

    private final TestClient client = new TestClient().connected().writable(false);

    private void deliverLarge(int count) {
        for (int i = 0; i < count; i++) {
            byte[] payload = new byte[Message.LARGE_PAYLOAD_BYTES];
            Message message = new Message(
                    "t", payload, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, client.nowMillis, Message.NEVER);
            client.connection.deliver(new Delivery(message, QoS.AT_LEAST_ONCE, false), client.nowMillis);
        }
    }

    @Test
    void beyondTheShardsLimitMessagesOfAnySizeAreDroppedAndReported() {
        client.effects.heldMax = 1;
        deliverLarge(2);
        client.deliver(1, "small");

        assertThat(client.effects.losses)
                .extracting(DropReport::cause)
                .containsExactly(DropReport.Cause.TRANSIENT_QUEUE_MEMORY, DropReport.Cause.TRANSIENT_QUEUE_MEMORY);
        assertThat(client.effects.held).hasSize(1);
        client.writable(true);
        assertThat(client.effects.held).isEmpty();
    }

    @Test
    void theEndOfTheConnectionReleasesThem() {
        deliverLarge(2);
        assertThat(client.effects.held).hasSize(2);

        client.send(TestClient.disconnect(ReasonCode.SUCCESS));
        assertThat(client.effects.held).isEmpty();
    }
}
