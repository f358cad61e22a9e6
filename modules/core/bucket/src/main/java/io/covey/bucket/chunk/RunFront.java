package io.covey.bucket.chunk;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;

/** What a bucket knows about the first message of a run without reading it. */
public record RunFront(long publishedAtMillis, long expiresAtMillis, long queueBytes) {
    /** @param parked whether the message may have been sent, so that it no longer expires [MQTT-4.3.3-7] */
    public static RunFront of(Message message, long queueBytes, boolean parked) {
        return new RunFront(
                message.publishedAtMillis(), parked ? Message.NEVER : message.expiresAtMillis(), queueBytes);
    }

    /** Returns the placeholder for a message that was not read. It looks expired, which causes a read. */
    public static RunFront unknown(long earlierPublishedAtMillis) {
        return new RunFront(earlierPublishedAtMillis, 0, 0);
    }

    public void write(ByteWriter out) {
        out.varLong(publishedAtMillis).varLong(expiresAtMillis).varLong(queueBytes);
    }

    public static RunFront read(ByteReader in) {
        return new RunFront(in.varLong(), in.varLong(), in.varLong());
    }
}
