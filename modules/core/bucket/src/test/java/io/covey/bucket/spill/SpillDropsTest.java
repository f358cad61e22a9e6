package io.covey.bucket.spill;

import static io.covey.bucket.SpilledQueues.CHUNK_BYTES;
import static io.covey.bucket.SpilledQueues.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.SpilledQueues;
import io.covey.bucket.TestBucket;
import io.covey.bucket.TestMember;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Limits, expiry and eviction drop the same messages on disk as in memory. */
class SpillDropsTest {
    private static final QueueName QUEUE = new QueueName("c", false);

    private TestBucket bucket = new TestBucket();
    private SpilledQueues queues = new SpilledQueues(bucket);

    private void limit(int messages, long bytes, QueueOverflow overflow) {
        bucket = new TestBucket(new BucketLimits(messages, bytes, 1 << 30, 3).withQueueOverflow(overflow));
        queues = new SpilledQueues(bucket);
    }

    private Result.QueueStatistics statistics() {
        return bucket.describe("c").queue();
    }

    @Test
    void dropNewestCountsTheMessagesOnDisk() {
        limit(20, 1 << 30, QueueOverflow.DROP_NEWEST);
        queues.offline("c");
        queues.publishAndSpill(15);
        queues.publish(10);

        assertThat(statistics().droppedByLimit()).isEqualTo(5);
        assertThat(queues.drain("c")).isEqualTo(names(0, 20));
    }

    @Test
    void refuseCountsTheMessagesOnDisk() {
        limit(20, 1 << 30, QueueOverflow.REFUSE);
        queues.offline("c");
        queues.publishAndSpill(20);

        assertThat(queues.publishUntil(Message.NEVER).refused()).isEqualTo(QuotaReason.QUEUE);
        assertThat(queues.drain("c")).isEqualTo(names(0, 20));
    }

    @Test
    void dropOldestDropsFromDiskAndThenFromMemory() {
        limit(20, 1 << 30, QueueOverflow.DROP_OLDEST);
        queues.offline("c");
        queues.publishAndSpill(20);
        queues.publish(7);
        bucket.loadAll();
        assertThat(statistics().messages()).isEqualTo(20);
        assertThat(bucket.owner.spilled().messages()).isEqualTo(13);

        queues.publish(30);
        bucket.loadAll();
        assertThat(statistics().droppedByLimit()).isEqualTo(37);
        assertThat(bucket.owner.statistics().losses().byQueueLimit()).isEqualTo(37);
        assertThat(queues.drain("c")).isEqualTo(names(37, 57));
    }

    @Test
    void dropOldestByBytesKeepsWhatAQueueInMemoryKeeps() {
        limit(1_000, 5_000, QueueOverflow.DROP_OLDEST);
        queues.offline("c");
        queues.publish(120);
        List<String> inMemory = queues.drain("c");

        limit(1_000, 5_000, QueueOverflow.DROP_OLDEST);
        queues.offline("c");
        for (int i = 0; i < 12; i++) {
            queues.publishAndSpill(10);
        }

        assertThat(queues.drain("c")).isEqualTo(inMemory).hasSizeBetween(10, 100);
    }

    @Test
    void dropOldestAppliesToASharedSubscription() {
        limit(10, 1 << 30, QueueOverflow.DROP_OLDEST);
        bucket.beforeLoans();
        String filter = "$share/g/t";
        bucket.run(new SharedCommand.Join(filter, "m", 1, 1, TestBucket.SHARD_A, false, QoS.AT_LEAST_ONCE, 1, -1));
        bucket.spill = new Spill(0, CHUNK_BYTES);
        for (String name : names(0, 25)) {
            bucket.run(new Command.Append(bucket.message("t", name, QoS.AT_LEAST_ONCE), "p", null, List.of(filter)));
        }
        bucket.loadAll();
        assertThat(bucket.owner.statistics().losses().byQueueLimit()).isEqualTo(14);

        bucket.run(new SharedCommand.SettleOffers(filter, "m", 1, new long[] {1}, new long[0]));
        bucket.loadAll();
        assertThat(bucket.outbox)
                .extracting(entry -> TestBucket.text(((OutboxEffect.OfferToConnection) entry.effect()).message()))
                .containsExactly("m0", "m15");
    }

    @Test
    void dropOldestAppliesToAGroupThatLends() {
        limit(10, 1 << 30, QueueOverflow.DROP_OLDEST);
        String filter = "$share/g/t";
        TestMember member = TestMember.join(bucket, filter, "m", 1);
        bucket.spill = new Spill(0, CHUNK_BYTES);
        for (String name : names(0, 25)) {
            bucket.run(new Command.Append(bucket.message("t", name, QoS.AT_LEAST_ONCE), "p", null, List.of(filter)));
        }
        bucket.loadAll();
        assertThat(bucket.owner.statistics().losses().byQueueLimit()).isEqualTo(14);
        assertThat(member.fetch()).containsExactly("m0");

        member.complete();
        bucket.loadAll();
        assertThat(member.fetch()).containsExactly("m15");
    }

    @Test
    void expiredMessagesLeaveTheFrontWithoutARewrite() {
        queues.offline("c");
        for (int i = 0; i < 30; i++) {
            queues.publishUntil(bucket.nowMillis + 1_000L * (i + 1));
        }
        bucket.spillAll(CHUNK_BYTES);
        long written = bucket.disk.writtenBytes;
        assertThat(bucket.loadAll()).isZero();

        bucket.advanceSeconds(10);
        bucket.tick();
        assertThat(bucket.loadAll()).isEqualTo(1);

        assertThat(statistics().droppedByExpiry()).isEqualTo(10);
        assertThat(bucket.owner.spilled().messages()).isEqualTo(20);
        assertThat(bucket.disk.writtenBytes).isEqualTo(written);
        bucket.advanceSeconds(5);
        assertThat(queues.drain("c")).isEqualTo(names(15, 30)); // [MQTT-3.3.2-5]
    }

    @Test
    void aMessageThatExpiresDuringItsLoadIsNotDelivered() {
        queues.offline("c");
        queues.publishUntil(bucket.nowMillis + 1_000);
        queues.publishAndSpill(1);
        long epoch = bucket.connect("c").epoch();
        List<QueuePart> parts = bucket.disk.execute(bucket.owner.spilled().plan(TestBucket.BUDGET));
        bucket.advanceSeconds(1);
        bucket.run(new MaintenanceCommand.LoadSpilled(parts));

        assertThat(queues.drain("c", epoch)).containsExactly("m1"); // [MQTT-3.3.2-5]
    }

    @Test
    void aRunIsRewrittenWithoutExpiredMessagesBehindLastingOnes() {
        queues.offline("c");
        for (int i = 0; i < 40; i++) {
            String text = "m" + i + " ".repeat(100);
            bucket.publish(bucket.message(
                    "t", text, QoS.AT_LEAST_ONCE, false, i % 4 == 0 ? Message.NEVER : bucket.nowMillis + 5_000));
        }
        bucket.spillAll(CHUNK_BYTES);
        long before = bucket.owner.spilled().diskBytes();
        ChunkRanges old = bucket.owner.spilled().referenced();

        bucket.advanceSeconds(5);
        bucket.tick();
        assertThat(bucket.loadAll()).isEqualTo(1);

        assertThat(statistics().droppedByExpiry()).isEqualTo(30);
        assertThat(bucket.owner.spilled().diskBytes()).isLessThan(before / 3);
        assertThat(bucket.owner.spilled().referenced().intersects(old)).isFalse();
        assertThat(queues.drain("c").stream().map(String::strip))
                .isEqualTo(IntStream.range(0, 10).mapToObj(i -> "m" + 4 * i).toList());
    }

    @Test
    void theAgeLimitOfABridgeAppliesOnDisk() {
        queues.offline("c", new QueueLimits(0, 0, 60));
        queues.publishAndSpill(10);
        bucket.advanceSeconds(30);
        queues.publishAndSpill(10);
        bucket.advanceSeconds(30);
        bucket.tick();
        bucket.loadAll();

        assertThat(bucket.owner.takeDrops())
                .containsExactly(new DropReport("c", DropReport.Cause.QUEUE_EXPIRED, 60, "t", 10));
        assertThat(queues.drain("c")).isEqualTo(names(10, 20));
    }

    @Test
    void evictionDropsTheOldestAndReadsOnlyTheRunThatItSplits() {
        queues.offline("c");
        queues.publishAndSpill(10);
        long firstRun = statistics().bytes();
        bucket.self++;
        queues.publishAndSpill(10);

        assertThat(evict(firstRun)).isEqualTo(10);
        assertThat(bucket.disk.reads).isZero();
        assertThat(evict(statistics().bytes() / 2)).isEqualTo(5);
        assertThat(bucket.owner.takeEvictionCounts().messages()).isEqualTo(15);
        assertThat(queues.drain("c")).isEqualTo(names(15, 20));
    }

    /** Plans on the backup, whose disk may be the full one. */
    private long evict(long bytes) {
        List<QueueRead> reads = bucket.backup.spilled().planEviction(QUEUE, bytes, 77);
        bucket.run(new MaintenanceCommand.LoadSpilled(bucket.disk.execute(reads)));
        List<DropReport> drops = bucket.owner.takeDrops();
        assertThat(drops).extracting(DropReport::cause).containsExactly(DropReport.Cause.EVICTED_FOR_DISK);
        return drops.get(0).count();
    }
}
