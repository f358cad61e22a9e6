package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.replay.ReplayedFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The oracle is a replica that is never upgraded, so that only its next batch raises the format. */
class UpgradeTest {
    private static final BucketLimits LIMITS = BucketLimits.DEFAULT.withAudienceMin(2);
    private static final int SEEDS = 10;

    static IntStream earlierFormats() {
        return IntStream.range(ReplayedFormat.FIRST, FormatVersion.OLDEST);
    }

    private static void play(TestBucket bucket, RandomCommands commands, ModelBucket model, int steps) {
        for (int i = 0; i < steps; i++) {
            bucket.nowMillis += commands.random.nextInt(50);
            model.begin(bucket.nowMillis);
            Command command = i % 3 == 0
                    ? commands.shared(bucket.nowMillis)
                    : commands.next(model, bucket.sender, bucket.nowMillis);
            if (i % 3 != 0) {
                model.apply(command);
            }
            bucket.batch(command);
        }
    }

    @ParameterizedTest
    @MethodSource("earlierFormats")
    @Tag("slow")
    void anUpgradeAndItsSnapshotChangeNothingThatTheNextBatchWouldNot(int format) {
        for (int seed = 0; seed < SEEDS; seed++) {
            RandomCommands commands = new RandomCommands(seed);
            ModelBucket model = new ModelBucket(LIMITS);
            TestBucket bucket = new TestBucket(LIMITS);
            bucket.format = format;
            play(bucket, commands, model, 300);
            if (seed % 2 == 0) {
                bucket.spillAll(200);
            }
            BucketStatistics before = bucket.owner.statistics();
            assertThat(bucket.owner.format()).isEqualTo(format);

            assertThat(bucket.owner.upgrade()).isTrue();
            assertThat(bucket.owner.upgrade()).isFalse();
            bucket.owner = TestBucket.copy(bucket.owner, LIMITS);

            assertThat(bucket.owner.format()).isEqualTo(FormatVersion.OLDEST);
            assertThat(bucket.owner.replicaVersion()).isEqualTo(bucket.backup.replicaVersion());
            assertThat(bucket.owner.statistics().queues()).isEqualTo(before.queues());
            assertThat(bucket.owner.statistics().subscriptions()).isEqualTo(before.subscriptions());
            bucket.format = seed % 4 < 2 ? FormatVersion.OLDEST : FormatVersion.NEWEST;
            play(bucket, commands, model, 100); // compares the replicas after each batch
        }
    }

    @Test
    void anUpgradedReplicaDoesNotContinueTheLogOfTheEarlierFormat() {
        TestBucket bucket = new TestBucket();
        bucket.format = FormatVersion.OLDEST - 1;
        bucket.connect("c");
        bucket.backup.upgrade();

        Batch next = new Batch(bucket.sender, 2, bucket.nowMillis, List.of(new Command.Tick()));
        BatchOutcome.Applied applied = (BatchOutcome.Applied) bucket.owner.apply(next, bucket.applyContext());

        assertThat(bucket.backup.replicate(next, applied.step())).isFalse();
    }

    @Test
    void anEarlierFormatIsNeverWritten() {
        assertThatThrownBy(TestBucket.startingAt(FormatVersion.OLDEST - 1, 1, LIMITS)::serialize)
                .hasMessageContaining("must be upgraded first");
    }
}
