package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.storage.format.HeapSize;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The node's memory limit counts a large payload once, and before it is stored. */
class SharedPayloadsTest {
    private static final int BYTES = 100_000;
    private static final int PARTITIONS = 10;
    private final BucketMemoryTracker load = new BucketMemoryTracker(PARTITIONS, 5 * BYTES / 2, (reason, count) -> {});
    private final List<Bucket> buckets = Stream.generate(() -> new Bucket(BucketLimits.DEFAULT))
            .limit(PARTITIONS)
            .toList();
    private final long[] sequences = new long[PARTITIONS];

    private QuotaReason retain(int partition, String topic, byte[] payload) {
        Message message = new Message(topic, payload, QoS.AT_LEAST_ONCE, true, Properties.EMPTY, 0, Message.NEVER);
        Batch batch = new Batch(
                new ShardAddress(1, 0), ++sequences[partition], 1, List.of(new Command.StoreRetained(message, null)));
        ApplyContext standing =
                new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, 1, load.pressure(batch));
        BatchOutcome.Applied applied =
                (BatchOutcome.Applied) buckets.get(partition).apply(batch, standing);
        load.applied(partition, buckets.get(partition));
        return ((Result.RetainedStored) applied.result().results().get(0)).refused();
    }

    @Test
    void allPartitionsAcceptAPayloadThatFitsOnceAndRejectOneThatDoesNot() {
        byte[] first = new byte[BYTES];
        byte[] second = new byte[BYTES];
        byte[] third = new byte[BYTES];
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(retain(partition, "first", first)).isNull();
            assertThat(retain(partition, "second", second)).isNull();
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(retain(partition, "third", third)).isEqualTo(QuotaReason.NODE);
            assertThat(retain(partition, "small", new byte[10])).isNull();
        }
        assertThat(load.bytes()).isBetween(2L * BYTES, 2L * BYTES + 10_000);
    }

    @Test
    void aPayloadCountsUntilItsLastReplicaDeletesItIsReplacedOrLeaves() {
        byte[] payload = new byte[BYTES];
        for (int partition = 0; partition < 3; partition++) {
            retain(partition, "t", payload);
        }
        retain(0, "t", new byte[0]);
        load.replicated(1, new Bucket(BucketLimits.DEFAULT));
        assertThat(load.bytes()).isGreaterThan(BYTES);

        load.removed(2);
        assertThat(load.bytes()).isZero();
        load.replicated(2, buckets.get(2));
        assertThat(load.bytes()).isGreaterThan(BYTES);
    }

    @Test
    void aHumongousArrayCountsInWholeRegions() {
        assertThat(HeapSize.of(500_000, 1 << 20)).isEqualTo(500_000);
        assertThat(HeapSize.of(600_000, 1 << 20)).isEqualTo(1 << 20);
        assertThat(HeapSize.of(1 << 20, 1 << 20)).isEqualTo(2 << 20);
        assertThat(HeapSize.of(600_000, 0)).isEqualTo(600_000);
    }
}
