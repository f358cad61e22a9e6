package io.covey.bucket.memory;

import static io.covey.bucket.TestBucket.NEVER_EXPIRES;
import static io.covey.bucket.TestBucket.SHARD_A;
import static io.covey.bucket.TestBucket.SHARD_B;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.TestBucket;
import io.covey.bucket.TestMember;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every way in which a bucket drops an acknowledged message is reported, by the owner only. */
class DropsTest {
    private static final BucketLimits LIMITS = new BucketLimits(3, 30_000, 100_000, 2);
    private static final String GROUP = "$share/g/a";

    private TestBucket bucket = new TestBucket(LIMITS);

    private long online(String clientId, long expirySeconds, QueueLimits queue) {
        Result.SessionOpened opened = bucket.run(new Command.OpenSession(
                clientId, bucket.sender, false, expirySeconds, 10, null, Command.OpenSession.IMMEDIATE, queue));
        bucket.subscribe(clientId, opened.epoch(), "a", QoS.EXACTLY_ONCE);
        return opened.epoch();
    }

    private void offline(String clientId, long expirySeconds, QueueLimits queue) {
        bucket.close(clientId, online(clientId, expirySeconds, queue));
    }

    private void offline(String clientId) {
        offline(clientId, NEVER_EXPIRES, QueueLimits.BUCKET_DEFAULTS);
    }

    /** Publishes in one batch, to the sessions and to the group. */
    private void publish(int count, Message message) {
        Command[] appends = new Command[count];
        Arrays.fill(appends, new Command.Append(message, "p", null, List.of(GROUP)));
        bucket.batch(appends);
    }

    private void publish(int count) {
        publish(count, sized(1));
    }

    private Message sized(int bytes) {
        return bucket.message("a", "x".repeat(bytes), QoS.EXACTLY_ONCE);
    }

    private Message expiring(long seconds) {
        return bucket.message("a", "x", QoS.AT_LEAST_ONCE, false, bucket.nowMillis + 1_000 * seconds);
    }

    private void offlineMember() {
        bucket.run(new SharedCommand.Join(GROUP, "m", 1, 1, SHARD_A, true, QoS.AT_LEAST_ONCE, 2, 0));
        bucket.run(new SharedCommand.MemberOffline(GROUP, "m", 1));
    }

    private void assertDrops(DropReport... expected) {
        assertThat(bucket.owner.takeDrops()).containsExactlyInAnyOrder(expected);
        assertThat(bucket.owner.takeDrops()).as("a second call").isEmpty();
        assertThat(bucket.backup.takeDrops()).as("the backup").isEmpty();
        assertThat(bucket.backup.takeEvictionCounts().messages())
                .as("the backup")
                .isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"DROP_NEWEST", "DROP_OLDEST"})
    void aFullQueueNamesTheLimitThatWasReached(QueueOverflow rule) {
        bucket = new TestBucket(LIMITS.withQueueOverflow(rule));
        offline("c");
        offline("own", NEVER_EXPIRES, new QueueLimits(4, 0, 0));
        offline("small", NEVER_EXPIRES, new QueueLimits(100, 2_500, 0));
        offlineMember();
        publish(2, sized(1_000));
        assertDrops();

        publish(3, sized(1_000));

        assertDrops(
                new DropReport("c", Cause.QUEUE_MESSAGES, 3, "a", 2),
                new DropReport("own", Cause.QUEUE_MESSAGES, 4, "a", 1),
                new DropReport("small", Cause.QUEUE_BYTES, 2_500, "a", 3),
                new DropReport(GROUP, Cause.QUEUE_MESSAGES, 3, "a", 2));
    }

    @Test
    void aRejectedPublishIsNoDropButARetainedMessageThatDoesNotFitIs() {
        bucket = new TestBucket(LIMITS.withQueueOverflow(QueueOverflow.REFUSE));
        long epoch = online("c", NEVER_EXPIRES, QueueLimits.BUCKET_DEFAULTS);
        publish(5);
        assertDrops();

        bucket.room = MemoryPressure.SESSIONS;
        enqueue(epoch, sized(1));
        assertDrops();
        enqueue(epoch, sized(125_000));
        assertDrops(new DropReport("c", Cause.BUCKET_FULL, 100_000, "a", 1));
        bucket.room = MemoryPressure.NOTHING;
        enqueue(epoch, sized(1));
        assertDrops(new DropReport("c", Cause.NODE_FULL, 0, "a", 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBackupReportsTheLastDropsOfAnOwnerThatHasFailed(boolean failed) {
        bucket = new TestBucket(LIMITS.withQueueOverflow(QueueOverflow.DROP_NEWEST));
        online("c", NEVER_EXPIRES, QueueLimits.BUCKET_DEFAULTS);
        publish(10);
        bucket.advanceSeconds(120);
        publish(2);
        bucket.advanceSeconds(59);
        publish(3);

        ApplyContext successor = new ApplyContext(
                bucket.self + 1, 1, true, node -> !failed || node != bucket.self, bucket.nowMillis + 500_000);
        bucket.backup.apply(new Batch(TestBucket.SHARD_B, 1, 0, List.of(new Command.Tick())), successor);

        assertThat(bucket.backup.takeDrops()).isEmpty();
        assertThat(bucket.backup.takeInheritedDrops())
                .isEqualTo(failed ? List.of(new DropReport("", Cause.QUEUE_MESSAGES, 0, "", 5)) : List.of());
        assertThat(bucket.backup.takeInheritedDrops()).isEmpty();
    }

    private void enqueue(long epoch, Message message) {
        bucket.run(new Command.EnqueueRetained(
                "c", epoch, List.of(new Command.EnqueueRetained.Item(message, QoS.AT_LEAST_ONCE, true, new int[0]))));
    }

    @Test
    void aRepeatedBatchReportsNothingAgain() {
        offline("c");
        Batch batch = new Batch(SHARD_B, 1, bucket.nowMillis, List.of(new Command.Append(sized(40_000), "p", null)));
        bucket.owner.apply(batch, bucket.applyContext());
        assertDrops(new DropReport("c", Cause.QUEUE_BYTES, 30_000, "a", 1));

        bucket.owner.apply(batch, bucket.applyContext());

        assertDrops();
    }

    @Test
    void expiryNamesTheLifetimeOfTheMessageOrOfTheQueue() {
        offline("c");
        offline("own", NEVER_EXPIRES, new QueueLimits(0, 0, 10));
        offlineMember();
        publish(2, expiring(60));
        bucket.advanceSeconds(60);

        bucket.tick();

        assertDrops(
                new DropReport("c", Cause.MESSAGE_EXPIRED, 60, "a", 2),
                new DropReport("own", Cause.QUEUE_EXPIRED, 10, "a", 2),
                new DropReport(GROUP, Cause.MESSAGE_EXPIRED, 60, "a", 2));
    }

    @Test
    void evictionNamesTheBucketOnlyIfItIsNearlyFull() {
        offline("c", NEVER_EXPIRES, new QueueLimits(100, 100_000, 0));
        publish(3, sized(30_000));
        bucket.run(new MaintenanceCommand.EvictMessages(1));
        assertDrops(new DropReport("c", Cause.EVICTED_FOR_BUCKET, 100_000, "a", 1));

        offlineMember();
        publish(1);
        bucket.run(new MaintenanceCommand.EvictMessages(100_000));

        assertDrops(
                new DropReport("c", Cause.EVICTED_FOR_NODE, 0, "a", 3),
                new DropReport(GROUP, Cause.EVICTED_FOR_NODE, 0, "a", 1));
    }

    @Test
    void aLoweredLimitIsReported() {
        offline("c", NEVER_EXPIRES, new QueueLimits(10, 0, 0));
        publish(10);
        bucket.close("c", online("c", NEVER_EXPIRES, QueueLimits.BUCKET_DEFAULTS), false, 0);

        bucket.run(new MaintenanceCommand.EnforceLimits(NEVER_EXPIRES));

        assertDrops(new DropReport("c", Cause.QUEUE_MESSAGES, 3, "a", 7));
    }

    @Test
    void aSessionThatEndsReportsItsQueue() {
        offline("expires", 60, QueueLimits.BUCKET_DEFAULTS);
        offline("cleans");
        offline("deleted");
        long epoch = online("closes", NEVER_EXPIRES, QueueLimits.BUCKET_DEFAULTS);
        publish(3);
        offline("empty", 60, QueueLimits.BUCKET_DEFAULTS);

        bucket.open("cleans", true, 0);
        assertDrops(new DropReport("cleans", Cause.CLEAN_START, 0, "a", 3));
        bucket.received("closes", epoch, 1);
        bucket.run(new Command.CloseSession("closes", epoch, 0, false, -1));
        assertDrops(new DropReport("closes", Cause.SESSION_CLOSED, 0, "a", 2));
        bucket.advanceSeconds(60);
        bucket.tick();
        assertDrops(new DropReport("expires", Cause.SESSION_EXPIRED, 60, "a", 3));
        bucket.run(new MaintenanceCommand.DeleteSessions(SessionSelection.OFFLINE));
        assertDrops(new DropReport("deleted", Cause.DELETED, 0, "a", 3));
    }

    @Test
    void purgingAQueueIsADropAndMovingItIsNot() {
        offline("c");
        publish(3);

        bucket.run(
                new MaintenanceCommand.PurgeQueue("c", List.of(MaintenanceCommand.PurgeQueue.fingerprint(sized(1)))));
        assertDrops();
        bucket.run(new MaintenanceCommand.PurgeQueue("c", List.of()));
        assertDrops(new DropReport("c", Cause.DELETED, 0, "", 2));
    }

    @Test
    void atFormat14AGroupThatEndsReportsItsQueueAndWhatReturnsLater() {
        bucket.format = 14;
        offlineMember();
        publish(2);

        bucket.run(new SharedCommand.Leave(GROUP, "m", 1, 1));
        assertDrops(new DropReport(GROUP, Cause.GROUP_ENDED, 0, "a", 2));
        bucket.batch(
                new SharedCommand.ReturnToGroup(GROUP, "m", 1, List.of(sized(1)), true, null),
                new SharedCommand.SettleOffers(GROUP, "m", 1, new long[] {1}, new long[] {2, 3}));
        assertDrops(new DropReport(GROUP, Cause.GROUP_ENDED, 0, "", 3));
    }

    @Test
    void aBacklogWhoseDeadLettersAreRejectedIsReported() {
        offlineMember();
        publish(1);

        bucket.run(new SharedCommand.Leave(GROUP, "m", 1, 1));
        assertDrops();
        bucket.run(new SharedCommand.DeclineTransfer(bucket.tick().get(0).number(), false, -1));
        assertDrops(new DropReport(GROUP, Cause.GROUP_ENDED, 0, "", 1));
    }

    @Test
    void aBegunLeaseOfAMemberWhoseNodeFailsIsReportedIfItCannotBeKept() {
        offlineMember();
        bucket.sender = SHARD_B;
        TestMember member = TestMember.join(bucket, GROUP, "t", 2);
        publish(1);
        member.fetch();
        member.begin();
        bucket.sender = SHARD_A;
        publish(1);

        bucket.run(new Command.NodeDeparted(TestBucket.NODE_B));

        assertDrops();
        bucket.run(new SharedCommand.DeclineTransfer(bucket.tick().get(0).number(), false, -1));
        assertDrops(new DropReport(GROUP, Cause.MEMBER_LOST, 0, "a", 1));
        assertThat(bucket.owner.statistics().queues().messages()).isEqualTo(1);
    }

    @Test
    void aQos2MessageOfAMemberWhoseNodeFailsIsReported() {
        bucket.beforeLoans();
        offlineMember();
        bucket.run(new SharedCommand.Join(GROUP, "t", 2, 2, SHARD_B, false, QoS.EXACTLY_ONCE, 2, 0));
        publish(1);

        bucket.run(new Command.NodeDeparted(TestBucket.NODE_B));

        assertDrops(new DropReport(GROUP, Cause.MEMBER_LOST, 0, "a", 1));
    }
}
