package io.covey.bucket.model.event;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.Sender;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a delivery receipt says about its message. It outlives the message, so it has no payload.
 *
 * @param sent whether the receiver may have the message although it has not acknowledged it
 */
public record TrackedMessage(
        String id,
        String topic,
        QoS qos,
        long publishedAtMillis,
        @Nullable Sender sender,
        boolean sent) {

    public static final int ID_CHARS_MAX = 128;

    private static final int BYTES = 96;

    // Flags beside the serialized QoS.
    private static final int SENT = 4;
    private static final int WITH_SENDER = 0x80;

    /** Describes a message that was not sent, and whose sender was not recorded. */
    public TrackedMessage(String id, String topic, QoS qos, long publishedAtMillis) {
        this(id, topic, qos, publishedAtMillis, null, false);
    }

    public static TrackedMessage of(Message message) {
        return new TrackedMessage(
                Objects.requireNonNullElse(Message.idOf(message.properties()), ""),
                message.topic(),
                message.qos(),
                message.publishedAtMillis(),
                message.sender(),
                message.wasSent());
    }

    public TrackedMessage withSent(boolean now) {
        return now == sent ? this : new TrackedMessage(id, topic, qos, publishedAtMillis, sender, now);
    }

    /** Returns the estimated heap size. Snapshots record the total, so the formula must not change. */
    public long bytes() {
        return BYTES + 2L * (id.length() + topic.length()) + (sender == null ? 0 : sender.bytes());
    }

    public static ByteWriter write(ByteWriter out, TrackedMessage message) {
        out.string(message.id)
                .string(message.topic)
                .u8(message.qos.value() | (message.sent ? SENT : 0) | (message.sender == null ? 0 : WITH_SENDER))
                .varLong(message.publishedAtMillis);
        return message.sender == null ? out : message.sender.write(out);
    }

    public static TrackedMessage read(ByteReader in) {
        String id = in.string();
        String topic = in.string();
        int flags = in.u8();
        long publishedAtMillis = in.varLong();
        Sender sender = (flags & WITH_SENDER) == 0 ? null : Sender.read(in);
        QoS qos = QoS.of(flags & ~(SENT | WITH_SENDER));
        return new TrackedMessage(id, topic, qos, publishedAtMillis, sender, (flags & SENT) != 0);
    }
}
