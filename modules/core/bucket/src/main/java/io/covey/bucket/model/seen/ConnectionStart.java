package io.covey.bucket.model.seen;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * What a bucket records when a connection opens.
 *
 * @param outlivesSession whether the record is kept after the session has ended
 * @param retention replaces the bucket's limits for such records
 */
public record ConnectionStart(ConnectionOrigin origin, boolean outlivesSession, Retention retention) {
    /** Limits the records of clients without a session: by the time since the disconnect, and by their total size. */
    public record Retention(long millis, long bytesMax) {
        public static final Retention NONE = new Retention(0, 0);

        public ByteWriter write(ByteWriter out) {
            return out.varLong(millis).varLong(bytesMax);
        }

        public static Retention read(ByteReader in) {
            return new Retention(in.varLong(), in.varLong());
        }
    }

    public void write(ByteWriter out) {
        retention.write(origin.write(out).bool(outlivesSession));
    }

    public static ConnectionStart read(ByteReader in) {
        return new ConnectionStart(ConnectionOrigin.read(in), in.bool(), Retention.read(in));
    }
}
