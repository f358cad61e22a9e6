package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication id of a publish. A bucket uses it to detect a duplicate in another batch, even one from another
 * node.
 *
 * @param source the issuer of the number: {@code c:} and the client id of a persistent session, or {@code o:} and the
 *     partition of an outbox
 * @param incarnation the session's incarnation, since a new session restarts at 1; 0 for an outbox
 * @param number the publish's sequence number, from 1
 * @param floor the low watermark: the lowest unfinished number. No publish below it will be retried
 */
public record DeduplicationId(String source, long incarnation, long number, long floor) {
    /** Returns the origin of a QoS 2 publish of a persistent session. */
    public static DeduplicationId ofClient(String clientId, long incarnation, long number, long floor) {
        return new DeduplicationId("c:" + clientId, incarnation, number, floor);
    }

    /** Returns the origin of an outbox entry of a partition. */
    public static DeduplicationId ofOutbox(int partition, OutboxEntry entry) {
        return ofOutbox(partition, entry.number(), entry.lowest());
    }

    /**
     * Returns the origin of the outbox entry with this number; {@code lowest} is the lowest unfinished number in the
     * outbox.
     */
    public static DeduplicationId ofOutbox(int partition, long number, long lowest) {
        return new DeduplicationId("o:" + partition, 0, number, lowest);
    }

    /** Serializes an origin, which may be null. */
    public static void write(@Nullable DeduplicationId origin, ByteWriter out) {
        out.bool(origin != null);
        if (origin != null) {
            out.string(origin.source)
                    .varLong(origin.incarnation)
                    .varLong(origin.number)
                    .varLong(origin.floor);
        }
    }

    public static @Nullable DeduplicationId read(ByteReader in) {
        return in.bool() ? new DeduplicationId(in.string(), in.varLong(), in.varLong(), in.varLong()) : null;
    }
}
