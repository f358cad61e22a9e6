package io.covey.local;

import java.time.Duration;

/**
 * When a node moves queued messages to disk, and how much it keeps there.
 *
 * @param enabled whether this node spills. Messages that are already on disk are delivered regardless
 * @param ownedBytesMax the memory for waiting messages in all buckets that this node owns
 * @param bucketBytesMax the memory for waiting messages in one bucket
 * @param diskBytesMax the limit for the queued messages on this node's disk, or 0 for a share of the volume
 * @param copyBytesPerSecond the rate at which missing messages are copied from other nodes
 * @param salvage whether to drop messages that no node can read, instead of waiting for them
 * @param maintenanceMillis the interval of garbage collection and of the other background work
 * @param copyDelayMillis how long the queues of a gracefully stopped node are not copied
 */
public record SpillSettings(
        boolean enabled,
        long ownedBytesMax,
        long bucketBytesMax,
        long diskBytesMax,
        long copyBytesPerSecond,
        boolean salvage,
        long maintenanceMillis,
        long copyDelayMillis,
        QueueVolume volume) {
    /** The settings of a node that keeps its queues in memory. */
    public static final SpillSettings OFF = builder().build();

    /** A spill pauses its partition for about a millisecond per MiB. */
    private static final long SPILL_BYTES_MAX = 16L << 20;

    private static final long MAINTENANCE_MILLIS = 2_000;

    /** Creates settings for an unbounded volume, without a copy delay. */
    public SpillSettings(
            boolean enabled,
            long ownedBytesMax,
            long bucketBytesMax,
            long diskBytesMax,
            long copyBytesPerSecond,
            boolean salvage,
            long maintenanceMillis) {
        this(
                enabled,
                ownedBytesMax,
                bucketBytesMax,
                diskBytesMax,
                copyBytesPerSecond,
                salvage,
                maintenanceMillis,
                0,
                QueueVolume.UNBOUNDED);
    }

    /** Creates settings with the default maintenance interval. */
    public SpillSettings(
            boolean enabled,
            long ownedBytesMax,
            long bucketBytesMax,
            long diskBytesMax,
            long copyBytesPerSecond,
            boolean salvage) {
        this(enabled, ownedBytesMax, bucketBytesMax, diskBytesMax, copyBytesPerSecond, salvage, MAINTENANCE_MILLIS);
    }

    /**
     * Derives the memory thresholds from the node's limits. Waiting messages may take half of the node's memory,
     * including the backups of other nodes, and a quarter of a bucket.
     *
     * @param replicas the replication factor
     * @param packetBytesMax the maximum packet size; a consumer that is one message behind is not spilled
     */
    public SpillSettings withMemory(long nodeBytes, long bucketBytes, int replicas, long packetBytesMax) {
        long owned = nodeBytes / 2 / replicas;
        long bucket = Math.min(Math.min(bucketBytes / 4, nodeBytes / 8), Math.max(SPILL_BYTES_MAX, 2 * packetBytesMax));
        return new Builder(this).ownedBytesMax(owned).bucketBytesMax(bucket).build();
    }

    public SpillSettings withVolume(QueueVolume ofQueues) {
        return new Builder(this).volume(ofQueues).build();
    }

    public SpillSettings withCopyDelay(Duration delay) {
        return new Builder(this).copyDelayMillis(delay.toMillis()).build();
    }

    /** Returns a builder with the values of {@link #OFF}. */
    public static Builder builder() {
        return new Builder();
    }

    /** Sets the components by name. */
    public static final class Builder {
        private boolean enabled;
        private long ownedBytesMax = 1 << 20;
        private long bucketBytesMax = 1 << 20;
        private long diskBytesMax;
        private long copyBytesPerSecond = 64L << 20;
        private boolean salvage;
        private long maintenanceMillis = MAINTENANCE_MILLIS;
        private long copyDelayMillis;
        private QueueVolume volume = QueueVolume.UNBOUNDED;

        private Builder() {}

        private Builder(SpillSettings from) {
            enabled = from.enabled;
            ownedBytesMax = from.ownedBytesMax;
            bucketBytesMax = from.bucketBytesMax;
            diskBytesMax = from.diskBytesMax;
            copyBytesPerSecond = from.copyBytesPerSecond;
            salvage = from.salvage;
            maintenanceMillis = from.maintenanceMillis;
            copyDelayMillis = from.copyDelayMillis;
            volume = from.volume;
        }

        public Builder enabled(boolean value) {
            enabled = value;
            return this;
        }

        public Builder ownedBytesMax(long value) {
            ownedBytesMax = value;
            return this;
        }

        public Builder bucketBytesMax(long value) {
            bucketBytesMax = value;
            return this;
        }

        public Builder diskBytesMax(long value) {
            diskBytesMax = value;
            return this;
        }

        public Builder copyBytesPerSecond(long value) {
            copyBytesPerSecond = value;
            return this;
        }

        public Builder salvage(boolean value) {
            salvage = value;
            return this;
        }

        public Builder maintenanceMillis(long value) {
            maintenanceMillis = value;
            return this;
        }

        public Builder copyDelayMillis(long value) {
            copyDelayMillis = value;
            return this;
        }

        public Builder volume(QueueVolume value) {
            volume = value;
            return this;
        }

        public SpillSettings build() {
            return new SpillSettings(
                    enabled,
                    ownedBytesMax,
                    bucketBytesMax,
                    diskBytesMax,
                    copyBytesPerSecond,
                    salvage,
                    maintenanceMillis,
                    copyDelayMillis,
                    volume);
        }
    }
}
