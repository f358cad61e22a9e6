package io.covey.source.log;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Takes the records of one assigned partition. No method blocks. Thread-safe. */
public interface PartitionFeed {

    /**
     * Adds the next records, in order.
     *
     * @param nextOffset where reading continues; it skips the markers and the aborted records of transactions
     */
    void offer(List<SourceRecord> records, long nextOffset);

    /** Returns whether fetching must pause, because too many records wait. */
    boolean isFull();

    /** Returns the most that the next {@link #offer} should add. One record always fits. */
    long capacityBytes();

    /** Returns what may be committed: all earlier records are replicated, are dead letters, or were skipped. */
    Checkpoint finished();

    /** Discards the waiting records. The future completes after the write in flight, unless the node stops serving. */
    CompletableFuture<Void> stop();
}
