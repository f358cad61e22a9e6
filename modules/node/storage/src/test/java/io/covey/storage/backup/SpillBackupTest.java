package io.covey.storage.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.Bucket;
import io.covey.bucket.Redistribution;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.model.BucketLimits;
import io.covey.protocol.ByteReader;
import io.covey.storage.Durability;
import io.covey.storage.ExpectedChunks;
import io.covey.storage.StorageException;
import io.covey.storage.StorageSettings;
import io.covey.storage.chunk.ChunkCodec;
import io.covey.storage.chunk.ChunkSupplier;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.recovery.SpillNode;
import io.covey.storage.recovery.StorageCheck;
import io.covey.storage.recovery.TestNode;
import io.covey.storage.rocksdb.RocksDatabases;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backup, restore and doctor for a directory with spilled queues. */
@Timeout(120)
class SpillBackupTest {
    private static final StorageSettings SETTINGS = new StorageSettings(Durability.OS, 0, 1L << 30, 1 << 20);

    /** The last partition has no spilled messages. */
    private static final int PARTITIONS = 3;

    private static final int MESSAGES = 2 * (3 * 20 + 300);

    @TempDir
    Path temporary;

    private final ExpectedChunks expected = new ExpectedChunks();
    private final long[] digests = new long[PARTITIONS];
    private Path data;
    private Path file;
    private byte[] streamed;

    /** Partition 0 has a snapshot after its spill, so only partition 1 can rebuild its chunks from the log. */
    @BeforeEach
    void fill() throws IOException {
        data = temporary.resolve("data");
        file = temporary.resolve("backup");
        try (SpillNode node = new SpillNode(NioDisk.open(data), PARTITIONS, SETTINGS, 1, expected)) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            out.write(BackupFile.head(PARTITIONS));
            for (int partition = 0; partition < PARTITIONS; partition++) {
                node.subscribe(partition);
                node.publish(partition, SpillNode.ALL, 20, 1_000, null);
                node.publish(
                        partition,
                        "a",
                        300,
                        partition == 0 ? 4_000 : 100,
                        partition < 2 ? new Spill(0, 32 << 10) : null);
                Bucket restored = Bucket.restore(
                        new ByteReader(node.bucket(partition).serialize().toByteArray()), BucketLimits.DEFAULT);
                new Redistribution(PARTITIONS, PARTITIONS).resume(partition, restored);
                digests[partition] = restored.digest();
                BackupSection section = new BackupSection(partition, node.bucket(partition));
                List<ChunkSupplier> suppliers = List.of(node.journal.chunks());
                for (byte[] piece = section.next(suppliers); piece != null; piece = section.next(suppliers)) {
                    out.write(piece);
                }
            }
            streamed = out.toByteArray();
            node.checkpoint(0);
            node.awaitWritten(1);
        }
    }

    private void assertRestores() {
        Path restored = temporary.resolve("restored");
        BackupRestore.restore(file, restored, TestNode.NAME, "");
        try (SpillNode node = new SpillNode(NioDisk.open(restored), PARTITIONS, SETTINGS, 2, expected)) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(node.bucket(partition).digest()).isEqualTo(digests[partition]);
                node.assertReadable(partition);
            }
        }
    }

    private static List<String> contents(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(each -> each + " " + each.toFile().length())
                    .sorted()
                    .toList();
        }
    }

    @Test
    void doctorAndBackupReadTheQueuesWithoutChangingTheDirectory() throws IOException {
        List<String> before = contents(data);

        StorageCheck doctor = StorageCheck.examine(data);
        BackupFile.write(List.of(data), file);

        assertThat(doctor.isIntact()).isTrue();
        assertThat(doctor.lines()).contains("queues      " + MESSAGES + " messages on disk", "no faults");
        assertThat(contents(data)).isEqualTo(before);
        assertRestores();
    }

    @Test
    void aStreamedBackupIsSavedAndRestored() {
        BackupFile.save(new ByteArrayInputStream(streamed), "the stream", file);

        assertThat(file).hasBinaryContent(streamed);
        assertRestores();
    }

    @Test
    void chunksThatOnlyTheLogHasAreIntactAndInTheBackup() throws IOException {
        new RocksDatabases(data).delete("p1");

        assertThat(StorageCheck.examine(data).isIntact()).isTrue();
        BackupFile.write(List.of(data), file);

        assertThat(data.resolve("queues/p1")).doesNotExist();
        assertRestores();
    }

    @Test
    void missingChunksAreReportedAndTakenFromAnotherDirectory() throws IOException {
        Path replica = temporary.resolve("replica");
        Path earlier = temporary.resolve("earlier");
        Files.write(earlier, streamed);
        BackupRestore.restore(earlier, replica, "node-2", "");
        new RocksDatabases(data).delete("p0");

        StorageCheck doctor = StorageCheck.examine(data);

        assertThat(doctor.isIntact()).isFalse();
        assertThat(doctor.copies().get(0).damage()).contains("360 queued messages");
        assertThatThrownBy(() -> BackupFile.write(List.of(data), file))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("partition 0");
        assertThat(file).doesNotExist();

        BackupFile.write(List.of(data, replica), file);
        assertRestores();
    }

    @Test
    void aTruncatedOrCorruptBackupIsRejectedAndLeavesNothing() throws IOException {
        int chunksAt = firstChunksOffset();
        List<byte[]> invalid = new ArrayList<>();
        for (int at : new int[] {chunksAt, chunksAt + 1, streamed.length / 2, streamed.length * 9 / 10}) {
            invalid.add(Arrays.copyOf(streamed, at));
            invalid.add(Arrays.copyOf(Arrays.copyOf(streamed, at), streamed.length)); // a zeroed tail
            byte[] flipped = streamed.clone();
            flipped[at] ^= 0x10;
            invalid.add(flipped);
        }
        ByteArrayOutputStream withoutChunks = new ByteArrayOutputStream();
        withoutChunks.write(streamed, 0, chunksAt);
        withoutChunks.write(ChunkCodec.encode(List.of()));
        invalid.add(withoutChunks.toByteArray());

        Path restored = temporary.resolve("restored");
        for (byte[] bytes : invalid) {
            assertThatThrownBy(() -> BackupFile.save(new ByteArrayInputStream(bytes), "the stream", file))
                    .isInstanceOf(StorageException.class);
            assertThat(file).doesNotExist();
            Files.write(file, bytes);
            assertThatThrownBy(() -> BackupRestore.restore(file, restored, TestNode.NAME, ""))
                    .isInstanceOf(StorageException.class)
                    .hasMessageStartingWith(file.toString());
            assertThat(restored).doesNotExist();
            Files.delete(file);
        }
    }

    /** Returns the end of the first bucket, which follows the header and its partition, length and checksum. */
    private int firstChunksOffset() {
        int head = BackupFile.head(PARTITIONS).length;
        return head + 3 * Integer.BYTES + ByteBuffer.wrap(streamed).getInt(head + Integer.BYTES);
    }
}
