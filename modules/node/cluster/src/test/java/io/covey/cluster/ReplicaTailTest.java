package io.covey.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.model.BucketLimits;
import io.covey.protocol.SplicedBytes;
import io.covey.routing.ShardAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReplicaTailTest {
    private static final ShardAddress SENDER = new ShardAddress(1, 0);
    private static final long BUCKET_BYTES = 4 << 20;

    @TempDir
    Path directory;

    private final Bucket bucket = new Bucket(BucketLimits.DEFAULT);
    private final List<AppliedBatch> applied = new ArrayList<>();
    private ReplicaTail tail;

    @BeforeEach
    void open() {
        tail = new ReplicaTail(directory);
    }

    @AfterEach
    void close() {
        tail.clear();
    }

    private void apply(int payloadBytes) {
        Batch batch =
                new Batch(SENDER, applied.size() + 1L, 1, List.of(TestCluster.append("t", "x".repeat(payloadBytes))));
        ReplicationStep step = ((BatchOutcome.Applied)
                        bucket.apply(batch, new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, 1)))
                .step();
        applied.add(new AppliedBatch(batch, step));
        add(applied.get(applied.size() - 1));
    }

    private void add(AppliedBatch next) {
        SplicedBytes bytes = new SplicedBytes(64);
        BatchCodec.write(next.batch(), bytes.writer());
        if (next.batch().largePayloads().isEmpty()) {
            tail.add(next.step(), bytes.toByteArray(), bytes.length(), BUCKET_BYTES);
        } else {
            tail.addLarge(next.step(), () -> bytes, BUCKET_BYTES);
        }
    }

    private ReplicaTail.Batches from(int first) {
        return tail.between(ReplicaVersion.before(applied.get(first).step()), bucket.replicaVersion());
    }

    private void assertContinues(int first) {
        byte[] sent = ReplicaCodec.tail(0, from(first), bucket, true).toByteArray();
        assertThat(ReplicaCodec.readTail(sent).batches())
                .extracting(AppliedBatch::step)
                .isEqualTo(applied.stream().skip(first).map(AppliedBatch::step).toList());
    }

    @Test
    void aRecordingTailContinuesEveryStateDespiteRetriesAndLargePayloads() {
        Random random = new Random(1);
        apply(10);
        tail.record();
        for (int i = 0; i < 300; i++) {
            apply(random.nextInt(30) == 0 ? 100_000 : random.nextInt(4_000));
            add(applied.get(random.nextInt(applied.size())));
            assertContinues(random.nextInt(applied.size()));
        }

        assertContinues(0);
        assertThat(tail.fileBytes()).isPositive();
    }

    @Test
    void anIdleTailHasOnlyTheLastBatches() {
        IntStream.range(0, 200).forEach(i -> apply(1_000));

        assertContinues(180);
        assertThat(from(0)).isNull();
        assertThat(tail.fileBytes()).isZero();
    }

    @Test
    void aTailThatOutgrowsItsBucketIsDeleted() {
        tail.record();
        IntStream.range(0, 500).forEach(i -> apply(10_000));

        assertThat(from(0)).isNull();
        assertThat(tail.fileBytes()).isZero();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aDivergedCopyIsNotContinued() {
        tail.record();
        IntStream.range(0, 200).forEach(i -> apply(1_000));

        for (int index : new int[] {5, 199}) {
            assertThat(tail.between(
                            new ReplicaVersion(applied.get(index).step().before(), 77), bucket.replicaVersion()))
                    .isNull();
        }
    }

    @Test
    void anUnwritableDirectoryOnlyLosesTheTail() {
        tail = new ReplicaTail(directory.resolve("missing"));
        tail.record();
        IntStream.range(0, 200).forEach(i -> apply(1_000));

        assertThat(from(0)).isNull();
        assertContinues(199);
    }
}
