package io.covey.storage;

import io.covey.bucket.Bucket;
import org.jspecify.annotations.Nullable;

/**
 * The copy of one partition's bucket that recovery has made from the disk.
 *
 * @param partition the partition's number
 * @param bucket the bucket, up to the last record before any damage; null if the disk has none
 * @param damage why later batches are missing, or null if none are
 */
public record RecoveredReplica(int partition, @Nullable Bucket bucket, @Nullable String damage) {
    /** Whether there is a bucket without damage. */
    public boolean isSound() {
        return bucket != null && damage == null;
    }
}
