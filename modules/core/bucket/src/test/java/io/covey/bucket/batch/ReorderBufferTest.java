package io.covey.bucket.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** A backup that has missed a batch catches up with its retry, however busy the other senders are. */
class ReorderBufferTest {
    private final TestBucket bucket = new TestBucket();
    private final Map<ShardAddress, Long> sequences = new HashMap<>();

    @Test
    void busySendersNeedOneRetryEachAfterALostBatch() {
        Queue<AppliedBatch> unconfirmed = new ArrayDeque<>(List.of(applyAtOwner(0, "lost")));
        for (int shard = 1; shard < 4; shard++) {
            AppliedBatch afterGap = applyAtOwner(shard, "after the gap");
            assertThat(sendToBackup(afterGap)).isFalse();
            unconfirmed.add(afterGap);
        }

        for (AppliedBatch retry : unconfirmed) {
            assertThat(sendToBackup(retry)).isTrue();
            assertThat(sendToBackup(applyAtOwner(retry.batch().sender().shard(), "next")))
                    .as("the sender's next batch is confirmed before the other senders retry")
                    .isTrue();
            assertThat(bucket.backup.digest()).isEqualTo(bucket.owner.digest());
        }
    }

    @Test
    void aBatchOfADivergedOwnerIsDiscarded() {
        Bucket successor = TestBucket.copy(bucket.owner, bucket.limits);
        applyAtOwner(0, "lost");
        sendToBackup(applyAtOwner(1, "after the gap"));
        bucket.owner = successor;
        bucket.self = 2;

        assertThat(sendToBackup(applyAtOwner(2, "from the new owner"))).isTrue();

        assertThat(bucket.backup.digest()).isEqualTo(successor.digest());
    }

    @Test
    void aPromotedBackupForgetsItsBuffer() {
        AppliedBatch lost = applyAtOwner(0, "lost");
        sendToBackup(applyAtOwner(1, "after the gap"));

        bucket.backup.apply(lost.batch(), bucket.applyContext());

        assertThat(bucket.backup.version()).isEqualTo(lost.step().after());
        assertThat(bucket.backup.pollBuffered()).isNull();
    }

    @Test
    void aFullBufferKeepsTheBatchesThatAreNeededFirst() {
        String large = "x".repeat((int) (ReorderBuffer.BYTES_MAX * 2 / 5));
        AppliedBatch lost = applyAtOwner(0, "lost");
        List<AppliedBatch> later = List.of(applyAtOwner(1, large), applyAtOwner(2, large), applyAtOwner(3, large));
        for (int index : new int[] {2, 0, 0, 1}) {
            sendToBackup(later.get(index));
        }

        sendToBackup(lost);

        assertThat(bucket.backup.version()).isEqualTo(later.get(1).step().after());
        assertThat(sendToBackup(later.get(2))).isTrue();
        assertThat(bucket.backup.digest()).isEqualTo(bucket.owner.digest());
    }

    private AppliedBatch applyAtOwner(int shard, String payload) {
        ShardAddress sender = new ShardAddress(TestBucket.NODE_A, shard);
        Command append = new Command.Append(bucket.message("a", payload, QoS.AT_LEAST_ONCE), "publisher", null);
        Batch batch = new Batch(sender, sequences.merge(sender, 1L, Long::sum), bucket.nowMillis, List.of(append));
        return new AppliedBatch(
                batch, ((BatchOutcome.Applied) bucket.owner.apply(batch, bucket.applyContext())).step());
    }

    private boolean sendToBackup(AppliedBatch sent) {
        Bucket backup = bucket.backup;
        if (!backup.replicate(sent.batch(), sent.step())) {
            backup.buffer(sent.batch(), sent.step());
            return false;
        }
        for (AppliedBatch next = backup.pollBuffered(); next != null; next = backup.pollBuffered()) {
            backup.replicate(next.batch(), next.step());
        }
        return true;
    }
}
