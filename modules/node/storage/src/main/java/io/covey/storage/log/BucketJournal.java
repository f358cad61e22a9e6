package io.covey.storage.log;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.batch.SyncNeed;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.format.EncodedSnapshot;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log of the batches that replicas apply, from which the buckets are recovered at startup. Calls for
 * one partition come from that partition's thread; calls for different partitions may be concurrent. A call may write
 * to the page cache, but never waits for an fsync.
 */
public interface BucketJournal {
    /** A no-op journal for nodes without persistence. */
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
        public boolean writeSnapshot(int partition, Bucket bucket) {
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
        public void whenSynced(Consumer<Boolean> listener) {
            listener.accept(true);
        }
    };

    /** Returns whether this journal writes anything. If not, callers need not encode batches for it. */
    boolean isEnabled();

    /**
     * Returns whether the disk is expected to accept more batches. While it is not, owners reject batches and backups
     * do not confirm them, so that few batches are applied without being written. The call may also take a snapshot of
     * the bucket, which allows compaction to free disk space.
     */
    boolean isWritable(int partition, Bucket bucket);

    /**
     * Appends a batch that this replica has applied, to be written by the next {@link #flush}, and takes over the
     * chunks that it has spilled. Idempotent.
     *
     * @param bucket the bucket after the batch
     * @param step how the owner applied the batch
     * @param batch the batch serialized by {@code BatchCodec}; the caller may reuse the array after the call
     * @return false if the batch cannot be written now: the replica must not confirm it, and must retry
     */
    boolean appendBatch(int partition, Bucket bucket, ReplicationStep step, byte[] batch, int length);

    /**
     * Like {@link #appendBatch}, but writes the batch immediately and does not copy its large payloads. The batch must
     * have no back-references.
     */
    boolean appendLargeBatch(int partition, Bucket bucket, ReplicationStep step, SplicedBytes batch);

    /**
     * Writes a full snapshot of a bucket received from another node. Returns false if it cannot be written now, in
     * which case the replica must not confirm it.
     */
    boolean writeSnapshot(int partition, Bucket bucket);

    /** Writes a received snapshot without decoding it. Returns false if the caller must use {@link #writeSnapshot}. */
    default boolean writeEncoded(int partition, EncodedSnapshot snapshot) {
        return !isEnabled();
    }

    /**
     * Continues the files that the partition had at startup. Returns false if they were dropped or replaced since.
     *
     * @param recovered the state that was recovered from them
     */
    default boolean resume(int partition, ReplicaVersion recovered) {
        return !isEnabled();
    }

    /** Returns whether the partition's files have exactly this state, and {@link #appendUnapplied} can continue them. */
    default boolean endsAt(int partition, ReplicaVersion version) {
        return !isEnabled();
    }

    /**
     * Appends a batch that the replica applies later, to be written by the next {@link #flush}. Returns false, and
     * appends nothing, unless the files {@linkplain #endsAt end at} the state before it.
     */
    default boolean appendUnapplied(int partition, ReplicationStep step, byte[] batch, int length) {
        return !isEnabled();
    }

    /** Writes a full snapshot unless the bucket's current version is already stored. Returns false on failure. */
    boolean ensureWritten(int partition, Bucket bucket);

    /**
     * Discards the stored bucket of a partition that this node no longer replicates, but not its chunks. All the
     * partition's replicas must already have the bucket.
     */
    void forget(int partition);

    /**
     * Writes the batches appended since the last call.
     *
     * @return false on failure: the replica must not confirm the batches, and must retry
     */
    boolean flush();

    /** Returns whether the results of a batch with this need must wait for {@link #whenSynced}. Thread-safe. */
    default boolean mustSync(SyncNeed need) {
        return false;
    }

    /**
     * Calls the listener, on any thread, once everything flushed so far is synced. Thread-safe.
     *
     * @param listener receives false if the fsync failed, so that nothing may be acknowledged
     */
    void whenSynced(Consumer<Boolean> listener);

    /**
     * Sets the listener that is called, on any thread, when log compaction needs a partition's bucket. It should have
     * the partition's thread call {@link #offerSnapshot}. Otherwise compaction waits for the partition's next batch.
     */
    default void onSnapshotNeeded(IntConsumer listener) {}

    /** Records how long a logged batch took to apply. A recovery would spend that time again, until the next snapshot. */
    default void addReplayCost(int partition, long nanos) {}

    /** Serializes the bucket if log compaction is waiting for it. */
    default void offerSnapshot(int partition, Bucket bucket) {}

    /** Returns the store for spilled messages, or null without persistence. Thread-safe. */
    default @Nullable ChunkStore chunks() {
        return null;
    }

    /** Returns the data directory, or null if there is none. */
    default @Nullable Path directory() {
        return null;
    }
}
