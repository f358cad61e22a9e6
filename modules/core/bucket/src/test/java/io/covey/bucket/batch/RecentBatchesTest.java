package io.covey.bucket.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.routing.ShardAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentBatchesTest {
    private final Bucket bucket = new Bucket(BucketLimits.DEFAULT);
    private final ReplicaVersion start = bucket.replicaVersion();
    private final RecentBatches recent = new RecentBatches();

    private static AppliedBatch apply(Bucket to, long owner, long sequence) {
        Batch batch = new Batch(new ShardAddress(9, 0), sequence, 1, List.of(new Command.DescribeSession("c")));
        BatchOutcome outcome = to.apply(batch, new ApplyContext(owner, 1, true, node -> true, 1));
        return new AppliedBatch(batch, ((BatchOutcome.Applied) outcome).step());
    }

    @Test
    void aRetryFillsAGap() {
        AppliedBatch first = apply(bucket, 1, 1);
        AppliedBatch second = apply(bucket, 1, 2);
        recent.add(second, Long.MAX_VALUE);
        assertThat(recent.between(start, bucket.replicaVersion())).isNull();

        recent.add(first, Long.MAX_VALUE);

        assertThat(recent.between(start, bucket.replicaVersion())).containsExactly(first, second);
    }

    @Test
    void theLimitEvictsTheOldestBatches() {
        AppliedBatch first = apply(bucket, 1, 1);
        AppliedBatch second = apply(bucket, 1, 2);
        recent.add(first, first.sizeBytes());
        recent.add(second, first.sizeBytes());

        assertThat(recent.between(start, bucket.replicaVersion())).isNull();
        assertThat(recent.between(ReplicaVersion.after(first.step()), bucket.replicaVersion()))
                .containsExactly(second);
    }

    @Test
    void aReplicaWithTheSameVersionFromAnotherOwnerGetsNoTail() {
        Bucket diverged = new Bucket(BucketLimits.DEFAULT);
        apply(diverged, 2, 1);
        recent.add(apply(bucket, 1, 1), Long.MAX_VALUE);
        assertThat(diverged.version()).isEqualTo(bucket.version());
        AppliedBatch next = apply(bucket, 1, 2);
        recent.add(next, Long.MAX_VALUE);

        assertThat(recent.between(diverged.replicaVersion(), bucket.replicaVersion()))
                .isNull();
        assertThat(diverged.position().relate(next.batch(), next.step())).isEqualTo(ReplicaPosition.Relation.UNRELATED);
    }
}
