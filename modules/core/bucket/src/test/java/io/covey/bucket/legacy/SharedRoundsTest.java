package io.covey.bucket.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link TestBucket#run} checks each command through the codec, on a backup and through a snapshot. */
class SharedRoundsTest {
    private static final String FILTER = "$share/g/#";
    private static final SharedPolicy BY_TOPIC = new SharedPolicy(SharedStrategy.HASH_TOPIC, 5_000);

    private final TestBucket bucket = new TestBucket().beforeLoans();

    private static Command join(String clientId, long epoch, boolean durable, SharedPolicy policy, int packetBytes) {
        return new SharedCommand.Join(
                FILTER, clientId, 1, epoch, TestBucket.SHARD_B, durable, QoS.EXACTLY_ONCE, 4, -1, policy, packetBytes);
    }

    private Command append(String topic, String text) {
        return new Command.Append(bucket.message(topic, text, QoS.AT_LEAST_ONCE), "p", null, List.of(FILTER));
    }

    private List<String> given() {
        return bucket.lastResult.outbox().stream()
                .map(entry -> TestBucket.text(entry.effect().messages().get(0)))
                .toList();
    }

    @Test
    void declinedAndReturnedMessagesAreRequeuedInTheirOriginalOrder() {
        bucket.run(join("a", 1, true, BY_TOPIC, 0));
        bucket.run(new SharedCommand.MemberOffline(FILTER, "a", 1));
        List.of("1", "2", "3", "4", "5").forEach(text -> bucket.run(append("t", text)));
        bucket.run(join("a", 2, true, BY_TOPIC, 0));
        List<OutboxEntry> round = bucket.lastResult.outbox();
        assertThat(given()).containsExactly("1", "2", "3", "4");

        bucket.run(new SharedCommand.DeclineTransfer(round.get(2).number(), false, 2));
        bucket.run(join("b", 3, true, BY_TOPIC, 0));
        for (int newestFirst = 1; newestFirst >= 0; newestFirst--) {
            bucket.run(new SharedCommand.ReturnToGroup(
                    FILTER, "a", 1, round.get(newestFirst).effect().messages(), false, null));
            assertThat(given()).isEmpty();
        }
        bucket.run(new SharedCommand.DeclineTransfer(round.get(3).number(), false, 2));

        assertThat(given()).containsExactly("1", "2", "3", "4");
    }

    @Test
    void aLateReportOfAnEarlierSubscriptionDoesNotStallTheNewOne() {
        bucket.run(join("a", 1, true, BY_TOPIC, 0));
        bucket.run(new SharedCommand.Leave(FILTER, "a", 1, 2));
        bucket.run(join("a", 2, true, BY_TOPIC, 0));
        bucket.run(new SharedCommand.ReportProgress(FILTER, "a", 1, 94, 1));
        List.of("1", "2").forEach(text -> bucket.run(append("t", text)));
        assertThat(given()).isEmpty();

        bucket.run(new SharedCommand.ReportProgress(FILTER, "a", 1, 1, 2));

        assertThat(given()).containsExactly("2");
    }

    @Test
    void aNewConnectionDeclinesATransferForTheOldOne() {
        Result.SessionOpened first = bucket.connect("a");
        bucket.subscribe("a", first.epoch(), FILTER, QoS.AT_LEAST_ONCE);
        bucket.close("a", first.epoch());
        bucket.connect("a");

        Result.TransferResult result = bucket.run(new SharedCommand.TransferToSession(
                FILTER,
                "a",
                first.incarnation(),
                bucket.message("t", "late", QoS.AT_LEAST_ONCE),
                DeduplicationId.ofOutbox(1, 1, 1),
                first.epoch()));

        assertThat(result.taken()).isFalse();
        assertThat(result.offlineEpoch()).isEqualTo(first.epoch());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void replicasAgreeAndNoMessageLeaksWhileStrategiesAndMembersChange(long seed) {
        Random random = new Random(seed);
        List<OutboxEntry> open = new ArrayList<>();
        for (int step = 1; step <= 400; step++) {
            bucket.run(command(random, step, open));
            open.addAll(bucket.lastResult.outbox());
            if (random.nextInt(10) == 0) {
                bucket.advanceSeconds(2);
            }
            if (step == 350) {
                bucket.restart(); // the upgrade writes the groups with their rounds
            }
        }
        for (String clientId : List.of("m0", "m1", "m2")) {
            bucket.run(new SharedCommand.Leave(FILTER, clientId, 1, Long.MAX_VALUE));
        }

        assertThat(bucket.owner.statistics().queues().messages()).isZero();
    }

    private Command command(Random random, int step, List<OutboxEntry> open) {
        String clientId = "m" + random.nextInt(3);
        long[] number = {
            open.isEmpty() ? 0 : open.remove(random.nextInt(open.size())).number()
        };
        SharedStrategy strategy = SharedStrategy.values()[random.nextInt(SharedStrategy.values().length)];
        SharedPolicy policy = strategy.isOrdered() ? new SharedPolicy(strategy, 5_000) : SharedPolicy.ROUND_ROBIN;
        return switch (random.nextInt(14)) {
            case 0, 1 -> join(clientId, step, random.nextBoolean(), policy, random.nextInt(2) * 100);
            case 2 -> new SharedCommand.Leave(FILTER, clientId, 1, step);
            case 3 -> new SharedCommand.SettleOffers(FILTER, clientId, step, number, new long[0]);
            case 4 -> new SharedCommand.SettleOffers(FILTER, clientId, step, new long[0], number);
            case 5 -> new SharedCommand.DeclineTransfer(number[0], false, step);
            case 6 ->
                new SharedCommand.ReportProgress(
                        FILTER, clientId, 1, random.nextInt(step / 10 + 1), random.nextInt(step + 1));
            case 7 ->
                new SharedCommand.ReturnToGroup(
                        FILTER, clientId, 1, List.of(bucket.message("t", "m", QoS.AT_LEAST_ONCE)), false, null);
            case 8, 9 -> new Command.Tick();
            default -> append("t/" + random.nextInt(5), "x".repeat(random.nextInt(150)));
        };
    }
}
