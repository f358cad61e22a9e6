package io.covey.storage.chunk;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import java.io.IOException;
import java.util.List;

/** Supplies chunks from this node's disk or from another node. Its methods block. */
public interface ChunkSupplier {
    /**
     * Returns chunks of these ranges, in order. A range is left out from the first position that is unavailable.
     *
     * @param bytesMax the size after which no further chunk is added
     * @throws IOException if it is unknown whether the supplier has the chunks
     */
    List<Chunk> fetch(int partition, List<ChunkRange> ranges, long bytesMax) throws IOException;

    /** Calls {@link PartitionChunks#hold}. */
    void hold(int partition) throws IOException;
}
