package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.storage.Durability;
import io.covey.storage.LogFormat;
import io.covey.storage.MemoryDisk;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageDamage;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A sync fails, the written data is lost, and the next sync of the same file succeeds, as on Linux. */
@Timeout(60)
class FailedSyncTest {
    private static final StorageSettings OS = new StorageSettings(Durability.OS, 0, 60_000, 8_192);
    private static final StorageSettings FSYNC = new StorageSettings(Durability.FSYNC, 0, 60_000, 8_192);
    private static final int PARTITIONS = 3;
    private static final String ERROR = "Input/output error";

    private final MemoryDisk disk = new MemoryDisk();
    private final List<String> told = new CopyOnWriteArrayList<>();
    private final StorageEvents events = new StorageEvents() {
        @Override
        public void syncRecovering(boolean now) {
            told.add("renewing " + now);
        }

        @Override
        public void unusable(String why) {
            told.add(why);
        }
    };

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).as("waited in vain").isNegative();
            Thread.onSpinWait();
        }
    }

    private TestNode confirmed(StorageSettings settings, long seed) throws InterruptedException {
        TestNode node = new TestNode(disk, PARTITIONS, settings, seed, events);
        for (int i = 0; i < 100; i++) {
            assertThat(node.step()).isTrue();
        }
        return node;
    }

    /** Checks that the device has each bucket as the node had it last. */
    private void assertNothingIsLost(TestNode node) {
        MemoryDisk left = disk.afterPowerLoss(new Random(1));
        StorageDirectory directory = StorageDirectory.open(left, TestNode.NAME, "", PARTITIONS);
        for (RecoveredReplica copy : directory.recover(TestNode.LIMITS)) {
            assertThat(copy.damage()).as("" + directory.faults()).isNull();
            assertThat(copy.bucket()).isNotNull();
            assertThat(copy.bucket().digest()).isEqualTo(node.buckets[copy.partition()].digest());
        }
    }

    @ParameterizedTest
    @EnumSource(MemoryDisk.Cache.class)
    void whatASyncHasLostIsWrittenAnewBeforeAnythingIsAcknowledged(MemoryDisk.Cache cache) throws Exception {
        int seed = 10;
        for (StorageSettings settings : List.of(OS, FSYNC)) {
            told.clear();
            TestNode node = confirmed(settings, seed++);
            disk.failSyncs(1, ERROR, cache);
            node.step();
            await(() -> told.contains("renewing true"));
            assertThat(node.step()).as("confirmed by a disk that has failed").isFalse();

            await(node::isWritable);

            assertThat(told).containsExactly("renewing true", "renewing false");
            assertNothingIsLost(node);
            for (int i = 0; i < 50; i++) {
                assertThat(node.step()).isTrue();
            }
            node.abandon();
            assertNothingIsLost(node);
        }
    }

    @Test
    void whoWaitsForASyncThatFailsIsToldSo() throws Exception {
        TestNode node = confirmed(FSYNC, 2);
        node.awaitDurable();
        disk.failSyncs(1, ERROR, MemoryDisk.Cache.KEPT);
        List<Boolean> answers = new CopyOnWriteArrayList<>();

        node.step();
        node.journal.whenSynced(answers::add);

        await(() -> !answers.isEmpty());
        assertThat(answers).containsExactly(false);
        await(node::isWritable);
        node.awaitDurable();
        node.abandon();
    }

    @Test
    void aLossOfPowerBeforeAllIsWrittenAnewCostsNothingThatWasConfirmed() throws Exception {
        TestNode node = confirmed(FSYNC, 12);
        node.awaitDurable();
        node.confirmAll();
        disk.failSyncs(1, ERROR, MemoryDisk.Cache.KEPT);
        node.step();
        await(() -> told.contains("renewing true"));
        CountDownLatch synced = new CountDownLatch(5);
        disk.onSync(synced::countDown);
        assertThat(node.journal.isWritable(0, node.buckets[0])).isFalse();
        synced.await();

        MemoryDisk left = disk.afterPowerLoss(new Random(3));
        node.abandon();

        for (RecoveredReplica copy :
                StorageDirectory.open(left, TestNode.NAME, "", PARTITIONS).recover(TestNode.LIMITS)) {
            assertThat(copy.damage()).isNull();
            assertThat(copy.bucket().version()).isGreaterThanOrEqualTo(node.confirmed[copy.partition()]);
        }
    }

    @Test
    void theLogThatHasFailedIsDeletedOnceNobodyNeedsIt() throws Exception {
        TestNode node = confirmed(OS, 3);
        String first = disk.sizes().keySet().stream()
                .filter(name -> LogFormat.base(name) >= 0)
                .findFirst()
                .orElseThrow();
        disk.failSyncs(1, ERROR, MemoryDisk.Cache.DROPPED);
        node.step();
        await(() -> told.contains("renewing true"));

        await(node::isWritable);

        await(() -> !disk.sizes().containsKey(first));
        node.abandon();
        assertThat(new TestNode(disk, PARTITIONS, OS, 4).directory.faults()).isEmpty();
    }

    @Test
    void aDiskThatFailsAgainIsGivenUp() throws Exception {
        TestNode node = confirmed(OS, 5);
        disk.failSyncs(Integer.MAX_VALUE, ERROR, MemoryDisk.Cache.KEPT);
        node.step();

        await(() -> !node.isWritable() && told.size() == 2);

        assertThat(told.get(1)).startsWith("storage.directory: memory has failed: Input/output error; ");
        disk.failSyncs(0, "", MemoryDisk.Cache.KEPT);
        assertThat(node.isWritable()).isFalse();
        assertThat(node.step()).isFalse();
        node.abandon();
    }

    /** Some devices notice only at a sync that they are full, such as those with thin provisioning or over a network. */
    @Test
    void aDiskThatIsFullOnlyWhenItIsSyncedIsNotGivenUp() throws Exception {
        TestNode node = confirmed(OS, 6);
        disk.failSyncs(4, "No space left on device", MemoryDisk.Cache.DROPPED);
        node.step();
        await(() -> told.contains("renewing true"));

        await(node::isWritable);

        assertThat(disk.syncsToFail()).isZero();
        assertThat(told).last().isEqualTo("renewing false");
        assertNothingIsLost(node);
        node.abandon();
    }

    /** The next process may still read data from the cache that the device never got, and could sync it with success. */
    @Test
    void aNodeThatEndedWithAFailedSyncWritesEverythingAnewAtItsNextStart() throws Exception {
        TestNode node = confirmed(FSYNC, 7);
        node.awaitDurable();
        node.confirmAll();
        disk.failSyncs(Integer.MAX_VALUE, ERROR, MemoryDisk.Cache.KEPT);
        node.step();
        await(() -> !node.isWritable() && told.size() == 2);
        MemoryDisk left = disk.afterKill();
        node.abandon();

        TestNode again = new TestNode(left, PARTITIONS, FSYNC, 8);
        again.remembers = false;
        for (int i = 0; i < 30; i++) {
            assertThat(again.step()).isTrue();
        }
        again.awaitDurable();
        MemoryDisk after = left.afterPowerLoss(new Random(2));
        again.abandon();

        for (RecoveredReplica copy :
                StorageDirectory.open(after, TestNode.NAME, "", PARTITIONS).recover(TestNode.LIMITS)) {
            assertThat(copy.damage()).isNull();
            assertThat(copy.bucket().digest()).isEqualTo(again.buckets[copy.partition()].digest());
        }
    }

    @Test
    void whatTheDiskHasDroppedIsCutAtTheNextStartWithTheReason() throws Exception {
        TestNode node = confirmed(FSYNC, 9);
        node.awaitDurable();
        node.confirmAll();
        disk.failSyncs(Integer.MAX_VALUE, ERROR, MemoryDisk.Cache.DROPPED);
        for (int i = 0; i < 5; i++) {
            node.step();
        }
        await(() -> !node.isWritable() && told.size() == 2);
        MemoryDisk left = disk.afterKill();
        node.abandon();

        StorageDirectory directory = StorageDirectory.open(left, TestNode.NAME, "", PARTITIONS);
        for (RecoveredReplica copy : directory.recover(TestNode.LIMITS)) {
            assertThat(copy.damage()).isNull();
            assertThat(copy.bucket().version()).isGreaterThanOrEqualTo(node.confirmed[copy.partition()]);
        }
        assertThat(directory.faults())
                .isNotEmpty()
                .allMatch(StorageDamage::harmless)
                .anyMatch(fault -> fault.toString().contains("because of a disk failure"));
    }
}
