package io.covey.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.storage.log.BucketJournal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition's entry in the Hazelcast map of buckets. The entry is permanent and its bucket is mutable. Confined to
 * the partition thread.
 */
public final class BucketHolder {
    /** A bucket with a smaller estimated size is copied and decoded in a few milliseconds, on the partition thread. */
    public static final long LARGE_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(BucketHolder.class);

    private final List<Runnable> awaitingBuild = new ArrayList<>(0);
    private @Nullable Bucket bucket;
    private @Nullable PendingReplica pending;
    private @Nullable UnloggedReplica unlogged;
    private boolean discarded;
    private int partition = -1;

    /** @param bucket null if the entry was copied from an owner that had discarded its bucket */
    public BucketHolder(@Nullable Bucket bucket) {
        this.bucket = bucket;
    }

    /** Creates the entry of a replica that has arrived, with either its bucket or the means to build it. */
    public BucketHolder(@Nullable Bucket bucket, @Nullable PendingReplica pending, UnloggedReplica unlogged) {
        this.bucket = bucket;
        this.pending = pending;
        this.unlogged = unlogged;
    }

    /** Returns the bucket, or null if this member has discarded it. Blocks to finish a {@link #pending} replica. */
    public @Nullable Bucket bucket() {
        PendingReplica unbuilt = pending;
        if (unbuilt != null) {
            try {
                bucket = unbuilt.finish();
                endPending();
            } catch (IllegalStateException internalError) {
                LOG.error("a replica could not be built and was discarded", internalError);
                discard();
            }
        }
        return bucket;
    }

    /** Returns the replica while it is not built yet, otherwise null. */
    public @Nullable PendingReplica pending() {
        return pending;
    }

    /** Runs a task once the replica is no longer {@link #pending}. The task must not use the bucket directly. */
    public void whenBuilt(Runnable task) {
        awaitingBuild.add(task);
    }

    private void endPending() {
        pending = null;
        awaitingBuild.forEach(Runnable::run);
        awaitingBuild.clear();
    }

    /** Returns the replica's state without building it, or null if there is no replica. */
    public @Nullable ReplicaVersion version() {
        if (pending != null) {
            return pending.position().version();
        }
        return bucket == null ? null : bucket.replicaVersion();
    }

    /** Returns whether the replica is worth copying in the background. */
    public boolean isLarge() {
        return pending != null || bucket != null && bucket.distinctBytes() >= LARGE_BYTES;
    }

    /** Returns the bucket's estimated size in memory, without building it. */
    public long bytes() {
        if (pending != null) {
            return pending.bucketBytes();
        }
        return bucket == null ? 0 : bucket.distinctBytes();
    }

    /** Returns the partition, or -1 before the replica's first batch. Hazelcast does not pass it to a serializer. */
    public int partition() {
        return partition;
    }

    public void setPartition(int known) {
        partition = known;
    }

    /** Writes a replica that has arrived to disk, unless that was attempted before. */
    public void writeReceived(BucketJournal journal, int partition) {
        UnloggedReplica received = unlogged;
        if (received != null) {
            unlogged = null;
            received.writeTo(journal, partition);
        }
    }

    /** Replaces the replica with a complete copy. */
    public void replace(Bucket whole) {
        replace(new BucketHolder(whole));
    }

    /** Replaces the replica with that of an entry that is not used otherwise. */
    public void replace(BucketHolder received) {
        bucket = received.bucket;
        unlogged = received.unlogged;
        discarded = false;

        endPending();
        pending = received.pending;
    }

    /**
     * Discards a bucket that failed partway through a change and may be inconsistent. The owner then sends a complete
     * copy.
     */
    public void discard() {
        bucket = null;
        unlogged = null;
        discarded = true;
        endPending();
    }

    /** Returns whether this member has discarded its bucket. Its disk still has everything that it confirmed. */
    public boolean isDiscarded() {
        return discarded;
    }
}
