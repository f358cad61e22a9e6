package io.covey.bucket.model.event;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.Objects;

/**
 * What a delivery receipt says about its message. It outlives the message, so it has no payload.
 *
 * @param sent whether the receiver may have the message although it has not acknowledged it
 */
public record TrackedMessage(String id, String topic, QoS qos, long publishedAtMillis, boolean sent) {

    public static final int ID_CHARS_MAX = 128;

    private static final int BYTES = 96;
    /** A flag beside the serialized QoS. */
    private static final int SENT = 4;

    /** Describes a message that was not sent. */
    public TrackedMessage(String id, String topic, QoS qos, long publishedAtMillis) {
        this(id, topic, qos, publishedAtMillis, false);
    }

    public static TrackedMessage of(Message message) {
        return new TrackedMessage(
                Objects.requireNonNullElse(Message.idOf(message.properties()), ""),
                message.topic(),
                message.qos(),
                message.publishedAtMillis(),
                message.wasSent());
    }

    public TrackedMessage withSent(boolean now) {
        return now == sent ? this : new TrackedMessage(id, topic, qos, publishedAtMillis, now);
    }

    /** Returns the estimated heap size. Snapshots record the total, so the formula must not change. */
    public long bytes() {
        return BYTES + 2L * (id.length() + topic.length());
    }

    public static ByteWriter write(ByteWriter out, TrackedMessage message) {
        return out.string(message.id)
                .string(message.topic)
                .u8(message.qos.value() | (message.sent ? SENT : 0))
                .varLong(message.publishedAtMillis);
    }

    public static TrackedMessage read(ByteReader in) {
        String id = in.string();
        String topic = in.string();
        int flags = in.u8();
        return new TrackedMessage(id, topic, QoS.of(flags & ~SENT), in.varLong(), (flags & SENT) != 0);
    }
}
