package io.covey.bucket.spill;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.RandomCommands;
import io.covey.bucket.RandomGroupCommands;
import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.DeliveryBudget;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random commands for groups that lend, spread and spill. {@code -Dcovey.group.seeds=N} runs more seeds. */
@NullMarked
@Tag("slow")
class GroupSnapshotModelTest {
    private static final int STEPS = 500;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("covey.group.seeds", 9));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRestoredReplicaContinuesIdenticallyAndTheAccountsReturnToZero(int seed) {
        RandomCommands commands = new RandomCommands(seed);
        run(seed, commands, new RandomGroupCommands(commands));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRestoredReplicaOfDeclaredGroupsContinuesIdentically(int seed) {
        RandomCommands commands = new RandomCommands(seed);
        run(seed, commands, new RandomGroupCommands(commands).withDeclarations());
    }

    private static void run(int seed, RandomCommands commands, RandomGroupCommands groups) {
        TestBucket bucket = new TestBucket(
                seed % 3 > 0
                        ? BucketLimits.DEFAULT
                        : BucketLimits.DEFAULT.withQueues(12, 1 << 30, QueueOverflow.of(seed / 3 % 3)));
        bucket.sender = TestBucket.SHARD_B;
        RandomSpills spills = new RandomSpills(commands.random, bucket);
        for (int i = 1; i <= STEPS; i++) {
            if (seed % 2 == 0) {
                spills.disturb();
            }
            bucket.nowMillis += commands.random.nextInt(200);
            bucket.delivery = new DeliveryBudget(1 << 20, commands.random.nextInt(8) == 0 ? 1 << 20 : 0);
            bucket.backup = TestBucket.copy(bucket.owner, bucket.limits);
            assertThat(accounts(bucket.backup)).as("step %d", i).isEqualTo(accounts(bucket.owner));
            apply(i % 100 == 0 ? List.of(commands.nodeGone()) : groups.next(bucket.nowMillis), groups, bucket);
        }

        bucket.spill = null;
        apply(groups.leaveAll(), groups, bucket);

        for (int i = 0; i < 10; i++) {
            bucket.advanceSeconds(86_400);
            bucket.loadAll();
            apply(groups.executeOutbox(), groups, bucket);
        }

        bucket.batch(new MaintenanceCommand.DeleteSessions(new SessionSelection("$sink/*", true, 0)));
        for (String source : List.of("q", "o:0", "o:0!")) { // of replayed, stored and rejected dead letters
            bucket.batch(new Command.AdvanceWatermark(source, 0, Long.MAX_VALUE));
        }
        bucket.advanceSeconds(86_400);
        bucket.batch(new Command.Tick());
        assertThat(accounts(bucket.owner)).containsOnly(0L);
    }

    private static void apply(List<Command> batch, RandomGroupCommands groups, TestBucket bucket) {
        groups.learn(bucket.batch(batch.toArray(Command[]::new)));
    }

    private static List<Long> accounts(Bucket bucket) {
        return List.of(
                bucket.statistics().bytes(),
                bucket.statistics().queues().messages(),
                bucket.statistics().queues().bytes(),
                bucket.deliveryBytes(),
                bucket.inFlightBytes(),
                bucket.spilled().messages(),
                bucket.spilled().diskBytes(),
                bucket.spilled().spillableBytes());
    }
}
