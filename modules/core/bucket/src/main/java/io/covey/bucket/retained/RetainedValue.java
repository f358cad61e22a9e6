package io.covey.bucket.retained;

import io.covey.bucket.model.AdminRecords;
import io.covey.bucket.model.RetainedKind;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The retained message of a topic. */
public final class RetainedValue {
    private static final int VALUE_BYTES = 128;

    private final Message message;
    private final long version;
    private final int bytes;
    private byte @Nullable [] topicUtf8;

    // Used only by RetainedIndex. The hash is 0 until it is needed.
    int slot;
    int hash;

    /**
     * Creates a value.
     *
     * @param version the store's {@link RetainedStore#version()} when the message was stored
     */
    RetainedValue(Message message, long version) {
        this.message = message;
        this.version = version;
        this.bytes = VALUE_BYTES
                + message.sizeBytes()
                - (AdminRecords.isSpread(message.topic()) ? RetainedIndex.SAVED_BYTES : 0);
    }

    String topic() {
        return message.topic();
    }

    /** Returns the topic as the index hashes and compares it. The array must not be modified. */
    byte[] topicUtf8() {
        if (topicUtf8 == null) {
            topicUtf8 = message.topic().getBytes(StandardCharsets.UTF_8);
        }
        return topicUtf8;
    }

    public Message message() {
        return message;
    }

    long version() {
        return version;
    }

    long bytes() {
        return bytes;
    }

    RetainedKind kind() {
        return RetainedKind.of(message.topic());
    }

    void write(ByteWriter out) {
        message().write(out.varLong(version()));
    }

    static RetainedValue read(ByteReader in) {
        long version = in.varLong();
        return new RetainedValue(Message.read(in), version);
    }

    /** Returns a reader at the topic in what {@link #write} wrote. */
    static ByteReader atTopic(byte[] encoded) {
        ByteReader in = new ByteReader(encoded);
        in.varLong();
        return in;
    }
}
