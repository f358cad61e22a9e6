package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.UserProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a delivery receipt says about its message. It outlives the message, so it has no payload. */
public record TrackedMessage(String id, String topic, QoS qos, long publishedAtMillis) {
    /** The User Property with a message's id. */
    public static final String ID_PROPERTY = "message-id";

    public static final int ID_CHARS_MAX = 128;

    private static final int BYTES = 96;

    public static TrackedMessage of(Message message) {
        return new TrackedMessage(
                Objects.requireNonNullElse(idOf(message.properties()), ""),
                message.topic(),
                message.qos(),
                message.publishedAtMillis());
    }

    /** Returns the first value of {@link #ID_PROPERTY}, or null. */
    public static @Nullable String idOf(Properties properties) {
        List<Properties.Entry> entries = properties.entries();
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).value() instanceof UserProperty pair
                    && pair.name().equals(ID_PROPERTY)) {
                return pair.value();
            }
        }
        return null;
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
