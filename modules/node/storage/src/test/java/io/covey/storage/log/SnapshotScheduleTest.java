package io.covey.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.storage.Durability;
import io.covey.storage.MemoryDisk;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageSettings;
import io.covey.storage.format.SnapshotFile;
import io.covey.storage.recovery.StorageDirectory;
import io.covey.storage.recovery.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The log stays far below the size at which it is compacted. */
@Timeout(60)
class SnapshotScheduleTest {
    private static final int PARTITIONS = 3;
    private static final long COSTLY_NANOS = 2 * SnapshotSchedule.WHILE_SERVING.nanosMin();
    private static final long NOTICEABLE_NANOS = 2 * SnapshotSchedule.BEFORE_STOP.nanosMin();

    private final MemoryDisk disk = new MemoryDisk();
    private final TestNode node = new TestNode(disk, PARTITIONS, StorageSettings.of(Durability.FSYNC), 1);
    private long logEnd;

    @BeforeEach
    void fill() throws InterruptedException {
        for (int i = 0; i < 100; i++) {
            node.step();
        }
        node.awaitDurable();
        logEnd = node.journal.logEnd();
        node.journal.onSnapshotNeeded(partition -> node.journal.offerSnapshot(partition, node.buckets[partition]));
    }

    @AfterEach
    void close() {
        node.abandon();
    }

    private List<Integer> partitionsWithoutReplay() throws IOException {
        return disk.list().stream()
                .map(SnapshotFile::of)
                .filter(Objects::nonNull)
                .filter(file -> file.position() >= logEnd)
                .map(SnapshotFile::partition)
                .sorted()
                .toList();
    }

    @Test
    void aCostlyReplayCausesASnapshotOfThatPartitionOnly() throws Exception {
        node.journal.addReplayCost(0, NOTICEABLE_NANOS);
        node.journal.addReplayCost(1, COSTLY_NANOS);

        while (partitionsWithoutReplay().isEmpty()) {
            Thread.sleep(10);
        }

        assertThat(partitionsWithoutReplay()).containsExactly(1);
        assertThat(node.journal.files(1).replayCost().nanos()).isZero();
    }

    @Test
    void aCheckpointLeavesNothingToReplayWhereThatWouldBeNoticeable() throws Exception {
        node.journal.addReplayCost(0, NOTICEABLE_NANOS);
        node.journal.addReplayCost(2, NOTICEABLE_NANOS);

        assertThat(node.journal.checkpoint(30_000)).isTrue();

        assertThat(partitionsWithoutReplay()).containsExactly(0, 2);
        List<RecoveredReplica> recovered = StorageDirectory.open(disk.afterKill(), TestNode.NAME, "", PARTITIONS)
                .recover(TestNode.LIMITS);
        assertThat(recovered).map(replica -> replica.replayNanos() > 0).containsExactly(false, true, false);
        assertThat(recovered).allMatch(each -> each.bucket().digest() == node.buckets[each.partition()].digest());
    }

    @Test
    void aCheckpointReportsASnapshotThatItDidNotGet() throws Exception {
        node.journal.onSnapshotNeeded(partition -> {});
        node.journal.addReplayCost(0, NOTICEABLE_NANOS);

        assertThat(node.journal.checkpoint(50)).isFalse();
    }

    @Test
    void aLargerSnapshotNeedsACostlierReplayAndSpaceOnTheDisk() throws IOException {
        PartitionFiles[] files = {new PartitionFiles(), new PartitionFiles(), new PartitionFiles()};
        long[] snapshotBytes = {1_000, 100 << 20, 1_000};
        for (int i = 0; i < files.length; i++) {
            files[i].advanceTo(node.buckets[i].version(), 1);
            files[i].recordSnapshot(0, snapshotBytes[i]);
            files[i].replayCost().add((i + 1) * COSTLY_NANOS);
        }
        SnapshotSchedule schedule = new SnapshotSchedule(files);
        List<Integer> written = new ArrayList<>();

        schedule.writeDue(false, written::add);
        assertThat(written).isEmpty();
        schedule.writeDue(true, written::add);
        assertThat(written).containsExactly(2);
        schedule.writeDue(true, written::add);
        schedule.writeDue(true, written::add);
        assertThat(written).containsExactly(2, 0);
    }
}
