package io.covey.bucket.eviction;

import static io.covey.bucket.TestBucket.NEVER_EXPIRES;
import static io.covey.bucket.TestBucket.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Operators and nodes drop messages of absent clients, and list and end their sessions. */
class SessionUpkeepTest {
    private static final long WEEK_SECONDS = 7 * 86_400;
    private static final SessionSelection ALL_ABSENT = SessionSelection.OFFLINE;

    private final TestBucket bucket = new TestBucket(new BucketLimits(1_000, 1 << 20, 1 << 20, 2));

    /** Creates a session that is subscribed to the filter and has no connection. */
    private void absent(TestBucket to, String clientId, String filter) {
        long epoch = to.open(clientId, false, NEVER_EXPIRES, 1, null).epoch();
        to.subscribe(clientId, epoch, filter, QoS.AT_LEAST_ONCE);
        to.close(clientId, epoch);
        to.advanceSeconds(60);
    }

    @Test
    void roomIsMadeOutOfTheOldestMessagesOfTheLongestAbsent() {
        absent(bucket, "first", "a/#");
        absent(bucket, "second", "a/b");
        long connected = bucket.connect("here").epoch();
        bucket.subscribe("here", connected, "a/b", QoS.AT_LEAST_ONCE);
        for (int i = 0; i < 10; i++) {
            bucket.publish("a/b", i + "x".repeat(1_000));
        }

        // Dropping one entry frees few bytes, since the other sessions share its message.
        Result.MessagesDropped some = bucket.run(new MaintenanceCommand.EvictMessages(4 * QueueEntry.ownBytes(0)));

        assertThat(some.messages()).isEqualTo(4);
        assertThat(bucket.owner.takeEvictionCounts().topFilters(9)).containsExactly(Map.entry("a/#", 4L));
        assertThat(bucket.describe("first").queue().messages()).isEqualTo(6);
        assertThat(bucket.describe("first").queue().droppedByLimit()).isEqualTo(4);
        assertThat(bucket.describe("second").queue().messages()).isEqualTo(10);
        Result.MessagesDropped all = bucket.run(new MaintenanceCommand.EvictMessages(1 << 20));
        assertThat(all.messages()).isEqualTo(16);
        assertThat(bucket.owner.takeEvictionCounts().topFilters(9))
                .containsExactly(Map.entry("a/b", 10L), Map.entry("a/#", 6L));
        assertThat(bucket.owner.takeEvictionCounts().messages()).isZero();
        assertThat(bucket.describe("here").queue().messages()).isEqualTo(10);
        assertThat(texts(bucket.fetch("here", connected, 1).entries())).hasSize(10);
    }

    @Test
    void aPublishToANearlyFullBucketMakesItsOwnRoom() {
        absent(bucket, "away", "a");
        while (bucket.owner.statistics().bytes() < 1_000_000) {
            bucket.publish("a", "x".repeat(20_000));
        }
        bucket.room = MemoryPressure.TIGHT;

        for (int i = 0; i < 100; i++) {
            assertThat(bucket.publish("a", i + "x".repeat(20_000)).refused()).isNull();
        }

        assertThat(bucket.owner.statistics().bytes()).isLessThanOrEqualTo(1 << 20);
        assertThat(texts(bucket.connect("away").entries()).get(0)).doesNotStartWith("x");
    }

    @Test
    void onAFullNodeOnlyWhatIsGivenUpIsTaken() {
        absent(bucket, "away", "a");
        bucket.publish("a", "x".repeat(1_000));
        bucket.room = MemoryPressure.EXCHANGE;

        assertThat(bucket.publish("a", "y".repeat(2_000)).refused()).isEqualTo(QuotaReason.NODE);
        assertThat(bucket.publish("a", "z").refused()).isEqualTo(QuotaReason.NODE); // nothing is left to give up
        bucket.room = MemoryPressure.ALL;
        bucket.publish("a", "x".repeat(1_000));
        bucket.room = MemoryPressure.EXCHANGE;
        assertThat(bucket.publish("a", "z").refused()).isNull();

        assertThat(texts(bucket.connect("away").entries())).containsExactly("z");
    }

    @Test
    void whatMayHaveBeenSentIsNotDroppedToMakeRoom() {
        bucket.format = ReplayedFormat.PARKED_MESSAGES - 1; // ParkedMessagesTest covers later versions
        long epoch = bucket.open("c", false, NEVER_EXPIRES, 1, null).epoch(); // with a window of three
        bucket.subscribe("c", epoch, "a", QoS.EXACTLY_ONCE);
        for (String text : List.of("one", "two", "three", "four")) {
            bucket.publish(bucket.message("a", text, QoS.EXACTLY_ONCE));
        }
        bucket.close("c", epoch, false, 3);

        Result.MessagesDropped made = bucket.run(new MaintenanceCommand.EvictMessages(1 << 20));

        assertThat(made.messages()).isEqualTo(1);
        assertThat(texts(bucket.connect("c").entries())).containsExactly("one", "two", "three");
    }

    @Test
    void roomIsMadeOutOfGroupsWithoutAConnectedMember() {
        String filter = "$share/g/a";
        bucket.run(new SharedCommand.Join(filter, "m", 1, 1, TestBucket.SHARD_A, true, QoS.AT_LEAST_ONCE, 2, 0));
        bucket.run(new SharedCommand.MemberOffline(filter, "m", 1));
        bucket.run(new Command.Append(bucket.message("a", "one", QoS.AT_LEAST_ONCE), "p", null, List.of(filter)));

        Result.MessagesDropped made = bucket.run(new MaintenanceCommand.EvictMessages(1 << 20));

        assertThat(made.messages()).isEqualTo(1);
        assertThat(bucket.owner.takeEvictionCounts().topFilters(1)).containsExactly(Map.entry(filter, 1L));
    }

    @Test
    void loweredLimitsHoldForSessionsThatExist() {
        absent(bucket, "c", "a");
        for (int i = 0; i < 10; i++) {
            bucket.publish("a", "m" + i);
        }
        assertThat(bucket.owner.exceedsLimits(null, NEVER_EXPIRES)).isFalse();
        BucketLimits lowered = new BucketLimits(4, 1 << 20, 1 << 20, 2);
        TestBucket after = new TestBucket(lowered);
        after.owner = TestBucket.copy(bucket.owner, lowered);
        after.backup = TestBucket.copy(bucket.backup, lowered);
        after.sender = TestBucket.SHARD_B;
        after.nowMillis = bucket.nowMillis;

        assertThat(after.owner.exceedsLimits(null, NEVER_EXPIRES)).isTrue();
        Result.MessagesDropped made = after.run(new MaintenanceCommand.EnforceLimits(WEEK_SECONDS));

        assertThat(made.messages()).isEqualTo(6);
        assertThat(after.describe("c").expirySeconds()).isEqualTo(WEEK_SECONDS);
        assertThat(after.owner.exceedsLimits(null, WEEK_SECONDS)).isFalse();
        assertThat(texts(after.connect("c").entries()))
                .containsExactly("m0", "m1", "m2", "m3"); // drop-newest is the rule
        after.close("c", after.describe("c").epoch());
        after.run(new MaintenanceCommand.EnforceLimits(60));
        after.advanceSeconds(61);
        after.tick();
        assertThat(after.describe("c")).isNull();
    }

    @Test
    void theOldestGoWhereThatIsTheRule() {
        BucketLimits rule = new BucketLimits(10, 1 << 20, 1 << 20, 2).withQueueOverflow(QueueOverflow.DROP_OLDEST);
        TestBucket oldest = new TestBucket(rule);
        absent(oldest, "c", "a");
        for (int i = 0; i < 6; i++) {
            oldest.publish("a", "m" + i);
        }
        BucketLimits lowered = new BucketLimits(2, 1 << 20, 1 << 20, 2).withQueueOverflow(QueueOverflow.DROP_OLDEST);
        TestBucket after = new TestBucket(lowered);
        after.owner = TestBucket.copy(oldest.owner, lowered);
        after.backup = TestBucket.copy(oldest.backup, lowered);
        after.sender = TestBucket.SHARD_B;
        after.nowMillis = oldest.nowMillis;

        after.run(new MaintenanceCommand.EnforceLimits(NEVER_EXPIRES));

        assertThat(texts(after.connect("c").entries())).containsExactly("m4", "m5");
    }

    @Test
    void sessionsAreListedByAbsenceAndByQueue() {
        absent(bucket, "sensor-1", "a");
        absent(bucket, "sensor-2", "b");
        bucket.connect("here");
        bucket.publish("b", "one");

        Result.SessionList absent = bucket.run(
                new MaintenanceCommand.ListSessions(SessionSelection.ALL, MaintenanceCommand.SortOrder.ABSENT, 2));
        Result.SessionList queues = bucket.run(
                new MaintenanceCommand.ListSessions(SessionSelection.ALL, MaintenanceCommand.SortOrder.QUEUE, 10));

        assertThat(absent.selected()).isEqualTo(3);
        assertThat(absent.first()).extracting(Result.SessionSummary::clientId).containsExactly("sensor-1", "sensor-2");
        assertThat(queues.first())
                .extracting(Result.SessionSummary::clientId)
                .containsExactly("sensor-2", "sensor-1", "here");
        assertThat(queues.first().get(0).queueMessages()).isEqualTo(1);
    }

    @Test
    void onlySessionsWithoutAConnectionAreEnded() {
        absent(bucket, "sensor-1", "a");
        absent(bucket, "meter-1", "a");
        absent(bucket, "sensor-2", "a");
        bucket.connect("sensor-3");

        Result.SessionsDeleted old =
                bucket.run(new MaintenanceCommand.DeleteSessions(new SessionSelection("sensor-*", true, 180_000)));
        assertThat(old).isEqualTo(new Result.SessionsDeleted(1, false));
        Result.SessionsDeleted rest =
                bucket.run(new MaintenanceCommand.DeleteSessions(new SessionSelection("sensor-*", true, 0)));

        assertThat(rest.sessions()).isEqualTo(1);
        assertThat(bucket.describe("sensor-3")).isNotNull();
        assertThat(bucket.describe("meter-1")).isNotNull();
        assertThat(bucket.publish("a", "still one").matched()).isEqualTo(1);
        Result.SessionsDeleted exact =
                bucket.run(new MaintenanceCommand.DeleteSessions(new SessionSelection("meter-*", false, 0)));
        assertThat(exact.sessions()).as("a client id may have a * in it").isZero();
        assertThat(bucket.<Result.SessionsDeleted>run(new MaintenanceCommand.DeleteSessions(ALL_ABSENT))
                        .sessions())
                .isEqualTo(1);
    }

    @Test
    void aStarStandsForAnyCharacters() {
        assertThat(matches("*", "")).isTrue();
        assertThat(matches("a*c", "abcbc")).isTrue();
        assertThat(matches("a*c", "abcb")).isFalse();
        assertThat(matches("*-*-*", "a-b")).isFalse();
        assertThat(matches("*b", "aab")).isTrue();
        assertThat(matches("a", "ab")).isFalse();
    }

    private static boolean matches(String pattern, String clientId) {
        return new SessionSelection(pattern, true, 0).matchesClientId(clientId);
    }
}
