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
 * A dead letter that holds an MQTT message, with what rules need to know of its publisher. Requires {@code
 * FormatVersion.DEAD_LETTERS}.
 *
 * @param clientId the publisher, or the empty string if it is unknown
 */
public record MessageLetter(
        String reason,
        Message message,
        String clientId,
        Identity identity,
        String peerAddress,
        SparkplugMetrics sparkplugMetrics) {
    /** The client id of the queue for invalid messages. All validations share it, so that it detects every duplicate. */
    public static final String INVALID_QUEUE = SessionKind.SINK_QUEUE.clientId("$invalid/messages/dead-letters");

    private static final int VERSION = 1;
    private static final int REASON_CHARS_MAX = 1_000;

    /** Creates the letter of a message whose publisher is unknown. */
    public MessageLetter(String reason, Message message) {
        this(reason, message, "", Identity.NONE, "", SparkplugMetrics.NONE);
    }

    /**
     * Returns the queue entry, whose time the bucket sets. It has the message's topic, so it counts for the tenant. RETAIN
     * distinguishes it from the plain messages that bridges store at format version 14.
     */
    public Message encode(QoS qos, long expiresAtMillis) {
        ByteWriter out = new ByteWriter(message.sizeBytes() + reason.length()).u8(VERSION);
        message.write(out.string(reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX))));
        out.string(clientId).string(identity.encode()).string(peerAddress);
        sparkplugMetrics.writeUsedBy(message.payload(), out);
        return new Message(message.topic(), out.toByteArray(), qos, true, Properties.EMPTY, 0, expiresAtMillis);
    }

    /** Decodes a result of {@link #encode}. Returns null for a plain message. */
    public static @Nullable MessageLetter decode(Message entry) {
        ByteReader in = new ByteReader(entry.payload());
        if (!entry.retain() || in.remaining() == 0 || in.u8() != VERSION) {
            return null;
        }
        return new MessageLetter(
                in.string(),
                Message.read(in),
                in.string(),
                Identity.decode(in.string()),
                in.string(),
                SparkplugMetrics.read(in));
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
