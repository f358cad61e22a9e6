package io.covey.bucket.move;

import static io.covey.bucket.TestBucket.number;
import static io.covey.bucket.TestBucket.sequences;
import static io.covey.bucket.TestBucket.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class QueueMovesTest {
    private final TestBucket source = new TestBucket();
    private final TestBucket target = new TestBucket();

    /** Connects the source's client, queues the messages, and returns the epoch. */
    private static long fill(TestBucket bucket, String... payloads) {
        long epoch = bucket.connect("from").epoch();
        bucket.subscribe("from", epoch, "t", QoS.AT_LEAST_ONCE);
        List.of(payloads).forEach(payload -> bucket.publish("t", payload));
        return epoch;
    }

    private static OutboxEntry start(TestBucket bucket, int max) {
        Result.MoveStarted started = bucket.run(new MaintenanceCommand.StartMove("from", "to", max, false));
        return Objects.requireNonNull(started.entry());
    }

    private Result append(OutboxEntry entry) {
        OutboxEffect.MoveMessages move = (OutboxEffect.MoveMessages) entry.effect();
        return target.answer(
                new MaintenanceCommand.AppendMoved("to", move.entries(), DeduplicationId.ofOutbox(0, entry)));
    }

    @Test
    void aRejectedStepStaysRejectedWhenTheTargetHasCapacityAgain() {
        source.close("from", fill(source, "1", "2"));
        target.close("to", target.connect("to").epoch());
        OutboxEntry step = start(source, 2);

        target.active = BucketLimits.DEFAULT.withQueues(1, 1 << 20, QueueOverflow.DROP_OLDEST);
        assertThat(append(step)).isInstanceOf(Result.QuotaExceeded.class);
        target.active = BucketLimits.DEFAULT;
        target.restart();

        assertThat(append(step)).isInstanceOf(Result.QuotaExceeded.class);
        assertThat(target.describe("to").queue().messages()).isZero();
    }

    /** A purge that succeeded would be followed by the messages of a rejected step. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPurgeIsRejectedWhileAStepIsInFlight(boolean bounded) {
        source.close("from", fill(source, "1", "2", "3"));
        OutboxEntry step = start(source, 2);
        Command purge = bounded
                ? new MaintenanceCommand.PurgeOldest("from", 3, Long.MAX_VALUE)
                : new MaintenanceCommand.PurgeQueue("from", List.of());

        assertThat(source.answer(purge)).isInstanceOf(Result.Fenced.class);

        source.run(new MaintenanceCommand.FinishMove(step.number(), false));
        assertThat(source.answer(purge)).isEqualTo(new Result.MessagesDropped(3));
    }

    @Test
    void aLateAttemptOfAnAppendedStepIsNotReportedAsRejected() {
        source.close("from", fill(source, "1", "2"));
        target.close("to", target.connect("to").epoch());
        target.active = BucketLimits.DEFAULT.withQueues(1, 1 << 20, QueueOverflow.DROP_OLDEST);
        OutboxEntry first = start(source, 1);
        assertThat(append(first)).isInstanceOf(Result.QueuesLoaded.class);
        source.run(new MaintenanceCommand.FinishMove(first.number(), true));
        assertThat(append(start(source, 1))).isInstanceOf(Result.QuotaExceeded.class);

        assertThat(append(first)).isInstanceOf(Result.QueuesLoaded.class);
        assertThat(target.describe("to").queue().messages()).isEqualTo(1);
    }

    @Test
    void aLateAttemptOfARejectedStepIsNotAppended() {
        source.close("from", fill(source, "1", "2", "3"));
        target.close("to", target.connect("to").epoch());
        target.active = BucketLimits.DEFAULT.withQueues(1, 1 << 20, QueueOverflow.DROP_OLDEST);
        OutboxEntry first = start(source, 2);
        assertThat(append(first)).isInstanceOf(Result.QuotaExceeded.class);
        source.run(new MaintenanceCommand.FinishMove(first.number(), false));
        assertThat(append(start(source, 2))).isInstanceOf(Result.QuotaExceeded.class);
        target.active = BucketLimits.DEFAULT;

        assertThat(append(first)).isInstanceOf(Result.Done.class);
        assertThat(target.describe("to").queue().messages()).isZero();
    }

    @Test
    void rejectedMessagesReturnInOrderWithTheirPacketIdentifiers() { // [MQTT-4.4.0-1]
        source.close("from", fill(source, "1", "2", "3"));
        OutboxEntry step = start(source, 2);
        Result.SessionOpened paused = source.connect("from");
        source.publish("t", "4");
        source.restart();
        assertThat(paused.entries()).isEmpty();
        assertThat(source.fetch("from", paused.epoch(), 1).entries()).isEmpty();

        source.run(new MaintenanceCommand.FinishMove(step.number(), false));

        Result.Dispatched resumed = source.fetch("from", paused.epoch(), 1);
        assertThat(texts(resumed.entries())).containsExactly("1", "2", "3", "4");
        assertThat(sequences(resumed.entries())).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void messagesInFlightStayAheadOfARejectedStepWhenTheirClientDisconnects() {
        long epoch = source.open("from", true, 600, 1, null).epoch();
        source.subscribe("from", epoch, "t", QoS.AT_LEAST_ONCE);
        List<String> all = IntStream.range(0, 200).mapToObj(Integer::toString).toList();
        all.forEach(payload -> source.publishQuietly("t", payload));
        OutboxEntry step = start(source, 2);

        source.close("from", epoch, false, 1);
        source.run(new MaintenanceCommand.FinishMove(step.number(), false));

        Result.QueueContents waiting = source.run(new MaintenanceCommand.ReadQueue("from", true, 200));
        assertThat(texts(waiting.first())).isEqualTo(all);
    }

    @Test
    void aPausedQueueReportsThatItWaitsForTheMove() {
        source.close("from", fill(source, "1", "2"));
        start(source, 1);
        Result.SessionOpened paused = source.connect("from");

        Result.Reconciled reconciled = source.run(new Command.Reconcile(
                List.of(new Command.Reconcile.ConnectionProgress("from", paused.epoch(), paused.nextSequence()))));

        assertThat(reconciled.waiting())
                .containsExactly(new Result.Reconciled.Waiting("from", DeliveryWait.of(DeliveryWait.Cause.MOVE)));
    }

    @Test
    void aTickListsALargeStepAndTheEntriesAroundIt() {
        source.close("from", fill(source, "x".repeat(300_000)));
        addWill("earlier");
        start(source, 1);
        addWill("later");

        assertThat(source.tick()).map(OutboxEntry::number).containsExactlyInAnyOrder(number(1), number(2), number(3));
    }

    private void addWill(String clientId) {
        source.close(
                clientId,
                source.open(clientId, true, 0, 1, source.will("will", 0)).epoch(),
                true,
                -1);
    }

    @Test
    void aSalvagedPartitionDoesNotReuseTheNumbersOfItsMoves() {
        target.close("to", target.connect("to").epoch());
        TestBucket salvaged = new TestBucket();
        salvaged.advanceSeconds(1);

        for (TestBucket bucket : List.of(source, salvaged)) {
            bucket.close("from", fill(bucket, "1"));
            append(start(bucket, 1));
        }

        assertThat(target.describe("to").queue().messages()).isEqualTo(2);
    }

    @Test
    void aStepCountsInTheMemoryAccountUntilItIsFinished() {
        source.close("from", fill(source));
        long empty = source.owner.statistics().bytes();
        source.publish("t", "x".repeat(10_000));

        OutboxEntry step = start(source, 1);
        assertThat(source.owner.statistics().bytes()).isGreaterThan(empty + 10_000);
        assertThat(start(source, 1).number()).isEqualTo(step.number());
        source.run(new MaintenanceCommand.FinishMove(step.number(), true));

        assertThat(source.owner.statistics().bytes()).isEqualTo(empty);
    }
}
