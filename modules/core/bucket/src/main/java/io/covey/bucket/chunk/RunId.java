package io.covey.bucket.chunk;

import io.covey.bucket.model.BucketVersion;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Identifies a run: consecutive messages of one queue on disk. All replicas that apply the same batches assign the same
 * ids. Diverged replicas never assign one id to different messages, so a chunk from any node's disk is valid.
 *
 * @param writer derived from the owner and generation under which the run was written
 * @param number the number of the batch that created the run, followed by the run's index within that batch
 */
public record RunId(long writer, long number) implements Comparable<RunId> {
    private static final int INDEX_BITS = 24;
    private static final long INDEX_MASK = (1L << INDEX_BITS) - 1;

    /** An odd constant, so that different generations of one owner give different writers. */
    private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

    /** Returns the id of the run that holds the shared messages spilled by the batch that leads to a version. */
    public static RunId sharedOf(long owner, BucketVersion after) {
        return new RunId(owner ^ after.generation() * SPREAD, after.number() << INDEX_BITS);
    }

    /** Returns the id of the next run that the same batch creates. */
    public RunId next() {
        if ((number & INDEX_MASK) == INDEX_MASK) {
            throw new IllegalStateException("one batch cannot create more than " + INDEX_MASK + " runs");
        }
        return new RunId(writer, number + 1);
    }

    /** Returns whether the run holds messages that several queues reference, instead of a queue's entries. */
    public boolean isShared() {
        return (number & INDEX_MASK) == 0;
    }

    @Override
    public int compareTo(RunId other) {
        int byWriter = Long.compareUnsigned(writer, other.writer);
        return byWriter != 0 ? byWriter : Long.compare(number, other.number);
    }

    public void write(ByteWriter out) {
        out.i64(writer).varLong(number);
    }

    public static RunId read(ByteReader in) {
        return new RunId(in.i64(), in.varLong());
    }
}
