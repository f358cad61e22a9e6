package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.batch.Spill;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.storage.Durability;
import io.covey.storage.ExpectedChunks;
import io.covey.storage.StorageSettings;
import io.covey.storage.chunk.ChunkCopy;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.chunk.PartitionChunks;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.disk.PageCacheState;
import io.covey.storage.rocksdb.ChunkDatabase;
import io.covey.storage.rocksdb.RocksDatabases;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Spilled queues in RocksDB: restarts, damaged files, and the reclaiming of space. */
@Timeout(120)
class QueueFilesTest {
    private static final StorageSettings SETTINGS = new StorageSettings(Durability.OS, 0, 1L << 30, 1 << 20);

    /** The first makes chunks that are stored in table files, the second in blob files. */
    private static final int SMALL_CHUNK = 2 << 10;

    private static final int LARGE_CHUNK = 32 << 10;

    @TempDir
    Path directory;

    private final ExpectedChunks expected = new ExpectedChunks();
    private SpillNode node;
    private long incarnation;

    @BeforeEach
    void start() {
        node = new SpillNode(NioDisk.open(directory), 1, SETTINGS, ++incarnation, expected);
        node.subscribe(0);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** Makes three writes, each of which adds a table file and, with large chunks, a blob file. */
    private void fill(int chunkBytes) {
        for (int write = 0; write < 3; write++) {
            node.publish(0, SpillNode.ALL, 10, 1_000, null);
            node.publish(0, "a", 100, 1_000, null);
            node.publish(0, "b", 10, 1_000, new Spill(0, chunkBytes));
            node.awaitWritten(0);
        }
        node.checkpoint(0);
    }

    private List<Path> files(String pattern) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("queues/p0"))) {
            return files.filter(file -> file.toFile().getName().matches(pattern))
                    .sorted()
                    .toList();
        }
    }

    private String[] databases() {
        return directory.resolve("queues").toFile().list();
    }

    @Test
    void chunksSurviveRestartsWithoutTheLog() {
        fill(LARGE_CHUNK);
        node.assertReadable(0);
        stop();
        start();
        assertThat(node.chunks(0).unwrittenBytes()).isZero();
        node.assertReadable(0);

        fill(LARGE_CHUNK);
        stop();
        start();

        assertThat(node.referenced(0).messages()).isGreaterThan(800);
        node.assertReadable(0);
        assertThat(node.journal.chunks().damage()).isEmpty();
    }

    /** The expected share of readable messages is low where RocksDB needs the damaged file for all later ones. */
    @ParameterizedTest
    @CsvSource({
        "flip, .*sst, 0, 90",
        "flip, .*sst, 2, 90",
        "flip, .*blob, 1, 90",
        "flip, MANIFEST.*, 0, 45",
        "truncate, .*sst, 2, 60",
        "delete, .*sst, 2, 60",
        "delete, .*sst, 0, 0",
        "delete, .*blob, 1, 60",
        "delete, CURRENT, 0, 100",
        "delete, MANIFEST.*, 0, 45"
    })
    @Tag("slow")
    void damageIsDetectedAndRepairedFromAPeer(String action, String pattern, int index, int readablePercent)
            throws IOException {
        fill(pattern.endsWith("sst") ? SMALL_CHUNK : LARGE_CHUNK);
        stop();
        damage(action, files(pattern).get(index));
        StorageCheck doctor = StorageCheck.examine(directory);
        start();
        ChunkRanges referenced = node.referenced(0);

        long unreadable =
                expected.unreadable(0, referenced, node.journal.chunks()).messages();

        assertThat(100 - 100 * unreadable / referenced.messages()).isGreaterThanOrEqualTo(readablePercent);
        assertThat(node.journal.chunks().damage()).hasSize(1);
        assertThat(doctor.faults()).hasSize(1);
        assertThat(doctor.isIntact()).isEqualTo(unreadable == 0);
        assertThat(node.chunks(0).lacking(referenced).list()).isEqualTo(referenced.list());

        repair();
        stop();
        start();
        node.assertReadable(0);
        assertThat(node.journal.chunks().damage()).isEmpty();
    }

    private static void damage(String action, Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        switch (action) {
            case "flip" -> {
                bytes[bytes.length / 2] ^= 0x10;
                Files.write(file, bytes);
            }
            case "truncate" -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
            default -> Files.delete(file);
        }
    }

    private void repair() {
        ChunkStore store = node.journal.chunks();
        PartitionChunks chunks = node.chunks(0);
        ChunkCopy copy = new ChunkCopy(0, chunks.lacking(node.referenced(0)), List.of(store, expected), chunks::has);
        for (List<Chunk> next = copy.next(1 << 20); !next.isEmpty(); next = copy.next(1 << 20)) {
            assertThat(store.addAndThrottle(0, next)).isTrue();
        }
        assertThat(chunks.lacking(node.referenced(0)).list()).isEmpty();
        Awaitility.await().pollInterval(Duration.ofMillis(5)).until(() -> {
            chunks.deleteDamaged(chunks.revision()); // does nothing while a write is in progress
            return !chunks.hasDamaged();
        });
        assertThat(databases()).containsExactly("p0");
    }

    @Test
    void damagedFilesAreKeptAcrossARestartAndDuringAHold() throws IOException {
        fill(LARGE_CHUNK);
        stop();
        damage("delete", files("CURRENT").get(0));
        start();
        stop();
        start();
        node.assertReadable(0);
        PartitionChunks chunks = node.chunks(0);

        chunks.deleteDamaged(chunks.revision() - 1);
        chunks.hold();
        chunks.deleteDamaged(chunks.revision());
        fill(LARGE_CHUNK);

        assertThat(chunks.hasDamaged()).isTrue();
        assertThat(chunks.absent(node.referenced(0)).list()).isEmpty();
        node.assertReadable(0);
    }

    @Test
    void aCrashWhileADatabaseIsCreatedIsNotDamage() throws IOException {
        node.publish(0, "a", 10, 100, new Spill(0, SMALL_CHUNK));
        node.awaitWritten(0);
        stop();
        for (Path file : files("CURRENT|.*sst|.*log")) {
            Files.delete(file);
        }

        start();

        node.awaitWritten(0);
        node.assertReadable(0);
        assertThat(node.journal.chunks().damage()).isEmpty();
    }

    @Test
    void aSharedChunkIsStoredOnceAndDeletedWithItsLastReferrer() throws IOException {
        node.publish(0, SpillNode.ALL, 100, 10_000, new Spill(0, LARGE_CHUNK));
        node.publish(0, "c", 1, 10, new Spill(0, LARGE_CHUNK));
        node.awaitWritten(0);
        PartitionChunks chunks = node.chunks(0);
        long sharedBytes = chunks.sharedBytes();
        assertThat(chunks.fileBytes()).isBetween(1_000_000L, 1_200_000L);

        consumeAndCollect("a", Long.MAX_VALUE);
        consumeAndCollect("b", Long.MAX_VALUE);
        assertThat(chunks.sharedBytes()).isEqualTo(sharedBytes);

        consumeAndCollect("c", 500_000);
        assertThat(chunks.sharedBytes()).isBetween(sharedBytes * 45 / 100, sharedBytes * 55 / 100);

        consumeAndCollect("c", Long.MAX_VALUE);
        assertThat(chunks.isEmpty()).isTrue();
        assertThat(databases()).isEmpty();
    }

    private void consumeAndCollect(String client, long bytes) throws IOException {
        node.consume(0, client, bytes);
        node.collectGarbage(0);
        node.awaitWritten(0);
        node.assertReadable(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL_CHUNK, LARGE_CHUNK})
    void spaceComesBackAlthoughAStaleQueueSharesFilesWithAConsumedOne(int chunkBytes) throws IOException {
        for (int write = 0; write < 6; write++) {
            node.publish(0, "a", 64, 1_000, null);
            node.publish(0, "b", 512, 1_000, new Spill(0, chunkBytes));
            node.awaitWritten(0);
        }
        PartitionChunks chunks = node.chunks(0);
        assertThat(chunks.fileBytes()).isGreaterThan(3_400_000);

        for (long consumedBytes : new long[] {1_500_000, Long.MAX_VALUE}) {
            consumeAndCollect("b", consumedBytes);
            long liveBytes = node.bucket(0).spilled().diskBytes();
            chunks.compact(liveBytes * 12 / 10);

            assertThat(chunks.fileBytes()).isBetween(liveBytes, liveBytes * 12 / 10 + 100_000);
            node.assertReadable(0);
        }
    }

    @Test
    void blobFilesAreReadWithoutTheirIndexAndKeptAfterASalvage() throws IOException {
        node.publish(0, "a", 20, LARGE_CHUNK, new Spill(0, LARGE_CHUNK));
        node.checkpoint(0);
        stop();
        Path blob = files(".*blob").get(0);
        byte[] intact = Files.readAllBytes(blob);
        damage("truncate", files(".*sst").get(0));
        start();
        node.journal.chunks().keepDamaged();

        PartitionChunks chunks = node.chunks(0);
        assertThat(chunks.absent(node.referenced(0)).list()).isEmpty();
        node.assertReadable(0);
        chunks.releaseAll();
        Awaitility.await().until(() -> !chunks.hasDamaged());
        stop();
        start();

        assertThat(node.chunks(0).hasDamaged()).isFalse();
        assertThat(Quarantine.list(directory).get(0).resolve(blob.getFileName()))
                .hasBinaryContent(intact);
    }

    @Test
    void salvageKeepsTheQueueFilesOfAPartitionThatLostItsSnapshot() throws IOException {
        fill(LARGE_CHUNK);
        stop();
        List<Path> blobs = files(".*blob");
        for (File snapshot :
                Objects.requireNonNull(directory.toFile().listFiles((parent, name) -> name.endsWith(".snap")))) {
            Files.delete(snapshot.toPath());
        }
        StorageDirectory salvaged = StorageDirectory.open(directory, TestNode.NAME, "", 1);
        salvaged.recover(TestNode.LIMITS);
        salvaged.prepareSalvage();
        salvaged.close();
        start();
        node.collectGarbage(0);
        node.awaitWritten(0);

        Path kept = salvaged.quarantined().get(1);
        assertThat(blobs).isNotEmpty().allSatisfy(blob -> {
            assertThat(blob).doesNotExist();
            assertThat(kept.resolve(blob.getFileName())).isNotEmptyFile();
        });
    }

    @Test
    void aQuarantinedReplicaIsADirectoryWithItsQueuedMessages() {
        fill(LARGE_CHUNK);
        stop();
        StorageDirectory diverged = StorageDirectory.open(directory, TestNode.NAME, "", 1);
        Path saved = diverged.quarantine(diverged.recover(TestNode.LIMITS));
        diverged.close();

        assertThat(StorageCheck.examine(directory).lines()).contains("quarantine  " + saved);
        node = new SpillNode(NioDisk.open(saved), 1, SETTINGS, ++incarnation, expected);
        assertThat(node.referenced(0).messages()).isGreaterThan(400);
        node.assertReadable(0);
    }

    @Test
    void doctorReportsDeletedQueueFilesAndWritesNothing() throws IOException {
        fill(LARGE_CHUNK);
        stop();
        new RocksDatabases(directory).delete("p0");
        Files.delete(directory.resolve(NioDisk.LOCK));

        StorageCheck doctor = StorageCheck.examine(directory);

        assertThat(doctor.isIntact()).isFalse();
        assertThat(doctor.lines()).doesNotContain("no faults");
        assertThat(directory.resolve(NioDisk.LOCK)).doesNotExist();
        start();
    }

    @Test
    void filesAreCompactedInStepsThatFitTheFreeSpace() throws IOException {
        for (int write = 0; write < 6; write++) {
            node.publish(0, "a", 256, 1_000, null);
            node.publish(0, "b", 256, 1_000, new Spill(0, LARGE_CHUNK));
            node.awaitWritten(0);
        }
        consumeAndCollect("b", Long.MAX_VALUE);
        node.checkpoint(0);
        stop();

        RocksDatabases databases = new RocksDatabases(directory);
        try (ChunkDatabase database = databases.open("p0", false)) {
            assertThatThrownBy(() -> database.compact(1_900_000, 100_000)).hasMessageContaining("no space to rewrite");
            database.compact(1_900_000, 800_000);
        }

        assertThat(databases.fileBytes("p0")).isLessThan(1_900_000);
        start();
        node.assertReadable(0);
    }

    @Test
    void closingTwiceIsNotRecordedAsAFailedSync() throws IOException {
        stop();
        stop();

        try (NioDisk disk = NioDisk.open(directory)) {
            assertThat(PageCacheState.read(disk)).isNotEqualTo(PageCacheState.DISTRUSTED);
        }
    }
}
