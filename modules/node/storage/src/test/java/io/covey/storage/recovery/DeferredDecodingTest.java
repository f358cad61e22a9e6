package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.storage.Durability;
import io.covey.storage.LogFormat;
import io.covey.storage.MemoryDisk;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.disk.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The oracle is a recovery of the same files that decodes every replica. */
class DeferredDecodingTest {
    private static final int PARTITIONS = 3;
    private static final int SEEDS = 60;
    private static final StorageSettings SETTINGS = new StorageSettings(Durability.OS, 0, 8 << 10, 4 << 10);

    private static List<RecoveredReplica> recover(MemoryDisk disk, DeferredDecoding deferred) {
        StorageDirectory directory = StorageDirectory.open(disk.afterKill(), TestNode.NAME, "", PARTITIONS);
        try {
            return directory.recover(TestNode.LIMITS, deferred, StorageEvents.NONE);
        } finally {
            directory.close();
        }
    }

    private static MemoryDisk crashedDisk(long seed, boolean powerLoss) {
        Random random = new Random(seed);
        MemoryDisk disk = new MemoryDisk();
        TestNode node = new TestNode(disk, PARTITIONS, SETTINGS, seed);
        node.remembers = false;
        for (int i = 50 + random.nextInt(300); i > 0; i--) {
            node.step();
        }
        MemoryDisk left = powerLoss ? disk.afterPowerLoss(random) : disk.afterKill();
        node.abandon();
        return left;
    }

    private static void corruptLog(MemoryDisk disk, Random random) throws IOException {
        List<String> segments =
                disk.list().stream().filter(name -> LogFormat.base(name) >= 0).toList();
        String name = segments.get(random.nextInt(segments.size()));
        byte[] bytes = disk.read(name);
        if (bytes.length > 0) {
            bytes[random.nextInt(bytes.length)] ^= 0x55;
        }
        disk.delete(name);
        try (Disk.Output out = disk.create(name)) {
            out.write(bytes, 0, bytes.length);
        }
    }

    @Test
    void anEncodedReplicaReportsAndDecodesToTheSameState() throws IOException {
        int encoded = 0;
        int damaged = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            MemoryDisk disk = crashedDisk(seed, seed % 3 == 1);
            if (seed % 3 == 2) {
                corruptLog(disk, random);
            }
            long bytesMax = seed % 2 == 0 ? Long.MAX_VALUE : random.nextInt(60_000);
            List<RecoveredReplica> expected = recover(disk, DeferredDecoding.none());
            List<RecoveredReplica> actual = recover(disk, new DeferredDecoding(0, bytesMax));

            assertThat(expected).noneMatch(RecoveredReplica::isEncoded);
            assertThat(actual.stream()
                            .filter(RecoveredReplica::isEncoded)
                            .mapToLong(RecoveredReplica::bytes)
                            .sum())
                    .isLessThanOrEqualTo(bytesMax);
            for (int partition = 0; partition < PARTITIONS; partition++) {
                encoded += actual.get(partition).isEncoded() ? 1 : 0;
                damaged += actual.get(partition).damage() != null ? 1 : 0;
                assertSame(expected.get(partition), actual.get(partition), "seed " + seed);
            }
        }
        assertThat(encoded).isBetween(SEEDS, SEEDS * PARTITIONS - 1);
        assertThat(damaged).isPositive();
    }

    private static void assertSame(RecoveredReplica expected, RecoveredReplica actual, String where) {
        boolean wasEncoded = actual.isEncoded();
        assertThat(actual.version()).as(where).isEqualTo(expected.version());
        assertThat(actual.timeMillis()).as(where).isEqualTo(expected.timeMillis());
        assertThat(actual.format()).as(where).isEqualTo(expected.format());
        assertThat(actual.isIntact()).as(where).isEqualTo(expected.isIntact());
        assertThat(actual.isEncoded()).as(where).isEqualTo(wasEncoded);

        Bucket bucket = actual.bucket();

        assertThat(actual.damage()).as(where).isEqualTo(expected.damage());
        assertThat(actual.bucket()).as(where + ": decoded once").isSameAs(bucket);
        if (expected.bucket() == null) {
            assertThat(bucket).as(where).isNull();
        } else {
            assertThat(bucket.digest()).as(where).isEqualTo(expected.bucket().digest());
            assertThat(bucket.confirmedNumber())
                    .as(where)
                    .isEqualTo(expected.bucket().confirmedNumber());
        }
    }
}
