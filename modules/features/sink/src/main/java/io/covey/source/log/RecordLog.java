package io.covey.source.log;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The topics and the consumer group of one source. Creating it starts no thread and contacts no server. */
public interface RecordLog {

    /** Receives the events of a reader, on any thread. No method blocks. */
    interface Listener {

        /** Returns the checkpoint to commit before a partition starts, which may be of a new generation. */
        default Checkpoint claim(Checkpoint planned) {
            return planned;
        }

        /** Starts a partition at a checkpoint that has been committed. */
        PartitionFeed assigned(String topic, int partition, Checkpoint start);

        /** Reports why the log cannot be read completely, or the empty string if it can. */
        void checked(String problem);

        /** Reports what the operator must decide before all partitions are read, or the empty string. */
        void stopped(String reason);

        /** Reports what records wait for although nothing has failed, or the empty string. */
        void waiting(String reason);

        /** Reports the offsets of all partitions, whichever node reads them. */
        void measured(List<PartitionLag> partitions);

        /** Reports offsets that the log has deleted before they were read. */
        void lost(String topic, int partition, long offsets);
    }

    /**
     * The progress of the group in one partition.
     *
     * @param committed negative if there is no committed offset
     * @param lag the offsets that remain to be read
     */
    record PartitionLag(String topic, int partition, long committed, long end, long lag) {}

    /** Where an operator lets a stopped source continue. */
    enum ContinueFrom {
        COMMITTED,
        EARLIEST,
        LATEST
    }

    /** A running member of the group. */
    interface Reader {

        /** Commits what is finished, and leaves the group. Does not block. */
        CompletableFuture<Void> close();
    }

    /**
     * Starts a reader, which reconnects until it is closed. Does not block.
     *
     * @param paused whether it only measures the lag, without joining the group
     */
    Reader open(Listener listener, SourceStore store, boolean paused);

    /**
     * Stores the operator's decision, and returns the partitions that it concerns. Blocks.
     *
     * @throws IllegalArgumentException if the decision does not apply
     * @throws IllegalStateException if the log or the store is unavailable
     */
    List<String> continueFrom(ContinueFrom choice, SourceStore store);

    /** Tests the connection, the topics and the group without joining it. Returns the problem, or the empty string. Blocks. */
    String test();
}
