package io.covey.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.batch.Spill;
import io.covey.storage.Durability;
import io.covey.storage.ExpectedChunks;
import io.covey.storage.MemoryDisk;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageSettings;
import io.covey.storage.recovery.SpillNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A disk that another program has filled, while the log holds several times more data than the base reserve. */
class DiskReserveTest {
    private static final int PARTITIONS = 4;
    private static final int BUCKET_BYTES = 100_000;
    private static final StorageSettings SETTINGS = new StorageSettings(Durability.OS, 128_000, 1 << 20, 32_000);

    private final MemoryDisk disk = new MemoryDisk();
    private final ExpectedChunks expected = new ExpectedChunks();

    private SpillNode afterBurst() {
        disk.room(10 << 20);
        SpillNode node = new SpillNode(disk, PARTITIONS, SETTINGS, 1, expected);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            node.subscribe(partition);
            node.publish(partition, "a", 10, BUCKET_BYTES / 10, null);
        }
        return node;
    }

    private SpillNode filled() {
        SpillNode node = afterBurst();
        Awaitility.await()
                .until(() -> node.journal.statistics().reserveBytes()
                        > PARTITIONS * BUCKET_BYTES + SETTINGS.reserveBytes() / 4);
        return node;
    }

    private static void awaitCompaction(SpillNode node) {
        Awaitility.await().pollInterval(Duration.ofMillis(5)).until(() -> {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                node.journal.offerSnapshot(partition, node.bucket(partition));
            }
            return node.journal.statistics().logBytes() < BUCKET_BYTES
                    && node.journal.chunks().loadBytesMax() > 0;
        });
    }

    @Test
    void theLogIsCompactedWithoutFreeSpace() {
        try (SpillNode node = filled()) {
            disk.room(0);
            awaitCompaction(node);
            assertThat(node.journal.isWritable(0, node.bucket(0))).isTrue();
        }
    }

    @Test
    void aStartWithoutFreeSpaceKeepsTheReserveAndLimitsLoads() {
        filled().close();
        disk.room(0);
        try (SpillNode node = new SpillNode(disk, PARTITIONS, SETTINGS, 2, expected)) {
            assertThat(node.recovered).allMatch(RecoveredReplica::isIntact);
            assertThat(node.journal.statistics().reserveBytes()).isGreaterThan(PARTITIONS * BUCKET_BYTES);
            assertThat(node.journal.isFull()).isTrue();
            assertThat(node.journal.chunks().loadBytesMax()).isLessThan(SETTINGS.reserveBytes() / 8);
            awaitCompaction(node);
        }
    }

    @Test
    void aSpillUsesTheReserveButACopyDoesNot() {
        try (SpillNode node = filled()) {
            disk.room(0);
            Awaitility.await().until(node.journal.chunks()::isShortOfSpace);
            assertThat(node.journal.chunks().addAndThrottle(0, List.of())).isFalse();

            node.publish(0, "a", 1, 10, new Spill(0, 32_000));
            node.awaitWritten(0);
            node.assertReadable(0);
        }
    }

    @Test
    void aBurstIsCoveredAlthoughTheCompactorLags() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        disk.onUsable(() -> {
            if (Thread.currentThread().getName().equals("covey-snapshots")) {
                resumed.join();
            }
        });
        try (SpillNode node = afterBurst()) {
            disk.room(0);
            resumed.complete(null);

            awaitCompaction(node);
            assertThat(node.journal.isWritable(0, node.bucket(0))).isTrue();
        }
    }
}
