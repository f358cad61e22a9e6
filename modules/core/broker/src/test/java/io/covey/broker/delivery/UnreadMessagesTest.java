package io.covey.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import org.junit.jupiter.api.Test;

class UnreadMessagesTest {
    private static Message message() {
        return new Message("a", new byte[1_000], QoS.AT_MOST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
    }

    @Test
    void aMessageTakesRoomOnceHoweverManyClientsItWaitsFor() {
        Message first = message();
        Message second = message();
        UnreadMemoryBudget unread = new UnreadMemoryBudget(first.sizeBytes() + second.sizeBytes() - 1);

        for (int client = 0; client < 10; client++) {
            assertThat(unread.hold(first)).isTrue();
            assertThat(unread.hold(second)).isFalse();
        }
        for (int client = 0; client < 9; client++) {
            unread.releaseMemory(first);
            assertThat(unread.hold(second)).isFalse();
        }
        unread.releaseMemory(first);

        assertThat(unread.hold(second)).isTrue();
        assertThat(unread.hold(first)).isFalse();
    }
}
