package io.covey.bucket.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.TestMember;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.spill.SpillPlanner;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryBudgetTest {
    private static final long BUDGET = 1 << 20;
    private static final String GROUP = "$share/g/t";

    private final TestBucket bucket = new TestBucket();

    @BeforeEach
    void setBudget() {
        bucket.delivery = new DeliveryBudget(BUDGET, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 10_000, 100_000})
    void consumersThatReturnTogetherStayWithinTheBudgetAndGetEveryMessage(int payloadBytes) {
        List<String> clients = IntStream.range(0, 50).mapToObj(i -> "c" + i).toList();
        clients.forEach(client -> bucket.close(client, subscribe(client, "t")));
        for (int i = 0; i < 140; i++) {
            bucket.publishQuietly("t", "x".repeat(payloadBytes + i));
        }

        Map<String, Long> epochs = new HashMap<>();
        Map<String, List<QueueEntry>> received = new HashMap<>();
        for (String client : clients) {
            Result.SessionOpened opened = bucket.openQuietly(client, TestBucket.NEVER_EXPIRES);
            epochs.put(client, opened.epoch());
            received.put(client, new ArrayList<>(opened.entries()));
        }
        for (int i = 0; i < 140; i++) {
            for (String client : clients) {
                assertThat(bucket.owner.deliveryBytes()).isLessThan(BUDGET + 2L * payloadBytes + 1_000);
                QueueEntry entry = received.get(client).get(i);
                assertThat(entry.message().payload().length).isEqualTo(payloadBytes + i);
                Result.Dispatched next = bucket.runQuietly(new Command.Acknowledge(
                        client, epochs.get(client), new long[] {entry.sequence()}, new long[0]));
                received.get(client).addAll(next.entries());
            }
        }

        assertThat(bucket.owner.deliveryBytes()).isZero();
        assertThat(bucket.backup.digest()).isEqualTo(bucket.owner.digest());
    }

    @Test
    void stalledConsumersLeaveAShareForALaterOne() {
        for (int i = 0; i < 20; i++) {
            subscribe("c" + i, "t" + i);
        }
        for (int i = 0; i < 20; i++) {
            for (int n = 0; n < 130; n++) {
                bucket.publishQuietly("t" + i, "x".repeat(1_000));
            }
        }

        assertThat(bucket.describe("c19").queue().inFlight()).isGreaterThan(4);
        assertThat(bucket.owner.deliveryBytes()).isLessThan(BUDGET);
    }

    @Test
    void anExhaustedBudgetLoadsOneMessageAtATime() {
        bucket.close("c", subscribe("c", "t"));
        IntStream.range(0, 10).forEach(i -> bucket.publish("t", "m" + i));
        bucket.spillAll(1_000);
        bucket.delivery = new DeliveryBudget(BUDGET, BUDGET);
        long epoch = bucket.connect("c").epoch();

        bucket.loadAll();

        assertThat(bucket.owner.spilled().pendingLoads().unfetchedBytes()).isPositive();
        assertThat(TestBucket.texts(bucket.fetch("c", epoch, 1).entries())).containsExactly("m0");
        assertThat(bucket.owner.spilled().messages()).isEqualTo(9);
        assertThat(bucket.owner.spilled().pendingLoads().bytes()).isPositive();
        assertThat(bucket.owner.spilled().pendingLoads().unfetchedBytes()).isZero();
        bucket.advanceSeconds(5);
        bucket.tick();
        assertThat(bucket.owner.spilled().pendingLoads().bytes()).isZero();
    }

    @Test
    void whileStalledConsumersHoldTheMemoryOnlyThoseThatAcknowledgeGetLargeMessages() {
        long epoch = subscribe("active", "t");
        bucket.close("new", subscribe("new", "t"));
        bucket.delivery = new DeliveryBudget(BUDGET, BUDGET);
        IntStream.range(0, 2).forEach(i -> bucket.publish("t", "x".repeat(100_000)));
        bucket.spillAll(1_000);
        bucket.acknowledge("active", epoch, 1);
        bucket.connect("new");

        assertThat(bucket.owner.spilled().plan(new SpillPlanner.Budget(0, BUDGET, 0, false)))
                .extracting(read -> read.queue().name())
                .containsExactly("active");
        bucket.loadAll();
        assertThat(bucket.fetch("new", bucket.describe("new").epoch(), 1).entries())
                .hasSize(1);
    }

    @Test
    void aRestoredReplicaCountsTheSameAndADeletedSessionNothing() {
        subscribe("c", "t");
        IntStream.range(0, 3).forEach(i -> bucket.publish("t", "m"));
        long used = bucket.owner.deliveryBytes();

        bucket.restart();
        assertThat(bucket.owner.deliveryBytes()).isPositive().isEqualTo(used);
        bucket.open("c", true, 0);
        assertThat(bucket.owner.deliveryBytes()).isZero();
    }

    @Test
    void aGroupLeasesLargeMessagesByTheirSize() {
        TestMember member = TestMember.join(bucket, GROUP, "c", 256);
        publishLarge(10);
        assertThat(member.fetch()).hasSize(4);

        member.complete();
        assertThat(member.fetch()).hasSize(4);
    }

    @Test
    void aStalledMemberStaysWithinTheBudgetAndDoesNotStopItsGroup() {
        TestMember stalled = TestMember.join(bucket, GROUP, "stalled", 256);
        publishLarge(40);
        TestMember quick = TestMember.join(bucket, GROUP, "quick", 256);

        int received = 0;
        for (int i = 0; i < 40; i++) {
            received += quick.fetch().size();
            assertThat(bucket.owner.deliveryBytes()).isLessThan(BUDGET);
            quick.complete();
        }

        assertThat(received).isEqualTo(36);
        assertThat(stalled.fetch()).hasSize(4);
        stalled.complete();
        assertThat(bucket.owner.deliveryBytes()).isZero();
    }

    @Test
    void aGroupLoadsNoMessageThatTheBudgetKeepsFromAllMembers() {
        bucket.delivery = new DeliveryBudget(BUDGET, BUDGET);
        attachMember("stalled", 1);
        publishLarge(10);
        bucket.spillAll(1_000);
        assertThat(bucket.loadAll()).as("loads that the next spill would undo").isZero();

        attachMember("new", 2);
        bucket.loadAll();
        assertThat(bucket.owner.inFlightBytes() / 100_000).isEqualTo(2);

        bucket.delivery = new DeliveryBudget(100 * BUDGET, 0);
        bucket.spillAll(1_000);
        bucket.loadAll();
        assertThat(bucket.owner.inFlightBytes() / 100_000).isGreaterThan(2);
    }

    private void attachMember(String client, long feed) {
        bucket.batch(
                new SharedCommand.Join(
                        GROUP,
                        client,
                        1,
                        1,
                        TestBucket.SHARD_A,
                        true,
                        QoS.AT_LEAST_ONCE,
                        8,
                        -1,
                        SharedPolicy.ROUND_ROBIN,
                        SharedCommand.Join.ANY_SIZE),
                new GroupCommand.Attach(
                        QueueName.ofGroup(GROUP, QueueName.HOME),
                        new GroupCommand.Attachment(TestBucket.SHARD_A, feed, client, 1, 1, true),
                        8,
                        20));
    }

    private void publishLarge(int count) {
        Message large = bucket.message("t", "x".repeat(100_000), QoS.AT_LEAST_ONCE);
        IntStream.range(0, count).forEach(i -> bucket.runQuietly(new Command.Append(large, "p", null, List.of(GROUP))));
    }

    @Test
    void reconciliationReportsAGroupsMessageThatExpiredInTransit() {
        long epoch = subscribe("c", GROUP);
        Message expired = bucket.message("t", "late", QoS.AT_LEAST_ONCE, false, bucket.nowMillis);
        bucket.answer(new SharedCommand.TransferToSession(
                GROUP,
                "c",
                epoch,
                expired,
                DeduplicationId.ofOutbox(1, 1, 1),
                OutboxEffect.TransferToSession.UNORDERED));

        Result.Reconciled reconciled =
                bucket.run(new Command.Reconcile(List.of(new Command.Reconcile.ConnectionProgress("c", epoch, 1))));

        assertThat(reconciled.behind()).containsExactly("c");
        assertThat(bucket.fetch("c", epoch, 1).shares()).containsExactly(new Result.ShareProgress(GROUP, 1));
    }

    private long subscribe(String client, String filter) {
        long epoch = bucket.connect(client).epoch();
        bucket.subscribe(client, epoch, filter, QoS.AT_LEAST_ONCE);
        return epoch;
    }
}
