package io.covey.storage;

import io.covey.bucket.Bucket;
import io.covey.bucket.ReplicationStep;
import io.covey.protocol.SplicedBytes;
import java.util.function.Consumer;

/**
 * Writes down the batches that replicas apply, so that a start can recover the buckets. Calls for one partition come from the partition's thread; calls
 * for different partitions may come at the same time. A call may write to the system's cache, but never waits for the device.
 */
public interface BucketJournal {
    /** The journal of a node without a disk, which writes nothing. */
    BucketJournal NONE = new BucketJournal() {
        @Override
        public boolean isEnabled() {
            return false;
        }

        @Override
        public boolean isWritable(int partition, Bucket bucket) {
            return true;
        }

        @Override
        public boolean appendBatch(int partition, Bucket bucket, ReplicationStep step, byte[] batch, int length) {
            return true;
        }

        @Override
        public boolean appendLargeBatch(int partition, Bucket bucket, ReplicationStep step, SplicedBytes batch) {
            return true;
        }

        @Override
        public boolean writeWhole(int partition, Bucket bucket) {
            return true;
        }

        @Override
        public boolean ensureWritten(int partition, Bucket bucket) {
            return true;
        }

        @Override
        public void forget(int partition) {}

        @Override
        public boolean flush() {
            return true;
        }

        @Override
        public void whenDurable(Consumer<Boolean> listener) {
            listener.accept(true);
        }
    };

    /** Whether this journal writes anything. If not, callers need not encode batches for it. */
    boolean isEnabled();

    /**
     * Whether the disk can probably take more batches. While it cannot, owners refuse batches and backups do not confirm them, so that few batches are
     * applied without being written. During this call the journal may also write a snapshot of the bucket, because snapshots make room on the disk.
     */
    boolean isWritable(int partition, Bucket bucket);

    /**
     * Adds a batch that this replica has applied. The batch is written with the next {@link #flush}. A repeated call changes nothing.
     *
     * @param bucket the bucket after the batch
     * @param step how the owner applied the batch
     * @param batch the batch's bytes, by {@code BatchCodec}; the caller may change the array after the call
     * @return false if the batch cannot be written now: the replica must not confirm it, and must try again
     */
    boolean appendBatch(int partition, Bucket bucket, ReplicationStep step, byte[] batch, int length);

    /** Like {@link #appendBatch}, but writes the batch immediately and does not copy its large payloads. The batch must have no back-references. */
    boolean appendLargeBatch(int partition, Bucket bucket, ReplicationStep step, SplicedBytes batch);

    /** Writes a whole bucket that this replica got from another node. The answer means the same as that of {@link #appendBatch}. */
    boolean writeWhole(int partition, Bucket bucket);

    /** Writes the whole bucket unless the files already end at its version. Returns false if that fails. */
    boolean ensureWritten(int partition, Bucket bucket);

    /** Forgets a partition of which this node is no longer a replica. All its replicas must have the bucket before. */
    void forget(int partition);

    /**
     * Writes the batches that were added since the last call.
     *
     * @return false if that fails: the replica must not confirm the batches, and must try again
     */
    boolean flush();

    /**
     * Calls back when all that was flushed before may be acknowledged. With {@link Durability#FSYNC} that is after the next sync, on the thread that syncs;
     * else it is at once, on this thread.
     *
     * @param listener gets false if the sync has failed: nothing may be acknowledged, and the replica must try again
     */
    void whenDurable(Consumer<Boolean> listener);
}
