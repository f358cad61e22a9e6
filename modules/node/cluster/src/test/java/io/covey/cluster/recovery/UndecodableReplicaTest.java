package io.covey.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.BucketVersion;
import io.covey.protocol.ByteReader;
import io.covey.routing.ShardAddress;
import io.covey.storage.EncodedReplica;
import io.covey.storage.LastBatches;
import io.covey.storage.RecoveredReplica;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica whose files are intact may be the newest one, even if an internal error prevents its decoding. */
class UndecodableReplicaTest {
    private final Bucket bucket = new Bucket(BucketLimits.DEFAULT);

    private RecoveredReplica undecodable() {
        bucket.apply(
                new Batch(new ShardAddress(9, 0), 1, 1_000, List.of(new Command.Tick())),
                new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, 1_000));
        byte[] snapshot = bucket.snapshot().toByteArray();
        ByteReader truncated = new ByteReader(snapshot, 0, snapshot.length - 8);
        return new RecoveredReplica(
                0,
                null,
                new EncodedReplica(truncated, in -> Bucket.restore(in, BucketLimits.DEFAULT)),
                null,
                0,
                new LastBatches());
    }

    @Test
    void theClusterMustStillReachItsVersion() { // [durable before ack]
        RecoveredReplica replica = undecodable();

        assertThat(replica.bucket()).isNull();

        assertThat(replica.damage()).contains("cannot be decoded");
        assertThat(RecoveredReplicas.versionToKeep(replica))
                .isEqualTo(bucket.version())
                .isNotEqualTo(BucketVersion.ZERO);
    }

    @Test
    void itsNodeDoesNotJoinIfItMayHaveDiverged() {
        RecoveryPoints.Point point = new RecoveryPoints.Point(bucket.version(), Long.MAX_VALUE);
        RecoveredReplica replica = undecodable();

        assertThatThrownBy(() -> point.omits(replica, bucket.version()))
                .hasMessageContaining("this node does not join");
    }
}
