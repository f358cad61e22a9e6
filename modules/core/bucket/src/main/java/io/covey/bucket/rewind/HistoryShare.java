package io.covey.bucket.rewind;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * What the home of a spread group decides for the history of one part.
 *
 * @param otherBytes how much of the size limit the part must leave to the other queues
 * @param rewind the group's last rewind
 */
public record HistoryShare(long otherBytes, Rewind rewind) {
    public static final HistoryShare NONE = new HistoryShare(0, Rewind.NONE);

    public void write(ByteWriter out) {
        rewind.write(out.varLong(otherBytes));
    }

    public static HistoryShare read(ByteReader in) {
        return new HistoryShare(in.varLong(), Rewind.read(in));
    }
}
