package io.covey.bucket.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.EventTopics;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each batch also checks that a backup and a restored snapshot have the same state as the owner. */
class EventLogTest {
    private static final Command RECORD = new EventCommand.RecordEvents(EventTopics.interestOf("$events/#"), "n2");
    private static final ClientDetails ANN = new ClientDetails(
            "n1",
            "mqtt",
            "ann",
            "192.0.2.7:50123",
            "192.0.2.1:1883",
            7,
            new ClientDetails.Options(5, false, true, 60, 10, 5));

    private TestBucket bucket = new TestBucket();

    private Command open(String clientId, String user) {
        return new Command.OpenSession(
                clientId,
                bucket.sender,
                false,
                5,
                10,
                null,
                Command.OpenSession.NO_TICKET,
                QueueLimits.BUCKET_DEFAULTS,
                user,
                ANN);
    }

    /** Finishes each page as a shard would, and returns the events of all pages. */
    private List<ClientEvent> publishAll() {
        List<ClientEvent> events = new ArrayList<>();
        while (!bucket.outbox.isEmpty()) {
            assertThat(bucket.outbox).as("one page at a time").hasSize(1); // [ordered events]
            OutboxEntry entry = bucket.outbox.remove(0);
            events.addAll(((OutboxEffect.PublishEvents) entry.effect()).events());
            bucket.run(new Command.FinishOutbox(new long[] {entry.number()}));
        }
        return events;
    }

    @Test
    void everyKindSurvivesARestartInOrder() {
        ClientEvent.Detail unrouted = new ClientEvent.Unrouted(bucket.message("x", "lost", QoS.AT_MOST_ONCE), 4);
        bucket.batch(RECORD, open("c", "ann"));
        bucket.batch(
                RECORD,
                new Command.Subscribe("c", 1, List.of(TestBucket.subscription("t", QoS.EXACTLY_ONCE))),
                new Command.Append(bucket.message("t", "m", QoS.AT_LEAST_ONCE), "p", null),
                new Command.Unsubscribe("c", 1, List.of("t", "never")),
                new EventCommand.ReportEvent("c", 1, unrouted),
                new Command.CloseSession("c", 1, -1, false, -1, "normal"));
        bucket.advanceSeconds(5);
        bucket.batch(RECORD, new Command.Tick());
        bucket.restart();

        List<ClientEvent> events = publishAll();
        assertThat(events)
                .extracting(event -> event.detail().getClass().getSimpleName())
                .containsExactly(
                        "Connected", "Subscribed", "Unsubscribed", "Unrouted", "Disconnected", "Expired", "Dropped");
        assertThat(events.subList(0, 6)).allMatch(event -> ANN.equals(event.client()) && event.epoch() == 1);
        assertThat(events.get(6).detail()).isEqualTo(new ClientEvent.Dropped("session_expired", "t", 1));
    }

    @Test
    void aBatchThatDoesNotAskRecordsNothing() {
        bucket.batch(RECORD, new Command.Tick());
        bucket.batch(open("c", null), new Command.CloseSession("c", 1, -1, false, -1, "normal"));
        assertThat(bucket.outbox).isEmpty();
        assertThat(snapshotHasDetails()).isFalse();
    }

    @Test
    void aDisconnectRemovesTheClientDetailsFromTheSnapshot() {
        bucket.batch(RECORD, open("c", null));
        publishAll();
        assertThat(snapshotHasDetails()).isTrue();
        bucket.close("c", 1);
        assertThat(snapshotHasDetails()).isFalse();
    }

    private boolean snapshotHasDetails() {
        ByteWriter details = new ByteWriter(256);
        ANN.write(details);
        HexFormat hex = HexFormat.ofDelimiter(" ");
        return hex.formatHex(bucket.owner.serialize().toByteArray()).contains(hex.formatHex(details.toByteArray()));
    }

    @Test
    void aSubscriptionThatIsReportedAfterTheDisconnectIsDropped() {
        bucket.batch(
                RECORD,
                open("c", null),
                new Command.CloseSession("c", 1, -1, false, -1, "normal"),
                new EventCommand.ReportEvent("c", 1, new ClientEvent.Subscribed("t", QoS.AT_MOST_ONCE)),
                new EventCommand.IdentifyClient("c", 1, ANN));
        assertThat(publishAll())
                .last()
                .extracting(ClientEvent::detail)
                .isEqualTo(new ClientEvent.Disconnected("normal"));
    }

    @Test
    void dropsFillOnlyAPartOfTheLog() {
        bucket = new TestBucket(new BucketLimits(10, 1 << 20, 160_000, 128));
        Stream<Command> drops = IntStream.range(0, 200)
                .mapToObj(i -> new EventCommand.ReportEvent("p", 1, new ClientEvent.Dropped("expired", "t", 1)));
        bucket.batch(Stream.of(Stream.of(RECORD), drops, Stream.of(open("c", null)))
                .flatMap(some -> some)
                .toArray(Command[]::new));

        assertThat(bucket.owner.takeDrops())
                .containsExactly(
                        new DropReport("$events", DropReport.Cause.EVENTS_FULL, 0, "$events/message_dropped", 100));
        assertThat(publishAll())
                .hasSize(101)
                .last()
                .extracting(ClientEvent::clientId)
                .isEqualTo("c");
    }

    @Test
    void aNearlyFullLogRefusesOnlyNewSessions() {
        bucket = new TestBucket(new BucketLimits(10, 1 << 20, 10_000, 128));
        assertThat(IntStream.range(0, 10).allMatch(i -> opens(RECORD, "c"))).isTrue();

        assertThat(opens(RECORD, "new")).isFalse();
        assertThat(opens(new EventCommand.RecordEvents(EventKind.ACKED.bit(), "n2"), "receipts"))
                .isTrue();
        assertThat(publishAll()).hasSize(19);
        assertThat(opens(RECORD, "new")).isTrue();
    }

    private boolean opens(Command record, String clientId) {
        return bucket.batch(record, open(clientId, null)).results().get(1) instanceof Result.SessionOpened;
    }

    @Test
    void aNodeWithoutMemoryResumesSessionsAndBoundsTheirEvents() {
        opens(RECORD, "c");
        bucket.room = MemoryPressure.NOTHING;

        bucket.batch(Stream.concat(
                        Stream.of(RECORD),
                        Stream.generate(() -> open("c", null)).limit(1_000))
                .toArray(Command[]::new));

        assertThat(bucket.lastResult.results()).last().isInstanceOf(Result.SessionOpened.class);
        assertThat(bucket.owner.statistics().bytes()).isBetween(96L << 10, 110L << 10);
        assertThat(bucket.owner.takeDrops()).extracting(DropReport::cause).containsOnly(DropReport.Cause.EVENTS_FULL);
    }

    @Test
    void subscriptionEventsRefuseNoConnection() {
        bucket = new TestBucket(new BucketLimits(10, 1 << 20, 10_000, 128));
        opens(RECORD, "c");
        for (int i = 0; i < 30; i++) {
            bucket.batch(
                    RECORD,
                    new Command.Subscribe("c", 1, List.of(TestBucket.subscription("t", QoS.EXACTLY_ONCE))),
                    new Command.Unsubscribe("c", 1, List.of("t")));
        }

        assertThat(opens(RECORD, "new")).isTrue();
        assertThat(publishAll()).last().extracting(ClientEvent::clientId).isEqualTo("new");
    }

    @Test
    void waitingEventsDoNotPauseTheirOwnPublisher() {
        long epoch = bucket.connect("reader").epoch();
        bucket.subscribe("reader", epoch, "$events/#", QoS.AT_LEAST_ONCE);
        IntStream.range(0, 20).forEach(i -> opens(RECORD, "c"));
        bucket.room = MemoryPressure.NOTHING;

        assertThat(appendEvent(1, "small").refused()).isNull();
        assertThat(appendEvent(2, "x".repeat(50_000)).refused()).isEqualTo(QuotaReason.NODE);
        bucket.acknowledge("reader", epoch, 1, 2);
        assertThat(appendEvent(2, "retried").refused()).isNull();
    }

    private Result.Appended appendEvent(int number, String payload) {
        return bucket.run(new Command.Append(
                bucket.message(EventKind.CONNECTED.topic(), payload, QoS.EXACTLY_ONCE),
                "p",
                DeduplicationId.ofEvent(0, bucket.nowMillis, number)));
    }

    @Test
    void aFullLogDropsAndCountsEveryKindAtFormat14() {
        bucket = new TestBucket(new BucketLimits(10, 1 << 20, 10_000, 128));
        bucket.format = ReplayedFormat.ACCEPTED_MESSAGES - 1;
        for (int i = 0; i < 30; i++) {
            bucket.batch(RECORD, open("c", null));
        }
        assertThat(publishAll().size() + bucket.owner.statistics().losses().wills())
                .isEqualTo(59);
        assertThat(bucket.owner.statistics().losses().wills()).isPositive();
    }
}
