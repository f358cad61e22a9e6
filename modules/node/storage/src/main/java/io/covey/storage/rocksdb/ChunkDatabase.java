package io.covey.storage.rocksdb;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import java.io.IOException;
import java.util.List;

/**
 * The files with one partition's chunks. Thread-safe, but only one thread may write. A method throws
 * {@code CorruptFileException} if the files are damaged.
 */
public interface ChunkDatabase extends AutoCloseable {
    /**
     * What a database contains.
     *
     * @param sharedBytes the total size of its shared chunks
     */
    record Index(ChunkRanges ranges, long sharedBytes) {
        public static Index empty() {
            return new Index(new ChunkRanges(), 0);
        }
    }

    /** A shared chunk's position, its size, and the queue entries that reference it. */
    record SharedChunk(ChunkRange range, long bytes, ChunkRanges referrers) {}

    /** Receives shared chunks. */
    interface SharedVisitor {
        void visit(SharedChunk chunk);
    }

    /** The key at which {@link #verify} continues. */
    final class Cursor {
        byte[] key = {};
        private boolean atEnd;

        public boolean isAtEnd() {
            return atEnd;
        }

        public void markEnd() {
            atEnd = true;
        }
    }

    /**
     * Verifies about this many bytes from the cursor on, as a restart would find them on the device, and advances the
     * cursor. Returns the number of bytes.
     */
    long verify(Cursor cursor, long bytesMax) throws IOException;

    /** Returns whether the files and their index could be opened again after a {@link #close}. */
    boolean canReopen() throws IOException;

    /** Returns the index of the last successful {@link #write}. */
    Index index() throws IOException;

    /**
     * Deletes the chunks that end in the given ranges, stores the others, then the index, and syncs. A crash loses a suffix of these
     * steps. After a failure, the database must be reopened.
     */
    void write(List<ChunkRange> deleted, List<Chunk> added, Index index) throws IOException;

    /** Reads like {@link io.covey.bucket.chunk.ChunkSource#read}. */
    List<Chunk> read(ChunkRange range, long bytesMax) throws IOException;

    void forEachShared(SharedVisitor visitor) throws IOException;

    /**
     * Rewrites files without their deleted chunks until they take at most about this size. Blocks for long.
     *
     * @param spaceBytes the additional space that it may take meanwhile
     */
    void compact(long targetBytes, long spaceBytes) throws IOException;

    /** Cancels a compaction, waits for running reads, and closes the files. */
    @Override
    void close();
}
