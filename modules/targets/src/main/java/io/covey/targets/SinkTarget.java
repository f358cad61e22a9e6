package io.covey.targets;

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

    /** Releases connections and threads without blocking. Close the writers first. */
    @Override
    void close();
}
