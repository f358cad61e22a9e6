package io.covey.broker.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class BufferedMessagesTest {
    private final BufferedMessages buffered = new BufferedMessages(Long.MAX_VALUE, payload -> payload.length);

    private static Message message(int bytes, QoS qos) {
        return new Message("t", new byte[bytes], qos, false, Properties.EMPTY, 0, Message.NEVER);
    }

    @Test
    void theReceiversOfOneMessageShareIt() {
        Message message = message(200, QoS.AT_LEAST_ONCE);

        assertThat(buffered.add(message)).isEqualTo(BufferedMessages.unsharedBytes(message));
        assertThat(List.of(buffered.add(message), buffered.add(message))).allMatch(bytes -> bytes < 100);
    }

    @Test
    void anyOrderCountsEachHeldMessageAndReleasesAll() {
        Random random = new Random(1);
        List<Message> messages = List.of(
                message(10, QoS.AT_LEAST_ONCE),
                message(300, QoS.EXACTLY_ONCE),
                message(300, QoS.AT_MOST_ONCE),
                message(3_000, QoS.AT_LEAST_ONCE));
        List<Message> held = new ArrayList<>();
        long bytes = 0;
        for (int step = 0; step < 100_000; step++) {
            if (random.nextInt(8) >= held.size()) {
                held.add(messages.get(random.nextInt(messages.size())));
                bytes += buffered.add(held.get(held.size() - 1));
            } else {
                bytes -= buffered.remove(held.remove(random.nextInt(held.size())));
            }
            assertThat(bytes)
                    .isBetween(
                            held.stream()
                                    .distinct()
                                    .mapToLong(BufferedMessages::unsharedBytes)
                                    .sum(),
                            held.stream()
                                    .mapToLong(BufferedMessages::unsharedBytes)
                                    .sum());
        }
    }
}
