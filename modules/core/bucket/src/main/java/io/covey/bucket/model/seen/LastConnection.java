package io.covey.bucket.model.seen;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The current or last connection of a client id.
 *
 * @param end null while the connection is open
 */
public record LastConnection(
        ConnectionOrigin origin, @Nullable ConnectionEnd end) {
    /**
     * Returns the recorded time of a disconnect, which is earlier than that of the session after an outage.
     *
     * @param otherwise the result if none is recorded
     */
    public static long disconnectedAtMillis(@Nullable LastConnection last, long otherwise) {
        return last == null || last.end == null ? otherwise : last.end.disconnectedAtMillis();
    }

    public ByteWriter write(ByteWriter out) {
        origin.write(out).bool(end != null);
        if (end != null) {
            end.write(out);
        }
        return out;
    }

    public static LastConnection read(ByteReader in) {
        return new LastConnection(ConnectionOrigin.read(in), in.bool() ? ConnectionEnd.read(in) : null);
    }
}
