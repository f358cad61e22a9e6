package io.covey.local;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.spill.SpillPlanner;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the node's memory use when an owned bucket spills, and how much it loads. A method that takes a
 * partition runs on that partition's thread.
 */
final class SpillPolicy {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final long READ_AHEAD_BYTES_MAX = 2 << 20;
    private static final long LOAD_BYTES_MAX = 1 << 20;

    /** The size of a load while memory is short. Consumers continue slowly, and stalled ones hold little. */
    private static final long TRICKLE_BYTES = 16 << 10;

    /** While memory is short, this fraction of the usual amount is spilled already. */
    private static final int SHORT_DIVISOR = 8;

    /**
     * Buckets that spill in turn hold up to twice the average. Waiting until one is near that gives many small queues
     * more messages per chunk, which is what their spills and compactions cost.
     */
    private static final int LARGE_TENTHS = 17;

    private static final long EXPIRY_DELAY_MILLIS = 15_000;

    /** Moves all waiting messages to disk, also those of connected consumers. */
    static final Spill EVERYTHING = new Spill(0, CHUNK_BYTES);

    private final SpillSettings settings;
    private final BucketMemoryTracker load;
    private final DiskLimit disk;
    private final long[] spillable;
    private final AtomicLong spillableSum = new AtomicLong();
    private final long readAheadBytes;
    private final SpillPacer pacer;

    SpillPolicy(SpillSettings settings, BucketMemoryTracker load, DiskLimit disk, int partitions) {
        this.disk = disk;
        this.settings = settings;
        this.load = load;
        this.spillable = new long[partitions];
        this.pacer = new SpillPacer(partitions, System.nanoTime());
        this.readAheadBytes = Math.min(
                READ_AHEAD_BYTES_MAX,
                Math.min(settings.bucketBytesMax() / 4, settings.ownedBytesMax() / partitions / 2));
    }

    /** Records how much of an owned bucket a spill could free; 0 for a partition that this node does not own. */
    void track(int partition, long bytes) {
        if (pacer.isRunning(partition)) {
            pacer.finish(partition, bytes, System.nanoTime());
        }
        if (bytes != spillable[partition]) {
            spillableSum.addAndGet(bytes - spillable[partition]);
            spillable[partition] = bytes;
        }
    }

    /** Returns the spill that the bucket needs, or null. */
    @Nullable
    Spill needed(int partition, Bucket bucket) {
        long bytes = bucket.spilled().spillableBytes();
        if (bytes <= readAheadBytes / SHORT_DIVISOR) {
            return null;
        }
        long sum = spillableSum.get();
        long average = sum / spillable.length;
        // Broadcasts fill the buckets in turn, so the one with the next batch is always a little below the average.
        boolean isTypical = bytes >= average / 2;
        if (load.isShort(partition)) {
            // The small buckets could fill the rest of the memory before an idle large one gets its next batch.
            return isTypical || load.isNearlyFullForMessages() ? EVERYTHING : null;
        }
        // A large payload counts in the sum once per bucket, as on the volume, but in the node's memory only once.
        long waiting = Math.min(sum, load.bytes());
        boolean isFarOver = waiting > settings.ownedBytesMax() / 4 * 5 || sum > volumeShare();
        boolean isOver = isFarOver || waiting > settings.ownedBytesMax() || load.isAboveLowWatermark();
        // Buckets that spill in slices stay near the average, and would wait until memory is short.
        boolean isLarge = isFarOver
                ? isTypical
                : bytes >= (bucket.spilled().spillsInSlices() ? average : average / 10 * LARGE_TENTHS);
        long keptBytes = currentReadAhead();
        boolean isDue = bytes > settings.bucketBytesMax()
                || (isOver && isLarge && bytes > keptBytes && mayStart(partition, bucket));
        return isDue ? new Spill(Math.min(keptBytes, bytes / 2), CHUNK_BYTES) : null;
    }

    /** The allowance for the state covers the entries of a fleet that are too small to spill. */
    private long volumeShare() {
        return disk.waitingBytesMax() + load.stateBytes() / 4;
    }

    /** Returns whether so much waits in memory that more of it could fill the volume through the log and snapshots. */
    boolean exceedsVolumeShare() {
        return spillableSum.get() > 2 * volumeShare();
    }

    private boolean mayStart(int partition, Bucket bucket) {
        SpillPlanner spilled = bucket.spilled();
        return !spilled.spillsInSlices() || pacer.tryStart(partition, spilled.spillableBytes(), System.nanoTime());
    }

    /** The full read-ahead of all buckets can be a quarter of the memory, which a large fleet does not leave. */
    private long currentReadAhead() {
        long bytes = load.isAboveLowWatermark() ? readAheadBytes / SHORT_DIVISOR : readAheadBytes;
        return Math.min(bytes, disk.waitingBytesMax() / spillable.length / 2);
    }

    /** Returns the limits for the bucket's next reads. */
    SpillPlanner.Budget budget(int partition) {
        // A new consumer may never acknowledge, and many of those would make the node reject all publishers.
        boolean startsLarge = !load.isHalfHeldByLargeDeliveries();
        return load.isShort(partition)
                ? new SpillPlanner.Budget(0, TRICKLE_BYTES, EXPIRY_DELAY_MILLIS, startsLarge, true)
                : new SpillPlanner.Budget(
                        readAheadFitsOnDisk() ? currentReadAhead() : 0,
                        loadBytesMax(),
                        EXPIRY_DELAY_MILLIS,
                        startsLarge,
                        load.isAboveLowWatermark());
    }

    /** While a full backup rejects batches, every partition can have one load pending, which its snapshot must fit. */
    private long loadBytesMax() {
        long onDisk = Math.max(TRICKLE_BYTES, load.delivery().diskBytesMax() / spillable.length);
        return Math.min(Math.min(LOAD_BYTES_MAX, settings.bucketBytesMax() / 4), onDisk);
    }

    private boolean readAheadFitsOnDisk() {
        return readAheadBytes * spillable.length <= load.delivery().diskBytesMax();
    }
}
