package io.covey.storage;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.model.BucketVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition's replica as recovered from disk, up to the last record before any damage. A large one may stay encoded
 * until {@link #bucket} is called; no other method decodes it or blocks. Thread-safe.
 */
public final class RecoveredReplica {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveredReplica.class);

    private final int partition;
    private final LastBatches lastBatches;
    private volatile State state;
    private volatile @Nullable ReplicaVersion undecodable;

    /** At most one of {@code bucket} and {@code encoded} is set. */
    private record State(
            @Nullable Bucket bucket,
            @Nullable EncodedReplica encoded,
            @Nullable String damage,
            long replayNanos) {}

    /**
     * @param bucket null if the disk has none
     * @param damage why later batches are missing, or null if none are
     */
    public RecoveredReplica(int partition, @Nullable Bucket bucket, @Nullable String damage) {
        this(partition, bucket, null, damage, 0, new LastBatches());
    }

    /**
     * @param encoded the replica if it is not decoded, otherwise null. Its chunks must be in the chunk store
     * @param replayNanos how long it took to apply the log to the bucket
     * @param lastBatches must not change afterwards
     */
    public RecoveredReplica(
            int partition,
            @Nullable Bucket bucket,
            @Nullable EncodedReplica encoded,
            @Nullable String damage,
            long replayNanos,
            LastBatches lastBatches) {
        this.lastBatches = lastBatches;
        this.partition = partition;
        this.state = new State(bucket, encoded, damage, replayNanos);
    }

    public int partition() {
        return partition;
    }

    /** Returns the batches after an earlier version, with which another disk catches up, or null if they are not all here. */
    public @Nullable List<AppliedBatch> batchesAfter(BucketVersion earlier) {
        return lastBatches.between(earlier, version());
    }

    /** Returns why later batches are missing, or null if none are. */
    public @Nullable String damage() {
        return state.damage;
    }

    /** Returns whether the bucket exists and is undamaged. */
    public boolean isIntact() {
        return version() != null && damage() == null;
    }

    /** Returns whether the disk has a bucket of this partition, or had one that is lost. */
    public boolean isPresent() {
        return version() != null || damage() != null;
    }

    /** Returns whether {@link #bucket} has yet to decode the replica. */
    public boolean isEncoded() {
        return state.encoded != null;
    }

    /** Returns the bucket's state, or null if the disk has none. */
    public @Nullable ReplicaVersion version() {
        State now = state;
        if (now.encoded != null) {
            return now.encoded.version();
        }
        return now.bucket == null ? null : now.bucket.replicaVersion();
    }

    /** Returns the state of intact files that have failed to decode, or null. No older replica may replace them. */
    public @Nullable ReplicaVersion undecodableVersion() {
        return undecodable;
    }

    /** Returns the cluster time of the last batch, or 0. */
    public long timeMillis() {
        State now = state;
        if (now.encoded != null) {
            return now.encoded.timeMillis();
        }
        return now.bucket == null ? 0 : now.bucket.timeMillis();
    }

    /** Returns the bucket's format version, or 0. */
    public int format() {
        State now = state;
        if (now.encoded != null) {
            return now.encoded.format();
        }
        return now.bucket == null ? 0 : now.bucket.format();
    }

    /** Returns the estimated size in memory, in the present form. */
    public long bytes() {
        State now = state;
        if (now.encoded != null) {
            return now.encoded.bytes();
        }
        return now.bucket == null ? 0 : now.bucket.distinctBytes();
    }

    /** Returns how long it took to apply the log to the bucket, or 0 while it is encoded. */
    public long replayNanos() {
        return state.replayNanos;
    }

    /**
     * Returns the bucket, or null if the disk has none. Blocks to decode an encoded replica. If that fails, the replica
     * is damaged from then on.
     */
    public @Nullable Bucket bucket() {
        return isEncoded() ? decode() : state.bucket;
    }

    private synchronized @Nullable Bucket decode() {
        State before = state;
        if (before.encoded != null) {
            try {
                Bucket bucket = before.encoded.decodeSnapshot();
                long startNanos = System.nanoTime();
                before.encoded.replay(bucket, synced -> {});
                state = new State(bucket, null, before.damage, System.nanoTime() - startNanos);
            } catch (RuntimeException failure) {
                LOG.error(
                        "storage: a replica cannot be decoded; partition={}. Keep the data directory, and report this internal error",
                        partition,
                        failure);
                undecodable = before.damage == null ? before.encoded.version() : null;
                state = new State(null, null, "it cannot be decoded: " + failure, 0);
            }
        }
        return state.bucket;
    }

    @Override
    public String toString() {
        return "partition=" + partition + " version=" + version() + " damage=" + damage();
    }
}
