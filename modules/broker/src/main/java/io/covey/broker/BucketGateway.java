package io.covey.broker;

import io.covey.bucket.Batch;
import io.covey.bucket.BatchRejection;
import io.covey.bucket.BatchResult;

/** Ships batches to the owners of buckets. */
public interface BucketGateway {
    /** How many partitions there are; the same on every node for the cluster's life. */
    int partitionCount();

    /**
     * Ships a batch. Only the loop of the sending shard may call this method. The answer comes on that loop, exactly once, never from inside the call. The gateway
     * sees to it that a batch which is submitted again and again is confirmed in the end, also where a backup had missed others.
     */
    void submit(int partition, Batch batch, Answer answer);

    /** How many bytes this partition's bucket should lose, so that new messages have room; 0 where there is enough, or nobody here can tell. */
    default long excessBytes(int partition) {
        return 0;
    }

    /** Whether sessions of this partition's bucket hold more than the limits of today allow. */
    default boolean isBeyondLimits(int partition) {
        return false;
    }

    /** From when on a tick has something to do in this partition's bucket, by the cluster's time; 0 for at once, or where nobody here can tell. */
    default long tickDueMillis(int partition) {
        return 0;
    }

    /** Takes the answer to a batch. */
    interface Answer {
        /** The owner applied it and every configured backup confirmed, and the durability setting is satisfied. */
        void confirmed(BatchResult result);

        /** The owner refused it; nothing changed. */
        void refused(BatchRejection refusal);

        /** Nobody knows: applied or not, confirmed or not. To be repeated as it is. */
        void unknown(String cause);
    }
}
