package io.covey.storage.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.model.Partitions;
import io.covey.storage.Durability;
import io.covey.storage.ExpectedChunks;
import io.covey.storage.StorageSettings;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.recovery.SpillNode;
import io.covey.storage.recovery.StorageCheck;
import io.covey.storage.recovery.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A restore to another partition count, with queues on a real disk that share messages. */
@Timeout(120)
class RedistributedRestoreTest {
    private static final StorageSettings SETTINGS = new StorageSettings(Durability.OS, 0, 1L << 30, 1 << 20);
    private static final int MESSAGES = 50;
    private static final int PARTITIONS = 7;

    @TempDir
    Path temporary;

    @BeforeEach
    void backUpOnePartition() throws IOException {
        Path data = temporary.resolve("data");
        try (SpillNode node = new SpillNode(NioDisk.open(data), 1, SETTINGS, 1, new ExpectedChunks())) {
            node.subscribe(0);
            node.publish(0, SpillNode.ALL, MESSAGES, 1_000, new Spill(0, 8 << 10));
            node.checkpoint(0);
        }
        BackupFile.write(List.of(data), temporary.resolve("backup"));
    }

    @Test
    void eachQueueIsReadableInItsNewPartition() throws IOException {
        Path restored = temporary.resolve("restored");

        RestoreResult result =
                BackupRestore.restore(temporary.resolve("backup"), restored, TestNode.NAME, "", PARTITIONS);

        assertThat(result.partitions()).isEqualTo(PARTITIONS);
        assertThat(restored.toFile().list()).noneMatch(name -> name.endsWith(".tmp") || name.endsWith(".new"));
        assertThat(StorageCheck.examine(restored).lines()).contains("no faults");
        try (SpillNode node = new SpillNode(NioDisk.open(restored), PARTITIONS, SETTINGS, 2, new ExpectedChunks())) {
            for (String client : SpillNode.CLIENTS) {
                int partition = Partitions.ofClient(client, PARTITIONS);
                Bucket bucket = node.bucket(partition);
                long queued = bucket.statistics().queues().messages();
                node.chunks(partition).releaseUnusedShared(new ChunkRanges());
                node.consume(partition, client, 1 << 20);
                assertThat(queued - bucket.statistics().queues().messages()).isEqualTo(MESSAGES);
            }
        }
    }

    @Test
    void truncatedBackupLeavesNothingBehind() throws IOException {
        byte[] bytes = Files.readAllBytes(temporary.resolve("backup"));
        Path truncated = Files.write(temporary.resolve("truncated"), Arrays.copyOf(bytes, bytes.length - 1));
        Path restored = temporary.resolve("restored");

        assertThatThrownBy(() -> BackupRestore.restore(truncated, restored, TestNode.NAME, "", PARTITIONS))
                .hasMessageContaining("is truncated");

        assertThat(restored).doesNotExist();
    }
}
