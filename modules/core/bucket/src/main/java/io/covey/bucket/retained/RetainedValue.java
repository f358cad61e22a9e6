package io.covey.bucket.retained;

import io.covey.bucket.model.RetainedKind;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;

/**
 * The retained message of a topic. A newer message replaces it in place, so the indexes of {@link RetainedStore} change
 * only when topics are added or removed.
 */
public final class RetainedValue {
    private static final int VALUE_BYTES = 128;

    /** The topic string of the first message, reused by later messages to save memory. */
    private final String topic;

    private Message message;
    private long version;

    /**
     * Creates the value for a new topic.
     *
     * @param version the store's {@link RetainedStore#version()} when the message was stored
     */
    RetainedValue(Message message, long version) {
        this.topic = message.topic();
        this.message = message;
        this.version = version;
    }

    void replace(Message newer, long newVersion) {
        message = newer.withEqualTopic(topic);
        version = newVersion;
    }

    String topic() {
        return topic;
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
        return (long) VALUE_BYTES + message.sizeBytes();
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
}
