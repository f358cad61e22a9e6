package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.MemoryShare;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What a node knows of its buckets without asking them. */
class BucketLoadTest {
    private static final ShardAddress SHARD = new ShardAddress(1, 0);

    private final Map<DropReason, Integer> dropped = new EnumMap<>(DropReason.class);
    private final AtomicLong expired = new AtomicLong();
    private final BucketMemoryTracker load = new BucketMemoryTracker(
            3,
            40_000,
            (reason, count) -> dropped.merge(reason, count, Integer::sum),
            expired::addAndGet,
            new BucketMemoryTracker.EvictionPolicy(true, losses -> {}, 20_000, 600));
    private final Bucket bucket = new Bucket(new BucketLimits(2, 1 << 20, 1 << 20, 2));
    private long sequence;

    private long nowMillis = 1_000;

    private Result run(Command command) {
        Batch batch = new Batch(SHARD, ++sequence, nowMillis, List.of(command));
        ApplyContext standing =
                new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, nowMillis, MemoryPressure.ALL);
        BatchOutcome.Applied applied = (BatchOutcome.Applied) bucket.apply(batch, standing);
        return applied.result().results().get(0);
    }

    private static Message message(int bytes) {
        return new Message("a", new byte[bytes], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
    }

    private long queueOf(String clientId) {
        Result.SessionOpened opened = (Result.SessionOpened)
                run(new Command.OpenSession(clientId, SHARD, false, 60, 1, null, Command.OpenSession.IMMEDIATE));
        Subscription all = new Subscription("a", QoS.AT_LEAST_ONCE, false, false, 0, 0);
        run(new Command.Subscribe(clientId, opened.epoch(), List.of(all)));
        return opened.epoch();
    }

    @Test
    void roomEndsForMessagesFirstAndThenForSessions() {
        BucketMemoryTracker load = new BucketMemoryTracker(3, 40_000, (reason, count) -> {}); // without eviction
        queueOf("c");
        assertThat(load.pressure()).isEqualTo(MemoryPressure.ALL);
        run(new Command.Append(message(15_000), "p", null));

        load.applied(0, bucket);
        assertThat(load.pressure()).isEqualTo(MemoryPressure.ALL);
        load.replicated(1, bucket);
        load.replicated(1, bucket);
        assertThat(load.bytes()).isEqualTo(2 * bucket.statistics().bytes());
        assertThat(load.pressure()).isEqualTo(MemoryPressure.ALL);
        run(new Command.Append(message(10_000), "p", null));
        load.applied(0, bucket);
        assertThat(load.pressure()).isEqualTo(MemoryPressure.SESSIONS);
        load.applied(2, bucket);
        assertThat(load.pressure()).isEqualTo(MemoryPressure.NOTHING);

        load.removed(2);
        load.removed(2);
        load.removed(1);
        assertThat(load.pressure()).isEqualTo(MemoryPressure.ALL);
        assertThat(load.bytes()).isEqualTo(bucket.statistics().bytes());
    }

    @Test
    void messagesThatAnOperatorPurgesAreCounted() {
        run(new Command.CloseSession("c", queueOf("c"), -1, false, -1));
        run(new Command.Append(message(10), "p", null));
        run(new Command.Append(message(10), "p", null));
        load.applied(0, bucket);

        run(new MaintenanceCommand.PurgeQueue("c", List.of()));
        load.applied(0, bucket);
        load.applied(0, bucket);

        assertThat(dropped).isEqualTo(Map.of(DropReason.DELETED, 2));
    }

    @Test
    void messagesMayExceedTheLimitOnlyWhileAnEvictionCatchesUp() {
        AtomicBoolean exhausted = new AtomicBoolean();
        load.followQueues(() -> false, exhausted::get);
        queueOf("c");
        run(new Command.Append(message(19_500), "p", null));
        load.applied(0, bucket);
        load.replicated(1, bucket);
        assertThat(load.bytes()).isBetween(40_000L, 44_999L);

        assertThat(load.pressure()).isEqualTo(MemoryPressure.ALL);
        exhausted.set(true);
        assertThat(load.pressure()).isEqualTo(MemoryPressure.SESSIONS);
        exhausted.set(false);
        load.replicated(2, bucket);
        assertThat(load.pressure()).isEqualTo(MemoryPressure.NOTHING);
    }

    @Test
    void sessionsBeyondTheLimitsOfTodayAreNoticed() {
        Result.SessionOpened opened = (Result.SessionOpened)
                run(new Command.OpenSession("c", SHARD, false, 3_600, 1, null, Command.OpenSession.IMMEDIATE));
        run(new Command.CloseSession("c", opened.epoch(), -1, false, -1));

        load.applied(0, bucket);

        assertThat(load.exceedsLimits(0)).isTrue();
        load.replicated(0, bucket);
        assertThat(load.exceedsLimits(0)).isFalse();
    }

    @Test
    void queueLimitsApplyOnlyWhileTheyAreKnownAndAreCheckedWhenTheyChange() {
        BucketLimits one = new BucketLimits(1, 1 << 20, 1 << 20, 2);
        AtomicBoolean known = new AtomicBoolean();
        load.setLimits(one, true);
        load.dropOnlyIf(known::get);
        Result.SessionOpened opened = (Result.SessionOpened)
                run(new Command.OpenSession("c", SHARD, false, 60, 1, null, Command.OpenSession.IMMEDIATE));
        Subscription all = new Subscription("a", QoS.AT_LEAST_ONCE, false, false, 0, 0);
        run(new Command.Subscribe("c", opened.epoch(), List.of(all)));
        run(new Command.CloseSession("c", opened.epoch(), -1, false, -1));
        run(new Command.Append(message(9_500), "p", null));
        run(new Command.Append(message(9_500), "p", null));

        load.applied(0, bucket);
        assertThat(load.limits()).isEqualTo(one.withoutDrops());
        assertThat(load.exceedsLimits(0)).isFalse();
        assertThat(load.mayEvict()).isFalse();

        known.set(true);
        load.applied(0, bucket);
        assertThat(load.limits()).isEqualTo(one);
        assertThat(load.exceedsLimits(0)).isTrue();
        assertThat(load.mayEvict()).isTrue();

        load.setLimits(BucketLimits.DEFAULT, false);
        load.applied(0, bucket);
        assertThat(load.exceedsLimits(0)).isFalse();
        assertThat(load.mayEvict()).isFalse();
    }

    @Test
    void sessionsThatExpireAreTold() {
        Result.SessionOpened opened = (Result.SessionOpened)
                run(new Command.OpenSession("c", SHARD, false, 60, 1, null, Command.OpenSession.IMMEDIATE));
        run(new Command.CloseSession("c", opened.epoch(), -1, false, -1));
        load.applied(0, bucket);
        nowMillis += 61_000;
        run(new Command.Tick());

        load.applied(0, bucket);
        load.applied(0, bucket);

        assertThat(expired).hasValue(1);
    }

    @Test
    void onlyOwnedBucketsAreSummedUp() {
        queueOf("c");
        load.applied(0, bucket);
        load.replicated(1, bucket);
        assertThat(load.owned()).isEqualTo(bucket.statistics());
        assertThat(load.owned().subscriptions().plain()).isEqualTo(1);

        load.applied(1, bucket);
        assertThat(load.owned()).isEqualTo(bucket.statistics().plus(bucket.statistics()));
        load.replicated(0, bucket);
        load.removed(1);
        assertThat(load.owned()).isEqualTo(BucketStatistics.NONE);
    }

    @Test
    void theOldestQueuedMessageOfOwnedBucketsIsKnown() {
        load.applied(0, bucket);
        assertThat(load.oldestQueuedAtMillis()).isEqualTo(-1);
        queueOf("c");
        queueOf("d");
        run(new Command.Append(publishedAt(700), "p", null));
        run(new Command.Append(publishedAt(800), "p", null));
        load.replicated(1, bucket);
        assertThat(load.oldestQueuedAtMillis()).as("a backup does not count").isEqualTo(-1);

        load.applied(0, bucket);
        assertThat(load.oldestQueuedAtMillis()).isEqualTo(700);
        load.applied(2, new Bucket(new BucketLimits(2, 1 << 20, 1 << 20, 2)));
        assertThat(load.oldestQueuedAtMillis()).as("an empty bucket has none").isEqualTo(700);
        load.removed(0);
        assertThat(load.oldestQueuedAtMillis()).isEqualTo(-1);
    }

    private static Message publishedAt(long millis) {
        return new Message("a", new byte[1], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, millis, Message.NEVER);
    }

    @Test
    void whatAnOwnedBucketDropsIsToldOnce() {
        queueOf("c");
        load.applied(0, bucket);
        for (int i = 0; i < 5; i++) {
            run(new Command.Append(message(1), "p", null));
        }
        load.applied(0, bucket);
        load.applied(0, bucket);
        assertThat(dropped).containsExactly(Map.entry(DropReason.QUEUE_FULL, 3));

        run(new Command.Append(message(1), "p", null));
        load.replicated(0, bucket); // which another node has told
        load.applied(0, bucket);
        load.removed(0);
        load.applied(0, bucket); // what came with the bucket is not new
        assertThat(dropped).containsExactly(Map.entry(DropReason.QUEUE_FULL, 3));
    }

    @Test
    void sessionsThatFillTheLimitAreRejectedBeforeMessages() {
        BucketMemoryTracker load = new BucketMemoryTracker(3, 40_000, (reason, count) -> {});
        load.setLimits(BucketLimits.DEFAULT, false);
        queueOf("c");
        for (int i = 0; load.bytes() < 40_000; i++) {
            assertThat(load.limits(0)).isEqualTo(BucketLimits.DEFAULT);
            run(new Command.OpenSession("s" + i, SHARD, false, 60, 1, null, Command.OpenSession.IMMEDIATE));
            load.applied(0, bucket);
        }
        assertThat(load.limits(1)).isEqualTo(BucketLimits.DEFAULT.withExhaustedShares(MemoryShare.SESSIONS.bit()));
        assertThat(load.pressure()).isEqualTo(MemoryPressure.ALL);

        load.replicated(1, bucket);
        assertThat(load.pressure()).isEqualTo(MemoryPressure.NOTHING);
        assertThat(load.mayLoad()).as("consumers continue").isTrue();
    }
}
