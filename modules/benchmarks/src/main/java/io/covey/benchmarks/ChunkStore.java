package io.covey.benchmarks;

import java.io.Closeable;
import java.io.IOException;

/**
 * A candidate disk store for queues, as compared by {@link ChunkStoreComparison}. A queue is a list of chunks, and a
 * chunk holds the consecutive messages of one queue that leave memory together. Not thread-safe.
 */
interface ChunkStore extends Closeable {
    /** Receives the chunks of a queue in order. */
    interface Reader {
        /** Handles one chunk, and returns whether to continue. */
        boolean accept(byte[] chunk);
    }

    /** Adds a chunk to a queue. The indexes of a queue's chunks count from 0. */
    void append(int queue, int index, byte[] chunk) throws IOException;

    /** Blocks until all appended chunks are durable and no background work is pending. */
    void sync() throws IOException;

    /** Reads a queue from its head, and verifies the checksums. Call {@link #sync} first. */
    void read(int queue, Reader reader) throws IOException;

    /** Deletes a queue. Its disk space may remain in use until {@link #reclaim}. */
    void delete(int queue) throws IOException;

    /** Blocks until the disk space of deleted queues is free. */
    void reclaim() throws IOException;
}
