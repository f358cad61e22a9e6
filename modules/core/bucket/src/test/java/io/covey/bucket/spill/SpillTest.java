package io.covey.bucket.spill;

import static io.covey.bucket.SpilledQueues.CHUNK_BYTES;
import static io.covey.bucket.SpilledQueues.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.BucketStatistics;
import io.covey.bucket.SpilledQueues;
import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.MaintenanceCommand.LoadSpilled;
import io.covey.bucket.command.MaintenanceCommand.PinQueue;
import io.covey.bucket.command.MaintenanceCommand.PurgeQueue;
import io.covey.bucket.command.MaintenanceCommand.ReadQueue;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.DropReport;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Queues move to disk and back without a visible difference, in constant memory. */
class SpillTest {
    private static final int MEGABYTE = 1 << 20;

    private final TestBucket bucket = new TestBucket();
    private final SpilledQueues queues = new SpilledQueues(bucket);

    private long bytes() {
        return bucket.owner.statistics().bytes();
    }

    private LoadSpilled nextLoad() {
        return new LoadSpilled(bucket.disk.execute(bucket.owner.spilled().plan(TestBucket.BUDGET)));
    }

    @Test
    void aSpilledQueueTakesConstantMemory() {
        queues.offline("c");
        long empty = bytes();
        queues.publishAndSpill(10);
        long spilled = bytes();
        int snapshot = bucket.owner.serialize().size();
        for (int i = 0; i < 50; i++) {
            queues.publishAndSpill(40);
        }

        assertThat(bytes()).isEqualTo(spilled).isLessThan(empty + 1_000);
        assertThat(bucket.owner.serialize().size()).isLessThan(snapshot + 20);
        assertThat(bucket.describe("c").queue().messages()).isEqualTo(2_010);
        assertThat(queues.drain("c")).isEqualTo(names(0, 2_010));
        assertThat(bytes()).isEqualTo(empty);
    }

    @Test
    void aPayloadForManySessionsIsStoredOnce() {
        bucket.active = bucket.limits.withAudienceMin(Integer.MAX_VALUE); // each session gets its own entries
        for (int i = 0; i < 100; i++) {
            queues.offline("c" + i);
        }
        String payload = "x".repeat(MEGABYTE);
        bucket.spill = new Spill(0, 64 << 10);
        for (int i = 0; i < 10; i++) {
            assertThat(bucket.publishQuietly("t", i + payload).dropped()).isZero();
        }
        bucket.spill = null;

        assertThat(bucket.owner.spilled().messages()).isEqualTo(1_000);
        assertThat(bucket.disk.writtenBytes).isBetween(10L * MEGABYTE, 10L * MEGABYTE + 50_000);
        assertThat(bytes()).isLessThan(200_000);
        assertThat(queues.drain("c99").stream().map(text -> text.replace(payload, "")))
                .containsExactly("0123456789".split(""));
    }

    @Test
    void aConsumerThatKeepsUpNeverTouchesTheDisk() {
        long epoch = bucket.connect("c").epoch();
        bucket.subscribe("c", epoch, "t", QoS.AT_LEAST_ONCE);
        bucket.spill = new Spill(0, CHUNK_BYTES);
        queues.publish(20);

        assertThat(queues.drain("c", epoch)).isEqualTo(names(0, 20));
        assertThat(bucket.disk.writtenBytes).isZero();
    }

    @Test
    void aNewOwnerStartsANewRun() {
        queues.offline("c");
        queues.publishAndSpill(5);
        bucket.self++;
        queues.publishAndSpill(5);
        queues.publish(5);

        assertThat(bucket.owner.spilled().referenced().list()).hasSize(2);
        assertThat(queues.drain("c")).isEqualTo(names(0, 15));
    }

    @Test
    void aLoadNotifiesItsConsumerAndAppliesOnlyOnce() {
        queues.offline("c");
        queues.publishAndSpill(400);
        long epoch = bucket.connect("c").epoch();
        LoadSpilled load = nextLoad();

        assertThat(bucket.<Result.QueuesLoaded>run(load).consumers())
                .containsExactly(new Result.QueuesLoaded.Consumer(TestBucket.SHARD_A, "c", epoch));
        assertThat(bucket.<Result.QueuesLoaded>run(load).consumers()).isEmpty();
        assertThat(queues.drain("c", epoch)).isEqualTo(names(0, 400));
    }

    @Test
    void aLoadDoesNotOvertakeAHeadThatWasSpilledAgain() {
        queues.offline("c");
        queues.publishAndSpill(400);
        long epoch = bucket.connect("c").epoch();
        bucket.loadAll();
        bucket.run(new PinQueue("c"));
        LoadSpilled late = nextLoad();
        bucket.advanceSeconds(11);
        bucket.close("c", epoch, false, 0);
        bucket.spillAll(CHUNK_BYTES);
        bucket.run(late);

        assertThat(late.parts()).hasSize(1);
        assertThat(queues.drain("c")).isEqualTo(names(0, 400));
    }

    @Test
    void aStalledConsumerOfLargeMessagesCausesNoEndlessLoads() {
        queues.offline("c");
        for (int i = 0; i < 3; i++) {
            bucket.publishQuietly("t", "x".repeat(3 * MEGABYTE));
        }
        Spill spill = new Spill(2 * MEGABYTE, 64 << 10);
        SpillPlanner.Budget budget = new SpillPlanner.Budget(spill.keepBytes(), MEGABYTE, 0);
        bucket.spillAll(spill.chunkBytes());
        bucket.connect("c");
        long written = bucket.disk.writtenBytes;
        bucket.spill = spill;
        int loads = 0;
        for (int round = 0; round < 10; round++) {
            bucket.owner.spilled().review(budget);
            LoadSpilled load =
                    new LoadSpilled(bucket.disk.execute(bucket.owner.spilled().plan(budget)));
            loads += load.parts().size();
            bucket.runQuietly(load);
        }

        assertThat(loads).isEqualTo(1);
        assertThat(bucket.describe("c").queue().inFlight()).isEqualTo(1);
        assertThat(bucket.disk.writtenBytes).isEqualTo(written);
    }

    @Test
    void purgingAndDeletingReadNothing() {
        queues.offline("purged");
        queues.offline("replaced");
        queues.offline("deleted");
        queues.publishAndSpill(50);
        queues.publish(5);

        assertThat(bucket.answer(new PurgeQueue("purged", List.of()))).isEqualTo(new Result.MessagesDropped(55));
        bucket.open("replaced", true, 0);
        assertThat(bucket.owner.takeDrops()).extracting(DropReport::count).containsExactly(55L);
        bucket.run(new MaintenanceCommand.DeleteSessions(new SessionSelection("deleted", false, 0)));
        assertThat(bucket.owner.takeDrops()).extracting(DropReport::count).containsExactly(55L);

        assertThat(bucket.loadAll()).isZero();
        assertThat(bucket.disk.reads).isZero();
        assertThat(bucket.owner.spilled().referenced().isEmpty()).isTrue();
        assertThat(bucket.owner.statistics().queues()).isEqualTo(new BucketStatistics.QueueTotals(0, 0));
    }

    @Test
    void anOutdatedRetainedMessageBehindSpilledOnesIsSkipped() {
        Message outdated = bucket.message("t", "outdated", QoS.AT_LEAST_ONCE, true, Message.NEVER);
        Message other = bucket.message("u", "other topic", QoS.AT_LEAST_ONCE, true, Message.NEVER);
        queues.offline("c");
        long empty = bytes();
        for (boolean spillsAgain : new boolean[] {false, true}) {
            bucket.advanceSeconds(1);
            bucket.publish(bucket.message("t", "newer", QoS.AT_LEAST_ONCE, true, Message.NEVER));
            bucket.spillAll(CHUNK_BYTES);
            long epoch = bucket.connect("c").epoch();
            bucket.run(
                    new Command.EnqueueRetained("c", epoch, List.of(unlessOutdated(outdated), unlessOutdated(other))));
            if (spillsAgain) {
                bucket.spillAll(CHUNK_BYTES);
            }

            assertThat(queues.drain("c", epoch)).containsExactly("newer", "other topic");
            bucket.close("c", epoch);
            assertThat(bytes()).isEqualTo(empty);
        }
    }

    private static Command.EnqueueRetained.Item unlessOutdated(Message message) {
        return new Command.EnqueueRetained.Item(message, QoS.AT_LEAST_ONCE, true, new int[0], true);
    }

    @Test
    void anOperatorReadsAndRemovesMessagesAfterPinningTheQueue() {
        queues.offline("c");
        queues.publishAndSpill(1_500);
        ReadQueue read = new ReadQueue("c", true, 3);
        assertThat(bucket.answer(read)).isEqualTo(new Result.QueueOnDisk());
        bucket.run(new PinQueue("c"));
        bucket.loadAll();
        bucket.spillAll(CHUNK_BYTES);
        Result.QueueContents contents = bucket.run(read);
        assertThat(contents.messages()).isEqualTo(1_500);
        assertThat(TestBucket.texts(contents.first())).isEqualTo(names(0, 3));

        bucket.advanceSeconds(11);
        assertRemovedAfterASpill(contents);
        assertThat(queues.drain("c")).isEqualTo(names(3, 1_500));
    }

    @Test
    void aPinOutlastsTheLastRunAndKeepsABoundedHead() {
        queues.offline("c");
        queues.publishAndSpill(10);
        bucket.run(new PinQueue("c"));
        bucket.loadAll();
        bucket.tick();
        bucket.restart();
        queues.publishAndSpill(1_200);
        assertThat(bucket.owner.spilled().messages()).isEqualTo(210);
        assertThat(bucket.loadAll()).isZero();

        bucket.advanceSeconds(10);
        bucket.spillAll(CHUNK_BYTES);
        assertThat(bucket.owner.spilled().messages()).isEqualTo(1_210);
        assertThat(queues.drain("c")).isEqualTo(names(0, 1_210));
    }

    @Test
    void anOperatorRemovesSpilledMessagesOfAStalledConsumer() {
        long epoch = bucket.connect("c").epoch();
        bucket.subscribe("c", epoch, "t", QoS.AT_LEAST_ONCE);
        queues.publish(200);
        Result.QueueContents contents = bucket.run(new ReadQueue("c", true, 3));

        assertRemovedAfterASpill(contents);
        assertThat(queues.drain("c", epoch))
                .hasSize(197)
                .doesNotContainAnyElementsOf(TestBucket.texts(contents.first()));
    }

    private void assertRemovedAfterASpill(Result.QueueContents contents) {
        bucket.spillAll(CHUNK_BYTES);
        PurgeQueue remove = removalOf(contents);
        assertThat(bucket.answer(remove)).isEqualTo(new Result.QueueOnDisk());
        bucket.run(new PinQueue("c"));
        bucket.loadAll();
        assertThat(bucket.answer(remove)).isEqualTo(new Result.MessagesDropped(3));
    }

    private static PurgeQueue removalOf(Result.QueueContents contents) {
        return new PurgeQueue(
                "c",
                contents.first().stream()
                        .map(entry -> PurgeQueue.fingerprint(entry.message()))
                        .toList());
    }

    @Test
    void anOperatorDoesNotWaitForMessagesThatTheConsumerHasTaken() {
        long epoch = bucket.connect("c").epoch();
        bucket.subscribe("c", epoch, "t", QoS.AT_LEAST_ONCE);
        queues.publish(200);
        Result.QueueContents contents = bucket.run(new ReadQueue("c", true, 3));
        bucket.spill = new Spill(1_000, CHUNK_BYTES);
        bucket.acknowledge("c", epoch, 1, 2, 3);

        assertThat(bucket.owner.spilled().messages()).isPositive();
        assertThat(bucket.answer(removalOf(contents))).isEqualTo(new Result.MessagesDropped(0));
    }

    @Test
    void anUnreadableChunkBlocksItsQueueUntilItIsSkipped() {
        queues.offline("c");
        long empty = bytes();
        queues.publishAndSpill(100);
        bucket.disk.damaged = range -> range.from() <= 40 && 40 < range.to();
        long epoch = bucket.connect("c").epoch();
        QueueRead intact = bucket.owner.spilled().plan(TestBucket.BUDGET).get(0);
        assertThat(bucket.disk.skipUnreadable(intact)).isNull();
        List<String> before = queues.drain("c", epoch);
        assertThat(before).isEqualTo(names(0, before.size())).hasSizeBetween(30, 40);
        assertThat(bucket.describe("c").queue().messages()).isEqualTo(100 - before.size());

        bucket.owner.spilled().review(TestBucket.BUDGET);
        QueueRead blocked = bucket.owner.spilled().plan(TestBucket.BUDGET).get(0);
        QueuePart skipped = Objects.requireNonNull(bucket.disk.skipUnreadable(blocked));
        bucket.run(new LoadSpilled(List.of(skipped)));

        assertThat(skipped.messages()).isBetween(1L, 10L);
        assertThat(bucket.owner.takeDrops())
                .containsExactly(new DropReport("c", DropReport.Cause.UNREADABLE, 0, "", skipped.messages()));
        assertThat(queues.drain("c", epoch)).isEqualTo(names(before.size() + (int) skipped.messages(), 100));
        assertThat(bucket.owner.statistics().queues()).isEqualTo(new BucketStatistics.QueueTotals(0, 0));
        assertThat(bytes()).isEqualTo(empty);
    }

    @Test
    void aBatchCountsAsConfirmedOnceItsSenderSendsTheNext() {
        bucket.tick();
        long first = bucket.owner.version().number();
        bucket.sender = TestBucket.SHARD_B;
        bucket.tick();
        assertThat(bucket.backup.confirmedNumber()).isLessThan(first);

        bucket.sender = TestBucket.SHARD_A;
        bucket.tick();
        assertThat(bucket.backup.confirmedNumber()).isEqualTo(first);
    }
}
