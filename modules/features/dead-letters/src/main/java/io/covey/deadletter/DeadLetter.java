package io.covey.deadletter;

import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A message, row or record that could not be delivered, and waits for the operator.
 *
 * @param failedAtMillis when it became a dead letter, in cluster time, or {@link #UNKNOWN_TIME}
 * @param content null if this release cannot read it
 * @param receivers where a replay sends it; a decoder leaves it empty if that follows from the queue
 */
public record DeadLetter(
        long failedAtMillis, String reason, @Nullable Content content, String receivers) {
    /** The time of a letter that a bridge has stored at format version 14 or earlier. */
    public static final long UNKNOWN_TIME = -1;

    /**
     * What was rejected.
     *
     * @param clientId the publisher or, in a group, the member of the last delivery; the empty string if it is unknown
     * @param timestamp when the broker received the message, in milliseconds since 1970
     * @param original whether the body is the payload of the message, and not the output of a rule
     */
    @SuppressWarnings("ArrayRecordComponent") // the body is never changed or compared
    public record Content(String clientId, String topic, long timestamp, byte[] body, boolean original) {}

    public DeadLetter(long failedAtMillis, String reason, @Nullable Content content) {
        this(failedAtMillis, reason, content, "");
    }

    /**
     * Describes the letter of an MQTT message.
     *
     * @param wallMillis converts a cluster time to milliseconds since 1970
     */
    public static DeadLetter of(
            long failedAtMillis, String reason, String clientId, Message message, LongUnaryOperator wallMillis) {
        long publishedAt = wallMillis.applyAsLong(message.publishedAtMillis());
        return new DeadLetter(
                failedAtMillis, reason, new Content(clientId, message.topic(), publishedAt, message.payload(), true));
    }

    /** Returns the tenant of the letter's topic, or the empty string. */
    public String tenant() {
        return content == null ? "" : Namespace.tenantOf(content.topic);
    }

    DeadLetter withDefaultReceivers(String others) {
        return receivers.isEmpty() ? new DeadLetter(failedAtMillis, reason, content, others) : this;
    }
}
