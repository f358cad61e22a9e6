package io.covey.bucket.query;

import static io.covey.bucket.TestBucket.NEVER_EXPIRES;
import static io.covey.bucket.TestBucket.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionFilter.ConnectionState;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Operators look for sessions, read their queues, and remove messages from them. */
class OperatorQuestionsTest {
    private final TestBucket bucket = new TestBucket(new BucketLimits(1_000, 1 << 20, 1 << 20, 2));

    private long subscribed(String clientId) {
        long epoch = bucket.open(clientId, false, NEVER_EXPIRES, 1, null).epoch();
        bucket.subscribe(clientId, epoch, "a", QoS.AT_LEAST_ONCE);
        return epoch;
    }

    private static SessionFilter filter(String clientIds, ConnectionState presence, boolean queued, long absentMillis) {
        return new SessionFilter(clientIds, List.of(), presence, queued, false, absentMillis);
    }

    private List<String> find(SessionFilter filter, String after, int max) {
        Result.SessionList found = bucket.run(new MaintenanceCommand.FindSessions(filter, after, max));
        return found.first().stream().map(Result.SessionSummary::clientId).toList();
    }

    @Test
    void sessionsAreFoundInTheOrderOfTheirClientIds() {
        for (String clientId : List.of("d", "b", "c", "a", "bb")) {
            bucket.close(clientId, subscribed(clientId));
            bucket.advanceSeconds(10);
        }
        subscribed("here");
        SessionFilter all = filter("*", ConnectionState.ANY, false, 0);

        assertThat(find(all, "", 3)).containsExactly("a", "b", "bb");
        assertThat(find(all, "bb", 9)).containsExactly("c", "d", "here");
        assertThat(find(filter("*b*", ConnectionState.ANY, false, 0), "", 9)).containsExactly("b", "bb");
        assertThat(find(filter("*", ConnectionState.CONNECTED, false, 0), "", 9))
                .containsExactly("here");
        assertThat(find(filter("*", ConnectionState.AWAY, false, 35_000), "", 9))
                .containsExactly("b", "d");
        assertThat(find(all.restrictedTo(List.of("c", "nobody", "a")), "", 9)).containsExactly("a", "c");
        assertThat(find(filter("*", ConnectionState.ANY, true, 0), "", 9)).isEmpty();
        bucket.publish("a", "one");
        assertThat(find(filter("*", ConnectionState.ANY, true, 0), "", 2)).containsExactly("a", "b");
    }

    @Test
    void aQueueIsReadWithWhatWasSentAndWhatWaits() {
        long epoch = bucket.open("c", false, NEVER_EXPIRES, 1, null).epoch(); // with a window of three
        bucket.subscribe("c", epoch, "a", QoS.AT_LEAST_ONCE);
        for (String text : List.of("1", "2", "3", "4", "5")) {
            bucket.publish("a", text);
        }

        Result.QueueContents all = bucket.run(new MaintenanceCommand.ReadQueue("c", false, 4));
        Result.QueueContents waiting = bucket.run(new MaintenanceCommand.ReadQueue("c", true, 4));

        assertThat(texts(all.first())).containsExactly("1", "2", "3", "4");
        assertThat(all.first()).extracting(QueueEntry::sequence).containsExactly(1L, 2L, 3L, 4L);
        assertThat(all.messages()).isEqualTo(5);
        assertThat(all.nextSequence()).isEqualTo(4);
        assertThat(texts(waiting.first())).containsExactly("4", "5");
        Result.QueueContents nobody = bucket.run(new MaintenanceCommand.ReadQueue("nobody", false, 4));
        assertThat(nobody.present()).isFalse();
    }

    /** The answer got lost on its way. The bucket does not remember it, and takes no new step. */
    @Test
    void aRepeatedQuestionIsAnsweredAgain() {
        Command question = new MaintenanceCommand.FindRetained(List.of(new Command.ReadRetained("a/+", "")));
        bucket.run(new Command.StoreRetained(bucket.message("a/b", "1", QoS.AT_LEAST_ONCE, true, Message.NEVER), null));
        Batch batch = new Batch(TestBucket.SHARD_B, 1, bucket.nowMillis, List.of(new Command.ReadNodes(), question));
        BatchOutcome.Applied first = (BatchOutcome.Applied) bucket.owner.apply(batch, bucket.applyContext());
        long digest = bucket.owner.digest();

        BatchOutcome.Applied again = (BatchOutcome.Applied) bucket.owner.apply(batch, bucket.applyContext());

        assertThat(((Result.RetainedPages) first.result().results().get(1))
                        .pages()
                        .get(0)
                        .messages())
                .hasSize(1);
        assertThat(again).isEqualTo(first);
        assertThat(bucket.owner.digest()).isEqualTo(digest);
    }

    @Test
    void aBoundedPurgeStopsAtTheFirstLaterMessage() {
        bucket.close("c", subscribed("c"));
        bucket.publish("a", "1");
        bucket.publish("a", "2");
        long previewMillis = bucket.nowMillis;
        bucket.advanceSeconds(1);
        bucket.publish("a", "3");

        assertThat(bucket.answer(new MaintenanceCommand.PurgeOldest("c", 9, previewMillis)))
                .isEqualTo(new Result.MessagesDropped(2));
        assertThat(bucket.answer(new MaintenanceCommand.PurgeOldest("c", 9, previewMillis)))
                .isEqualTo(new Result.MessagesDropped(0));
        Result.QueueContents left = bucket.run(new MaintenanceCommand.ReadQueue("c", false, 9));
        assertThat(texts(left.first())).containsExactly("3");
    }

    @Test
    void aBoundedDeletionSkipsASessionWithALaterOrAnUncountedMessage() {
        bucket.close("c", subscribed("c"));
        bucket.publish("a", "1");
        long previewMillis = bucket.nowMillis;
        bucket.advanceSeconds(1);
        bucket.publish("a", "2");
        Result skipped = new Result.SessionsDeleted(0, false);

        assertThat(bucket.answer(new MaintenanceCommand.DeleteUnchanged("c", 0, 2, previewMillis)))
                .isEqualTo(skipped);
        assertThat(bucket.answer(new MaintenanceCommand.DeleteUnchanged("c", 0, 1, bucket.nowMillis)))
                .isEqualTo(skipped);
        assertThat(bucket.answer(new MaintenanceCommand.DeleteUnchanged("c", 60_000, 2, bucket.nowMillis)))
                .isEqualTo(skipped);
        assertThat(bucket.answer(new MaintenanceCommand.DeleteUnchanged("c", 0, 2, bucket.nowMillis)))
                .isEqualTo(new Result.SessionsDeleted(1, false));
    }

    @Test
    void onlyWaitingMessagesAreRemoved() {
        long epoch = bucket.open("c", false, NEVER_EXPIRES, 1, null).epoch();
        bucket.subscribe("c", epoch, "a", QoS.AT_LEAST_ONCE);
        for (String text : List.of("1", "2", "3", "same", "5", "same", "7")) {
            bucket.publish("a", text);
        }
        Result.QueueContents waiting = bucket.run(new MaintenanceCommand.ReadQueue("c", true, 2));
        List<Long> two = waiting.first().stream()
                .map(entry -> MaintenanceCommand.PurgeQueue.fingerprint(entry.message()))
                .toList();

        Result.MessagesDropped removed = bucket.run(new MaintenanceCommand.PurgeQueue("c", two));
        assertThat(removed.messages()).isEqualTo(2);
        Result.QueueContents left = bucket.run(new MaintenanceCommand.ReadQueue("c", false, 9));
        assertThat(texts(left.first())).containsExactly("1", "2", "3", "same", "7");

        Result.MessagesDropped all = bucket.run(new MaintenanceCommand.PurgeQueue("c", List.of()));
        assertThat(all.messages()).isEqualTo(2);
        assertThat(bucket.describe("c").queue().messages()).isEqualTo(3);
    }
}
