package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.command.Command;
import io.covey.bucket.memory.PayloadAccount;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.SplicedBytes;
import io.covey.routing.ShardAddress;
import io.covey.storage.Durability;
import io.covey.storage.MemoryDisk;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageSettings;
import io.covey.storage.format.PayloadPool;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Large payloads in the log and in snapshots. */
class LargeRecordsTest {
    private static final int PARTITIONS = 3;
    private static final StorageSettings SETTINGS = new StorageSettings(Durability.OS, 1L << 30, 60_000, 8_192);
    private final MemoryDisk disk = new MemoryDisk();
    private final long[] sequences = new long[PARTITIONS];

    private static byte[] payload(int seed) {
        byte[] payload = new byte[1_200_000];
        new Random(seed).nextBytes(payload);
        return payload;
    }

    private boolean retain(TestNode node, int partition, String topic, byte[] payload) {
        Message message = new Message(topic, payload, QoS.AT_LEAST_ONCE, true, Properties.EMPTY, 0, Message.NEVER);
        Batch batch = new Batch(
                new ShardAddress(1, 0),
                ++sequences[partition],
                1_000,
                List.of(new Command.StoreRetained(message, null)));
        Bucket bucket = node.buckets[partition];
        ApplyContext standing = new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, member -> true, 1_000);
        ReplicationStep step = ((BatchOutcome.Applied) bucket.apply(batch, standing)).step();
        SplicedBytes bytes = new SplicedBytes(64);
        BatchCodec.write(batch, bytes.writer());
        return node.journal.appendLargeBatch(partition, bucket, step, bytes);
    }

    /** Recovers after a kill, compares the buckets, and returns their distinct payloads. */
    private Set<byte[]> recovered(TestNode node) {
        Set<byte[]> payloads = Collections.newSetFromMap(new IdentityHashMap<>());
        for (RecoveredReplica copy : StorageDirectory.open(disk.afterKill(), TestNode.NAME, "", PARTITIONS)
                .recover(TestNode.LIMITS)) {
            assertThat(copy.damage()).isNull();
            assertThat(copy.bucket().digest()).isEqualTo(node.buckets[copy.partition()].digest());
            copy.bucket().accountTo(new PayloadAccount() {
                @Override
                public void add(byte[] payload) {
                    payloads.add(payload);
                }

                @Override
                public void remove(byte[] payload) {
                    payloads.remove(payload);
                }
            });
        }
        return payloads;
    }

    @Test
    void recoverySharesPayloadsBetweenPartitionsSnapshotsAndRecords() {
        TestNode node = new TestNode(disk, PARTITIONS, SETTINGS, 0);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(retain(node, partition, "a", payload(1)))
                    .as("a partition's first batch is written as a snapshot")
                    .isTrue();
        }
        assertThat(retain(node, 0, "b", payload(2))).isTrue();
        assertThat(retain(node, 1, "b", payload(2))).isTrue();
        assertThat(retain(node, 1, "c", payload(1))).isTrue();
        assertThat(node.journal.writeSnapshot(0, node.buckets[0])).isTrue();

        assertThat(recovered(node)).hasSize(2);
        node.journal.close();
    }

    @Test
    void aLargeRecordIsWrittenAgainAfterAFailedWrite() {
        TestNode node = new TestNode(disk, PARTITIONS, SETTINGS, 0);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(retain(node, partition, "a", new byte[1])).isTrue();
        }
        disk.room(500_000);
        assertThat(retain(node, 0, "b", payload(3))).isFalse();

        disk.room(1L << 30);
        assertThat(node.journal.flush()).isTrue();
        assertThat(recovered(node)).hasSize(1);
        node.journal.close();
    }

    @Test
    void thePoolResolvesACopyToTheRegisteredPayloadAndNothingElse() {
        byte[] published = payload(4);
        PayloadPool.register(published);
        byte[] other = payload(4);
        other[600_000]++;

        assertThat(PayloadPool.intern(payload(4), 0, published.length)).isSameAs(published);
        assertThat(PayloadPool.intern(other, 0, other.length)).isEqualTo(other);
    }
}
