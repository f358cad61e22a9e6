package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.model.FormatVersion;
import io.covey.storage.Durability;
import io.covey.storage.LogFormat;
import io.covey.storage.MemoryDisk;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageDamage;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageException;
import io.covey.storage.StorageSettings;
import io.covey.storage.disk.PageCacheState;
import io.covey.storage.format.NodeIdentity;
import io.covey.storage.format.SnapshotFile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Which damage recovery reports for changed files, and which buckets it can still read. */
class DamageTest {
    private static final StorageSettings SMALL = new StorageSettings(Durability.FSYNC, 0, 1 << 20, 4_096);
    private static final int PARTITIONS = 3;

    private final MemoryDisk disk = new MemoryDisk();

    /** Writes several segments and stops the node in order. */
    private TestNode filled() {
        TestNode node = new TestNode(disk, PARTITIONS, SMALL, 7);
        for (int i = 0; i < 400; i++) {
            node.step();
        }
        node.abandon();
        return node;
    }

    private static List<String> segments(MemoryDisk of) throws Exception {
        return of.list().stream().filter(name -> LogFormat.base(name) >= 0).toList();
    }

    private static String newestSegment(MemoryDisk of) throws Exception {
        List<String> segments = segments(of);
        return segments.get(segments.size() - 1);
    }

    private String segment(int index) throws Exception {
        return segments(disk).get(index);
    }

    /** The position of the first batch in a segment. Damage must not hit a mark, whose number and places depend on how often the device was synced. */
    private int firstBatch(String segment) throws Exception {
        byte[] bytes = disk.read(segment);
        int at = LogFormat.HEADER_BYTES;
        while (bytes[at + 1] != LogFormat.BATCH && bytes[at + 1] != LogFormat.BATCH_WITH_SAME_LIMITS) {
            at += LogFormat.RECORD_HEADER_BYTES + LogFormat.bodyLength(bytes, at, LogFormat.base(segment));
        }
        return at + LogFormat.RECORD_HEADER_BYTES;
    }

    private List<RecoveredReplica> recover() {
        return directory().recover(TestNode.LIMITS);
    }

    private StorageDirectory directory() {
        return StorageDirectory.open(disk, TestNode.NAME, "", PARTITIONS);
    }

    @Test
    void whatWasStoppedInOrderIsWholeAndEqual() {
        TestNode node = filled();

        StorageDirectory directory = directory();
        for (RecoveredReplica copy : directory.recover(TestNode.LIMITS)) {
            assertThat(copy.isIntact()).isTrue();
            assertThat(copy.bucket().digest()).isEqualTo(node.buckets[copy.partition()].digest());
        }
        assertThat(directory.faults()).isEmpty();
    }

    /** A loss of power may leave a segment without a header. The next start begins another segment after it. */
    @Test
    void aSegmentWhoseHeaderWasLostLeavesNoGap() throws Exception {
        filled();
        String newest = newestSegment(disk);
        long end = LogFormat.base(newest) + disk.size(newest);
        disk.put(LogFormat.name(end + 1_000), new byte[600]);
        disk.reboot();

        TestNode next = new TestNode(disk, PARTITIONS, SMALL, 8);
        for (int i = 0; i < 20; i++) {
            next.step();
        }
        next.abandon();
        StorageDirectory directory = directory();
        assertThat(directory.recover(TestNode.LIMITS)).allMatch(RecoveredReplica::isIntact);
        assertThat(directory.faults()).isEmpty();
    }

    @Test
    void whatAKilledProcessHadNotSyncedIsOnTheDeviceBeforeTheNextOneSaysSo() throws Exception {
        for (int seed = 0; seed < 10; seed++) {
            MemoryDisk machine = new MemoryDisk();
            TestNode killed = new TestNode(machine, PARTITIONS, SMALL, seed);
            machine.syncFails(true);
            for (int i = 0; i < 50; i++) {
                killed.step();
            }
            killed.abandon();
            machine.syncFails(false);
            PageCacheState.write(machine); // the process was killed before the first sync

            TestNode next = new TestNode(machine, PARTITIONS, SMALL, seed + 100);
            for (int i = 0; i < 20; i++) {
                next.step();
            }
            next.awaitDurable();
            next.confirmAll();
            for (int i = 0; i < 20; i++) {
                next.step(); // lets the next sync include the mark of the last one
            }
            next.awaitDurable();
            MemoryDisk left = machine.afterPowerLoss(new Random(seed));
            next.abandon();

            StorageDirectory directory = StorageDirectory.open(left, TestNode.NAME, "", PARTITIONS);
            for (RecoveredReplica copy : directory.recover(TestNode.LIMITS)) {
                assertThat(copy.damage())
                        .as("seed " + seed + " " + directory.faults())
                        .isNull();
                assertThat(copy.bucket().version()).isGreaterThanOrEqualTo(next.confirmed[copy.partition()]);
            }
            assertThat(directory.faults()).as("seed " + seed).allMatch(StorageDamage::harmless);
        }
    }

    @Test
    void aFlippedBitInTheMiddleIsReportedAndTheBucketsThatItHitAreMarked() throws Exception {
        filled();
        disk.flipBit(segment(1), firstBatch(segment(1)));

        StorageDirectory directory = directory();
        List<RecoveredReplica> copies = directory.recover(TestNode.LIMITS);

        assertThat(directory.faults()).anySatisfy(fault -> {
            assertThat(fault.harmless()).isFalse();
            assertThat(fault.toString()).startsWith(segment(1) + ": corrupt from position ");
        });
        assertThat(copies).anyMatch(copy -> !copy.isIntact());
        assertThat(copies).allMatch(copy -> copy.bucket() != null);
    }

    @Test
    void anEmptyOrMissingSegmentInTheMiddleIsReported() throws Exception {
        filled();
        String name = segment(1);
        disk.put(name, new byte[0]);
        assertThat(recover()).anyMatch(copy -> !copy.isIntact());

        disk.delete(name);
        assertThat(recover()).anyMatch(copy -> !copy.isIntact());
    }

    @Test
    void aCorruptSnapshotCostsItsPartitionOnly() throws Exception {
        filled();
        String snapshot = disk.list().stream()
                .filter(name -> name.startsWith("p00001-"))
                .findFirst()
                .orElseThrow();
        disk.flipBit(snapshot, (int) disk.size(snapshot) - 1);

        List<RecoveredReplica> copies = recover();

        assertThat(copies.get(0).isIntact()).isTrue();
        assertThat(copies.get(1).isIntact()).isFalse();
        assertThat(copies.get(2).isIntact()).isTrue();
    }

    @Test
    void aTruncatedSnapshotIsNoSnapshot() throws Exception {
        filled();
        String snapshot = disk.list().stream()
                .filter(name -> name.startsWith("p00002-"))
                .findFirst()
                .orElseThrow();
        for (long size : new long[] {disk.size(snapshot) - 1, 20, 0}) {
            disk.truncate(snapshot, size);
            assertThat(recover().get(2).isIntact()).isFalse();
        }
    }

    @Test
    void aTailThatWasNeverSyncedIsCutAndTheNodeGoesOnBehindIt() throws Exception {
        TestNode node = new TestNode(disk, PARTITIONS, SMALL, 7);
        node.step();
        node.awaitDurable();
        node.confirmAll();
        disk.syncFails(true);
        for (int i = 0; i < 20; i++) {
            node.step();
        }
        MemoryDisk left = disk.afterKill();
        String last = newestSegment(left);
        left.flipBit(last, (int) left.size(last) - 30);
        left.reboot();
        disk.syncFails(false);
        node.abandon();

        TestNode again = new TestNode(left, PARTITIONS, SMALL, 8);
        assertThat(again.directory.faults()).isNotEmpty().allMatch(StorageDamage::harmless);
        for (int i = 0; i < 50; i++) {
            assertThat(again.step()).isTrue();
        }
        again.abandon();

        TestNode third = new TestNode(left, PARTITIONS, SMALL, 9);
        assertThat(third.directory.faults()).isEmpty();
        for (RecoveredReplica copy : third.copies) {
            if (copy.bucket() != null) {
                assertThat(copy.bucket().digest()).isEqualTo(again.buckets[copy.partition()].digest());
            }
        }
        third.abandon();
    }

    /** Kills a process that has written records after its last sync. Returns the name of the newest segment. */
    private String killedWithUnsyncedRecords() throws Exception {
        TestNode node = new TestNode(disk, PARTITIONS, SMALL, 7);
        node.step();
        node.awaitDurable();
        disk.syncFails(true);
        for (int i = 0; i < 6; i++) {
            node.step();
        }
        MemoryDisk left = disk.afterKill();
        disk.replaceBy(left);
        node.abandon();
        disk.replaceBy(left); // a killed process does not write the files of a clean stop
        disk.truncate(segment(0), LogFormat.unpaddedLength(disk.read(segment(0)), 0));
        return segment(0);
    }

    @Test
    void behindTheLastSyncAKilledProcessLeavesATornEndAndEverythingElseIsCorrupt() throws Exception {
        String last = killedWithUnsyncedRecords();
        long whole = disk.size(last);
        byte[] bytes = disk.read(last);

        disk.truncate(last, whole - 3);
        StorageDirectory torn = directory();
        torn.recover(TestNode.LIMITS);
        assertThat(torn.faults()).singleElement().satisfies(fault -> {
            assertThat(fault.harmless()).isTrue();
            assertThat(fault.text())
                    .startsWith("log truncated at position ")
                    .endsWith("; the data after it was never synced");
        });

        for (int back : new int[] {1, 300}) {
            disk.put(last, bytes.clone());
            disk.flipBit(last, (int) whole - back);
            StorageDirectory corrupt = directory();
            List<RecoveredReplica> copies = corrupt.recover(TestNode.LIMITS);
            assertThat(corrupt.faults()).singleElement().satisfies(fault -> {
                assertThat(fault.harmless()).isFalse();
                assertThat(fault.text()).startsWith("corrupt from position ");
            });
            assertThat(copies).anyMatch(copy -> copy.damage() != null);
        }
    }

    @Test
    void afterALossOfPowerItIsCutWithAWordOnWhatWasSoundBehindIt() throws Exception {
        String last = killedWithUnsyncedRecords();
        disk.flipBit(last, (int) disk.size(last) - 300);
        disk.reboot();

        StorageDirectory directory = directory();
        List<RecoveredReplica> copies = directory.recover(TestNode.LIMITS);

        assertThat(directory.faults()).singleElement().satisfies(fault -> {
            assertThat(fault.harmless()).isTrue();
            assertThat(fault.text())
                    .matches("log truncated at position [0-9]+; the data after it was never synced; [0-9]+ valid"
                            + " records are discarded too, due to a power loss or corruption");
        });
        assertThat(copies).noneMatch(copy -> copy.damage() != null);
    }

    @Test
    void anotherNodesDirectoryIsRefused() {
        directory();

        assertThatThrownBy(() -> StorageDirectory.open(disk, "node-2", "", PARTITIONS))
                .isInstanceOf(StorageException.class)
                .hasMessage(
                        "storage.directory: memory belongs to the node 'node-1', but this is 'node-2'; give each node"
                                + " its own directory, or set node.name=node-1");
        assertThatThrownBy(() -> StorageDirectory.open(disk, TestNode.NAME, "shop", PARTITIONS))
                .hasMessageContaining("belongs to a standalone node, but this is a node of the cluster 'shop'")
                .hasMessageEndingWith("run covey restore with --cluster shop");
        assertThatThrownBy(() -> StorageDirectory.open(disk, TestNode.NAME, "", 5))
                .hasMessageContaining("was created with 3 partitions, but cluster.partitions is 5");
    }

    @Test
    void aNewerFormatIsRefusedInEveryFile() throws Exception {
        filled();
        String name = segment(1);
        byte[] segment = disk.read(name);
        segment[11] = 2;
        disk.put(name, segment);
        assertThatThrownBy(this::recover)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("has format 2, this release reads up to 1; this data requires a newer release");

        disk.put(NodeIdentity.FILE, "covey-storage 99\nnode=node-1\n\ncrc32c=0\n".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(this::directory)
                .hasMessage("storage.directory: memory has format 99, this release reads up to " + FormatVersion.NEWEST
                        + "; this data requires a newer release");
    }

    @Test
    void aBucketInTheFormOfANewerReleaseIsRefusedInOneLine() throws Exception {
        TestNode node = filled();
        byte[] bucket = node.buckets[1].serialize().toByteArray();
        bucket[0] = 99;
        new SnapshotFile(1, Long.MAX_VALUE, true).write(disk, node.buckets[1].version(), bucket, bucket.length);

        assertThatThrownBy(this::recover)
                .isInstanceOf(StorageException.class)
                .hasMessageMatching("storage.directory: memory: a bucket's snapshot has format 99, "
                        + "this release reads up to \\d+; this data requires a newer release");
    }

    @Test
    void aDirectoryThatLostItsIdentityIsNotTakenForANewOne() throws Exception {
        filled();
        disk.delete(NodeIdentity.FILE);

        assertThatThrownBy(this::directory).hasMessageContaining("holds data, but its covey.node is missing");
    }

    @Test
    void aCorruptIdentityIsRefused() throws Exception {
        directory();
        disk.flipBit(NodeIdentity.FILE, 25);

        assertThatThrownBy(this::directory).hasMessageContaining("fails its checksum");
    }

    @Test
    void aReadOnlyDirectoryIsRefused() {
        disk.readOnly(true);
        assertThatThrownBy(this::directory)
                .isInstanceOf(StorageException.class)
                .hasMessage("storage.directory: cannot use memory: Read-only file system");

        disk.readOnly(false);
        StorageDirectory directory = directory();
        disk.readOnly(true);
        directory.recover(TestNode.LIMITS);
        assertThatThrownBy(() -> directory.begin(SMALL, StorageEvents.NONE))
                .hasMessage("storage.directory: cannot write to memory: Read-only file system");
    }
}
