package io.covey.bucket.broadcast;

import static io.covey.bucket.SpilledQueues.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.SpilledQueues;
import io.covey.bucket.TestBucket;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.spill.SpillPlanner;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a broadcast costs, and how it leaves a log other than by delivery. */
class BroadcastLogTest {
    private static final int FLEET = 40;

    private final TestBucket bucket = new TestBucket();
    private final SpilledQueues queues = new SpilledQueues(bucket);
    private final TestFleet devices = new TestFleet(bucket);

    private void fleet(int size) {
        IntStream.range(0, size).forEach(i -> queues.offline("d" + i));
    }

    private long bytes() {
        return bucket.owner.statistics().bytes();
    }

    private long queued() {
        return bucket.owner.statistics().queues().messages();
    }

    @ParameterizedTest
    @ValueSource(ints = {BucketLimits.AUDIENCE_MIN, 3_000})
    void memoryAndDiskDoNotDependOnTheNumberOfReceivers(int size) {
        fleet(size);
        long empty = bytes();

        assertThat(queues.publishUntil(Message.NEVER)).isEqualTo(new Result.Appended(List.of(), size, 0, null, size));
        queues.publish(99);

        assertThat(queued()).isEqualTo(100L * size);
        assertThat(bytes() - empty).isLessThan(25_000);
        bucket.spillAll(1_000);
        assertThat(bytes() - empty).isLessThan(1_000);
        assertThat(bucket.disk.writtenBytes).isLessThan(2_500);
        assertThat(queues.drain("d7")).isEqualTo(names(0, 100));
    }

    @Test
    void aReturningFleetReadsTheDiskOnce() {
        fleet(FLEET);
        queues.publishAndSpill(20);
        queues.drain("d0");
        int reads = bucket.disk.reads;

        IntStream.range(1, FLEET).forEach(i -> assertThat(queues.drain("d" + i)).isEqualTo(names(0, 20)));

        assertThat(bucket.disk.reads).isEqualTo(reads);
        assertThat(bucket.owner.spilled().messages()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void broadcastsExpireBehindOneThatStaysAndEachSessionReportsThem(boolean onDisk) { // [MQTT-3.3.2-5]
        fleet(FLEET);
        queues.publish(1);
        IntStream.range(0, 10).forEach(i -> queues.publishUntil(bucket.nowMillis + 5_000));
        if (onDisk) {
            bucket.spillAll(100);
        }
        bucket.tick();
        assertThat(bucket.owner.tickDueMillis()).isEqualTo(onDisk ? Message.NEVER : bucket.nowMillis + 5_000);

        bucket.advanceSeconds(5);
        bucket.batch(new Command.ReadNodes());
        bucket.loadAll();
        bucket.tick();

        assertThat(bucket.owner.takeDrops())
                .hasSize(FLEET)
                .contains(new DropReport("d3", DropReport.Cause.MESSAGE_EXPIRED, 5, "t", 10));
        assertThat(queued()).isEqualTo(FLEET);
        assertThat(bucket.owner.statistics().losses().byExpiry()).isEqualTo(10 * FLEET);
        assertThat(queues.drain("d3")).containsExactly("m0");
    }

    @Test
    void largeBroadcastsDoNotAccumulateInMemoryAsTheyAreRead() {
        fleet(FLEET);
        IntStream.range(0, 5).forEach(i -> bucket.publishQuietly("t", "x".repeat(300_000)));
        bucket.spillAll(100);

        assertThat(queues.drain("d0")).hasSize(5);

        assertThat(bytes()).isLessThan(400_000);
    }

    @Test
    void aStalledSessionKeepsOnlyItsOwnMessages() {
        fleet(FLEET);
        queues.publish(200);
        long epoch = bucket.connect("d0").epoch();
        bucket.batch(new Command.Unsubscribe("d0", epoch, List.of("t")));
        long before = bytes();
        queues.publish(1_000);

        IntStream.range(1, FLEET)
                .forEach(i -> bucket.runQuietly(new MaintenanceCommand.PurgeQueue("d" + i, List.of())));
        bucket.tick();

        assertThat(bytes()).isLessThan(before);
        assertThat(queues.drain("d0", epoch)).isEqualTo(names(0, 200));
    }

    @Test
    void evictionFromMemoryTakesTheOldestBroadcastsButSparesConnectedSessions() {
        fleet(FLEET);
        queues.publish(400);
        long epoch = bucket.connect("d0").epoch();
        long before = bytes();

        bucket.batch(new MaintenanceCommand.EvictMessages(20_000));

        int lost = (int) bucket.describe("d9").queue().droppedByLimit();
        assertThat(lost).isBetween(139, 399);
        assertThat(before - bytes()).isGreaterThanOrEqualTo(20_000);
        assertThat(bucket.owner.takeEvictionCounts().messages()).isEqualTo((FLEET - 1L) * lost);
        assertThat(queues.drain("d9")).isEqualTo(names(lost, 400));
        assertThat(queues.drain("d0", epoch)).isEqualTo(names(0, 400));
    }

    @Test
    void evictionFromDiskTakesTheOldestBroadcasts() {
        fleet(FLEET);
        queues.publishAndSpill(10);
        bucket.self++;
        queues.publishAndSpill(10);
        SpillPlanner.Summary log = bucket.backup.spilled().summaries(0).get(0);
        assertThat(log.queue().name()).isEqualTo("t");

        Command eviction = new MaintenanceCommand.LoadSpilled(bucket.disk.execute(
                bucket.backup.spilled().planEviction(log.queue(), log.queueBytes() * 58 / 100, 77)));
        bucket.batch(eviction, eviction);
        bucket.tick();

        assertThat(bucket.owner.takeDrops())
                .hasSize(FLEET)
                .contains(new DropReport("d3", DropReport.Cause.EVICTED_FOR_DISK, 77, "t", 12));
        assertThat(bucket.owner.takeEvictionCounts().messages()).isEqualTo(12 * FLEET);
        assertThat(queues.drain("d3")).isEqualTo(names(12, 20));
    }

    @Test
    void aLogIsEvictedLastOnceAllItsReceiversHaveReturned() {
        fleet(FLEET);
        queues.publishAndSpill(10);
        assertThat(bucket.owner.spilled().summaries(0).get(0).offlineSinceMillis())
                .isEqualTo(bucket.nowMillis);

        IntStream.range(0, FLEET).forEach(i -> bucket.connect("d" + i));

        assertThat(bucket.owner.spilled().summaries(0).get(0).offlineSinceMillis())
                .isEqualTo(SpillPlanner.Summary.CONNECTED);
    }

    @Test
    void aConnectedSessionResumesAfterItsWaitingBroadcastsHaveSpilled() { // [bounded waits]
        devices.prepare("d", FLEET, "t");
        devices.prepare("other", 1, "other");
        devices.publishTracked("t", 5, Message.NEVER);
        devices.publishTracked("other", 1_500, 0);
        bucket.advanceSeconds(3);
        Result.SessionOpened opened = bucket.connect("d0");
        assertThat(opened.entries()).as("while the receipts lag").isEmpty();
        bucket.spillAll(1_000);
        while (!bucket.outbox.isEmpty()) {
            bucket.runQuietly(
                    new Command.FinishOutbox(new long[] {bucket.outbox.remove(0).number()}));
        }

        bucket.batch(new Command.Reconcile(List.of(new Command.Reconcile.ConnectionProgress("d0", opened.epoch(), 1))));
        bucket.loadAll();

        assertThat(bucket.fetch("d0", opened.epoch(), 0).entries()).hasSize(5);
    }

    @Test
    void anOverlappingFilterWithTheSameOptionsKeepsASessionInItsAudience() { // [MQTT-3.3.4-2]
        IntStream.range(0, FLEET)
                .forEach(site -> devices.prepare(site + "-", 1, "site/" + site + "/#", "site/+/alarm"));
        for (int round = 0; round < 12; round++) {
            assertThat(bucket.publish("site/3/alarm", "m" + round).logged()).isEqualTo(FLEET);
        }

        assertThat(queues.drain("3-0")).isEqualTo(names(0, 12));
    }

    @Test
    void sessionsWithUniqueOptionsDoNotKeepAnotherFilterFromGettingALog() {
        devices.prepare("d", FLEET, "former");
        for (int id = 1; id <= 100; id++) {
            devices.prepare("u" + id, List.of(new Subscription("unique", QoS.AT_LEAST_ONCE, false, false, 0, id)));
        }
        for (int i = 0; i < FLEET / 2; i++) {
            long epoch = bucket.connect("d" + i).epoch();
            bucket.batch(new Command.Unsubscribe("d" + i, epoch, List.of("former")));
            bucket.subscribe("d" + i, epoch, "t", QoS.AT_LEAST_ONCE);
            bucket.close("d" + i, epoch);
        }

        assertThat(bucket.publish("t", "m").logged()).isEqualTo(FLEET / 2);
    }

    @Test
    void aSweepReportsManyTrackedBroadcastsInSlices() {
        devices.prepare("d", 150, "t");
        devices.publishTracked("t", 1_000, bucket.nowMillis + 1_000);
        bucket.advanceSeconds(100);

        bucket.tick();
        assertThat(bucket.owner.takeDrops()).hasSize(100);
        bucket.tick();
        assertThat(bucket.owner.takeDrops()).hasSize(50);
    }

    @Test
    void anOverfullQueueDropsItsOldestBroadcastsBeforeItDispatchesAny() {
        bucket.active = bucket.limits.withQueues(10, 1 << 30, QueueOverflow.DROP_OLDEST);
        fleet(FLEET);
        queues.publishAndSpill(10);
        bucket.self++;
        queues.publishAndSpill(3); // the queues exceed their limit until the oldest messages are read
        List<QueueRead> forAnother =
                bucket.owner.spilled().plan(TestBucket.BUDGET).subList(0, 1);
        bucket.batch(new MaintenanceCommand.LoadSpilled(bucket.disk.execute(forAnother)));

        assertThat(queues.drain("d7")).isEqualTo(names(3, 13));
    }

    @Test
    void aSalvageSkipsOnlyTheUnreadableBroadcasts() {
        fleet(FLEET);
        queues.publish(10);
        bucket.spillAll(1);
        bucket.disk.damaged = range -> range.from() == 4;
        long epoch = bucket.connect("d0").epoch();
        assertThat(queues.drain("d0", epoch)).isEqualTo(names(0, 4));

        QueueRead read = bucket.owner.spilled().plan(TestBucket.BUDGET).get(0);
        bucket.batch(
                new MaintenanceCommand.LoadSpilled(List.of(Objects.requireNonNull(bucket.disk.skipUnreadable(read)))));

        assertThat(bucket.owner.takeDrops())
                .containsExactly(new DropReport("d0", DropReport.Cause.UNREADABLE, 0, "", 1));
        assertThat(queues.drain("d0", epoch)).isEqualTo(names(5, 10));
    }

    @ParameterizedTest
    @EnumSource(names = {"DROP_NEWEST", "DROP_OLDEST"})
    void aLoweredLimitShortensEachQueue(QueueOverflow overflow) {
        fleet(FLEET);
        queues.publish(10);

        bucket.active = bucket.limits.withQueues(4, 1 << 20, overflow);
        bucket.batch(new MaintenanceCommand.EnforceLimits(TestBucket.NEVER_EXPIRES));

        assertThat(queued()).isEqualTo(4 * FLEET);
        assertThat(queues.drain("d3")).isEqualTo(overflow == QueueOverflow.DROP_NEWEST ? names(0, 4) : names(6, 10));
    }

    @Test
    void aTenantPaysForEachOfItsReceiversAndIsTrimmedAlone() { // [tenant isolation]
        Namespace acme = Namespace.of("acme");
        List<Subscription> subscriptions = List.of(TestBucket.subscription(acme.topic("t"), QoS.AT_LEAST_ONCE));
        Stream.concat(IntStream.range(0, FLEET).mapToObj(i -> acme.id("d" + i)), Stream.of("backend"))
                .forEach(clientId -> bucket.runQuietly(
                        new Command.PrepareSession(clientId, 1_000, Command.OpenSession.ANONYMOUS, subscriptions)));
        names(0, 10).forEach(text -> bucket.publish(acme.topic("t"), text));
        bucket.spillAll(100);
        long used = bucket.<Result.TenantUsages>run(new MaintenanceCommand.ReadTenants(0))
                .tenants()
                .get(0)
                .queuedBytes();
        assertThat(used).isEqualTo(FLEET * bucket.describe("backend").queue().bytes());

        for (int round = 0; round < 2; round++) {
            bucket.batch(new MaintenanceCommand.TrimTenant("acme", used / 2, used / 2));
            bucket.loadAll();
        }

        assertThat(queues.drain(acme.id("d3"))).isEqualTo(names(5, 10));
        assertThat(queues.drain("backend")).isEqualTo(names(0, 10));
    }

    @Test
    @Tag("slow")
    void anUpgradedFleetJoinsItsAudienceInSlicesAndKeepsItsOrder() {
        bucket.format = ReplayedFormat.BROADCAST_LOGS - 1;
        fleet(5_000);
        queues.publishAndSpill(2);
        bucket.restart();

        bucket.tick();
        assertThat(queues.publishUntil(Message.NEVER).logged()).isBetween(2_000, 4_000);
        bucket.batch(new Command.Tick(), new Command.Tick());

        assertThat(queues.publishUntil(Message.NEVER).logged()).isEqualTo(5_000);
        assertThat(queues.drain("d4999")).isEqualTo(names(0, 4));
    }

    @Test
    void aSearchForSubscribersCountsTheMembers() {
        fleet(FLEET);

        for (int max : List.of(1, 20, 100)) {
            Result.SubscriptionList found = bucket.run(new MaintenanceCommand.FindSubscriptions("t", max));
            assertThat(found.selected()).isEqualTo(FLEET);
            assertThat(found.first()).hasSize(Math.min(max, FLEET)).doesNotHaveDuplicates();
        }
    }

    @Test
    void aDeviceThatNeverCatchesUpGetsEverythingInOrder() {
        fleet(FLEET);
        for (int i = 0; i < 30; i++) {
            queues.publish(20);
            long epoch = bucket.connect("d0").epoch();
            queues.publish(1);
            bucket.close("d0", epoch);
        }

        assertThat(queues.publishUntil(Message.NEVER).logged())
                .as("its spans are bounded")
                .isEqualTo(FLEET - 1);
        assertThat(queues.drain("d0")).isEqualTo(names(0, 631));
    }
}
