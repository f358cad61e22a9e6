package io.covey.bucket.memory;

import io.covey.protocol.Message;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Lets queue entries share one copy of messages with equal contents. */
public final class MessageInterner {
    private final Map<EqualMessage, RefCountedMessage> messages = new HashMap<>();

    public RefCountedMessage intern(Message message) {
        return messages.computeIfAbsent(new EqualMessage(message), first -> new RefCountedMessage(message));
    }

    /** Compares messages by their contents. */
    private record EqualMessage(Message message) {
        @Override
        public boolean equals(Object other) {
            return other instanceof EqualMessage that
                    && message.publishedAtMillis() == that.message.publishedAtMillis()
                    && message.expiresAtMillis() == that.message.expiresAtMillis()
                    && message.qos() == that.message.qos()
                    && message.retain() == that.message.retain()
                    && message.topic().equals(that.message.topic())
                    && message.properties().equals(that.message.properties())
                    && Arrays.equals(message.payload(), that.message.payload());
        }

        @Override
        public int hashCode() {
            byte[] payload = message.payload();
            int content = Message.isLarge(payload) ? payload.length : Arrays.hashCode(payload);
            return Objects.hash(message.publishedAtMillis(), message.topic(), content);
        }
    }
}
