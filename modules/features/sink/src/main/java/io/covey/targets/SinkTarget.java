package io.covey.targets;

import java.util.concurrent.CompletionStage;

/** The external system of one sink, as one node sees it. It owns the connections and threads. Thread-safe. */
public interface SinkTarget extends AutoCloseable {
    /** Returns the maximum number of records in one write. */
    int maxBatchRecords();

    /**
     * Returns the maximum size of one write, as the sum of the encoded rows. A larger record is written on its own.
     */
    int maxBatchBytes();

    /** Creates the writer of one queue. Does not block: the writer connects with its first write. */
    SinkWriter open(QueueIdentity queue);

    /**
     * Tests the connection, and as much of the configuration as is possible without writing. Does not block.
     *
     * @return {@link WriteResult#DELIVERED}, or a {@link WriteResult.Retry} with the problem
     */
    CompletionStage<WriteResult> check();

    /** Releases connections and threads without blocking. Close the writers first. */
    @Override
    void close();
}
