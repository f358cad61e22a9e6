package io.covey.observability;

import io.covey.bucket.share.BlockForecast;
import io.covey.storage.ScrubStatus;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageStatistics;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The storage metrics of a node. Updated by storage threads and partition threads. */
public final class StorageMetrics implements StorageEvents {
    /**
     * Bucket bounds in microseconds. A write to the page cache takes microseconds; an fsync on a slow disk takes
     * seconds.
     */
    private static final long[] DISK_MICROS = {
        2,
        5,
        10,
        20,
        50,
        100,
        250,
        1_000,
        2_500,
        5_000,
        10_000,
        25_000,
        50_000,
        100_000,
        250_000,
        500_000,
        1_000_000,
        5_000_000,
        10_000_000
    };

    private static final long NANOS_PER_MICRO = 1_000;

    private final Meters meters;
    private final Histogram.Shared writes = new Histogram.Shared(DISK_MICROS);
    private final Histogram.Shared syncs = new Histogram.Shared(DISK_MICROS);
    private final Histogram.Shared snapshots = new Histogram.Shared(DISK_MICROS);
    private final LongAdder writtenBytes;
    private volatile boolean full;
    private volatile boolean renewing;

    /** Registers the storage metrics with the node's metrics. */
    public StorageMetrics(BrokerMetrics metrics) {
        meters = metrics.meters();
        meters.register(Metric.STORAGE_WRITE_SECONDS, writes);
        meters.register(Metric.STORAGE_SYNC_SECONDS, syncs);
        meters.register(Metric.STORAGE_SNAPSHOT_SECONDS, snapshots);
        meters.register(Metric.STORAGE_FULL, () -> full ? 1 : 0);
        meters.register(Metric.STORAGE_RENEWING, () -> renewing ? 1 : 0);
        writtenBytes = meters.counter(Metric.STORAGE_WRITTEN_BYTES);
        // Prometheus sees no increase in a series whose first sample is 1.
        for (String operation : List.of("write", "sync", "snapshot", "spill", "corrupt")) {
            meters.counter(Metric.STORAGE_FAILURES, operation);
        }
    }

    /** Registers the gauges for the disk usage of the data directory. */
    public void watch(Supplier<StorageStatistics> statistics) {
        meters.register(Metric.STORAGE_LOG_BYTES, () -> statistics.get().logBytes());
        meters.register(Metric.STORAGE_SNAPSHOT_BYTES, () -> statistics.get().snapshotBytes());
        meters.register(
                Metric.STORAGE_SNAPSHOT_AGE_SECONDS, () -> statistics.get().oldestSnapshotMillis() / 1000.0);
        meters.register(Metric.STORAGE_USABLE_BYTES, () -> statistics.get().usableBytes());
        meters.register(Metric.STORAGE_RESERVE_BYTES, () -> statistics.get().reserveBytes());
    }

    /** Registers the metrics of the background scrub. */
    public void watchScrub(Supplier<ScrubStatus> status) {
        meters.register(
                Metric.STORAGE_SCRUB_TIMESTAMP_SECONDS, () -> status.get().completedMillis() / 1000.0);
        meters.register(Metric.STORAGE_SCRUB_OVERDUE, () -> status.get().overdue() ? 1 : 0);
        meters.register(Metric.STORAGE_SCRUB_ERRORS, () -> status.get().errors());
        meters.register(
                Metric.STORAGE_UNREPAIRED_PARTITIONS,
                () -> status.get().damagedPartitions().size());
    }

    /** Registers the metrics for queues on disk. */
    public void watchSpill(Supplier<SpillUsage> usage, LongSupplier failedReads) {
        meters.register(Metric.SPILL_MESSAGES, () -> usage.get().messages());
        meters.register(Metric.SPILL_BYTES, () -> usage.get().bytes());
        meters.register(Metric.SPILL_LIMIT_BYTES, () -> usage.get().bytesMax());
        meters.register(Metric.SPILL_WARNING_BYTES, () -> usage.get().warningBytes());
        meters.register(Metric.SPILL_FILE_BYTES, () -> usage.get().fileBytes());
        meters.register(Metric.SPILL_UNTIL_FULL_SECONDS, () -> usage.get().secondsUntilFull());
        meters.register(
                Metric.QUEUE_UNTIL_BLOCKED_SECONDS,
                () -> usage.get().forecasts().stream()
                        .mapToLong(BlockForecast::seconds)
                        .filter(seconds -> seconds >= 0)
                        .min()
                        .orElse(-1));
        meters.register(Metric.SPILL_MISSING_MESSAGES, () -> usage.get().copy().missingMessages());
        meters.register(
                Metric.SPILL_STALLED_PARTITIONS, () -> usage.get().copy().stalledPartitions());
        meters.register(Metric.SPILL_COPIED_BYTES, () -> usage.get().copy().copiedBytes());
        meters.register(Metric.SPILL_FAILED_READS, failedReads::getAsLong);
    }

    /** Registers the number of intact, damaged and missing partitions that recovery found on disk. */
    public void recovered(long intact, long damaged, long absent) {
        meters.register(Metric.RECOVERY_PARTITIONS, () -> intact, "sound");
        meters.register(Metric.RECOVERY_PARTITIONS, () -> damaged, "damaged");
        meters.register(Metric.RECOVERY_PARTITIONS, () -> absent, "absent");
    }

    /** Registers the number of directories in quarantine. */
    public void watchQuarantine(IntSupplier directories) {
        meters.register(Metric.STORAGE_QUARANTINED, directories::getAsInt);
    }

    /** Registers whether recovery is still waiting for buckets from other members. */
    public void watchRecovery(BooleanSupplier waits) {
        meters.register(Metric.RECOVERY_WAITING, () -> waits.getAsBoolean() ? 1 : 0);
    }

    /** Registers the number of partitions that have no bucket because all nodes with a replica were down. */
    public void watchLost(IntSupplier partitions) {
        meters.register(Metric.RECOVERY_LOST_PARTITIONS, partitions::getAsInt);
    }

    @Override
    public void written(int bytes, long nanos) {
        writtenBytes.add(bytes);
        writes.record(nanos / NANOS_PER_MICRO);
    }

    @Override
    public void synced(long nanos) {
        syncs.record(nanos / NANOS_PER_MICRO);
    }

    @Override
    public void snapshotWritten(long bytes, long nanos) {
        snapshots.record(nanos / NANOS_PER_MICRO);
    }

    @Override
    public void full(boolean now) {
        full = now;
    }

    @Override
    public void syncRecovering(boolean now) {
        renewing = now;
    }

    @Override
    public void failed(String what) {
        meters.counter(Metric.STORAGE_FAILURES, what).increment();
    }
}
