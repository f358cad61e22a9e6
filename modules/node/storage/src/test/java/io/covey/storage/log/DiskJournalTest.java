package io.covey.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.command.Command;
import io.covey.storage.Durability;
import io.covey.storage.MemoryDisk;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.StorageStatistics;
import io.covey.storage.recovery.DeferredDecoding;
import io.covey.storage.recovery.StorageDirectory;
import io.covey.storage.recovery.TestNode;
import io.covey.testkit.TimeBounds;
import io.covey.testkit.Timed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class DiskJournalTest {
    private static final StorageSettings OS = new StorageSettings(Durability.OS, 10_000, 60_000, 8_192);
    private static final StorageSettings FSYNC = new StorageSettings(Durability.FSYNC, 0, 60_000, 8_192);

    /** The size in which such a small reserve grows and shrinks. */
    private static final long RESERVE_PIECE_BYTES = 512;

    private final MemoryDisk disk = new MemoryDisk();

    private static void await(BooleanSupplier condition) {
        await(() -> "", condition);
    }

    /** @param state describes the node if the condition does not become true in time; the stacks of the journal's threads are added */
    private static void await(Supplier<String> state, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("waited in vain; " + state.get() + "\n" + threads());
            }
            Thread.onSpinWait();
        }
    }

    private static String threads() {
        StringBuilder told = new StringBuilder();
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            if (thread.getName().startsWith("covey-")) {
                told.append(thread)
                        .append("\n\tat ")
                        .append(Arrays.stream(stack).map(String::valueOf).collect(Collectors.joining("\n\tat ")))
                        .append('\n');
            }
        });
        return told.toString();
    }

    /** Applies at least one batch to each partition. */
    private static void fill(TestNode node) {
        for (int i = 0; i < 30; i++) {
            assertThat(node.step()).isTrue();
        }
    }

    private String state(TestNode node) {
        return node.journal.statistics() + " usable=" + disk.usableBytes() + " files=" + disk.sizes();
    }

    @Test
    void churnAtAConstantBacklogKeepsTheDirectoryWithinThreeTimesTheLiveData() {
        TestNode node = new TestNode(disk, 3, OS, 3);
        node.remembers = false;
        for (int i = 0; i < 20_000; i++) {
            assertThat(node.step()).isTrue();
            if (i % 200 == 0) {
                // The test writes nothing until compaction has caught up, since real devices are also faster than
                // publishers.
                await(() -> state(node), () -> {
                    node.repeatLast();
                    StorageStatistics figures = node.journal.statistics();
                    long live = Math.max(OS.logBytesMin(), figures.snapshotBytes());
                    return figures.logBytes() < live + 2 * OS.segmentBytes()
                            && disk.totalBytes() - figures.reserveBytes() < 3 * live;
                });
            }
        }
        assertThat(disk.written()).isGreaterThan(2_000_000);
        node.abandon();
        TestNode again = new TestNode(disk, 3, OS, 4);
        for (int i = 0; i < 3; i++) {
            assertThat(again.buckets[i].digest()).isEqualTo(node.buckets[i].digest());
        }
        again.abandon();
    }

    @Test
    void onlyTheFirstRecordAfterASnapshotStatesTheLimits() {
        TestNode node = new TestNode(disk, 1, new StorageSettings(Durability.OS, 0, 60_000, 8_192, 600_000), 3);
        List<Long> sizes = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            if (i == 3) {
                assertThat(node.journal.writeSnapshot(0, node.buckets[0])).isTrue();
            }
            long before = node.journal.logEnd();
            assertThat(node.apply(0, List.of(new Command.Tick()))).isTrue();
            sizes.add(node.journal.logEnd() - before);
        }
        node.journal.close();

        assertThat(sizes.get(2)).isLessThan(sizes.get(1) - 15);
        assertThat(sizes.subList(3, 5)).isEqualTo(sizes.subList(1, 3));
        TestNode again = new TestNode(disk, 1, OS, 4);
        assertThat(again.buckets[0].digest()).isEqualTo(node.buckets[0].digest());
        again.abandon();
    }

    @Test
    void aLongSyncIntervalDelaysNoRequestedSync() throws InterruptedException {
        TestNode node = new TestNode(disk, 3, new StorageSettings(Durability.FSYNC, 0, 60_000, 8_192, 600_000), 6);
        fill(node);
        node.awaitDurable();
        node.journal.close();

        TestNode again = new TestNode(disk, 3, OS, 4);
        assertThat(again.buckets[0].digest()).isEqualTo(node.buckets[0].digest());
        again.abandon();
    }

    /** The thread that syncs rests each time, since nothing new is written. */
    @Test
    @Timed
    void whoeverAsksForASyncDoesNotWaitForThePeriod() throws InterruptedException {
        TestNode node = new TestNode(disk, 3, FSYNC, 6);
        int questions = 30;
        long begun = System.nanoTime();
        for (int i = 0; i < questions; i++) {
            node.awaitDurable();
        }
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
        TimeBounds.check(questions + " syncs", millis, questions * StorageSettings.SYNC_INTERVAL_MILLIS / 2.0);
        node.abandon();
    }

    @Test
    @Tag("slow")
    void aFullDiskIsToldBeforeAndAfterItIsFullAndWhatWasAppliedIsWrittenOnceThereIsSpace() {
        disk.room(30_000);
        TestNode node = new TestNode(disk, 3, OS, 5);
        assertThat(node.journal.isFull()).isFalse();

        await(() -> {
            while (disk.usableBytes() >= OS.reserveBytes()) { // again if a compaction has freed space
                assertThat(node.step()).isTrue();
            }
            return node.journal.isFull();
        });
        assertThat(node.journal.flush())
                .as("the reserve can still be written to")
                .isTrue();
        // Compaction may still make room for some batches, but in the end the node must refuse them.
        await(() -> state(node), () -> !node.step() && !node.isWritable() && node.journal.isFull());

        disk.room(Long.MAX_VALUE);
        await(() -> !node.journal.isFull());
        assertThat(node.isWritable()).isTrue();
        assertThat(node.step()).isTrue();
        assertTakesBatchesAndIsSameAfterStart(node);
    }

    @Test
    void whereOthersHaveFilledTheDiskTheNodeGoesOnWithWhatItHasReservedAndTakesItAgainLater() {
        TestNode node = new TestNode(disk, 3, OS, 5);
        fill(node);
        await(() -> node.journal.statistics().reserveBytes() == OS.reserveBytes() / 2);
        disk.room(0);

        for (int steps = 0; steps < 6; steps++) {
            node.step(); // may fail while a compaction needs the reserve, and is written later
            await(() -> state(node), node::isWritable);
        }
        while (node.step()) {
            // Uses up the log's part of the reserve.
        }
        assertThat(node.journal.isFull()).isTrue();
        assertThat(node.journal.statistics().reserveBytes())
                .as("the rest is for compaction, which may just have taken back a piece too much")
                .isLessThan(OS.reserveBytes() / 4 + RESERVE_PIECE_BYTES);

        disk.room(1 << 20);
        await(() -> !node.journal.isFull());
        assertThat(node.journal.statistics().reserveBytes()).isGreaterThanOrEqualTo(OS.reserveBytes() / 2);
        assertThat(node.step()).isTrue();
        node.abandon();
        assertSameAfterStart(node);
    }

    /** Deliveries and acknowledgements shorten queues. So compaction makes room, because new snapshots are smaller than the log. */
    @ParameterizedTest
    @EnumSource(value = Durability.class, names = "MEMORY", mode = EnumSource.Mode.EXCLUDE)
    void whatDoesNotGrowGoesOnForGoodOnAFullDisk(Durability durability) {
        StorageSettings settings = new StorageSettings(durability, 40_000, 60_000, 8_192);
        TestNode node = new TestNode(disk, 3, settings, 5);
        fill(node);
        await(() -> state(node), () -> node.journal.statistics().reserveBytes() == settings.reserveBytes() / 2);
        disk.room(0);

        for (int batch = 0; batch < 3_000; batch++) { // several times as many as the disk has room for
            await(() -> state(node), node::isWritable); // owners apply no batch before
            assertThat(node.apply(batch % node.partitions, List.of(new Command.Tick())))
                    .isTrue();
            node.journal.flush();
        }

        assertThat(node.journal.isFull()).as("still nothing new").isTrue();
        await(() -> state(node), node::isWritable);
        node.directory.recordLeft(true); // there must also be room for the node's own file
        node.abandon();
        disk.room(Long.MAX_VALUE);
        assertSameAfterStart(node);
    }

    /** The journal must also write snapshots of buckets that refuse all batches, since only these snapshots make room on the disk. */
    @Test
    void aPartitionWhoseBatchesAreAllRefusedHoldsUpNoOthersOnAFullDisk() {
        StorageSettings settings = new StorageSettings(Durability.OS, 40_000, 60_000, 8_192);
        TestNode node = new TestNode(disk, 3, settings, 5);
        fill(node);
        await(() -> state(node), () -> node.journal.statistics().reserveBytes() == settings.reserveBytes() / 2);
        disk.room(0);

        for (int batch = 0; batch < 3_000; batch++) {
            await(() -> state(node), node::isWritable);
            assertThat(node.apply(0, List.of(new Command.Tick()))).isTrue();
            node.journal.flush();
        }
        await(() -> state(node), node::isWritable);
        node.abandon();
        disk.room(Long.MAX_VALUE);
        assertSameAfterStart(node);
    }

    @Test
    void aLogThatCannotBeWrittenCollectsNothingMore() throws Exception {
        TestNode node = new TestNode(disk, 3, FSYNC, 5);
        fill(node);
        disk.room(0);
        await(() -> !node.step());
        node.awaitDurable(); // adds a mark, and perhaps another one by a sync that had begun before
        long before = node.journal.statistics().logBytes();

        for (int i = 0; i < 5; i++) {
            node.awaitDurable();
        }

        assertThat(node.journal.statistics().logBytes()).as("no mark more").isEqualTo(before);
        disk.room(Long.MAX_VALUE);
        await(node::isWritable);
        assertTakesBatchesAndIsSameAfterStart(node);
    }

    private static StorageEvents tellFull(List<Boolean> told) {
        return new StorageEvents() {
            @Override
            public void full(boolean now) {
                told.add(now);
            }
        };
    }

    /** The thread that watches the free space is held up after it has looked and before it reports. */
    @Test
    void aWriteThatFailsIsNotTakenBackByWhatWasSeenBeforeIt() throws Exception {
        List<Boolean> told = new CopyOnWriteArrayList<>();
        TestNode node = new TestNode(disk, 3, new StorageSettings(Durability.OS, 0, 60_000, 8_192), 5, tellFull(told));
        fill(node);
        SynchronousQueue<String> looks = new SynchronousQueue<>();
        disk.onUsable(() -> {
            if (Thread.currentThread().getName().equals("covey-snapshots")) {
                try {
                    looks.put("begins");
                    looks.put("goes on");
                } catch (InterruptedException ending) {
                    Thread.currentThread().interrupt();
                }
            }
        });

        assertThat(looks.poll(30, TimeUnit.SECONDS)).isEqualTo("begins");
        disk.readOnly(true);
        assertThat(node.step()).isFalse();
        assertThat(looks.poll(30, TimeUnit.SECONDS)).isEqualTo("goes on");
        assertThat(looks.poll(30, TimeUnit.SECONDS)).isEqualTo("begins");

        assertThat(node.journal.isFull()).isTrue();
        assertThat(told).containsExactly(true);
        disk.onUsable(() -> {});
        disk.readOnly(false);
        assertThat(looks.poll(30, TimeUnit.SECONDS)).isEqualTo("goes on");
        await(told::toString, () -> told.size() == 2);
        assertThat(told).containsExactly(true, false);
        assertThat(node.journal.isFull()).isFalse();
        node.abandon();
    }

    @Test
    void aWriteThatFailsOnceIsToldAndThatItIsOver() {
        List<Boolean> told = new CopyOnWriteArrayList<>();
        TestNode node = new TestNode(disk, 3, OS, 5, tellFull(told));
        fill(node);

        disk.readOnly(true);
        assertThat(node.step()).isFalse();
        assertThat(node.isWritable()).isFalse();
        disk.readOnly(false);
        assertThat(node.isWritable()).isTrue();

        await(told::toString, () -> told.size() == 2);
        assertThat(told).containsExactly(true, false);
        node.abandon();
    }

    @Test
    void aSegmentThatCouldNotBeBegunOnAFullDiskIsNoDamage() {
        for (int room = 9_000; room < 9_200; room += 10) {
            MemoryDisk small = new MemoryDisk();
            TestNode node = new TestNode(small, 3, FSYNC, 5);
            small.room(room);
            await(() -> !node.step());
            small.room(Long.MAX_VALUE);
            await(node::isWritable);
            for (int i = 0; i < 100; i++) {
                node.step();
            }
            node.abandon();
            TestNode again = new TestNode(small, 3, FSYNC, 6);
            assertThat(again.directory.faults()).isEmpty();
            assertThat(again.copies).allMatch(copy -> copy.damage() == null);
            again.abandon();
        }
    }

    private void assertTakesBatchesAndIsSameAfterStart(TestNode node) {
        for (int partition = 0; partition < 3; partition++) {
            assertThat(node.apply(partition, List.of(new Command.Tick()))).isTrue();
        }
        assertThat(node.journal.flush()).isTrue();
        node.abandon();
        assertSameAfterStart(node);
    }

    private void assertSameAfterStart(TestNode node) {
        TestNode again = new TestNode(disk, 3, OS, 6);
        for (int i = 0; i < 3; i++) {
            assertThat(again.copies.get(i).damage()).isNull();
            assertThat(again.buckets[i].digest()).isEqualTo(node.buckets[i].digest());
        }
        again.abandon();
    }

    @Test
    void withFsyncNothingIsDurableBeforeTheDeviceSaysSoAndAppendsGoOnMeanwhile() throws Exception {
        TestNode node = new TestNode(disk, 3, FSYNC, 7);
        CountDownLatch slow = new CountDownLatch(1);
        disk.onSync(() -> {
            try {
                slow.await();
            } catch (InterruptedException ending) {
                Thread.currentThread().interrupt();
            }
        });
        AtomicBoolean durable = new AtomicBoolean();
        CountDownLatch told = new CountDownLatch(1);

        assertThat(node.step()).isTrue();
        node.journal.whenSynced(synced -> {
            durable.set(synced);
            told.countDown();
        });
        for (int i = 0; i < 50; i++) {
            assertThat(node.step())
                    .as("a slow device does not hold up the partitions")
                    .isTrue();
        }

        assertThat(durable).isFalse();
        slow.countDown();
        assertThat(told.await(30, TimeUnit.SECONDS)).isTrue();
        node.abandon();
    }

    @Test
    void withoutFileDescriptorsTheLogGoesOnInItsLastFileAndTheDiskIsNotCalledFull() {
        List<Boolean> full = new CopyOnWriteArrayList<>();
        TestNode node = new TestNode(disk, 3, OS, 13, tellFull(full));
        fill(node);
        await(() -> node.journal.statistics().reserveBytes() == OS.reserveBytes() / 2);
        disk.outOfDescriptors(true);

        for (int i = 0; i < 300; i++) {
            assertThat(node.step()).isTrue(); // more than one segment
        }

        assertThat(full).doesNotContain(true);
        assertThat(node.journal.statistics().reserveBytes()).isEqualTo(OS.reserveBytes() / 2);
        disk.outOfDescriptors(false);
        assertTakesBatchesAndIsSameAfterStart(node);
    }

    @Test
    void aStartTellsHowMuchItHasRead() {
        TestNode node = new TestNode(disk, 3, OS, 12);
        for (int i = 0; i < 300; i++) {
            node.step(); // more than one segment, and snapshots
        }
        node.abandon();
        List<Long> read = new CopyOnWriteArrayList<>();
        long[] all = new long[1];

        StorageDirectory.open(disk, TestNode.NAME, "", 3)
                .recover(TestNode.LIMITS, DeferredDecoding.none(), new StorageEvents() {
                    @Override
                    public void recovering(long readBytes, long allBytes) {
                        read.add(readBytes);
                        all[0] = allBytes;
                    }
                });

        assertThat(read).hasSizeGreaterThan(3).isSorted().last().isEqualTo(all[0]);
        assertThat(all[0]).isGreaterThan(disk.totalBytes());
    }

    @Test
    void aBucketThatCameFromElsewhereReplacesWhatWasHereAndADroppedOneIsGone() {
        TestNode node = new TestNode(disk, 3, OS, 9);
        for (int i = 0; i < 100; i++) {
            node.step();
        }
        TestNode other = new TestNode(new MemoryDisk(), 3, OS, 10);
        for (int i = 0; i < 50; i++) {
            other.step();
        }
        Bucket arrived = other.buckets[1];
        assertThat(arrived.version()).isLessThan(node.buckets[1].version());

        assertThat(node.journal.writeSnapshot(1, arrived)).isTrue();
        long droppedAfter = Math.max(0, node.journal.files(2).snapshotPosition());
        node.journal.forget(2);
        node.abandon();
        other.abandon();

        TestNode again = new TestNode(disk, 3, OS, 11);
        assertThat(again.buckets[0].digest()).isEqualTo(node.buckets[0].digest());
        assertThat(again.buckets[1].digest()).isEqualTo(arrived.digest());
        assertThat(again.copies.get(2).bucket()).isNull();
        assertThat(again.copies.get(2).damage()).isNull();
        assertThat(again.journal.files(2).snapshotPosition())
                .as("the records of a dropped partition must not keep the log")
                .isGreaterThan(droppedAfter);
        again.abandon();
    }
}
