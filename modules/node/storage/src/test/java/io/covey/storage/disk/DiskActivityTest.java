package io.covey.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.covey.bucket.batch.Spill;
import io.covey.storage.Durability;
import io.covey.storage.ExpectedChunks;
import io.covey.storage.FileNames;
import io.covey.storage.MemoryDisk;
import io.covey.storage.StorageSettings;
import io.covey.storage.disk.DiskActivity.Kind;
import io.covey.storage.recovery.SpillNode;
import io.covey.storage.rocksdb.RocksDatabases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Long work on a healthy disk must not look like a stall [safe exclusion]. */
class DiskActivityTest {
    @Test
    void spillsAndReadsAreMeasuredButCompactionsAreNot() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        Map<String, List<Kind>> pending = new ConcurrentHashMap<>();
        disk.databases.onOperation(name -> pending.put(
                name,
                Stream.of(Kind.SPILL, Kind.READ)
                        .filter(kind -> disk.activity().oldestMillis(kind) > 0)
                        .toList()));
        StorageSettings settings = new StorageSettings(Durability.OS, 128_000, 1 << 20, 32_000);
        try (SpillNode node = new SpillNode(disk, 4, settings, 1, new ExpectedChunks())) {
            node.subscribe(2);
            node.publish(2, "a", 10, 10_000, new Spill(0, 32_000));
            node.awaitWritten(2);
            node.chunks(2).compact(0);
            node.journal.chunks().probe();
        }

        assertThat(pending)
                .isEqualTo(Map.of("write", List.of(Kind.SPILL), "compact", List.of(), "read", List.of(Kind.READ)));
    }

    @Test
    void aLargeSpillKeepsItsAllowanceWhenTheLogIsSynced() {
        DiskActivity activity = new DiskActivity();
        DiskActivity.Pending spill = activity.begin(Kind.SPILL, 1L << 30);

        activity.begin(Kind.SYNC, 0).end();

        assertThat(activity.oldestMillis(Kind.SPILL)).isPositive();
        assertThat(activity.overdueMillis(Kind.SPILL)).isZero();
        spill.end();
    }

    @Test
    void theProbeWritesToASeparateQueueVolumeAndLeavesNoFile(@TempDir Path data) throws IOException {
        Path otherVolume = Path.of("/dev/shm");
        assumeTrue(Files.isWritable(otherVolume), "needs a second file system");
        Path queues = Files.createTempDirectory(otherVolume, "covey-queues");
        try {
            Files.createFile(data.resolve(FileNames.IDENTITY));
            Files.createSymbolicLink(data.resolve(RocksDatabases.DIRECTORY), queues);
            Files.setLastModifiedTime(queues, FileTime.fromMillis(0));

            new RocksDatabases(data).probeOwnVolume();

            assertThat(Files.getLastModifiedTime(queues).toMillis()).isPositive();
            assertThat(queues).isEmptyDirectory();
        } finally {
            Files.delete(queues);
        }
    }
}
