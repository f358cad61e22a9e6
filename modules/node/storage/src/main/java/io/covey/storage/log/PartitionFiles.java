package io.covey.storage.log;

import io.covey.bucket.Bucket;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.BucketVersion;
import io.covey.protocol.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The {@link DiskJournal}'s state for one partition, chiefly the last bucket version stored in its files. Modified by
 * the partition's thread; other threads use only the volatile fields.
 */
public final class PartitionFiles {
    private static final int HEAD_BYTES = 64;

    /** A buffer for the first part of a record. */
    private final ByteWriter head = new ByteWriter(HEAD_BYTES);

    private @Nullable BucketVersion version;
    private long owner;
    private @Nullable BucketLimits loggedLimits;
    private long loggedSegmentBase;

    /** Whether the node's current bucket could be recovered from these files. */
    private volatile boolean inUse;

    /** Set after a failed fsync, which may have lost data, until a full snapshot is rewritten. */
    private volatile boolean distrusted;

    private boolean snapshotRequired;

    /** Whether the log may have batches with chunks that no later record states to be synced. */
    private boolean hasUnmarkedChunks;

    /** The log position of the last snapshot that was taken, even if it is not written yet, or -1. */
    private long takenPosition = -1;

    /** Whether startup found files of this partition that no bucket on this node has adopted yet. */
    private volatile boolean leftOver;

    /** The log position of the newest synced snapshot, or -1. */
    private volatile long snapshotPosition = -1;

    private volatile long snapshotBytes;

    /** The bucket's estimated size in memory. */
    private volatile long bucketBytes;

    /** The value of {@link #bucketBytes} for the newest synced snapshot, or 0 if it is from an earlier process. */
    private long bucketBytesAtSnapshot;

    private volatile long bucketBytesWhenTaken;

    private final ReplayCost replayCost = new ReplayCost();

    ReplayCost replayCost() {
        return replayCost;
    }

    /**
     * Notes the limits of the next record. Returns whether a record since the last snapshot has stated the same, in this
     * segment: earlier segments may be deleted while {@code LastBatches} still needs the record.
     */
    boolean repeatsLimits(BucketLimits limits, long segmentBase) {
        BucketLimits before = segmentBase == loggedSegmentBase ? loggedLimits : null;
        loggedLimits = limits;
        loggedSegmentBase = segmentBase;
        return limits.equals(before);
    }

    boolean hasUnmarkedChunks() {
        return hasUnmarkedChunks;
    }

    void setUnmarkedChunks(boolean now) {
        hasUnmarkedChunks = now;
    }

    ByteWriter head() {
        return head;
    }

    /** Returns whether there may be files of this partition. */
    boolean mayExist() {
        return inUse || leftOver;
    }

    /** Returns whether the next start must report damage if it finds no snapshot of this partition. */
    boolean expectsSnapshot() {
        return snapshotBytes > 0 || leftOver;
    }

    boolean isLeftOver() {
        return leftOver;
    }

    boolean isInUse() {
        return inUse;
    }

    long snapshotPosition() {
        return snapshotPosition;
    }

    long snapshotBytes() {
        return snapshotBytes;
    }

    /** Returns whether the last snapshot was taken at this log position. */
    boolean isTaken(long position) {
        return position == takenPosition;
    }

    void markTaken(long position) {
        takenPosition = position;
        replayCost.clear();
        loggedLimits = null; // recovery may start here
        bucketBytesWhenTaken = bucketBytes;
    }

    void recordSize(Bucket bucket) {
        recordSize(bucket.distinctBytes());
    }

    /** Records the bucket's estimated size in memory. */
    public void recordSize(long bytes) {
        bucketBytes = bytes;
    }

    /** Estimates by how much the next snapshot is larger than the current one. Negative if it is smaller. */
    synchronized long growthBytes() {
        long before = bucketBytesAtSnapshot == 0 ? snapshotBytes : bucketBytesAtSnapshot;
        long growth = bucketBytes - before;
        return growth >= 0 ? growth : (long) ((double) growth / before * snapshotBytes);
    }

    /** Records that startup found files of this partition. */
    public void markLeftOver() {
        leftOver = true;
    }

    /** Records a synced snapshot, unless a newer one is already recorded. */
    public synchronized void recordSnapshot(long position, long bytes) {
        if (position >= snapshotPosition) {
            snapshotPosition = position;
            snapshotBytes = bytes;
            bucketBytesAtSnapshot = bucketBytesWhenTaken;
        }
    }

    /**
     * Requires a full snapshot before the next append, because the existing files have records that do not follow from
     * the recovered bucket.
     */
    public void requireSnapshot() {
        snapshotRequired = true;
    }

    boolean needsSnapshot() {
        return snapshotRequired;
    }

    /** Marks the files as unreliable after a failed fsync. */
    void distrust() {
        distrusted = true;
    }

    /** Clears the failed-fsync flag when a full snapshot is about to be written. */
    void trust() {
        distrusted = false;
    }

    /** Returns whether this is the last stored version of the bucket, so that the next batch can be appended. */
    boolean endAt(BucketVersion bucketVersion, long bucketOwner) {
        return inUse && !distrusted && bucketVersion.equals(version) && owner == bucketOwner;
    }

    /** Records the last stored version of the bucket. */
    void advanceTo(BucketVersion bucketVersion, long bucketOwner) {
        version = bucketVersion;
        owner = bucketOwner;
        inUse = true;
        leftOver = false;
    }

    /** Records that the files are out of date because the bucket could not be written. */
    void abandon() {
        inUse = false;
    }

    /** Records that the files are no longer needed. */
    void drop() {
        bucketBytes = 0;
        bucketBytesWhenTaken = 0;
        inUse = false;
        leftOver = false;
    }
}
