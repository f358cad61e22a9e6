package io.covey.bucket.rewind;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * An operator's request to deliver a part of a group's history again.
 *
 * @param id the cluster time of the request or its preview. A queue starts each id once, and only in ascending order
 * @param expected how many messages the preview has counted
 */
public record Rewind(long id, HistoryRange range, long expected) {
    /** The state of a group that was never rewound. */
    public static final Rewind NONE = new Rewind(0, HistoryRange.EMPTY, 0);

    /** Returns whether this is a retry of a request. Another node converts its times slightly differently. */
    public boolean repeats(Rewind other) {
        return id == other.id
                && expected == other.expected
                && range.filter().equals(other.range.filter())
                && isCancellation() == other.isCancellation();
    }

    public boolean isCancellation() {
        return range.equals(HistoryRange.EMPTY);
    }

    public void write(ByteWriter out) {
        range.write(out.varLong(id));
        out.varLong(expected);
    }

    public static Rewind read(ByteReader in) {
        return new Rewind(in.varLong(), HistoryRange.read(in), in.varLong());
    }
}
