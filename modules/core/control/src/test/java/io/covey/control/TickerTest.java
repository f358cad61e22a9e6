package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class TickerTest {
    private static final int TICK = 500;
    private static final long CLOCKS_APART = 1_000_000;

    private record Submitted(int partition, Command command, Consumer<Result> confirmed) {}

    private record Published(int partition, long number, Runnable done) {}

    private final List<Submitted> submitted = new ArrayList<>();
    private final List<Long> willsBefore = new ArrayList<>();
    private final List<Published> published = new ArrayList<>();
    private final BucketMaintenance ticker = new BucketMaintenance(TICK, new BucketCommands() {

        @Override
        public boolean exceedsLimits(int partition) {
            return false;
        }

        @Override
        public long tickDueMillis(int partition) {
            return tickDue;
        }

        @Override
        public long lastWorkMillis() {
            return lastWork;
        }

        @Override
        public int partitionCount() {
            return 4;
        }

        @Override
        public void submit(int partition, Command command, boolean urgent, Consumer<Result> confirmed) {
            submitted.add(new Submitted(partition, command, confirmed));
        }

        @Override
        public void publishWills(int partition, long createdBeforeMillis) {
            willsBefore.add(createdBeforeMillis);
        }

        @Override
        public void publish(int partition, OutboxEntry entry, Runnable done) {
            published.add(new Published(partition, entry.number(), done));
        }
    });
    private long now = 10_000;
    private long tickDue;
    private long lastWork = Long.MAX_VALUE;

    /** Confirms each tick for some seconds, and returns their number. */
    private int countTicks(int seconds) {
        int count = 0;
        for (int i = 0; i < seconds; i++) {
            later(1_000);
            count += ticks().size();
            answerTicks();
        }
        return count;
    }

    @Test
    void aQuietNodeTicksOnceAMinuteUnlessWorkIsDue() {
        lastWork = CLOCKS_APART + now;
        tickDue = Message.NEVER;
        ticker.owned(new int[] {0}, now);
        countTicks(120);
        assertThat(countTicks(600)).isEqualTo(10);

        tickDue = 0;
        assertThat(countTicks(2)).isPositive();
        tickDue = Message.NEVER;
        lastWork = CLOCKS_APART + now;
        assertThat(countTicks(50)).isBetween(9, 10);
    }

    private void later(int millis) {
        for (int i = 0; i < millis; i += 20) {
            now += 20;
            ticker.tick(now, CLOCKS_APART + now);
        }
    }

    private List<Submitted> take(Class<? extends Command> type) {
        List<Submitted> taken =
                submitted.stream().filter(s -> type.isInstance(s.command)).toList();
        submitted.removeAll(taken);
        return taken;
    }

    private List<Submitted> ticks() {
        return submitted.stream().filter(s -> s.command instanceof Command.Tick).toList();
    }

    private void answerTicks(long... outbox) {
        List<OutboxEntry> entries = new ArrayList<>();
        Message will = new Message("t", new byte[0], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        for (long number : outbox) {
            entries.add(new OutboxEntry(number, 1, new OutboxEffect.PublishWill("c", will)));
        }
        take(Command.Tick.class).forEach(tick -> tick.confirmed.accept(new Result.TickResult(entries)));
    }

    @Test
    void theGracePeriodOfAWillBacklogIsCountedInTickResults() {
        ticker.owned(new int[] {0}, now);
        long firstTick = CLOCKS_APART + now + 20;
        for (int i = 0; i < 5; i++) {
            later(10 * TICK); // the bucket is stalled
            answerTicks(1);
        }

        assertThat(willsBefore).containsExactly(0L, 0L, 0L, 0L, firstTick);
    }

    @Test
    void ownedBucketsAreTickedOnceAtATime() {
        ticker.owned(new int[] {1, 3}, now);
        later(TICK);
        assertThat(ticks()).extracting(Submitted::partition).containsExactlyInAnyOrder(1, 3);
        later(3 * TICK);
        assertThat(ticks()).hasSize(2);

        answerTicks();
        later(3 * TICK);
        assertThat(ticks()).hasSize(2);
        ticker.owned(new int[] {}, now);
        answerTicks();
        later(3 * TICK);
        assertThat(ticks()).isEmpty();
    }

    /** Else an idle cluster would replicate and log some sixty empty batches a second. */
    @Test
    void aBucketWithNothingDueIsTickedSeldomOnceTheMembersHaveSettled() {
        tickDue = Message.NEVER;
        ticker.owned(new int[] {0}, now);
        for (int millis = 0; millis < BucketMaintenance.SETTLED_MILLIS; millis += TICK) {
            later(TICK);
            assertThat(ticks()).hasSize(1);
            answerTicks();
        }

        later(BucketMaintenance.IDLE_TICK_MILLIS - 2 * TICK);
        assertThat(ticks()).isEmpty();
        later(2 * TICK);
        assertThat(ticks()).hasSize(1);
        answerTicks();

        tickDue = CLOCKS_APART + now + 2 * TICK;
        later(TICK);
        assertThat(ticks()).isEmpty();
        later(2 * TICK);
        assertThat(ticks()).hasSize(1);
        answerTicks();

        tickDue = Message.NEVER;
        ticker.members(List.of(1L, 2L), now);
        later(TICK);
        assertThat(ticks()).hasSize(1);
    }

    /** One message to each member carries the ticks of all. */
    @Test
    void bucketsThatRestAreTickedInOneTurn() {
        tickDue = Message.NEVER;
        ticker.owned(new int[] {0, 1, 2, 3}, now);
        while (ticks().isEmpty()
                || now < 10_000 + BucketMaintenance.SETTLED_MILLIS + 2 * BucketMaintenance.IDLE_TICK_MILLIS) {
            answerTicks();
            later(20);
        }

        assertThat(ticks()).extracting(Submitted::partition).containsExactly(0, 1, 2, 3);
    }

    @Test
    void everyOwnedBucketIsToldOfEveryDepartedNode() {
        ticker.owned(new int[] {0}, now);
        ticker.departed(7);
        ticker.departed(7);
        later(TICK);
        List<Submitted> told = take(Command.NodeDeparted.class);
        assertThat(told).extracting(Submitted::command).containsExactly(new Command.NodeDeparted(7));

        ticker.departed(8);
        ticker.owned(new int[] {0, 1}, now);
        later(TICK);

        told = take(Command.NodeDeparted.class);
        assertThat(told)
                .extracting(Submitted::partition, Submitted::command)
                .containsExactlyInAnyOrder(
                        tuple(0, new Command.NodeDeparted(8)),
                        tuple(1, new Command.NodeDeparted(7)),
                        tuple(1, new Command.NodeDeparted(8)));
    }

    @Test
    void aDepartureIsRepeatedWhileTheBucketHasConnectionsOfThatNode() {
        ticker.owned(new int[] {0}, now);
        ticker.departed(7);
        later(TICK);

        for (Result result : List.of(new Result.NodeList(List.of(7L)), new Result.Done())) {
            List<Submitted> slices = take(Command.NodeDeparted.class);
            assertThat(slices).hasSize(1);
            slices.get(0).confirmed.accept(result);
        }

        assertThat(take(Command.NodeDeparted.class)).isEmpty();
        assertThat(willsBefore).hasSize(2);
    }

    private void answerNodes(Long... nodes) {
        answerTicks();
        take(Command.ReadNodes.class).forEach(asked -> asked.confirmed.accept(new Result.NodeList(List.of(nodes))));
    }

    /** As where its owner saw the node leave, and ended before it could tell. */
    @Test
    void aNodeThatTheBucketKnowsAndNobodyElseIsGoneAfterAWhile() {
        ticker.members(List.of(1L, 2L), now);
        ticker.owned(new int[] {0}, now);
        for (int round = 0; round < 2; round++) {
            later(BucketMaintenance.NODE_POLL_MILLIS);
            answerNodes(1L, 7L);
        }
        later(BucketMaintenance.NODE_POLL_MILLIS - 20);
        assertThat(take(Command.NodeDeparted.class)).isEmpty();

        later(20);
        answerNodes(1L, 7L);
        later(20);

        assertThat(take(Command.NodeDeparted.class))
                .extracting(Submitted::command)
                .containsExactly(new Command.NodeDeparted(7));
        assertThat(ticker.departed()).containsExactly(7L);
    }

    /** Its first batch may come before the news that it is a member. */
    @Test
    void aNodeThatIsAMemberMeanwhileIsNotGone() {
        ticker.members(List.of(1L), now);
        ticker.owned(new int[] {0}, now);
        later(2 * BucketMaintenance.NODE_POLL_MILLIS);
        answerNodes(1L, 7L);
        ticker.members(List.of(1L, 7L), now);
        for (int round = 0; round < 5; round++) {
            later(BucketMaintenance.NODE_POLL_MILLIS);
            answerNodes(1L, 7L);
        }
        ticker.members(List.of(1L), now);
        later(BucketMaintenance.NODE_POLL_MILLIS);
        answerNodes(1L, 7L);
        later(20);

        assertThat(take(Command.NodeDeparted.class)).isEmpty();
    }

    @Test
    void departedNodesAreBounded() {
        ticker.owned(new int[] {0}, now);
        for (long node = 0; node < 3 * BucketMaintenance.DEPARTED_MAX; node++) {
            ticker.departed(node);
            later(20);
        }

        assertThat(ticker.departed())
                .hasSize(BucketMaintenance.DEPARTED_MAX)
                .endsWith(3L * BucketMaintenance.DEPARTED_MAX - 1);
        assertThat(take(Command.NodeDeparted.class)).hasSize(3 * BucketMaintenance.DEPARTED_MAX);
    }

    @Test
    void anOutboxEntryIsLeftToItsCreatorAtFirstAndThenPublishedOnce() {
        ticker.owned(new int[] {0}, now);
        for (int millis = 0; millis < BucketMaintenance.OUTBOX_GRACE_MILLIS; millis += TICK) {
            later(TICK);
            answerTicks(5);
            assertThat(published).isEmpty();
        }
        for (int i = 0; i < 4; i++) {
            later(TICK);
            answerTicks(5);
        }
        assertThat(published).extracting(Published::number).containsExactly(5L);

        published.get(0).done.run();
        later(2 * TICK);
        answerTicks();
        assertThat(published).hasSize(1);
    }

    /** Its creator has published it, perhaps, and cannot take it off the outbox. A will that came again would follow later messages. */
    @Test
    void anOutboxEntryIsLeftToItsCreatorForLongerWhereTheBucketStoodStill() {
        ticker.owned(new int[] {0}, now);
        later(TICK);
        answerTicks(5);
        later(TICK);
        later(2 * BucketMaintenance.OUTBOX_GRACE_MILLIS);
        answerTicks(5);
        later(TICK);
        answerTicks(5);
        assertThat(published).isEmpty();

        for (int millis = 0; millis < BucketMaintenance.OUTBOX_GRACE_MILLIS; millis += TICK) {
            later(TICK);
            answerTicks(5);
        }
        assertThat(published).extracting(Published::number).containsExactly(5L);
    }

    @Test
    void entriesInWorkAreBounded() {
        long[] numbers = new long[200];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = i + 1;
        }
        ticker.owned(new int[] {0}, now);
        for (int i = 0; i < 10; i++) {
            later(TICK);
            answerTicks(numbers);
        }
        assertThat(published).hasSize(BucketMaintenance.OUTBOX_IN_FLIGHT_MAX);

        published.get(0).done.run();
        later(TICK);
        answerTicks(numbers);

        assertThat(published).hasSize(BucketMaintenance.OUTBOX_IN_FLIGHT_MAX + 1);
    }
}
