package io.covey.bucket;

import io.covey.bucket.model.BucketVersion;
import org.jspecify.annotations.Nullable;

/**
 * Pauses the partitions of one node for an online backup. Every node pauses before any bucket is copied, and each
 * partition resumes once its bucket is copied. All copies therefore show the same instant [consistent backup].
 *
 * <p>A method that takes a partition runs on that partition's thread. The others are thread-safe.
 */
public final class BackupPause {
    /** The pause ends after this time without progress, in case the node that makes the backup has failed. */
    public static final long TIMEOUT_MILLIS = 5_000;

    private final @Nullable BucketVersion[] versions;
    private final boolean[] resumed;
    private volatile long untilMillis;

    /** Pauses all partitions, including those that the node comes to own later. */
    public BackupPause(int partitions, long nowMillis) {
        versions = new BucketVersion[partitions];
        resumed = new boolean[partitions];
        untilMillis = nowMillis + TIMEOUT_MILLIS;
    }

    /** Returns whether the owner must reject the partition's batches. */
    public boolean isPaused(int partition, long nowMillis) {
        return !resumed[partition] && nowMillis < untilMillis;
    }

    /** Records the state in which an owned bucket has paused. */
    public void mark(int partition, Bucket bucket) {
        versions[partition] = bucket.version();
    }

    /** Resumes a partition. Returns whether its bucket is still as it was marked; if not, the backup must restart. */
    public boolean resume(int partition, Bucket bucket, long nowMillis) {
        boolean unchanged = isPaused(partition, nowMillis) && bucket.version().equals(versions[partition]);
        resumed[partition] = true;
        if (unchanged) {
            untilMillis = nowMillis + TIMEOUT_MILLIS;
        }
        return unchanged;
    }
}
