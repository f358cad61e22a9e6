package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.SyncNeed;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.Will;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which batches a power loss may take away [durable before ack]. */
class SyncRulesTest {
    private static final ShardAddress SENDER = new ShardAddress(TestBucket.NODE_A, 7);
    private static final long[] NONE = {};

    private final TestBucket bucket = new TestBucket();
    private long sequence;
    private Result last;

    private SyncNeed apply(long number, Command... commands) {
        Batch batch = new Batch(SENDER, number, bucket.nowMillis, List.of(commands));
        BatchOutcome.Applied applied = (BatchOutcome.Applied) bucket.owner.apply(batch, bucket.applyContext());
        last = applied.result().results().get(0);
        return applied.syncNeed();
    }

    private SyncNeed need(Command... commands) {
        return apply(++sequence, commands);
    }

    private static Command open(String clientId, boolean cleanStart, long expirySeconds, Will will) {
        return new Command.OpenSession(
                clientId, SENDER, cleanStart, expirySeconds, 1, will, Command.OpenSession.IMMEDIATE);
    }

    private long epoch() {
        return ((Result.SessionOpened) last).epoch();
    }

    private long subscribe(String clientId) {
        assertThat(need(open(clientId, false, 60, null))).isEqualTo(SyncNeed.DATA);
        long epoch = epoch();
        assertThat(need(new Command.Subscribe(
                        clientId, epoch, List.of(TestBucket.subscription("t", QoS.EXACTLY_ONCE)))))
                .isEqualTo(SyncNeed.DATA);
        return epoch;
    }

    private Command append(QoS qos) {
        return new Command.Append(bucket.message("t", "x", qos), "p", null);
    }

    @Test
    void qos1AcknowledgementsAndTheirRefillsNeedNoSync() {
        long epoch = subscribe("c");
        for (int i = 0; i < 500; i++) {
            assertThat(need(append(QoS.AT_LEAST_ONCE))).isEqualTo(SyncNeed.DATA);
        }

        assertThat(need(new Command.Fetch("c", epoch, 1))).isEqualTo(SyncNeed.NONE);
        assertThat(((Result.Dispatched) last).entries()).isNotEmpty();
        assertThat(need(new Command.Acknowledge("c", epoch, new long[] {1}, NONE)))
                .isEqualTo(SyncNeed.NONE);
        assertThat(need(
                        new EventCommand.RecordEvents(-1, "node"),
                        new Command.Acknowledge("c", epoch, new long[] {3}, NONE)))
                .isEqualTo(SyncNeed.NONE);
        assertThat(need(new Command.Acknowledge("c", epoch, new long[] {2}, NONE), append(QoS.AT_LEAST_ONCE)))
                .isEqualTo(SyncNeed.DATA);
    }

    @Test
    void everyStepThatAQos2ClientRemembersIsSynced() { // [exactly once]
        long epoch = subscribe("c");

        assertThat(List.of(
                        need(append(QoS.EXACTLY_ONCE)),
                        need(new Command.Fetch("c", epoch, 1)),
                        need(new Command.Acknowledge("c", epoch, NONE, new long[] {1})),
                        need(new Command.ReceiveQos2("c", epoch, 5)),
                        need(new Command.ReleaseQos2("c", epoch, 5)),
                        need(open("c", false, 60, null))))
                .containsOnly(SyncNeed.QOS_2_STATE);
    }

    @Test
    void withholdingIsSyncedOnlyBeforeAQos2MessageIsSent() { // [exactly once]
        long epoch = subscribe("c");
        need(append(QoS.AT_LEAST_ONCE), append(QoS.EXACTLY_ONCE), append(QoS.AT_LEAST_ONCE));
        assertThat(need(new Command.Withhold("c", epoch, 4, new long[] {1, 2}, 0, 0, false, 1)))
                .isEqualTo(SyncNeed.NONE);

        need(append(QoS.EXACTLY_ONCE));
        assertThat(need(new Command.Withhold("c", epoch, 5, NONE, 0, 0, false, 1)))
                .isEqualTo(SyncNeed.QOS_2_STATE);
    }

    @Test
    void theRowsOfASinkAreSyncedBeforeItsWorkerGetsThem() {
        assertThat(need(new Command.Fetch("$sink/s/0", 1, 1))).isEqualTo(SyncNeed.DATA);
    }

    @Test
    void aTransientSessionNeedsASyncOnlyForAWillOrForWhatItDiscards() {
        assertThat(need(open("t", true, 0, null))).isEqualTo(SyncNeed.NONE);
        assertThat(need(new Command.CloseSession("t", epoch(), -1, false, -1))).isEqualTo(SyncNeed.NONE);

        assertThat(need(open("t", true, 0, bucket.will("w", 0)))).isEqualTo(SyncNeed.DATA);
        assertThat(need(new Command.CloseSession("t", epoch(), -1, false, -1))).isEqualTo(SyncNeed.DATA);

        need(open("c", false, 60, null));
        Command discard = open("c", true, 0, null);
        assertThat(need(discard)).isEqualTo(SyncNeed.DATA);
        assertThat(apply(sequence, discard)).as("a retry").isEqualTo(SyncNeed.DATA);
    }
}
