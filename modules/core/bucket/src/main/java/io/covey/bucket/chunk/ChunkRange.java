package io.covey.bucket.chunk;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/** The positions of a run from {@code from} up to, but excluding, {@code to}. */
public record ChunkRange(RunId run, long from, long to) {
    /** Returns the range of one position. */
    public static ChunkRange at(RunId run, long position) {
        return new ChunkRange(run, position, position + 1);
    }

    /** Returns the rest of this range, starting at the given position. */
    public ChunkRange startingAt(long position) {
        return new ChunkRange(run, position, to);
    }

    public void write(ByteWriter out) {
        run.write(out);
        out.varLong(from).varLong(to);
    }

    public static ChunkRange read(ByteReader in) {
        return new ChunkRange(RunId.read(in), in.varLong(), in.varLong());
    }
}
