package io.covey.bucket.delayed;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.PartitionedBuckets;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Storing, releasing, cancelling and restoring delayed messages. Every batch also checks the replica and the snapshot. */
@NullMarked
class DelayedStoreTest {
    private static final DelayedQuery ALL = new DelayedQuery("", "");

    private final TestBucket bucket = new TestBucket();

    private static DelayedCommand.Store store(
            String clientId, Message message, int seconds, @Nullable DeduplicationId origin) {
        return new DelayedCommand.Store(
                new DelayedMessage(clientId, "user", "192.0.2.1:1", message), seconds, 100, origin);
    }

    private DelayedCommand.Store store(String clientId, String topic, int seconds) {
        return store(clientId, bucket.message(topic, "x", QoS.AT_LEAST_ONCE), seconds, null);
    }

    private static List<DelayedQuery.Item> list(TestBucket of, DelayedQuery query) {
        Result.Ranked ranked = of.run(new MaintenanceCommand.Rank(query, 1_000));
        return ranked.first().stream().map(DelayedQuery.Item.class::cast).toList();
    }

    private static List<String> topics(List<OutboxEntry> entries) {
        return entries.stream()
                .map(entry -> entry.effect().messages().get(0).topic())
                .toList();
    }

    private static List<OutboxEntry> tick(TestBucket of) {
        return of.batch(new Command.Tick()).outbox();
    }

    private List<OutboxEntry> finish(List<OutboxEntry> entries) {
        return bucket.batch(new Command.FinishOutbox(
                        entries.stream().mapToLong(OutboxEntry::number).toArray()))
                .outbox();
    }

    @Test
    void messagesAreReleasedByDueTimeAndThenByArrival() {
        bucket.batch(store("p", "late", 6), store("p", "first", 5), store("p", "second", 5));
        assertThat(bucket.owner.tickDueMillis()).isEqualTo(bucket.nowMillis + 5_000);
        assertThat(bucket.owner.statistics().delayed()).isEqualTo(3);
        bucket.restart();
        bucket.nowMillis += 4_999;
        assertThat(tick(bucket)).isEmpty();
        bucket.nowMillis += 1;
        List<OutboxEntry> due = tick(bucket);
        assertThat(topics(due)).containsExactly("first", "second");

        bucket.advanceSeconds(1);
        assertThat(tick(bucket))
                .as("the client's earlier messages are unfinished")
                .isEmpty();
        assertThat(topics(finish(due))).containsExactly("late");
    }

    @Test
    void theMemoryIsReleasedOnceTheMessageIsPublished() {
        tick(bucket);
        bucket.batch(store("p", "t", 0));
        List<OutboxEntry> due = tick(bucket);
        finish(due);
        assertThat(bucket.owner.statistics().bytes()).isZero();
    }

    @Test
    void theMessageExpiryIntervalStartsWhenTheMessageIsPublished() { // [MQTT-3.3.2-5]
        bucket.batch(
                store("p", bucket.message("t", "x", QoS.AT_LEAST_ONCE, false, bucket.nowMillis + 10_000), 60, null));
        bucket.advanceSeconds(61);
        assertThat(tick(bucket).get(0).effect().messages().get(0).expiresAtMillis())
                .isEqualTo(bucket.nowMillis + 10_000);
    }

    @Test
    void unfinishedMessagesOfOneClientDoNotHoldUpAnother() {
        for (int i = 0; i < 90; i++) {
            bucket.runQuietly(store("busy", "b", 1));
        }
        bucket.batch(store("other", "o", 2));
        bucket.advanceSeconds(1);
        assertThat(tick(bucket)).hasSize(DelayedStore.IN_OUTBOX_PER_CLIENT_MAX);
        bucket.advanceSeconds(1);
        assertThat(topics(tick(bucket))).containsExactly("o");
    }

    @Test
    void aDueMessageWaitsWhileTheOutboxIsFull() {
        Outbox outbox = bucket.owner.state().outbox();
        DelayedStore delayed = bucket.owner.state().delayed();
        bucket.batch(store("p", "t", 0));
        OutboxEffect will = new OutboxEffect.PublishWill("w", bucket.message("w", "", QoS.AT_LEAST_ONCE));
        long[] numbers = LongStream.range(0, Outbox.ENTRIES_MAX)
                .map(i -> outbox.add(will))
                .toArray();
        delayed.requestRelease();
        delayed.finishBatch(bucket.nowMillis);
        assertThat(delayed.messages()).hasSize(1);

        outbox.finish(numbers);
        delayed.requestRelease();
        delayed.finishBatch(bucket.nowMillis);
        assertThat(outbox.delayedPublishers()).containsExactly("p");
        assertThat(outbox.dropped()).isZero();
    }

    @Test
    void theNumberAndTheSizeOfMessagesAreLimited() {
        bucket.format = ReplayedFormat.MEMORY_ACCOUNT - 1; // later, the owner limits the size
        Result full = new Result.QuotaExceeded(QuotaReason.DELAYED_MESSAGES);
        Message half = bucket.message("t", "x".repeat((int) (bucket.limits.bucketBytesMax() / 2)), QoS.AT_LEAST_ONCE);
        assertThat(bucket.<Result>runQuietly(store("p", half, 1, null))).isEqualTo(full);
        for (int i = 0; i < 100; i++) {
            assertThat(bucket.<Result>runQuietly(store("p", "t", 1))).isEqualTo(EmptyResults.DONE);
        }
        assertThat(bucket.answer(store("p", "t", 1))).isEqualTo(full);
    }

    @Test
    void messagesAreListedAndCancelled() {
        bucket.batch(store("p", "a/1", 3), store("q", "a/2", 2), store("q", "b", 1));
        List<DelayedQuery.Item> listed = list(bucket, new DelayedQuery("a/#", ""));
        assertThat(listed).extracting(DelayedQuery.Item::topic).containsExactly("a/2", "a/1");

        Command cancel = new DelayedCommand.Cancel(listed.get(0).key());
        assertThat(bucket.answer(cancel)).isEqualTo(new Result.DelayedCancelled(1));
        assertThat(bucket.answer(cancel)).isEqualTo(new Result.DelayedCancelled(0));
        assertThat(bucket.answer(new DelayedCommand.CancelMatching(new DelayedQuery("", "q"))))
                .isEqualTo(new Result.DelayedCancelled(1));
        bucket.advanceSeconds(3);
        assertThat(topics(tick(bucket))).containsExactly("a/1");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4, 8})
    void aRestoreKeepsTheMessagesTheirOrderAndTheirDeduplication(int partitionsAfter) { // [exactly once]
        PartitionedBuckets before = new PartitionedBuckets(4, 1);
        Message resent = bucket.message("resent", "x", QoS.EXACTLY_ONCE);
        List<String> clients = List.of("a", "b", "c", "d", "e", "f");
        for (String clientId : clients) {
            TestBucket home = before.ofClient(clientId);
            home.connect(clientId);
            home.batch(
                    store(clientId, "due/" + clientId, 0), store(clientId, "first", 9), store(clientId, "second", 9));
            home.batch(store(clientId, resent, 9, receiveQos2(home, clientId)));
            tick(home);
        }

        PartitionedBuckets after = before.restore(partitionsAfter);

        for (String clientId : clients) {
            TestBucket home = after.ofClient(clientId);
            home.batch(store(clientId, resent, 9, receiveQos2(home, clientId)));
            assertThat(topics(home.tick())).containsOnlyOnce("due/" + clientId);
            assertThat(list(home, new DelayedQuery("", clientId)))
                    .extracting(DelayedQuery.Item::topic)
                    .containsExactly("first", "second", "resent");
        }
        assertThat(after.buckets.stream()
                        .mapToInt(each -> list(each, ALL).size())
                        .sum())
                .isEqualTo(18);
    }

    private static DeduplicationId receiveQos2(TestBucket home, String clientId) {
        Result.SessionOpened session = home.connect(clientId);
        Result.Qos2Received received = home.run(new Command.ReceiveQos2(clientId, session.epoch(), 1));
        return DeduplicationId.ofClient(clientId, session.incarnation(), received.number(), received.floor());
    }
}
