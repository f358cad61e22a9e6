package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.protocol.ByteReader;
import io.covey.storage.Durability;
import io.covey.storage.MemoryDisk;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageSettings;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that is a few batches behind catches up from another disk's log, wherever that disk has its snapshots. */
class LastBatchesTest {
    private static final StorageSettings SETTINGS = new StorageSettings(Durability.FSYNC, 0, 64L << 20, 16 << 10);

    private final MemoryDisk disk = new MemoryDisk();

    private static Bucket copyOf(Bucket bucket) {
        return Bucket.restore(new ByteReader(bucket.serialize().toByteArray()), TestNode.LIMITS);
    }

    private static void run(TestNode node, Random random, int batches) {
        for (int i = 0; i < batches; i++) {
            assertThat(node.step()).isTrue();
            if (random.nextInt(20) == 0) {
                assertThat(node.journal.writeSnapshot(0, node.buckets[0])).isTrue();
            }
        }
    }

    private RecoveredReplica restart(TestNode node) throws InterruptedException {
        node.awaitDurable();
        node.abandon();
        return StorageDirectory.open(disk, TestNode.NAME, "", 1)
                .recover(TestNode.LIMITS)
                .getFirst();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void theMissingBatchesLeadToTheSameBucket(long seed) throws InterruptedException {
        Random random = new Random(seed);
        TestNode node = new TestNode(disk, 1, SETTINGS, seed);
        run(node, random, 1 + random.nextInt(500));
        Bucket behind = copyOf(node.buckets[0]);
        run(node, random, 1 + random.nextInt(30));
        assertThat(node.journal.writeSnapshot(0, node.buckets[0])).isTrue();

        List<AppliedBatch> missing = restart(node).batchesAfter(behind.version());

        assertThat(missing).isNotNull().allMatch(each -> behind.replicate(each.batch(), each.step()));
        assertThat(behind.digest()).isEqualTo(node.buckets[0].digest());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aReplicaThatIsFarBehindNeedsASnapshot(long seed) throws InterruptedException {
        TestNode node = new TestNode(disk, 1, SETTINGS, seed);
        run(node, new Random(seed), 10);
        Bucket behind = copyOf(node.buckets[0]);
        run(node, new Random(seed), 500);

        assertThat(restart(node).batchesAfter(behind.version())).isNull();
    }
}
