package io.covey.bucket.batch;

import static io.covey.bucket.TestBucket.NODE_B;
import static io.covey.bucket.TestBucket.SHARD_A;
import static io.covey.bucket.TestBucket.SHARD_B;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.BucketVersion;
import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.routing.ShardAddress;
import java.util.AbstractList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** When a replica applies a batch, when it recognises a repeat, and when it refuses. */
class BatchRulesTest {
    private static final long TIME = TestBucket.START_MILLIS;
    private static final ApplyContext FIT = new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, TIME);
    private static final ApplyContext FIT_2 =
            new ApplyContext(2, ApplyContext.STANDALONE_TERM, true, node -> true, TIME);
    private static final ApplyContext FIT_3 =
            new ApplyContext(3, ApplyContext.STANDALONE_TERM, true, node -> true, TIME);

    private final Bucket owner = new Bucket(BucketLimits.DEFAULT);
    private final Bucket backup = new Bucket(BucketLimits.DEFAULT);

    private static Batch open(ShardAddress sender, long sequence, String clientId) {
        return new Batch(
                sender,
                sequence,
                TIME,
                List.of(new Command.OpenSession(clientId, sender, false, 60, 10, null, Command.OpenSession.IMMEDIATE)));
    }

    private static ReplicationStep step(long owner, long ownerBefore, BucketVersion before, BucketVersion after) {
        return new ReplicationStep(
                owner,
                ownerBefore,
                before,
                after,
                BucketLimits.DEFAULT,
                TIME,
                MemoryPressure.ALL,
                null,
                null,
                FormatVersion.NEWEST,
                owner != ownerBefore);
    }

    private static BatchOutcome.Applied applied(BatchOutcome outcome) {
        return (BatchOutcome.Applied) outcome;
    }

    private static BatchRejection refused(BatchOutcome outcome) {
        return ((BatchOutcome.Rejected) outcome).rejection();
    }

    @Test
    void theFirstBatchRaisesGenerationAndNumber() {
        ReplicationStep step = applied(owner.apply(open(SHARD_A, 1, "a"), FIT)).step();

        assertThat(step).isEqualTo(step(1, 0, BucketVersion.ZERO, new BucketVersion(1, 1)));
        assertThat(owner.version()).isEqualTo(new BucketVersion(1, 1));
    }

    @Test
    void eachBatchRaisesTheNumberByOneWhateverItsSender() {
        owner.apply(open(SHARD_A, 1, "a"), FIT);
        owner.apply(open(SHARD_B, 1, "b"), FIT);
        ReplicationStep step = applied(owner.apply(open(SHARD_A, 2, "c"), FIT)).step();

        assertThat(step).isEqualTo(step(1, 1, new BucketVersion(1, 2), new BucketVersion(1, 3)));
    }

    @Test
    void aNewOwnerRaisesTheGenerationWithItsFirstBatch() {
        owner.apply(open(SHARD_A, 1, "a"), FIT);
        ReplicationStep first =
                applied(owner.apply(open(SHARD_A, 2, "b"), FIT_2)).step();
        ReplicationStep second =
                applied(owner.apply(open(SHARD_A, 3, "c"), FIT_2)).step();

        assertThat(first).isEqualTo(step(2, 1, new BucketVersion(1, 1), new BucketVersion(2, 2)));
        assertThat(second.after()).isEqualTo(new BucketVersion(2, 3));
    }

    private static ApplyContext applyContext(long node, long term) {
        return new ApplyContext(node, term, true, member -> true, TIME);
    }

    @Test // [durable before ack]
    void theGenerationFollowsTheTermAlsoWhereTheOwnerStays() {
        owner.apply(open(SHARD_A, 1, "a"), applyContext(1, 1_700_000_000_000L));
        BucketVersion first = owner.version();
        assertThat(first).isEqualTo(new BucketVersion(1_700_000_000_000L << 16, 1));
        owner.apply(open(SHARD_A, 2, "b"), applyContext(1, 1_700_000_000_000L));
        assertThat(owner.version().generation()).as("the same owner and term").isEqualTo(first.generation());

        owner.apply(open(SHARD_A, 3, "c"), applyContext(1, 1_700_000_000_001L));
        assertThat(owner.version().generation()).isEqualTo(1_700_000_000_001L << 16);
        owner.apply(open(SHARD_A, 4, "d"), applyContext(2, 1_600_000_000_000L));
        assertThat(owner.version().generation())
                .as("another owner, whose term is older")
                .isEqualTo((1_700_000_000_001L << 16) + 1);
        assertThat(owner.version().number()).isEqualTo(4);
    }

    @Test // [durable before ack]
    void theHeirsFirstBatchIsNewerThanAllThatAnOwnerAppliedAloneBeforeItWasCutOff() {
        Bucket first = new Bucket(BucketLimits.DEFAULT);
        BatchOutcome.Applied common = applied(first.apply(open(SHARD_A, 1, "a"), applyContext(1, 10)));
        for (Bucket replica : List.of(owner, backup)) {
            assertThat(replica.replicate(open(SHARD_A, 1, "a"), common.step())).isTrue();
        }

        // Node 2 has just taken over, and no backup has confirmed its batch.
        owner.apply(open(SHARD_A, 2, "b"), applyContext(2, 11));
        owner.apply(open(SHARD_A, 3, "c"), applyContext(2, 11));
        // The other members have agreed on a higher term since node 2 is gone.
        backup.apply(open(SHARD_B, 1, "d"), applyContext(3, 12));

        assertThat(backup.version()).isGreaterThan(owner.version());
    }

    @Test
    void aReplicaFollowsToAHigherGenerationAndNeverToALowerOne() {
        ReplicationStep first =
                applied(owner.apply(open(SHARD_A, 1, "a"), applyContext(1, 10))).step();
        assertThat(backup.replicate(open(SHARD_A, 1, "a"), first)).isTrue();
        BucketVersion before = backup.version();
        long generation = before.generation();
        Batch next = open(SHARD_A, 2, "b");

        for (ReplicationStep refused : List.of(
                step(1, 1, before, new BucketVersion(generation - 1, 2)),
                step(2, 1, before, new BucketVersion(generation, 2)),
                step(1, 1, before, new BucketVersion(generation + 9, 3)),
                step(1, 1, before, new BucketVersion(generation + 9, 1)))) {
            assertThat(backup.replicate(next, refused)).as("%s", refused).isFalse();
        }
        assertThat(backup.version()).isEqualTo(before);
        ReplicationStep later = applied(owner.apply(next, applyContext(1, 12))).step();
        assertThat(backup.replicate(next, later)).isTrue();

        assertThat(backup.version()).isEqualTo(new BucketVersion(12 << 16, 2));
        assertThat(backup.digest()).isEqualTo(owner.digest());
    }

    @Test
    void theHighestTermsThatAClockTellsAreWrittenAndRead() {
        BucketVersion version = BucketVersion.ZERO.next(false, (1L << 42) - 1).next(false, 0);
        ByteWriter out = new ByteWriter(16);
        version.write(out);

        assertThat(BucketVersion.read(new ByteReader(out.toByteArray()))).isEqualTo(version);
        assertThat(version.generation()).isPositive();
    }

    @Test
    void aRepeatGetsTheStoredResultAndStepAndChangesNothing() {
        BatchOutcome.Applied first = applied(owner.apply(open(SHARD_A, 1, "a"), FIT));
        owner.apply(open(SHARD_B, 1, "b"), FIT);
        long digest = owner.digest();

        BatchOutcome.Applied repeat = applied(owner.apply(open(SHARD_A, 1, "a"), FIT));

        assertThat(repeat).isEqualTo(first);
        assertThat(owner.digest()).isEqualTo(digest);
    }

    @Test
    void aListOfSessionsLeavesNothingThatTheFirstReleaseDoesNotKnow() {
        Batch list = new Batch(
                SHARD_A,
                1,
                TIME,
                List.of(new MaintenanceCommand.ListSessions(
                        SessionSelection.OFFLINE, MaintenanceCommand.SortOrder.ABSENT, 9)));
        BatchOutcome.Applied first = applied(owner.apply(list, FIT));

        BatchOutcome.Applied repeat = applied(owner.apply(list, FIT));

        assertThat(first.result().results()).containsExactly(new Result.SessionList(0, List.of()));
        assertThat(repeat).isEqualTo(first);
        assertThat(backup.replicate(list.forLog(), first.step())).isTrue();
        assertThat(backup.digest()).as("after a start from the log").isEqualTo(owner.digest());
    }

    @Test
    void aPromotedOwnerAnswersARepeatWithTheFirstOwnersStep() {
        BatchOutcome.Applied first = applied(owner.apply(open(SHARD_A, 1, "a"), FIT));
        backup.replicate(open(SHARD_A, 1, "a"), first.step());

        BatchOutcome.Applied repeat = applied(backup.apply(open(SHARD_A, 1, "a"), FIT_2));

        assertThat(repeat.step()).isEqualTo(first.step());
        assertThat(repeat.result()).isEqualTo(first.result());
        assertThat(backup.version()).isEqualTo(new BucketVersion(1, 1));
    }

    @Test
    void aGapIsRefused() {
        assertThat(refused(owner.apply(open(SHARD_A, 2, "a"), FIT))).isEqualTo(BatchRejection.SEQUENCE_GAP);
        owner.apply(open(SHARD_A, 1, "a"), FIT);
        assertThat(refused(owner.apply(open(SHARD_A, 3, "a"), FIT))).isEqualTo(BatchRejection.SEQUENCE_GAP);
        owner.apply(open(SHARD_A, 2, "a"), FIT);
        assertThat(refused(owner.apply(open(SHARD_A, 1, "a"), FIT))).isEqualTo(BatchRejection.SEQUENCE_GAP);
        assertThat(owner.version()).isEqualTo(new BucketVersion(1, 2));
    }

    @Test
    void refusalsAreCheckedInOrderAndChangeNothing() {
        long empty = owner.digest();
        Batch gap = new Batch(SHARD_A, 5, TIME, List.of(new Command.Tick()));

        assertThat(refused(owner.apply(gap, new ApplyContext(1, ApplyContext.NO_TERM, false, node -> false, TIME))))
                .isEqualTo(BatchRejection.SENDER_NOT_MEMBER);
        assertThat(refused(owner.apply(gap, new ApplyContext(1, ApplyContext.NO_TERM, false, node -> true, TIME))))
                .isEqualTo(BatchRejection.LEASE_LOST);
        assertThat(refused(
                        owner.apply(gap, new ApplyContext(1, ApplyContext.STANDALONE_TERM, false, node -> true, TIME))))
                .isEqualTo(BatchRejection.REPLICAS_MISSING);
        assertThat(refused(owner.apply(gap, FIT))).isEqualTo(BatchRejection.SEQUENCE_GAP);
        assertThat(owner.digest()).isEqualTo(empty);
    }

    @Test
    void aRepeatIsRefusedTooWhileTheOwnerIsNotFit() {
        owner.apply(open(SHARD_A, 1, "a"), FIT);

        assertThat(refused(owner.apply(
                        open(SHARD_A, 1, "a"), new ApplyContext(1, ApplyContext.NO_TERM, true, node -> true, TIME))))
                .isEqualTo(BatchRejection.LEASE_LOST);
    }

    @Test
    void aBackupAppliesFromExactlyTheVersionBefore() {
        ReplicationStep first = applied(owner.apply(open(SHARD_A, 1, "a"), FIT)).step();
        ReplicationStep second =
                applied(owner.apply(open(SHARD_A, 2, "b"), FIT)).step();

        assertThat(backup.replicate(open(SHARD_A, 2, "b"), second)).isFalse();
        assertThat(backup.version()).isEqualTo(BucketVersion.ZERO);
        assertThat(backup.replicate(open(SHARD_A, 1, "a"), first)).isTrue();
        assertThat(backup.replicate(open(SHARD_A, 2, "b"), second)).isTrue();
        assertThat(backup.version()).isEqualTo(owner.version());
        assertThat(backup.digest()).isEqualTo(owner.digest());
    }

    @Test
    void aBackupConfirmsWhatItHoldsWithoutApplyingItAgain() {
        ReplicationStep first = applied(owner.apply(open(SHARD_A, 1, "a"), FIT)).step();
        ReplicationStep second =
                applied(owner.apply(open(SHARD_A, 2, "b"), FIT)).step();
        backup.replicate(open(SHARD_A, 1, "a"), first);
        assertThat(backup.replicate(open(SHARD_A, 1, "a"), first)).isTrue();
        backup.replicate(open(SHARD_A, 2, "b"), second);

        assertThat(backup.replicate(open(SHARD_A, 2, "b"), second)).isTrue();
        assertThat(backup.replicate(open(SHARD_A, 1, "a"), first)).isTrue();
        assertThat(backup.digest()).isEqualTo(owner.digest());
    }

    @Test
    void aBackupThatHoldsTheBatchFromAnotherOwnersHandDoesNotConfirm() {
        // Node 1 applied the batch and died. Node 2 did not get it from node 1, but from the sender, after another
        // batch.
        ReplicationStep lost = applied(owner.apply(open(SHARD_A, 1, "a"), FIT)).step();
        assertThat(lost.owner()).isEqualTo(1);
        Bucket promoted = backup;
        promoted.apply(open(SHARD_B, 1, "b"), FIT_2);
        ReplicationStep second =
                applied(promoted.apply(open(SHARD_A, 1, "a"), FIT_2)).step();

        assertThat(owner.replicate(open(SHARD_A, 1, "a"), second)).isFalse();
    }

    @Test
    void aBackupAtTheSameVersionOfAnotherOwnerDoesNotApply() {
        Bucket left = new Bucket(BucketLimits.DEFAULT);
        Bucket right = new Bucket(BucketLimits.DEFAULT);
        left.apply(open(SHARD_A, 1, "a"), FIT_2);
        right.apply(open(SHARD_B, 1, "b"), FIT_3);
        ReplicationStep step =
                applied(right.apply(open(SHARD_B, 2, "c"), FIT_3)).step();

        assertThat(left.version()).isEqualTo(step.before());
        assertThat(left.replicate(open(SHARD_B, 2, "c"), step)).isFalse();
        ReplicationStep raised =
                applied(right.apply(open(SHARD_B, 3, "d"), FIT)).step();
        left.apply(open(SHARD_A, 2, "x"), FIT_2);
        assertThat(left.version()).isEqualTo(raised.before());
        assertThat(left.replicate(open(SHARD_B, 3, "d"), raised)).isFalse();
    }

    @Test
    void aGoneNodesSendersAreForgottenAndItIsNotServedAgain() {
        ShardAddress shardC = new ShardAddress(300, 0);
        owner.apply(open(SHARD_A, 1, "a"), FIT);
        owner.apply(open(SHARD_B, 1, "b"), FIT);
        owner.apply(new Batch(SHARD_A, 2, TIME, List.of(new Command.NodeDeparted(NODE_B))), FIT);

        assertThat(refused(owner.apply(open(SHARD_B, 1, "b"), FIT))).isEqualTo(BatchRejection.SEQUENCE_GAP);
        assertThat(refused(owner.apply(open(SHARD_B, 2, "b"), FIT))).isEqualTo(BatchRejection.SEQUENCE_GAP);
        Bucket copy = TestBucket.copy(owner, BucketLimits.DEFAULT);
        assertThat(refused(copy.apply(open(SHARD_B, 1, "b"), FIT))).isEqualTo(BatchRejection.SEQUENCE_GAP);
        assertThat(copy.apply(open(shardC, 1, "c"), FIT)).isInstanceOf(BatchOutcome.Applied.class);
        assertThat(copy.apply(open(SHARD_A, 3, "d"), FIT)).isInstanceOf(BatchOutcome.Applied.class);
    }

    @Test
    void theOwnerLearnsWhichNodesTheBucketHasSomethingOf() {
        owner.apply(open(SHARD_A, 1, "a"), FIT);
        owner.apply(open(SHARD_B, 1, "b"), FIT);
        Batch asked = new Batch(SHARD_A, 2, TIME, List.of(new Command.ReadNodes()));
        assertThat(applied(owner.apply(asked, FIT)).result().results())
                .containsExactly(new Result.NodeList(
                        Stream.of(SHARD_A.node(), NODE_B).sorted().toList()));

        owner.apply(new Batch(SHARD_A, 3, TIME, List.of(new Command.NodeDeparted(NODE_B))), FIT);
        Batch again = new Batch(SHARD_A, 4, TIME, List.of(new Command.ReadNodes()));
        assertThat(applied(owner.apply(again, FIT)).result().results())
                .containsExactly(new Result.NodeList(List.of(SHARD_A.node())));
    }

    @Test
    void onlyTheNewestGoneNodesAreRemembered() {
        for (int i = 0; i <= BatchRetryCache.DEPARTED_MAX; i++) {
            owner.apply(new Batch(SHARD_A, i + 1, TIME, List.of(new Command.NodeDeparted(1_000 + i))), FIT);
        }

        assertThat(owner.apply(open(new ShardAddress(1_000, 0), 1, "x"), FIT)).isInstanceOf(BatchOutcome.Applied.class);
        assertThat(refused(owner.apply(open(new ShardAddress(1_001, 0), 1, "x"), FIT)))
                .isEqualTo(BatchRejection.SEQUENCE_GAP);
    }

    @Test
    void aBatchThatFailedHalfWayStopsTheBucket() {
        List<Command> failing = new AbstractList<>() {
            @Override
            public Command get(int index) {
                if (index == 1) {
                    throw new IllegalStateException("fails on purpose");
                }
                return new Command.Tick();
            }

            @Override
            public int size() {
                return 2;
            }
        };

        ReplicationStep step = applied(new Bucket(BucketLimits.DEFAULT).apply(open(SHARD_A, 1, "a"), FIT))
                .step();

        assertThatThrownBy(() -> owner.apply(new Batch(SHARD_A, 1, TIME, failing), FIT))
                .hasMessage("fails on purpose");
        assertThatThrownBy(() -> owner.apply(open(SHARD_A, 1, "a"), FIT)).hasMessageContaining("midway");
        assertThatThrownBy(() -> owner.write(new ByteWriter(16))).hasMessageContaining("midway");
        assertThatThrownBy(() -> owner.replicate(open(SHARD_A, 1, "a"), step)).hasMessageContaining("midway");
    }
}
