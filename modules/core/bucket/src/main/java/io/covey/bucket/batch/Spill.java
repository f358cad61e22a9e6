package io.covey.bucket.batch;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * The owner's decision to move the bucket's waiting messages to disk after a batch. It is replicated with the batch, so
 * each replica writes the same chunks to its own disk.
 *
 * @param keepBytes how much the queues with a connected consumer may keep in memory together
 * @param chunkBytes the size after which a chunk ends
 */
public record Spill(long keepBytes, int chunkBytes) {
    public Spill {
        if (keepBytes < 0 || chunkBytes < 1) {
            throw new IllegalArgumentException("keepBytes must not be negative, and chunkBytes must be positive");
        }
    }

    void write(ByteWriter out) {
        out.varLong(keepBytes).varInt(chunkBytes);
    }

    static Spill read(ByteReader in) {
        return new Spill(in.varLong(), in.varInt());
    }
}
