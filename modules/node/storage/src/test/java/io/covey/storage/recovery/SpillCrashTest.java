package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.covey.bucket.batch.Spill;
import io.covey.bucket.model.BucketVersion;
import io.covey.storage.Durability;
import io.covey.storage.ExpectedChunks;
import io.covey.storage.MemoryDatabases;
import io.covey.storage.MemoryDatabases.Fault;
import io.covey.storage.MemoryDisk;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Crashes a node that spills, consumes, collects garbage and compacts its log, while its queue files misbehave. */
@Timeout(120)
@Tag("sampled")
class SpillCrashTest {
    private static final int PARTITIONS = 2;
    private static final int SEEDS =
            Integer.getInteger("covey.spill.seeds", Boolean.getBoolean("covey.sample") ? 3 : 12);
    private static final int LIVES = 3;
    private static final Spill SPILL = new Spill(0, 512);

    private static StorageSettings settings(Durability durability) {
        return new StorageSettings(durability, 0, 8_000, 4_096);
    }

    @ParameterizedTest
    @CsvSource({"OS,false", "OS,true", "FSYNC,false", "FSYNC,true"})
    void everyPositionThatARecoveredBucketReferencesIsReadable(Durability durability, boolean powerLoss)
            throws IOException {
        long spilled = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                spilled += run(new Random(31L * seed + durability.ordinal()), durability, powerLoss);
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("seed " + seed, failure);
            }
        }
        assertThat(spilled).as("recovered messages on disk").isGreaterThan(10L * SEEDS);
    }

    /** Returns the number of spilled messages that were verified after the crashes. */
    private static long run(Random random, Durability durability, boolean powerLoss) throws IOException {
        ExpectedChunks expected = new ExpectedChunks();
        MemoryDisk disk = new MemoryDisk();
        BucketVersion[] durable = {BucketVersion.ZERO, BucketVersion.ZERO};
        long spilled = 0;
        for (int life = 0; life <= LIVES; life++) {
            MemoryDisk running = disk;
            running.databases.inject(random.nextBoolean() ? Fault.NONE : Fault.SLOW);
            try (SpillNode node = new SpillNode(running, PARTITIONS, settings(durability), life + 1, expected)) {
                spilled += verify(node, durable, powerLoss);
                try {
                    work(node, running, random, life == LIVES ? 0 : random.nextInt(150));
                    disk = powerLoss ? running.afterPowerLoss(random) : running.afterKill();
                    durable = powerLoss ? node.synced : node.confirmed;
                } finally {
                    running.databases.inject(Fault.FAILING); // ends a stalled write
                }
            }
        }
        return spilled;
    }

    private static long verify(SpillNode node, BucketVersion[] durable, boolean powerLoss) {
        long spilled = 0;
        for (int partition = 0; partition < PARTITIONS; partition++) {
            if (!powerLoss) { // which may keep unsynced records, but not the unsynced snapshot that they build on
                assertThat(node.recovered.get(partition).damage()).isNull();
            }
            assertThat(node.bucket(partition).version()).isGreaterThanOrEqualTo(durable[partition]);
            node.assertReadable(partition);
            spilled += node.referenced(partition).messages();
        }
        assertThat(node.journal.chunks().damage()).isEmpty();
        return spilled;
    }

    private static void work(SpillNode node, MemoryDisk disk, Random random, int steps) throws IOException {
        if (random.nextInt(3) == 0) {
            disk.crashAfter(random.nextInt(60_000));
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
            node.subscribe(partition);
        }
        int faultAt = random.nextInt(steps + 1);
        for (int step = 0; step < steps && !disk.hasCrashed(); step++) {
            if (step == faultAt) {
                disk.databases.inject(Fault.values()[random.nextInt(Fault.values().length)]);
            }
            step(node, random);
        }
    }

    private static void step(SpillNode node, Random random) throws IOException {
        int partition = random.nextInt(PARTITIONS);
        String client = SpillNode.CLIENTS.get(random.nextInt(SpillNode.CLIENTS.size()));
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3 -> node.consume(partition, client, 1 + random.nextInt(8_000));
            case 4, 5 -> collectGarbage(node, partition);
            case 6 -> node.skipLog(partition);
            case 7 -> node.sync();
            default ->
                node.publish(
                        partition,
                        random.nextBoolean() ? client : SpillNode.ALL,
                        1 + random.nextInt(4),
                        random.nextInt(400),
                        random.nextBoolean() ? SPILL : null);
        }
    }

    private static void collectGarbage(SpillNode node, int partition) throws IOException {
        try {
            node.collectGarbage(partition);
        } catch (MemoryDatabases.ClosedException reopened) {
            node.assertReadable(partition); // the node scans for unused shared chunks again in its next round
        }
    }

    @Test
    void aReplicaStaysEncodedOnlyIfTheLogStatesThatItsChunksAreSynced() {
        MemoryDisk disk = new MemoryDisk();
        try (SpillNode node = new SpillNode(disk, 1, StorageSettings.of(Durability.OS), 1, new ExpectedChunks())) {
            node.subscribe(0);
            node.publish(0, SpillNode.ALL, 20, 200, SPILL);
            assertThat(staysEncoded(disk)).isFalse();

            node.awaitWritten(0);
            node.publish(0, SpillNode.ALL, 1, 200, null);
            assertThat(staysEncoded(disk)).isTrue();

            disk.databases.inject(Fault.FAILING);
            node.publish(0, SpillNode.ALL, 20, 200, SPILL);
            node.publish(0, SpillNode.ALL, 1, 200, null);
            assertThat(staysEncoded(disk)).isFalse();
        }
    }

    private static boolean staysEncoded(MemoryDisk disk) {
        StorageDirectory directory = StorageDirectory.open(disk.afterKill(), TestNode.NAME, "", 1);
        try {
            return directory
                    .recover(TestNode.LIMITS, new DeferredDecoding(0, Long.MAX_VALUE), StorageEvents.NONE)
                    .get(0)
                    .isEncoded();
        } finally {
            directory.close();
        }
    }

    @Test
    void theLogIsKeptAndMessagesAreRejectedUntilAFailingDiskHasTakenTheChunks() {
        MemoryDisk disk = new MemoryDisk();
        ExpectedChunks expected = new ExpectedChunks();
        StorageSettings settings = settings(Durability.OS);
        try (SpillNode node = new SpillNode(disk, 1, settings, 1, expected)) {
            node.subscribe(0);
            disk.databases.inject(Fault.FULL);
            await().pollInSameThread().pollInterval(Duration.ofMillis(5)).until(() -> {
                node.publish(0, SpillNode.ALL, 2, 300, SPILL);
                return node.journal.isFull();
            });
            node.assertReadable(0);
            assertThat(node.journal.writeSnapshot(0, node.bucket(0))).isFalse();
            try (SpillNode restarted = new SpillNode(disk.afterKill(), 1, settings, 2, expected)) {
                assertThat(restarted.bucket(0).version()).isEqualTo(node.confirmed[0]);
                restarted.assertReadable(0);
            }

            disk.databases.inject(Fault.NONE);

            await().until(() -> !node.journal.isFull() && !node.journal.chunks().isFailing());
            assertThat(node.chunks(0).unwrittenBytes()).isZero();
            node.assertReadable(0);
        }
    }

    @Test
    void aDelayedSnapshotOfTheCompactorDoesNotReplaceANewerOne() {
        MemoryDisk disk = new MemoryDisk();
        ExpectedChunks expected = new ExpectedChunks();
        StorageSettings settings = settings(Durability.OS);
        CompletableFuture<Integer> requested = new CompletableFuture<>();
        CompletableFuture<Boolean> superseded = new CompletableFuture<>();
        try (SpillNode node = new SpillNode(disk, 1, settings, 1, expected)) {
            node.subscribe(0);
            node.sync();
            node.journal.onSnapshotNeeded(requested::complete);
            node.publish(0, "a", 20, 1_000, null);
            disk.onSync(() -> {
                if (Thread.currentThread().getName().equals("covey-snapshots")) {
                    superseded.orTimeout(30, TimeUnit.SECONDS).join();
                }
            });
            node.journal.offerSnapshot(requested.join(), node.bucket(0));

            node.skipLog(0);
            node.publish(0, "a", 1, 10, null);
            superseded.complete(node.sync());
            await().pollInterval(Duration.ofMillis(5))
                    .until(() -> node.journal.statistics().logBytes() < 8_000);

            try (SpillNode restarted = new SpillNode(disk.afterKill(), 1, settings, 2, expected)) {
                assertThat(restarted.bucket(0).version()).isEqualTo(node.synced[0]);
            }
        }
    }

    @Test
    void compactionDeletesRecordsOnlyAfterTheirChunksAreWritten() {
        MemoryDisk disk = new MemoryDisk();
        ExpectedChunks expected = new ExpectedChunks();
        StorageSettings settings = settings(Durability.OS);
        try (SpillNode node = new SpillNode(disk, 1, settings, 1, expected)) {
            node.subscribe(0);
            disk.databases.inject(Fault.STALLED);
            for (int i = 0; i < 100; i++) {
                node.publish(0, "a", 2, 300, SPILL);
                node.sync();
            }
            MemoryDisk whileStalled = disk.afterKill();

            disk.databases.inject(Fault.NONE);
            await().pollInSameThread().pollInterval(Duration.ofMillis(5)).until(() -> {
                node.publish(0, "a", 0, 0, null);
                return node.journal.statistics().logBytes() < 20_000;
            });

            for (MemoryDisk left : new MemoryDisk[] {whileStalled, disk.afterKill()}) {
                try (SpillNode restarted = new SpillNode(left, 1, settings, 2, expected)) {
                    assertThat(restarted.referenced(0).messages()).isEqualTo(200);
                    restarted.assertReadable(0);
                }
            }
        }
    }
}
