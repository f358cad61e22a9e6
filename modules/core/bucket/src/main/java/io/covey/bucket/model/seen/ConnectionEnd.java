package io.covey.bucket.model.seen;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * How a connection ended.
 *
 * @param reason a reason of the client event {@code disconnected}
 * @param seenAtMillis when the client's last packet arrived, or when the node failed if it could not report that
 */
public record ConnectionEnd(String reason, long seenAtMillis, long disconnectedAtMillis) {
    /** Returns the end of a connection whose last packet is unknown. */
    public static ConnectionEnd at(long millis, String reason) {
        return new ConnectionEnd(reason, millis, millis);
    }

    public void write(ByteWriter out) {
        out.string(reason).varLong(seenAtMillis).varLong(disconnectedAtMillis);
    }

    public static ConnectionEnd read(ByteReader in) {
        return new ConnectionEnd(in.string(), in.varLong(), in.varLong());
    }
}
