package io.covey.local;

import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.chunk.PartitionChunks;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts a partition's files when deleted messages make them too large. {@link #runOnce} is confined to one thread.
 */
final class SpaceReclaimer {
    /** Files are compacted above the first percentage of their messages' size, until they are below the second. */
    private static final int TRIGGER_PERCENT = 135;

    private static final int TARGET_PERCENT = 120;

    /** Less garbage than this in a partition is not worth a compaction. */
    private static final long SLACK_BYTES = 2 << 20;

    /** The maintenance intervals between compactions of a partition, which would otherwise run while it is consumed. */
    private static final double PAUSE_INTERVALS = 7.5;

    /** A disk without space for the usual garbage tolerates only this fraction of the garbage and of the pause. */
    private static final int FULL_DISK_DIVISOR = 4;

    private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);

    private final ChunkStore store;
    private final List<SpilledPartition> partitions;
    private final long[] compactedDeletions;
    private final long[] compactedNanos;
    private final long pauseNanos;
    private volatile long fileBytes;

    SpaceReclaimer(ChunkStore store, List<SpilledPartition> partitions, long maintenanceMillis) {
        this.pauseNanos = (long) (PAUSE_INTERVALS * TimeUnit.MILLISECONDS.toNanos(maintenanceMillis));
        this.store = store;
        this.partitions = partitions;
        this.compactedDeletions = new long[partitions.size()];
        this.compactedNanos = new long[partitions.size()];
        Arrays.fill(compactedDeletions, -1); // the previous process may have left garbage
        Arrays.fill(compactedNanos, System.nanoTime());
    }

    /** Checks each partition once. Blocks while it compacts. */
    void runOnce() {
        for (int partition = 0;
                partition < partitions.size() && !Thread.currentThread().isInterrupted();
                partition++) {
            try {
                compactIfDue(partition);
            } catch (IOException failure) {
                LOG.warn(
                        "cannot compact queue files, retrying; partition={} cause={}", partition, failure.getMessage());
            }
        }
    }

    private void compactIfDue(int partition) throws IOException {
        PartitionChunks chunks = store.of(partition);
        long deletions = chunks.deletions();
        long bytes = partitions.get(partition).retainedBytes();
        boolean isTight = store.isShortOfSpace() || store.spareBytes() < fileBytes / 100 * (TRIGGER_PERCENT - 100);
        int divisor = isTight ? FULL_DISK_DIVISOR : 1;
        if (partitions.get(partition).isPresent()
                && deletions != compactedDeletions[partition]
                && System.nanoTime() - compactedNanos[partition] >= pauseNanos / divisor
                && chunks.fileBytes() > bytes + garbageBytes(bytes, TRIGGER_PERCENT) / divisor) {
            try {
                chunks.compact(bytes + garbageBytes(bytes, TARGET_PERCENT) / divisor);
                compactedDeletions[partition] = deletions;
            } finally {
                compactedNanos[partition] = System.nanoTime();
            }
        }
    }

    private static long garbageBytes(long liveBytes, int filePercent) {
        return liveBytes / 100 * (filePercent - 100) + SLACK_BYTES;
    }

    /** Updates {@link #fileBytes}. Lists directories; may run on another thread than {@link #runOnce}. */
    void measure() throws IOException {
        fileBytes = store.fileBytes();
    }

    /** Returns the size of all queue files at the last measurement. Thread-safe. */
    long fileBytes() {
        return fileBytes;
    }
}
