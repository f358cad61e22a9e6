package io.covey.broker.spi;

import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchRejection;
import io.covey.bucket.batch.BatchResult;
import java.util.function.Consumer;

/** Sends batches to the owners of buckets. */
public interface BucketGateway {
    /** The cause of an unknown outcome that no change of the cluster explains, such as a failure to encode the batch. */
    String INTERNAL_ERROR = "failed";

    /** The cause of a retry after a replica has failed to sync, or has left first. */
    String NOT_SYNCED = "not synced";

    /** Returns the partition count, which is the same on every node and never changes. */
    int partitionCount();

    /**
     * Sends a batch. Must be called on the sending shard's event loop. The response arrives on that loop, exactly once,
     * and never from within this call. A batch that is retried is eventually confirmed, even if a backup has missed
     * earlier ones.
     */
    void submit(int partition, Batch batch, BatchCallback answer);

    /** Returns whether sessions in this partition's bucket exceed the current limits. */
    default boolean exceedsLimits(int partition) {
        return false;
    }

    /** Returns the cluster time at which this partition's bucket next needs a tick; 0 for now, or if unknown. */
    default long tickDueMillis(int partition) {
        return 0;
    }

    /** See {@link io.covey.control.BucketCommands#lastWorkMillis}. */
    default long lastWorkMillis() {
        return Long.MAX_VALUE;
    }

    /** Receives the response to a batch. */
    interface BatchCallback {
        /** The owner and every configured backup have the batch, and it needs no sync. Earlier batches still may. */
        void confirmed(BatchResult result);

        /**
         * The owner and every configured backup have the batch, but its results must wait until they have synced it. The
         * next batch may be submitted now.
         *
         * @return the listener that the gateway calls once, on the event loop, with whether the sync has succeeded
         */
        default Consumer<Boolean> written(BatchResult result) {
            return synced -> {
                if (synced) {
                    confirmed(result);
                } else {
                    unknown(NOT_SYNCED);
                }
            };
        }

        /** The owner rejected the batch and changed nothing. */
        void refused(BatchRejection refusal);

        /** The batch may or may not have been applied. Retry it unchanged. */
        void unknown(String cause);
    }
}
