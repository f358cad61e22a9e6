package io.covey.bucket.model.event;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.Objects;

/** What a delivery receipt says about its message. It outlives the message, so it has no payload. */
public record TrackedMessage(String id, String topic, QoS qos, long publishedAtMillis) {

    public static final int ID_CHARS_MAX = 128;

    private static final int BYTES = 96;

    public static TrackedMessage of(Message message) {
        return new TrackedMessage(
                Objects.requireNonNullElse(Message.idOf(message.properties()), ""),
                message.topic(),
                message.qos(),
                message.publishedAtMillis());
    }

    /** Returns the estimated heap size. Snapshots record the total, so the formula must not change. */
    public long bytes() {
        return BYTES + 2L * (id.length() + topic.length());
    }

    public static ByteWriter write(ByteWriter out, TrackedMessage message) {
        return out.string(message.id)
                .string(message.topic)
                .u8(message.qos.value())
                .varLong(message.publishedAtMillis);
    }

    public static TrackedMessage read(ByteReader in) {
        return new TrackedMessage(in.string(), in.string(), QoS.of(in.u8()), in.varLong());
    }
}
