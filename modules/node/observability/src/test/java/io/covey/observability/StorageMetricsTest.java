package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.QueueName;
import io.covey.bucket.share.BlockForecast;
import io.covey.storage.StorageStatistics;
import java.util.List;
import org.junit.jupiter.api.Test;

class StorageMetricsTest {
    private final BrokerMetrics broker = new BrokerMetrics();
    private final StorageMetrics metrics = new StorageMetrics(broker);

    @Test
    void theDiskShowsInTheNodesPage() {
        metrics.watch(() -> new StorageStatistics(100, 200, 3_000, 400, 500, false));
        metrics.recovered(29, 1, 2);
        metrics.watchRecovery(() -> true);
        metrics.watchLost(() -> 2);
        metrics.written(512, 5_000);
        metrics.synced(1_000_000);
        metrics.failed("write");
        metrics.full(true);

        assertThat(broker.scrape())
                .contains("covey_storage_log_bytes 100.0")
                .contains("covey_storage_snapshot_bytes 200.0")
                .contains("covey_storage_snapshot_age_seconds 3.0")
                .contains("covey_storage_usable_bytes 400.0")
                .contains("covey_storage_full 1.0")
                .contains("covey_storage_written_bytes_total 512.0")
                .contains("covey_storage_write_seconds_count 1")
                .contains("covey_storage_sync_seconds_count 1")
                .contains("covey_storage_failures_total{operation=\"write\"} 1.0")
                .contains("covey_recovery_partitions{state=\"sound\"} 29.0")
                .contains("covey_recovery_partitions{state=\"damaged\"} 1.0")
                .contains("covey_recovery_waiting 1.0")
                .contains("covey_recovery_lost_partitions 2.0")
                .contains("covey_storage_reserve_bytes 500.0");
    }

    @Test
    void reportsQueuesOnDisk() {
        metrics.watchSpill(
                () -> new SpillUsage(
                        1,
                        2,
                        3,
                        10,
                        4,
                        5,
                        List.of(),
                        List.of(
                                new BlockForecast(new QueueName("a", false), 1, List.of(), 0, "", -1),
                                new BlockForecast(new QueueName("b", false), 1, List.of(), 0, "", 12)),
                        new SpillUsage.Copy(6, 99, 7, 8)),
                () -> 9);

        assertThat(broker.scrape())
                .contains("covey_spill_messages 1.0")
                .contains("covey_spill_bytes 2.0")
                .contains("covey_spill_limit_bytes 3.0")
                .contains("covey_spill_warning_bytes 10.0")
                .contains("covey_spill_file_bytes 4.0")
                .contains("covey_spill_until_full_seconds 5.0")
                .contains("covey_queue_until_blocked_seconds 12.0")
                .contains("covey_spill_missing_messages 6.0")
                .contains("covey_spill_stalled_partitions 7.0")
                .contains("covey_spill_copied_bytes_total 8.0")
                .contains("covey_spill_failed_reads_total 9.0");
    }

    @Test
    void failureCountersStartAtZero() {
        assertThat(broker.scrape())
                .contains("covey_storage_failures_total{operation=\"spill\"} 0.0")
                .contains("covey_storage_failures_total{operation=\"corrupt\"} 0.0");
    }
}
