package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.FormatVersion;
import io.covey.storage.Durability;
import io.covey.storage.LogFormat;
import io.covey.storage.MemoryDisk;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageDamage;
import io.covey.storage.StorageSettings;
import io.covey.storage.format.NodeIdentity;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When the log is padded, and how recovery distinguishes padding and torn sectors from corruption. */
class PaddedLogTest {
    private static final int PARTITIONS = 3;
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final StorageSettings FSYNC = new StorageSettings(Durability.FSYNC, 0, 8 << 20, SEGMENT_BYTES);
    private static final String FIRST = LogFormat.name(0);

    private final MemoryDisk disk = new MemoryDisk();

    /** Returns the length of the padding at the end of all segments. A record's own last bytes do not count. */
    static int paddingBytes(MemoryDisk of) throws IOException {
        int bytes = 0;
        for (String name : of.list()) {
            if (LogFormat.base(name) >= 0) {
                byte[] segment = of.read(name);
                int run = segment.length - LogFormat.unpaddedLength(segment, 0);
                bytes += run > Integer.BYTES ? run : 0;
            }
        }
        return bytes;
    }

    private static void syncedSteps(TestNode node, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            assertThat(node.step()).isTrue();
            sync(node);
        }
        node.confirmAll();
    }

    private static void sync(TestNode node) throws Exception {
        CompletableFuture<Boolean> synced = new CompletableFuture<>();
        node.journal.whenSynced(synced::complete);
        assertThat(synced.get(30, TimeUnit.SECONDS)).isTrue();
    }

    private TestNode padded(StorageSettings settings) {
        return new TestNode(disk, PARTITIONS, settings, 1);
    }

    /** Returns the files that a kill leaves after many synced batches. */
    private MemoryDisk killed() throws Exception {
        TestNode node = padded(FSYNC);
        syncedSteps(node, 100);
        MemoryDisk left = disk.afterKill();
        node.abandon();
        assertThat(paddingBytes(left)).isPositive();
        return left;
    }

    private static List<StorageDamage> faults(MemoryDisk of) {
        StorageDirectory directory = StorageDirectory.open(of, TestNode.NAME, "", PARTITIONS);
        directory.recover(TestNode.LIMITS);
        return directory.faults();
    }

    @Test
    void smallSyncsDoNotChangeTheFileSizeAndAStopRemovesThePadding() throws Exception {
        TestNode node = padded(FSYNC);
        syncedSteps(node, 1);
        long size = disk.size(FIRST);

        syncedSteps(node, 100);

        assertThat(disk.size(FIRST)).isEqualTo(size);
        node.abandon();
        assertThat(paddingBytes(disk)).isZero();
        assertThat(faults(disk)).isEmpty();
    }

    @Test
    void theLogIsPaddedOnlyOnceTheFormatPreventsARollback() throws Exception {
        new NodeIdentity(TestNode.NAME, "", PARTITIONS)
                .withFormat(FormatVersion.OLDEST - 1)
                .write(disk);
        TestNode node = new TestNode(disk, PARTITIONS, FSYNC, 1);
        syncedSteps(node, 20);
        assertThat(paddingBytes(disk)).isZero();

        node.directory.recordFormat(FormatVersion.OLDEST);
        syncedSteps(node, 1);

        assertThat(paddingBytes(disk)).isPositive();
        node.abandon();
    }

    @Test
    void durabilityOsWritesNoPadding() throws Exception {
        TestNode node = padded(new StorageSettings(Durability.OS, 0, 8 << 20, SEGMENT_BYTES));
        syncedSteps(node, 20);

        assertThat(paddingBytes(disk)).isZero();
        node.abandon();
    }

    @Test
    void aNearlyFullDiskGetsNoPadding() throws Exception {
        disk.room(SEGMENT_BYTES / 3);
        TestNode node = padded(FSYNC);
        syncedSteps(node, 20);

        assertThat(paddingBytes(disk)).isZero();
        assertThat(node.journal.isFull()).isFalse();
        node.abandon();
    }

    @Test
    @Tag("slow")
    void largeSyncsAreAppended() throws Exception {
        TestNode node = padded(new StorageSettings(Durability.FSYNC, 0, 8 << 20, 8 << 20, 600_000));
        node.remembers = false;
        for (int round = 0; round < 12; round++) {
            for (long end = disk.written() + 100_000; disk.written() < end; ) {
                node.step();
            }
            sync(node);
        }

        assertThat(paddingBytes(disk)).isZero();
        node.abandon();
    }

    @Test
    void paddingIsNoFaultAfterAKillOrAReboot() throws Exception {
        MemoryDisk left = killed();
        assertThat(faults(left)).isEmpty();
        left.reboot();
        assertThat(faults(left)).isEmpty();

        TestNode next = new TestNode(left, PARTITIONS, FSYNC, 2);
        syncedSteps(next, 20);
        next.abandon();
        assertThat(faults(left)).isEmpty();
    }

    @Test
    void afterAKillOnlyAPartialLastRecordIsATornTail() throws Exception {
        MemoryDisk left = killed();
        byte[] intact = left.read(FIRST);
        int end = LogFormat.unpaddedLength(intact, 0);

        left.put(FIRST, filled(intact, end - 3, end, LogFormat.PADDING));
        assertThat(faults(left)).singleElement().matches(StorageDamage::harmless);

        left.put(FIRST, filled(intact, end - 600, intact.length, (byte) 0));
        assertThat(faults(left)).singleElement().matches(fault -> !fault.harmless());

        left.put(FIRST, intact.clone());
        left.flipBit(FIRST, end - 2);
        assertThat(faults(left)).singleElement().matches(fault -> !fault.harmless());
    }

    /** The device has confirmed a write, but still has the sector's earlier content. */
    @Test
    void aSyncedSectorThatRevertsToPaddingIsCorruption() throws Exception {
        MemoryDisk left = killed();
        left.put(FIRST, filled(left.read(FIRST), 4_096, 4_608, LogFormat.PADDING));
        left.reboot();

        assertThat(faults(left)).singleElement().matches(fault -> !fault.harmless());
    }

    @Test
    void theManifestRevealsSyncedRecordsThatAllRevertToPadding() throws Exception {
        TestNode node = padded(FSYNC);
        syncedSteps(node, 100);
        node.abandon();
        disk.put(FIRST, filled(disk.read(FIRST), 4_096, (int) disk.size(FIRST), LogFormat.PADDING));
        disk.reboot();

        assertThat(faults(disk)).anyMatch(fault -> !fault.harmless());
    }

    @Test
    @Tag("slow")
    void unsyncedSectorsInAnyOrderAreATornTail() throws Exception {
        TestNode node = padded(new StorageSettings(Durability.FSYNC, 0, 8 << 20, SEGMENT_BYTES, 600_000));
        syncedSteps(node, 30);
        for (int i = 0; i < 20; i++) {
            node.step();
        }
        int reordered = 0;
        for (int seed = 0; seed < 200; seed++) {
            MemoryDisk left = disk.afterPowerLoss(new Random(seed));
            TestNode next = new TestNode(left, PARTITIONS, FSYNC, seed + 2);
            List<StorageDamage> faults = next.directory.faults();
            assertThat(faults).allMatch(StorageDamage::harmless);
            reordered += faults.toString().contains("valid records are discarded too") ? 1 : 0;
            for (RecoveredReplica copy : next.copies) {
                int partition = copy.partition();
                assertThat(copy.isIntact()).isTrue();
                assertThat(next.confirmed[partition]).isGreaterThanOrEqualTo(node.confirmed[partition]);
                assertThat(next.buckets[partition].digest())
                        .isEqualTo(node.digests.get(partition + " " + next.confirmed[partition]));
            }
            next.abandon();
            assertThat(faults(left)).as("at the second start").isEmpty();
        }
        assertThat(reordered).isGreaterThan(100);
        node.abandon();
    }

    private static byte[] filled(byte[] segment, int from, int to, byte value) {
        byte[] copy = segment.clone();
        Arrays.fill(copy, from, to, value);
        return copy;
    }
}
