package io.covey.storage;

import io.covey.bucket.Bucket;
import org.jspecify.annotations.Nullable;

/**
 * One partition's replica as recovered from disk.
 *
 * @param partition the partition's number
 * @param bucket the bucket up to the last record before any damage, or null if the disk has none
 * @param damage why later batches are missing, or null if none are
 */
public record RecoveredReplica(int partition, @Nullable Bucket bucket, @Nullable String damage) {
    /** Returns whether the bucket exists and is undamaged. */
    public boolean isIntact() {
        return bucket != null && damage == null;
    }
}
