package io.covey.bucket.retained;

import io.covey.bucket.model.AdminRecords;
import io.covey.bucket.model.RetainedKind;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;

/** The retained message of a topic. */
public final class RetainedValue {
    private static final int VALUE_BYTES = 128;

    private final Message message;
    private final long version;
    /** Used only by {@link RetainedIndex}. */
    int slot;

    /**
     * Creates a value.
     *
     * @param version the store's {@link RetainedStore#version()} when the message was stored
     */
    RetainedValue(Message message, long version) {

        this.message = message;
        this.version = version;
    }

    String topic() {
        return message.topic();
    }

    public Message message() {
        return message;
    }

    long version() {
        return version;
    }

    long bytes() {
        return bytesOf(message);
    }

    static long bytesOf(Message message) {
        return (long) VALUE_BYTES
                + message.sizeBytes()
                - (AdminRecords.isSpread(message.topic()) ? RetainedIndex.SAVED_BYTES : 0);
    }

    RetainedKind kind() {
        return RetainedKind.of(topic());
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
