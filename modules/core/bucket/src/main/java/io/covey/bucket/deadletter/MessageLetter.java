package io.covey.bucket.deadletter;

import io.covey.bucket.model.SessionKind;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.SparkplugMetrics;
import org.jspecify.annotations.Nullable;

/**
 * A dead letter that holds an MQTT message, with what rules need to know of its publisher.
 *
 * @param clientId the publisher, or the empty string if it is unknown
 * @param subject the publisher's {@code Credential.subject} if a replay must authorize the message, which requires
 *     {@code FormatVersion.DENIED_LETTERS}; otherwise the empty string
 */
public record MessageLetter(
        String reason,
        Message message,
        String clientId,
        Identity identity,
        String peerAddress,
        SparkplugMetrics sparkplugMetrics,
        String subject) {
    /** The client id of the queue for invalid messages. All validations share it, so that it detects every duplicate. */
    public static final String INVALID_QUEUE = SessionKind.SINK_QUEUE.clientId("$invalid/messages/dead-letters");

    private static final int VERSION = 1;
    private static final int VERSION_WITH_SUBJECT = 2;
    private static final int REASON_CHARS_MAX = 1_000;

    /** Creates the letter of a message that a replay does not authorize. */
    public MessageLetter(
            String reason,
            Message message,
            String clientId,
            Identity identity,
            String peerAddress,
            SparkplugMetrics sparkplugMetrics) {
        this(reason, message, clientId, identity, peerAddress, sparkplugMetrics, "");
    }

    /** Creates the letter of a message whose publisher is unknown. */
    public MessageLetter(String reason, Message message) {
        this(reason, message, "", Identity.NONE, "", SparkplugMetrics.NONE);
    }

    /**
     * Returns whether a session is a queue of invalid or denied messages. Its entries describe their publishers, with
     * secret attributes, so only their {@link #message}s may leave the broker.
     */
    public static boolean hasPublishers(String sessionId) {
        return sessionId.equals(INVALID_QUEUE) || DeniedQueue.userOf(sessionId) != null;
    }

    public MessageLetter withReason(String other) {
        return new MessageLetter(other, message, clientId, identity, peerAddress, sparkplugMetrics, subject);
    }

    /**
     * Returns the queue entry, whose time the bucket sets. It has the message's topic, so it counts for the tenant. RETAIN
     * distinguishes it from the plain messages that bridges have stored up to format version 14.
     */
    public Message encode(QoS qos, long expiresAtMillis) {
        ByteWriter out = new ByteWriter(message.sizeBytes() + reason.length())
                .u8(subject.isEmpty() ? VERSION : VERSION_WITH_SUBJECT);
        if (!subject.isEmpty()) {
            out.string(subject);
        }
        message.write(out.string(reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX))));
        out.string(clientId).string(identity.encode()).string(peerAddress);
        sparkplugMetrics.writeUsedBy(message.payload(), out);

        return new Message(message.topic(), out.toByteArray(), qos, true, Properties.EMPTY, 0, expiresAtMillis);
    }

    /** Decodes a result of {@link #encode}. Returns null for a plain message. */
    public static @Nullable MessageLetter decode(Message entry) {
        ByteReader in = new ByteReader(entry.payload());
        int version = entry.retain() && in.remaining() > 0 ? in.u8() : 0;
        if (version != VERSION && version != VERSION_WITH_SUBJECT) {
            return null;
        }
        String subject = version == VERSION ? "" : in.string();
        return new MessageLetter(
                in.string(),
                Message.read(in),
                in.string(),
                Identity.decode(in.string()),
                in.string(),
                SparkplugMetrics.read(in),
                subject);
    }

    /** Returns a message as a replay sends it. Without RETAIN, it cannot replace a newer retained message. */
    public static Message forReplay(Message message, long publishedAtMillis) {
        return new Message(
                message.topic(),
                message.payload(),
                message.qos(),
                false,
                message.properties(),
                publishedAtMillis,
                message.expiresAtMillis());
    }
}
