package io.covey.it.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import java.time.LocalTime;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shows that the ledger catches each kind of fault, and accepts what the guarantees allow. */
@NullMarked
@Tag("smoke")
@BesideOthers
class MessageLedgerTest {
    private static final MessageStream.Shape QOS_1 = MessageStream.Shape.of(1, 10, 100);
    private static final MessageStream.Shape QOS_2 = MessageStream.Shape.of(2, 20, 100);

    private long now;
    private boolean ready = true;
    private final MessageLedger ledger = new MessageLedger(() -> now);

    private MessageStream threeMessages(MessageStream.Shape shape) {
        return threeMessages(shape, LedgerReceiver.Guarantee.ORDERED);
    }

    private MessageStream threeMessages(MessageStream.Shape shape, LedgerReceiver.Guarantee guarantee) {
        MessageStream stream = ledger.newStream("t", shape);
        ledger.expect(new LedgerReceiver("plain", "r", guarantee, () -> ready), List.of(stream));
        IntStream.range(0, 3).forEach(number -> publish(stream));
        return stream;
    }

    private void publish(MessageStream stream) {
        ledger.acknowledged(stream, ledger.nextNumber(stream));
    }

    private void receive(MessageStream stream, int... numbers) {
        IntStream.of(numbers).forEach(number -> ledger.received("r", stream.payload(number)));
        ledger.check();
    }

    private void pass(long millis) {
        now += millis;
        ledger.check();
    }

    @Test
    void aFeatureIsIdleOnceAllItsMessagesHaveArrived() {
        MessageStream stream = threeMessages(QOS_1);

        receive(stream, 0, 1);
        assertThat(ledger.idleFeatures()).isEmpty();

        receive(stream, 2);
        assertThat(ledger.idleFeatures()).containsExactly("plain");
    }

    @ParameterizedTest
    @CsvSource({"1, true, 5000, 0", "1, false, 5000, 1", "1, true, 0, 1", "2, true, 5000, 1"})
    void acceptsALateMessageOnlyAsTheResentCopyOfAnExpiredOne(int qos, boolean resent, long ageMillis, int violations) {
        MessageStream stream = threeMessages((qos == 1 ? QOS_1 : QOS_2).expiring(5));
        int unacknowledged = ledger.nextNumber(stream);
        pass(ageMillis);
        receive(stream, 0, 1, 2, ledger.nextNumber(stream));

        pass(5_000);
        if (resent) {
            ledger.resending(stream, unacknowledged);
        }
        receive(stream, unacknowledged);

        assertThat(ledger.violations()).hasSize(violations).allMatch(text -> text.startsWith("reordered"));
    }

    @Test
    void acceptsALateWillOnlyIfItsConnectionWasNotAccepted() {
        MessageStream stream = threeMessages(QOS_2);
        ledger.unacceptedWill(stream, ledger.nextNumber(stream));
        publish(stream);

        receive(stream, 0, 1, 4, 3, 2, 3);

        assertThat(ledger.violations())
                .containsExactly(
                        "reordered: receiver=r topic=t number=2", "duplicated at QoS 2: receiver=r topic=t number=3");
    }

    @Test
    void acceptsRedeliveryAtQos1AndTheLossOfAnUnacknowledgedMessage() {
        MessageStream stream = threeMessages(QOS_1);
        ledger.nextNumber(stream);
        publish(stream);

        receive(stream, 0, 1, 0, 1, 2, 4);
        pass(2 * MessageLedger.STALL_MILLIS);

        assertThat(ledger.violations()).isEmpty();
        assertThat(ledger.table()).containsPattern("plain +4 +4 +0 +0 +2 ");
    }

    @Test
    void catchesALoss() {
        receive(threeMessages(QOS_1), 0, 2);

        assertThat(ledger.violations()).containsExactly("lost: receiver=r topic=t number=1 count=1");
    }

    @Test
    void catchesADuplicateAtQos2() {
        receive(threeMessages(QOS_2), 0, 1, 1, 2);

        assertThat(ledger.violations()).containsExactly("duplicated at QoS 2: receiver=r topic=t number=1");
    }

    @Test
    void catchesReordering() {
        receive(threeMessages(QOS_1), 0, 2, 1);

        assertThat(ledger.violations()).containsExactly("reordered: receiver=r topic=t number=1");
    }

    @Test
    void letsOnlyOldMessagesBeOvertakenAndStillExpectsThem() {
        MessageStream stream = threeMessages(QOS_1);
        pass(10_000);
        publish(stream);
        publish(stream);
        ledger.allowOvertaking("r", 5_000);

        receive(stream, 2, 4, 3, 0);
        pass(MessageLedger.STALL_MILLIS + 1);

        assertThat(ledger.violations())
                .containsExactly(
                        "reordered: receiver=r topic=t number=3", "stalled or lost: receiver=r topic=t number=1");
    }

    @Test
    void catchesACorruptPayload() {
        byte[] payload = threeMessages(QOS_2).payload(0);
        payload[payload.length - 1]++;

        ledger.received("r", payload);
        ledger.received("r", new byte[0]);

        assertThat(ledger.violations()).hasSize(2).allMatch(each -> each.startsWith("corrupt"));
    }

    @Test
    void catchesAStallDespiteRedeliveries() {
        MessageStream stream = threeMessages(QOS_1);
        receive(stream, 0);
        pass(MessageLedger.STALL_MILLIS);
        receive(stream, 0);
        assertThat(ledger.violations()).isEmpty();

        pass(1);

        assertThat(ledger.violations()).containsExactly("stalled or lost: receiver=r topic=t number=1");
    }

    @Test
    void reportsWhenTheLongestWaitEnded() {
        MessageStream stream = threeMessages(QOS_1);
        pass(7_000);
        receive(stream, 0);
        pass(3_000);
        receive(stream, 1, 2);
        pass(60_000);

        assertThat(ledger.table(LocalTime.of(12, 1, 10))).containsPattern("plain .* 7000 ms +12:00:07");
    }

    @Test
    void doesNotCountOfflineTimeOrAnOutageAsAStall() {
        threeMessages(QOS_1);

        ready = false;
        pass(2 * MessageLedger.STALL_MILLIS);
        ready = true;
        ledger.setOutage(true);
        pass(2 * MessageLedger.STALL_MILLIS);
        ledger.setOutage(false);
        pass(MessageLedger.STALL_MILLIS);

        assertThat(ledger.violations()).isEmpty();
    }

    @Test
    void letsAGroupReorderButNotDuplicateOrLose() {
        receive(threeMessages(QOS_2, LedgerReceiver.Guarantee.UNORDERED), 2, 0, 2);

        pass(MessageLedger.STALL_MILLIS + 1);

        assertThat(ledger.violations())
                .containsExactly(
                        "duplicated at QoS 2: receiver=r topic=t number=2",
                        "stalled or lost: receiver=r topic=t number=1");
    }

    @Test
    void catchesAnEarlyDelayedMessage() {
        receive(threeMessages(QOS_1.delayed(5)), 0);

        assertThat(ledger.violations()).containsExactly("delivered before its delay: receiver=r topic=t number=0");
    }

    @Test
    void catchesADropBeforeTheExpiry() {
        receive(threeMessages(QOS_1.expiring(5)), 2);

        assertThat(ledger.violations()).containsExactly("lost: receiver=r topic=t number=0 count=2");
    }

    @Test
    void requiresAReportForEachExpiredMessage() {
        MessageStream stream = threeMessages(QOS_1.expiring(5));
        pass(5_000);
        receive(stream, 2);

        ledger.reported("expired", 1);
        assertThat(ledger.unreportedDrops()).isEqualTo(Map.of("expired", 1L));
        ledger.reported("expired", 1);

        assertThat(ledger.unreportedDrops()).isEmpty();
        assertThat(ledger.violations()).isEmpty();
    }

    @Test
    void waivesOnlyTheReportsThatAFailedNodeMayHaveLost() {
        MessageStream stream = threeMessages(QOS_1.expiring(5));
        pass(5_000);

        ledger.nodeFailed();
        publish(stream);
        pass(5_000);

        assertThat(ledger.unreportedDrops()).isEqualTo(Map.of("expired", 1L));
    }

    @Test
    void catchesAReportedDropThatTheWorkloadDidNotCallFor() {
        ledger.reported("evicted", 7);

        assertThat(ledger.violations()).containsExactly("dropped without cause: reason=evicted count=7");
    }

    @Test
    void allowsDropsOnlyWhileTheAclDeniesTheReceiver() {
        MessageStream stream = threeMessages(QOS_1);
        ledger.setDenied("r", true);
        ledger.setDenied("r", false);
        publish(stream);
        publish(stream);

        receive(stream, 4);

        assertThat(ledger.violations()).containsExactly("lost: receiver=r topic=t number=3 count=1");
        assertThat(ledger.unreportedDrops()).isEqualTo(Map.of("not_authorized", 3L));
    }

    @Test
    void requiresAfterARestoreWhatWasAcknowledgedBeforeTheBackup() {
        MessageStream stream = threeMessages(QOS_2);
        List<BitSet> checkpoint = ledger.checkpoint();
        publish(stream);
        receive(stream, 0);

        ledger.restore(checkpoint);
        publish(stream);
        receive(stream, 0, 1, 4, 4);

        assertThat(ledger.violations())
                .containsExactly(
                        "duplicated at QoS 2: receiver=r topic=t number=4",
                        "lost: receiver=r topic=t number=2 count=1");
    }

    @Test
    void catchesALateMessageOfAGroupWhileOthersArrive() {
        MessageStream stream = ledger.newStream("t", QOS_1);
        ledger.expectProgressOfEachStream(
                new LedgerReceiver("shared", "r", LedgerReceiver.Guarantee.UNORDERED, () -> true), List.of(stream));
        IntStream.range(0, 4).forEach(number -> publish(stream));

        pass(MessageLedger.STALL_MILLIS);
        receive(stream, 0);
        pass(MessageLedger.STALL_MILLIS);
        receive(stream, 2);
        assertThat(ledger.violations()).isEmpty();

        pass(1);
        assertThat(ledger.violations()).containsExactly("stalled or lost: receiver=r topic=t number=1");
    }
}
