package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.batch.Spill;
import io.covey.storage.Durability;
import io.covey.storage.ExpectedChunks;
import io.covey.storage.LogFormat;
import io.covey.storage.ScrubStatus;
import io.covey.storage.StorageSettings;
import io.covey.storage.chunk.QueueScrub;
import io.covey.storage.disk.NioDisk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files of a running node are damaged, and the scrub finds that before anything reads them. */
@Timeout(120)
class ScrubTest {
    private static final int PARTITIONS = 2;
    private static final long CONTINUOUS = 10;
    private static final int SMALL_CHUNK = 2 << 10;
    private static final int LARGE_CHUNK = 32 << 10;

    @TempDir
    Path directory;

    private final ExpectedChunks expected = new ExpectedChunks();
    private SpillNode node;
    private long incarnation;

    @BeforeEach
    void start() {
        start(CONTINUOUS);
        node.subscribe(0);
        node.subscribe(1);
        assertThat(node.sync()).isTrue();
    }

    private void start(long intervalMillis) {
        StorageSettings settings = new StorageSettings(Durability.FSYNC, 0, 1 << 20, 256 << 10, 100, intervalMillis);
        node = new SpillNode(NioDisk.open(directory), PARTITIONS, settings, ++incarnation, expected);
    }

    private void restart(long intervalMillis) {
        node.close();
        start(intervalMillis);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private ScrubStatus status() {
        return node.journal.scrubStatus();
    }

    private static void awaitIdle(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(60))
                .until(condition);
    }

    /** Waits while this thread supplies snapshots, as the partitions' threads do. */
    private void await(Callable<Boolean> condition) {
        awaitIdle(() -> {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                node.journal.offerSnapshot(partition, node.bucket(partition));
            }
            return condition.call();
        });
    }

    /** Waits for a pass that has begun after this call. */
    private void awaitPass() {
        for (int i = 0; i < 2; i++) {
            long before = status().completedMillis();
            await(() -> status().completedMillis() > before);
        }
    }

    private List<Path> files(String subdirectory, String pattern) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(subdirectory))) {
            return files.filter(file -> file.toFile().getName().matches(pattern))
                    .sorted()
                    .toList();
        }
    }

    private static void damage(Path file, String action, long at) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            switch (action) {
                case "flip" -> {
                    bytes.seek(at);
                    int before = bytes.read();
                    bytes.seek(at);
                    bytes.write(before ^ 0x10);
                }
                case "truncate" -> bytes.setLength(at);
                default -> Files.delete(file);
            }
        }
    }

    private void spill(int chunkBytes) {
        for (int write = 0; write < 3; write++) {
            node.publish(1, "a", 100, 1_000, new Spill(0, chunkBytes));
            node.awaitWritten(1);
        }
        node.checkpoint(1);
    }

    private void assertRestartsIntact() {
        long[] digests = {node.bucket(0).digest(), node.bucket(1).digest()};
        node.close();
        assertThat(StorageCheck.examine(directory).faults()).isEmpty();
        start(0);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(node.recovered.get(partition).isIntact()).isTrue();
            assertThat(node.bucket(partition).digest()).isEqualTo(digests[partition]);
            node.assertReadable(partition);
        }
    }

    /** The offsets are those of the format number, of a record's length, and of bodies. */
    @ParameterizedTest
    @CsvSource({
        "log-.*, 0, flip, 11",
        "log-.*, 0, flip, 34",
        "log-.*, 0, flip, 200000",
        "log-.*, 0, truncate, 200000",
        "log-.*, 0, delete, 0",
        "log-.*, 1, flip, 5000",
        "p00001.*snap, 0, flip, 11",
        "p00001.*snap, 0, flip, 60",
        "p00001.*snap, 0, truncate, 60",
        "p00001.*snap, 0, delete, 0"
    })
    void aDamagedSegmentOrSnapshotIsReplacedFromMemory(String pattern, int index, String action, long at)
            throws IOException {
        for (int i = 0; i < 30; i++) {
            node.publish(i % PARTITIONS, "a", 10, 1_000, null);
        }
        assertThat(node.sync()).isTrue();
        assertThat(files("", "log-.*"))
                .as("a closed segment and the active one")
                .hasSize(2);

        damage(files("", pattern).get(index), action, at);

        awaitIdle(() -> status().errors() > 0);
        assertThat(status().damagedPartitions()).contains(1);
        await(() -> status().damagedPartitions().isEmpty()
                && (!pattern.startsWith("log") || files("", "log-.*").size() == 1));
        assertRestartsIntact();
    }

    @ParameterizedTest
    @CsvSource({"flip, .*sst", "flip, .*blob", "delete, .*sst", "delete, .*blob", "flip, MANIFEST.*"})
    void damagedQueueFilesAreSetAsideForACopyFromAnotherReplica(String action, String pattern) throws IOException {
        node.journal.chunks().markReplicated();
        spill(pattern.endsWith("sst") ? SMALL_CHUNK : LARGE_CHUNK);
        node.assertReadable(1); // the block cache must not hide the damage
        Path file = files("queues/p1", pattern).get(0);

        damage(file, action, Files.size(file) / 2);

        await(() -> status().errors() > 0);
        assertThat(status().damagedPartitions()).containsExactly(1);
        assertThat(node.chunks(1).lacking(node.referenced(1)).list())
                .isEqualTo(node.referenced(1).list());
    }

    @Test
    void withoutAnotherReplicaTheIntactMessagesStayReadableAndThePartitionIsNamed() throws IOException {
        spill(LARGE_CHUNK);
        Path file = files("queues/p1", ".*blob").get(1);

        damage(file, "flip", Files.size(file) / 2);

        await(() -> status().errors() > 0);
        assertThat(expected.unreadable(1, node.referenced(1), node.journal.chunks())
                        .messages())
                .isBetween(1L, 40L);
        restart(0);
        assertThat(status().damagedPartitions()).containsExactly(1);
    }

    @Test
    void withoutAnotherReplicaADatabaseThatWouldNotReopenStaysInUse() throws IOException {
        spill(SMALL_CHUNK);
        Path file = files("queues/p1", "MANIFEST.*").get(0);

        damage(file, "flip", Files.size(file) / 2);

        await(() -> status().errors() > 0);
        assertThat(status().damagedPartitions()).containsExactly(1);
        assertThat(node.chunks(1).hasDamaged()).isFalse();
        node.assertReadable(1);
    }

    @Test
    void queueFilesAreReadInSlicesUpToTheirEnd() throws IOException {
        restart(0);
        spill(LARGE_CHUNK);
        Path last = files("queues/p1", ".*blob").get(2);
        damage(last, "flip", Files.size(last) - 1_000);

        QueueScrub scrub = new QueueScrub(node.journal.chunks(), 1);
        int slices = 0;
        for (; scrub.state() == QueueScrub.State.READING; slices++) {
            assertThat(scrub.next(1)).isLessThan(2L * LARGE_CHUNK);
        }

        assertThat(slices).isGreaterThan(5);
        assertThat(scrub.state()).isEqualTo(QueueScrub.State.SET_ASIDE);
    }

    /** Also guards against RocksDB versions whose read-only instance deletes the newer files of the writing one. */
    @Test
    void writesCompactionsAndDeletionsAreNotTakenForDamage() throws IOException {
        for (int round = 0; round < 60; round++) {
            int partition = round % PARTITIONS;
            node.publish(partition, "a", 100, 1_000, new Spill(0, round % 3 == 0 ? LARGE_CHUNK : SMALL_CHUNK));
            node.awaitWritten(partition);
            if (round % 5 == 4) {
                node.consume(partition, "a", 200_000);
                node.collectGarbage(partition);
                node.awaitWritten(partition);
                node.chunks(partition).compact(1);
            }
        }
        awaitPass();

        assertThat(status().errors()).isZero();
        assertThat(directory.resolve(LogFormat.name(0))).doesNotExist();
        assertRestartsIntact();
    }

    @Test
    void anUnreadableFileDoesNotEndThePass() throws IOException {
        node.journal.chunks().markReplicated();
        spill(LARGE_CHUNK);
        Path snapshot = files("", "p00000.*snap").get(0);
        Files.delete(snapshot);
        Files.createDirectory(snapshot);
        awaitIdle(() -> status().errors() > 0);

        damage(files("queues/p1", ".*blob").get(0), "flip", 1_000);

        awaitIdle(() -> status().damagedPartitions().contains(1));
    }

    @Test
    void aPassIsRateLimited() {
        restart(0);
        node.publish(0, "a", 40, 100_000, null);
        node.checkpoint(0);
        node.close();

        long began = System.nanoTime();
        long beganMillis = System.currentTimeMillis();
        start(CONTINUOUS);
        awaitIdle(() -> status().completedMillis() > beganMillis);

        assertThat(System.nanoTime() - began).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(370)); // 3 MiB
    }

    @Test
    void theLastPassIsKnownAfterARestart() {
        awaitPass();
        node.close();
        long completed = status().completedMillis();

        start(TimeUnit.DAYS.toMillis(7));

        assertThat(status()).isEqualTo(new ScrubStatus(completed, false, 0, List.of()));
    }

    @Test
    void anInterruptedPassResumesAtItsPartition() throws IOException {
        restart(0);
        node.publish(0, "a", 100, 1_000, new Spill(0, LARGE_CHUNK));
        node.checkpoint(0);
        spill(LARGE_CHUNK);
        node.close();
        damage(files("queues/p0", ".*blob").get(0), "flip", 1_000);
        damage(files("queues/p1", ".*blob").get(0), "flip", 1_000);
        ByteBuffer progress = ByteBuffer.allocate(16);
        progress.putLong(0).putInt(1);
        progress.putInt(LogFormat.crc(progress.array(), 0, 12));
        Files.write(directory.resolve("covey.scrub"), progress.array());

        start(CONTINUOUS);

        await(() -> status().errors() == 2);
        assertThat(node.journal.chunks().damage())
                .map(Object::toString)
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("queues/p1"),
                        second -> assertThat(second).startsWith("queues/p0"));
    }
}
