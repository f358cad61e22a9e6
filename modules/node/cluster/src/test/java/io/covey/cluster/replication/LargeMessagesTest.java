package io.covey.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.link.NodeMessageCodec;
import io.covey.broker.link.ShardMessage;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.batch.RouteDelta;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueEntry;
import io.covey.cluster.link.PendingFrame;
import io.covey.cluster.pacing.LargeTransfer;
import io.covey.control.ControlMessage;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages between nodes carry a large payload once, and a bounded number of different ones. */
class LargeMessagesTest {
    private static final int BYTES = 10_000_000;
    private static final Message FIRST = message(1);
    private static final Message SECOND = message(2);

    private static Message message(int mark) {
        byte[] payload = new byte[BYTES];
        payload[0] = (byte) mark;
        return new Message("t", payload, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
    }

    private static BatchResponse page(Message message) {
        Result page = new Result.RetainedPage(List.of(message), false, "");
        return new BatchResponse.Applied(
                new BatchResult(List.of(page), new RouteDelta(0, false, List.of(), List.of()), List.of()));
    }

    private static NodeMessage hint(Message message) {
        return new ShardMessage.Hints(List.of(new ShardMessage.Hints.Hint(message, List.of())));
    }

    @Test
    void aLargeAnswerNeedsAReservation() {
        BatchResponse[] answers = {page(FIRST), new BatchResponse.Missing()};

        assertThat(BatchResponses.read(BatchResponses.toBytes(answers, false)))
                .containsExactly(new BatchResponse.Oversized(BYTES), new BatchResponse.Missing());
    }

    @Test
    void eachResultKeepsItsOwnReplicasBesideARead() { // [durable before ack]
        BatchResult empty = new BatchResult(List.of(), RouteDelta.NONE, List.of());
        BatchResponse[] answers = {
            new BatchResponse.Applied(empty), new BatchResponse.Applied(empty, 3), new BatchResponse.Applied(empty, 6)
        };

        assertThat(BatchResponses.read(BatchResponses.toBytes(answers, false))).containsExactly(answers);
    }

    @Test
    void aReservedAnswerHasAllResultsWithTheSamePayload() {
        byte[] bytes = BatchResponses.toBytes(new BatchResponse[] {page(FIRST), page(SECOND), page(FIRST)}, true);

        assertThat(bytes.length).isLessThan(BYTES + 1_000);
        assertThat(BatchResponses.read(bytes))
                .hasExactlyElementsOfTypes(
                        BatchResponse.Applied.class, BatchResponse.Oversized.class, BatchResponse.Applied.class);
    }

    @Test
    void aResponseWithManySmallMessagesNeedsAReservationToo() {
        Message small =
                new Message("t", new byte[10_000], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        QueueEntry entry = new QueueEntry(
                1, new Delivery(small, QoS.AT_LEAST_ONCE, false, new int[0]), QueueEntry.State.HANDED, false);
        BatchResponse window = new BatchResponse.Applied(new BatchResult(
                List.of(new Result.Dispatched(Collections.nCopies(300, entry), 2, 0, List.of())),
                new RouteDelta(0, false, List.of(), List.of()),
                List.of()));
        BatchResponse[] responses = {window, window};

        assertThat(BatchResponses.read(BatchResponses.toBytes(responses, false)))
                .hasOnlyElementsOfType(BatchResponse.Oversized.class);
        assertThat(BatchResponses.read(BatchResponses.toBytes(responses, true)))
                .hasExactlyElementsOfTypes(BatchResponse.Applied.class, BatchResponse.Oversized.class);
    }

    @Test
    void transfersShareTheNodesBudgetAndNeverHoldUpSmallBatches() {
        LargeTransfer.Budget budget = new LargeTransfer.Budget(BYTES, () -> 0);
        LargeTransfer first = new LargeTransfer(budget, "first");
        LargeTransfer second = new LargeTransfer(budget, "second");

        assertThat(first.tryAdd(List.of(FIRST.payload()), 0)).isTrue();
        assertThat(first.tryAdd(List.of(FIRST.payload()), 0)).isTrue();
        assertThat(first.tryAdd(List.of(SECOND.payload()), 0)).isFalse();
        assertThat(second.tryAdd(List.of(), BYTES)).isFalse();
        assertThat(second.tryAdd(List.of(), 0)).isTrue();
        assertThat(second.expectsLargeResponse()).isFalse();

        first.release();
        assertThat(new LargeTransfer(budget, "first").tryAdd(List.of(), BYTES))
                .as("the other sender has waited longer")
                .isFalse();
        assertThat(second.tryAdd(List.of(), 5L * BYTES))
                .as("larger than the whole budget")
                .isTrue();
        assertThat(second.expectsLargeResponse()).isTrue();
    }

    @Test
    void largePayloadsOnTheEventBusAreBoundedAndDoNotDisplaceLeaseRenewals() {
        PendingFrame pending = new PendingFrame(2, () -> 1);
        NodeMessage grant = new ControlMessage.LeaseGrant(1, 1, 1, 1);
        assertThat(pending.add(NodeLink.CONTROL, grant)).isTrue();
        assertThat(pending.add(0, hint(FIRST))).isTrue();
        assertThat(pending.add(1, hint(FIRST))).isTrue();
        PendingFrame.Frame frame = pending.take();

        assertThat(frame.bytes().length()).isLessThan(BYTES + 1_000);
        List<NodeMessage> received = new ArrayList<>();
        ByteReader in = new ByteReader(frame.bytes().getBytes());
        assertThat(in.i64()).isEqualTo(1);
        NodeMessageCodec.read(in, (target, message) -> received.add(message));
        assertThat(received).hasSize(3).startsWith(grant);

        assertThat(pending.add(0, hint(SECOND))).isFalse();
        assertThat(pending.add(NodeLink.CONTROL, grant)).isTrue();
        pending.written(frame.bytes().length(), frame.payloadBytes());
        assertThat(pending.add(0, hint(SECOND))).isTrue();
    }
}
