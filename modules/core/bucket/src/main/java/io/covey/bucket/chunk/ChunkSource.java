package io.covey.bucket.chunk;

import java.util.List;

/** Reads the chunks of one partition. The caller of the core supplies it, and decides where it may block. */
public interface ChunkSource {
    /**
     * Returns consecutive chunks of a range, starting with the one that has its first position. Returns an empty list
     * if that chunk is unavailable.
     *
     * @param bytesMax the size after which no further chunk is added
     */
    List<Chunk> read(ChunkRange range, long bytesMax);
}
