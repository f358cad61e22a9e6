package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.storage.Durability;
import io.covey.storage.MemoryDisk;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageDamage;
import io.covey.storage.StorageSettings;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lets the process crash after any written byte. Recovery must find all confirmed batches, and no bucket that the node never had. */
@Tag("sampled")
@Tag("slow")
class CrashTest {
    private static final StorageSettings OS = new StorageSettings(Durability.OS, 0, 20_000, 4_096);
    private static final StorageSettings FSYNC = new StorageSettings(Durability.FSYNC, 0, 20_000, 4_096);
    private static final int PARTITIONS = 3;
    private static final int OUTCOMES_PER_CUT = 4;
    private static final int KILL_SEEDS = Boolean.getBoolean("covey.sample") ? 30 : 150;
    private static final int POWER_LOSS_SEEDS = Boolean.getBoolean("covey.sample") ? 20 : 100;

    @Test
    void afterAKillAtAnyByteEveryBucketIsAtAVersionThatItHadAndNotBeforeTheLastConfirmed() {
        for (int seed = 0; seed < KILL_SEEDS; seed++) {
            Random random = new Random(seed);
            MemoryDisk disk = new MemoryDisk();
            for (int life = 0; life < 3; life++) {
                TestNode node = new TestNode(disk, PARTITIONS, OS, seed * 10L + life);
                disk.crashAfter(random.nextInt(random.nextBoolean() ? 3_000 : 120_000));
                for (int i = 0; i < 1_000 && node.step(); i++) {
                    node.confirmAll();
                }
                MemoryDisk left = disk.afterKill();
                node.abandon();
                verify(node, left, "seed " + seed + " life " + life);
                disk = left;
            }
        }
    }

    /** A kill may also interrupt the padding itself, or leave a partial record inside it. */
    @Test
    void aKillAtAnyByteOfAPaddedLogLosesNothingThatWasConfirmed() throws Exception {
        int padded = 0;
        for (int seed = 0; seed < KILL_SEEDS; seed++) {
            Random random = new Random(seed);
            MemoryDisk disk = new MemoryDisk();
            for (int life = 0; life < 3; life++) {
                TestNode node = new TestNode(disk, PARTITIONS, FSYNC, seed * 10L + life);
                disk.crashAfter(random.nextInt(random.nextBoolean() ? 3_000 : 60_000));
                for (int i = 0; i < 1_000 && node.step(); i++) {
                    node.confirmAll();
                    CompletableFuture<Boolean> synced = new CompletableFuture<>();
                    node.journal.whenSynced(synced::complete);
                    synced.get(30, TimeUnit.SECONDS);
                }
                MemoryDisk left = disk.afterKill();
                node.abandon();
                padded += PaddedLogTest.paddingBytes(left) > 0 ? 1 : 0;
                verify(node, left, "seed " + seed + " life " + life);
                disk = left;
            }
        }
        assertThat(padded).isGreaterThan(KILL_SEEDS);
    }

    @Test
    void afterThePowerWasLostEveryBucketIsAtAVersionThatItHadAndNotBeforeTheLastThatWasSynced() throws Exception {
        for (int seed = 0; seed < POWER_LOSS_SEEDS; seed++) {
            Random random = new Random(seed);
            MemoryDisk disk = new MemoryDisk();
            for (int life = 0; life < 3; life++) {
                TestNode node = new TestNode(disk, PARTITIONS, FSYNC, seed * 10L + life);
                for (int i = random.nextInt(200); i >= 0; i--) {
                    node.step();
                }
                int[] shots = {random.nextInt(20)};
                while (shots[0]-- > 0) {
                    node.awaitDurable();
                    node.confirmAll();
                    for (int i = random.nextInt(10); i > 0; i--) {
                        node.step();
                    }
                }
                MemoryDisk cut = disk;
                List<MemoryDisk> outcomes = Stream.generate(() -> cut.afterPowerLoss(random))
                        .limit(OUTCOMES_PER_CUT)
                        .toList();
                node.abandon();
                for (MemoryDisk left : outcomes) {
                    verify(node, left, "seed " + seed + " life " + life);
                }
                disk = outcomes.get(0);
            }
        }
    }

    private static void verify(TestNode before, MemoryDisk left, String where) {
        StorageDirectory directory = StorageDirectory.open(left.afterKill(), TestNode.NAME, "", PARTITIONS);
        for (RecoveredReplica copy : directory.recover(TestNode.LIMITS)) {
            int partition = copy.partition();
            Bucket bucket = copy.bucket();
            if (bucket == null) {
                assertThat(before.confirmed[partition].number())
                        .as(where + " lost all")
                        .isZero();
                continue;
            }
            assertThat(copy.damage()).as(where + " " + directory.faults()).isNull();
            assertThat(bucket.version()).as(where).isGreaterThanOrEqualTo(before.confirmed[partition]);
            Long digest = before.digests.get(partition + " " + bucket.version());
            if (digest != null) {
                assertThat(bucket.digest()).as(where).isEqualTo(digest);
            } else {
                assertThat(bucket.version()).as(where + " unknown").isEqualTo(before.confirmed[partition]);
            }
        }
        assertThat(directory.faults()).as(where).allMatch(StorageDamage::harmless);
    }
}
