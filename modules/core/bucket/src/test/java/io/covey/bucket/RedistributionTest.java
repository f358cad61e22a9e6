package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.EventTopics;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link RedistributionModelTest} does not reach: inconsistent backups, deadlines, sizes and transient members. */
class RedistributionTest {
    private static final int SESSIONS = 30;

    private final PartitionedBuckets before = new PartitionedBuckets(3, 1);

    private void offline(String id, long expirySeconds) {
        TestBucket bucket = before.ofClient(id);
        long epoch = bucket.open(id, false, expirySeconds).epoch();
        bucket.subscribe(id, epoch, "t", QoS.EXACTLY_ONCE);
        bucket.close(id, epoch);
    }

    private static void publish(PartitionedBuckets cluster, String text, long incarnation) {
        TestBucket bucket = cluster.ofClient("subscriber");
        Message message = bucket.message("t", text, QoS.EXACTLY_ONCE);
        bucket.run(new Command.Append(message, "publisher", DeduplicationId.ofClient("publisher", incarnation, 1, 1)));
    }

    /** A backup of a running cluster copied the publisher's session before its first publish, and the queue after. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void numberThatThePublisherAssignsAgainIsNotADuplicate(int count) {
        offline("subscriber", TestBucket.NEVER_EXPIRES);
        publish(before, "old", before.ofClient("publisher").connect("publisher").incarnation());

        PartitionedBuckets after = before.restore(count);
        publish(after, "new", after.ofClient("publisher").connect("publisher").incarnation());

        assertThat(TestBucket.texts(
                        after.ofClient("subscriber").connect("subscriber").entries()))
                .containsExactly("old", "new");
    }

    /** The backup copied the publisher's session while its publish was unfinished, and the queue after it had finished. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void clientIdWithTheSuffixOfARejectionDoesNotCauseADuplicate(int count) {
        offline("subscriber", TestBucket.NEVER_EXPIRES);
        TestBucket queue = before.ofClient("subscriber");
        Message message = queue.message("t", "first", QoS.EXACTLY_ONCE);
        DeduplicationId id = receiveQos2(before);
        queue.run(new Command.Append(message, "p", id));
        queue.run(new Command.AdvanceWatermark(id.source(), id.incarnation(), id.number() + 1));
        queue.run(new Command.Append(
                queue.message("t", "other", QoS.EXACTLY_ONCE),
                "p!",
                DeduplicationId.ofClient("p!", id.incarnation() + 1, id.number() + 1, id.number() + 1)));

        PartitionedBuckets after = before.restore(count);
        after.ofClient("subscriber").run(new Command.Append(message, "p", receiveQos2(after)));

        assertThat(TestBucket.texts(
                        after.ofClient("subscriber").connect("subscriber").entries()))
                .containsExactly("first", "other");
    }

    private static DeduplicationId receiveQos2(PartitionedBuckets cluster) {
        TestBucket bucket = cluster.ofClient("p");
        var session = bucket.connect("p");
        Result.Qos2Received received =
                (Result.Qos2Received) bucket.run(new Command.ReceiveQos2("p", session.epoch(), 1));
        return DeduplicationId.ofClient("p", session.incarnation(), received.number(), received.floor());
    }

    @Test
    void sessionsWithEqualIncarnationsAndDeadlinesAllExpire() {
        for (int i = 0; i < SESSIONS; i++) {
            offline("s" + i, 60);
        }

        TestBucket merged = before.restore(1).buckets.get(0);
        assertThat(merged.owner.statistics().sessions().all()).isEqualTo(SESSIONS);
        merged.advanceSeconds(60);
        merged.tick();

        assertThat(merged.owner.statistics().sessions().all()).isZero();
    }

    @Test
    void messageForSessionsOfSeveralPartitionsIsStoredOnce() {
        for (int i = 0; i < SESSIONS; i++) {
            offline("s" + i, TestBucket.NEVER_EXPIRES);
        }
        before.buckets.forEach(bucket -> bucket.publish("t", "x".repeat(50_000)));

        BucketStatistics merged = before.restore(1).buckets.get(0).owner.statistics();

        assertThat(merged.queues().messages()).isEqualTo(SESSIONS);
        assertThat(merged.bytes()).isBetween(50_000L, 99_999L);
    }

    @Test
    void unpublishedClientEventsKeepTheirOrder() {
        Command record = new EventCommand.RecordEvents(EventTopics.interestOf("$events/#"), "n1");
        TestBucket bucket = before.ofClient("c");
        long epoch = bucket.connect("c").epoch();
        bucket.batch(
                record, new Command.Subscribe("c", epoch, List.of(TestBucket.subscription("t", QoS.AT_LEAST_ONCE))));
        bucket.batch(record, new Command.Unsubscribe("c", epoch, List.of("t")));

        OutboxEffect page = before.restore(5).ofClient("c").tick().get(0).effect();

        assertThat(((OutboxEffect.PublishEvents) page).events())
                .extracting(event -> event.detail().getClass().getSimpleName())
                .containsExactly("Subscribed", "Unsubscribed");
    }

    @Test
    void clientEventIsStillADuplicateIfTheCountStays() {
        offline("s", TestBucket.NEVER_EXPIRES);
        Message message = before.ofClient("s").message("t", "event", QoS.EXACTLY_ONCE);
        Command event = new Command.Append(message, "", DeduplicationId.ofEvent(0, TestBucket.START_MILLIS, 7));
        before.ofClient("s").run(event);

        TestBucket restored = before.restore(3).ofClient("s");
        restored.run(event);

        assertThat(restored.connect("s").entries()).hasSize(1);
    }

    @Test
    void messageOfferedToATransientMemberReturnsToItsGroup() {
        String filter = "$share/g/t";
        TestBucket group = before.ofShared(filter).beforeLoans();
        group.run(new SharedCommand.Join(filter, "durable", 1, 1, before.shard, true, QoS.AT_LEAST_ONCE, 10, 0));
        group.run(new SharedCommand.MemberOffline(filter, "durable", 1));
        group.run(new SharedCommand.Join(filter, "transient", 1, 1, before.shard, false, QoS.AT_LEAST_ONCE, 10, 0));
        group.run(new Command.Append(group.message("t", "m", QoS.AT_LEAST_ONCE), "p", null, List.of(filter)));
        assertThat(group.tick())
                .singleElement()
                .extracting(OutboxEntry::effect)
                .isInstanceOf(OutboxEffect.OfferToConnection.class);
        group.restart();

        TestBucket restored = before.restore(4).ofShared(filter);

        assertThat(restored.tick()).isEmpty();
        assertThat(restored.owner.statistics().queues().messages()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void deletedRunsYieldTheirOutcomesAfterTheRestore(int count) { // [one outcome]
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < SESSIONS; i++) {
            offline("s" + i, TestBucket.NEVER_EXPIRES);
            expected.addAll(List.of("s" + i + " a", "s" + i + " b"));
        }
        for (TestBucket bucket : before.buckets) {
            for (String id : List.of("a", "b")) {
                bucket.publish(bucket.message("t", id.repeat(2_000), QoS.AT_LEAST_ONCE)
                        .withTopic(
                                "t",
                                Properties.builder()
                                        .addUserProperty(Message.ID_PROPERTY, id)
                                        .build())
                        .withTracking(true));
            }
            bucket.spillAll(200);
        }
        for (int i = 0; i < SESSIONS; i++) {
            before.ofClient("s" + i).open("s" + i, true, 0);
        }
        assertThat(before.buckets).as("outcomes before the runs are read").allMatch(bucket -> bucket.outbox.isEmpty());

        List<String> outcomes = new ArrayList<>();
        for (TestBucket bucket : before.restore(count).buckets) {
            bucket.loadAll();
            while (!bucket.outbox.isEmpty()) {
                OutboxEntry page = bucket.outbox.remove(0);
                ((OutboxEffect.PublishEvents) page.effect())
                        .events()
                        .forEach(event -> outcomes.add(event.clientId() + " "
                                + ((DeliveryOutcome) event.detail()).message().id()));
                bucket.batch(new Command.FinishOutbox(new long[] {page.number()}));
            }
            assertThat(bucket.owner.spilled().messages()).isZero();
        }
        assertThat(outcomes).containsExactlyInAnyOrderElementsOf(expected);
    }
}
