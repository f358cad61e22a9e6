package io.covey.bucket.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.spill.SpillPlanner.Summary;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** How the store of a session's withheld messages appears to limits and operators. */
@NullMarked
class WithheldQueuesTest {
    private static final String STORE = "$withheld/c";
    private static final long ACL = 7;

    private final TestBucket bucket = new TestBucket();
    private long epoch;

    private Result.Withheld withhold(String client, long checkedBelow, boolean recheck, long... denied) {
        return bucket.run(new Command.Withhold(client, epoch, checkedBelow, denied, 0, 0, recheck, ACL));
    }

    /** Leaves a client connected, with three withheld messages. */
    private void withholdThree(String client) {
        epoch = bucket.connect(client).epoch();
        bucket.subscribe(
                client,
                epoch,
                TestBucket.subscription("secret/" + client, QoS.AT_LEAST_ONCE),
                TestBucket.subscription("open", QoS.AT_LEAST_ONCE));
        List.of("1", "2", "3").forEach(text -> bucket.publish("secret/" + client, text));
        withhold(client, 4, false, 1, 2, 3);
    }

    private List<Result.SessionSummary> list(String pattern) {
        SessionFilter filter = new SessionFilter(pattern, List.of(), SessionFilter.ConnectionState.ANY, true, false, 0);
        Result.SessionList found = bucket.run(new MaintenanceCommand.FindSessions(filter, "", 10));
        return found.first();
    }

    private long withheld() {
        long counted = bucket.owner.statistics().queues().withheld();
        assertThat(TestBucket.copy(bucket.backup, bucket.limits)
                        .statistics()
                        .queues()
                        .withheld())
                .isEqualTo(counted);
        return counted;
    }

    @Test
    void listsAndDescriptionsCountThemOnceInTheQueueOfTheirClient() {
        withholdThree("c");
        bucket.publish("open", "4");

        assertThat(list("*")).singleElement().satisfies(line -> {
            assertThat(line.clientId()).isEqualTo("c");
            assertThat(line.queueMessages()).isEqualTo(4);
            assertThat(line.queueBytes())
                    .isEqualTo(bucket.owner.statistics().queues().bytes());
        });
        assertThat(list("$withheld/*"))
                .extracting(Result.SessionSummary::queueMessages)
                .containsExactly(3);
        assertThat(bucket.describe("c").queue())
                .extracting(
                        Result.QueueStatistics::messages,
                        Result.QueueStatistics::inFlight,
                        Result.QueueStatistics::withheld)
                .containsExactly(4, 1, 3);
        assertThat(withheld()).isEqualTo(3);
    }

    @Test
    void aConfirmedDeletionSparesASessionWithMoreWithheldMessagesThanItsPreview() {
        withholdThree("c");
        bucket.close("c", epoch);

        assertThat(bucket.answer(new MaintenanceCommand.DeleteUnchanged("c", 0, 2, bucket.nowMillis)))
                .isEqualTo(new Result.SessionsDeleted(0, false));
        assertThat(bucket.answer(new MaintenanceCommand.DeleteUnchanged("c", 0, 3, bucket.nowMillis)))
                .isEqualTo(new Result.SessionsDeleted(1, false));
        assertThat(withheld()).isZero();
    }

    @Test
    void aPatternNeverSelectsBothASessionAndItsStore() {
        String client = "$tenants/acme/x/$withheld/y";
        withholdThree(client);
        bucket.close(client, epoch);

        assertThat(bucket.answer(
                        new MaintenanceCommand.DeleteSessions(new SessionSelection("$tenants/*/$withheld/*", true, 0))))
                .isEqualTo(new Result.SessionsDeleted(1, false));
    }

    @Test
    void aPurgeOfTheStoreSparesTheOtherMessagesAndOneOfTheClientDoesNot() {
        withholdThree("c");
        bucket.close("c", epoch);
        bucket.publish("open", "4");

        assertThat(bucket.answer(new MaintenanceCommand.PurgeOldest(STORE, 1, bucket.nowMillis)))
                .isEqualTo(new Result.MessagesDropped(1));
        assertThat(bucket.answer(new MaintenanceCommand.PurgeOldest("c", 1, bucket.nowMillis)))
                .isEqualTo(new Result.MessagesDropped(1));
        assertThat(withheld()).isEqualTo(1);
        bucket.spillAll(1_024);
        assertThat(bucket.answer(new MaintenanceCommand.PurgeQueue("c", List.of())))
                .isEqualTo(new Result.MessagesDropped(2));
        assertThat(withheld()).isZero();
        assertThat(bucket.connect("c").withheld()).isNull();
    }

    @Test
    void aRejectedMoveOutOfTheStoreLosesNothing() {
        withholdThree("c");
        Result.MoveStarted step = bucket.run(new MaintenanceCommand.StartMove(STORE, "other", 10, false));
        assertThat(withhold("c", 4, true).state().paused()).isTrue();
        bucket.close("c", epoch);
        epoch = bucket.connect("c").epoch();

        bucket.run(new MaintenanceCommand.FinishMove(
                Objects.requireNonNull(step.entry()).number(), false));

        assertThat(TestBucket.texts(withhold("c", 4, true).dispatched().entries()))
                .containsExactly("1", "2", "3");
    }

    @Test
    void anIncompleteRecheckPreventsAMoveAndResumesWithTheNextConnection() {
        withholdThree("c");
        withhold("c", 4, true);
        withhold("c", 5, false, 4);
        bucket.close("c", epoch);

        assertThat(bucket.answer(new MaintenanceCommand.StartMove(STORE, "other", 10, false)))
                .isEqualTo(EmptyResults.FENCED);
        epoch = bucket.connect("c").epoch();
        assertThat(TestBucket.texts(withhold("c", 7, false).dispatched().entries()))
                .containsExactly("2", "3");
    }

    @Test
    void uncheckedMessagesReturnToTheQueueAndCauseNoRecheck() {
        withholdThree("c");
        bucket.publish("open", "4");
        bucket.close("c", epoch);

        Result.SessionOpened opened = bucket.connect("c");

        assertThat(opened.withheld()).isEqualTo(new Result.WithheldState(true, false, List.of("secret/c"), true, ACL));
        assertThat(opened.entries()).singleElement().matches(entry -> !entry.dup());
    }

    @Test
    void aStoreIsNoSessionForLimitsAndMetrics() {
        bucket.active = BucketLimits.DEFAULT.withCounts(2, 10, 1_000);
        withholdThree("c");

        assertThat(bucket.connect("d").sessionPresent()).isFalse();
        assertThat(bucket.owner.statistics().sessions().all()).isEqualTo(2);
        assertThat(TestBucket.copy(bucket.owner, bucket.limits)
                        .statistics()
                        .sessions()
                        .all())
                .isEqualTo(2);
    }

    @Test
    void devicesWithWithheldMessagesJoinAudiencesAndBecomeDormantWithTheirStores() {
        bucket.active = BucketLimits.DEFAULT.withAudienceMin(1);
        for (String client : List.of("c", "d")) {
            withholdThree(client);
            bucket.close(client, epoch);
        }

        assertThat(bucket.publish("open", "4").logged()).isEqualTo(2);
        long before = bucket.backup.state().sessionDecodes();
        bucket.runQuietly(new Command.DescribeSession("c"));
        assertThat(bucket.backup.state().sessionDecodes() - before).isEqualTo(2);
    }

    @Test
    void aFullStoreDropsItsOldestMessagesAndRejectsNothing() {
        bucket.active = BucketLimits.DEFAULT.withQueues(3, 1 << 20, QueueOverflow.REFUSE);
        withholdThree("c");

        assertThat(bucket.publish("secret/c", "4").refused()).isNull();
        withhold("c", 5, false, 4);

        assertThat(bucket.describe("c").queue().droppedByLimit()).isEqualTo(1);
        assertThat(TestBucket.texts(withhold("c", 5, true).dispatched().entries()))
                .containsExactly("2", "3", "4");
    }

    @Test
    void beforeFormat16AFullStoreRejectsOnlyItsOwnTopicsAlsoWhileItsClientIsOffline() {
        bucket.format = FormatVersion.READ_SCOPES - 1;
        bucket.active = BucketLimits.DEFAULT
                .withQueues(3, 1 << 20, QueueOverflow.REFUSE)
                .withAudienceMin(1);
        withholdThree("c");
        bucket.close("c", epoch);

        assertThat(bucket.publish("secret/c", "4").refused()).isEqualTo(QuotaReason.QUEUE);
        assertThat(bucket.publish("open", "4").refused()).isNull();
    }

    @Test
    void onDiskTheyHaveTheNameAndTheEvictionRankOfTheirClient() {
        withholdThree("c");
        bucket.spillAll(1_024);
        QueueName name = QueueName.attributed(STORE);

        assertThat(name.name()).isEqualTo("c");
        assertThat(bucket.owner.spilled().summaries(0))
                .singleElement()
                .extracting(Summary::queue, Summary::offlineSinceMillis, Summary::messages)
                .containsExactly(name, Summary.CONNECTED, 3L);
        bucket.advanceSeconds(60);
        bucket.close("c", epoch);
        assertThat(bucket.backup.spilled().summaries(0))
                .extracting(Summary::offlineSinceMillis)
                .containsExactly(bucket.nowMillis);

        bucket.run(new MaintenanceCommand.LoadSpilled(
                bucket.disk.execute(bucket.owner.spilled().planEviction(name, 1 << 20, 0))));
        assertThat(withheld()).isZero();
    }

    @Test
    void inMemoryTheyAreEvictedAfterSessionsThatWentOfflineEarlier() {
        withholdThree("c");
        bucket.advanceSeconds(1);
        long other = bucket.connect("d").epoch();
        bucket.subscribe("d", other, "t", QoS.AT_LEAST_ONCE);
        bucket.close("d", other);
        bucket.publish("t", "4");
        bucket.advanceSeconds(1);
        bucket.close("c", epoch);

        bucket.run(new MaintenanceCommand.EvictMessages(1));

        assertThat(bucket.describe("d").queue().messages()).isZero();
        assertThat(withheld()).isEqualTo(3);
    }
}
