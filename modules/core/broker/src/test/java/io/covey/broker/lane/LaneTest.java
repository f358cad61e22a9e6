package io.covey.broker.lane;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestCluster;
import io.covey.broker.VirtualTime;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.Will;
import io.covey.control.MembershipView;
import io.covey.control.NodeState;
import io.covey.control.RouteAnnouncer;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How commands travel together, and in which order. */
class LaneTest {
    private static final NodeSettings SETTINGS = NodeSettings.SINGLE.withLingering(1_000, 20_000);

    private final VirtualTime time = new VirtualTime();
    private final TestBuckets buckets = new TestBuckets(time, 1, BucketLimits.DEFAULT);
    private final NodeState state = new NodeState(1, new MembershipView(1, List.of(1L), List.of()));
    private final TestCluster.Events events = new TestCluster.Events();
    private final List<String> over = new ArrayList<>();
    private final Lane lane = lane(SETTINGS);

    private Lane lane(NodeSettings settings) {
        buckets.members.add(1L);
        state.setLeaseUntil(Long.MAX_VALUE);
        RouteAnnouncer nobody = new RouteAnnouncer() {
            @Override
            public void partitionRoutes(
                    int shard, int partition, io.covey.bucket.batch.RouteDelta delta, Runnable live) {}

            @Override
            public void shardRoutes(
                    ShardAddress shard, long version, List<io.covey.routing.ShardRoute> changed, Runnable live) {}
        };
        Lanes.OutboxHandler noOutbox = new Lanes.OutboxHandler() {
            @Override
            public void lent(List<LoanGrant> grants) {}

            @Override
            public void created(int partition, OutboxEntry entry) {}

            @Override
            public void publish(int partition, OutboxEntry entry) {}
        };
        return new Lanes(
                        settings,
                        new ShardAddress(1, 0),
                        time.loop(),
                        buckets.gateway(),
                        new ShardStatus(time.loop(), state, over::add),
                        nobody,
                        events,
                        noOutbox,
                        () -> null)
                .lane(0);
    }

    private static Command tick() {
        return new Command.Tick();
    }

    private List<Integer> batchSizes() {
        return buckets.submissions.stream()
                .map(submission -> submission.batch().commands().size())
                .toList();
    }

    private void submit(Lane to, int count, boolean urgent) {
        time.turn(() -> IntStream.range(0, count).forEach(i -> to.submit(tick(), urgent, result -> {})));
    }

    @Test
    void urgentCommandsLingerForCompany() {
        submit(lane, 1, true);
        time.pass(0);
        assertThat(buckets.submissions).isEmpty();
        submit(lane, 2, true);
        time.pass(1);

        assertThat(batchSizes()).containsExactly(3);
    }

    @Test
    void withoutLingeringWhatCameInOneTurnTravelsTogether() {
        Lane hasty = lane(SETTINGS.withLingering(0, 20_000));

        submit(hasty, 3, true);

        assertThat(batchSizes()).containsExactly(3);
    }

    @Test
    void aFullBatchDoesNotLinger() {
        submit(lane, 64, true);

        assertThat(batchSizes()).containsExactly(64);
    }

    @Test
    void whileABatchIsInFlightEverythingCollects() {
        submit(lane, 64, true);
        submit(lane, 150, true);
        assertThat(batchSizes()).containsExactly(64);

        time.pass(10);

        assertThat(batchSizes()).containsExactly(64, 128, 22);
        assertThat(buckets.submissions.stream().map(each -> each.batch().sequence()))
                .containsExactly(1L, 2L, 3L);
    }

    @Test
    void batchesGrowUnderBacklogAndShrinkAfterIt() {
        submit(lane, 4_032, true);
        time.pass(50);
        assertThat(batchSizes()).containsExactly(64, 128, 256, 512, 1_024, 1_024, 1_024);

        for (int i = 0; i < 4; i++) {
            submit(lane, 1, true);
            time.pass(5);
        }
        buckets.submissions.clear();
        time.turn(() -> IntStream.range(0, 100).forEach(i -> lane.submit(tick(), true, result -> {})));
        time.pass(5);
        assertThat(batchSizes()).containsExactly(64, 36);
    }

    @Test
    void slowBatchesShrinkTheLimit() {
        submit(lane, 1_088, true);
        time.pass(1);
        buckets.latencyMicros = BatchLimit.SLOW_MICROS / 2;
        time.pass(2_000);

        assertThat(batchSizes()).startsWith(64, 128, 256, 128, 64, 64, 64);
    }

    /** One round trip to the owner and one to its backup take 10 ms, in which 64 commands would be 6,400 a second. */
    @Test
    void aDistantBucketTakesTheWindowsOfAllPublishersInTwoRoundTrips() {
        buckets.latencyMicros = 5_000;
        time.turn(() -> IntStream.range(0, 400).forEach(i -> publishForever()));
        time.pass(1_000);

        assertThat(buckets.submissions).hasSizeLessThanOrEqualTo(101);
        assertThat(buckets.commands(Command.Tick.class)).hasSizeGreaterThan(19_000);
    }

    private void publishForever() {
        lane.submit(tick(), true, result -> time.after(100, this::publishForever));
    }

    @Test
    void lazyCommandsRideAlongWithUrgentOnes() {
        submit(lane, 1, false);
        time.pass(10);
        assertThat(buckets.submissions).isEmpty();
        submit(lane, 1, true);
        time.pass(1);
        assertThat(batchSizes()).containsExactly(2);

        submit(lane, 1, false);
        time.pass(25);
        assertThat(batchSizes()).as("or go by themselves in the end").containsExactly(2, 1);
    }

    @Test
    void aBatchHasABoundInBytes() {
        Message large = new Message("t", new byte[200_000], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, 1);
        time.turn(() -> {
            for (int i = 0; i < 3; i++) {
                lane.submit(new Command.Append(large, "p", null), true, result -> {});
            }
        });
        time.pass(20);

        assertThat(batchSizes()).containsExactly(1, 1, 1);
    }

    @Test
    void whatClientsPutIntoCommandsCountsWhateverTheyAsk() {
        Message large = new Message("t", new byte[60_000], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, 1);
        String filter = "x".repeat(30_000);
        ShardAddress shard = new ShardAddress(1, 0);
        Subscription subscription = new Subscription(filter, QoS.AT_LEAST_ONCE, false, false, 0, 0);
        List<Command> commands = List.of(
                new Command.OpenSession(
                        "c", shard, false, 60, 10, new Will(large, 0, -1), Command.OpenSession.NO_TICKET),
                new Command.Subscribe("c", 1, List.of(subscription)),
                new Command.Unsubscribe("c", 1, List.of(filter)),
                new Command.StoreRetained(large, null),
                new Command.EnqueueRetained(
                        "c", 1, List.of(new Command.EnqueueRetained.Item(large, QoS.AT_LEAST_ONCE, true, new int[0]))),
                new SharedCommand.TransferToSession(filter, "c", 1, large, DeduplicationId.ofOutbox(0, 1, 1)),
                new SharedCommand.ReturnToGroup(filter, "c", 1, List.of(large), false, null));
        NodeSettings settings = SETTINGS.with(new NodeSettings.BufferLimits(16_384, 100_000, 1L << 40, 1L << 40));

        for (Command command : commands) {
            Lane bounded = lane(settings);
            time.turn(() -> {
                bounded.submit(command, true, result -> {});
                assertThat(bounded.congestion())
                        .as("one %s", command.getClass())
                        .isNull();
                bounded.submit(command, true, result -> {});
                assertThat(bounded.congestion())
                        .as("two %s", command.getClass())
                        .isSameAs(bounded);
            });
        }
    }

    @Test
    void resultsComeInTheOrderOfTheCommands() {
        List<Integer> order = new ArrayList<>();
        time.turn(() -> {
            for (int i = 0; i < 100; i++) {
                int number = i;
                lane.submit(tick(), i % 3 == 0, result -> order.add(number));
            }
        });
        time.pass(50);

        assertThat(order).isEqualTo(IntStream.range(0, 100).boxed().toList());
    }

    @Test
    void aBatchIsRepeatedAfterATenthOfTheTimeForWhichItWasTried() {
        buckets.script = submission -> Fault.REQUEST_LOST;
        submit(lane, 1, true);
        List<Integer> attemptsByTime = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            time.pass(100);
            attemptsByTime.add(buckets.submissions.size());
        }

        assertThat(attemptsByTime.get(0)).as("in the first 100 ms").isBetween(9, 11);
        assertThat(attemptsByTime.get(19) - attemptsByTime.get(9))
                .as("in the second second")
                .isBetween(7, 8);
        assertThat(attemptsByTime.get(99) - attemptsByTime.get(89))
                .as("in the tenth")
                .isEqualTo(2);
        Batch first = buckets.submissions.get(0).batch();
        assertThat(buckets.submissions).allMatch(each -> each.batch() == first);
    }

    @Test
    void acknowledgementsOfASessionAreMergedAndGoFirst() {
        List<long[]> received = new ArrayList<>();
        AckBatcher of = new AckBatcher(lane, "c", 7, (sequences, result) -> {
            received.add(sequences);
            assertThat(result).isInstanceOf(Result.Fenced.class);
        });
        time.turn(() -> {
            of.released(3, 100);
            of.released(1, 100);
            lane.submit(tick(), false, result -> {});
            of.received(9);
            of.received(8);
        });
        time.pass(2);

        assertThat(batchSizes()).containsExactly(2);
        Command.Acknowledge command = (Command.Acknowledge)
                buckets.submissions.get(0).batch().commands().get(0);
        assertThat(command.released()).containsExactly(1, 3);
        assertThat(command.received()).containsExactly(8, 9);
        assertThat(received).hasSize(1);
        assertThat(received.get(0)).as("in the order in which they came").containsExactly(9, 8);
    }

    @Test
    void flushedAcknowledgementsStayBeforeWhatFollows() {
        AckBatcher of = new AckBatcher(lane, "c", 7, (sequences, result) -> {});
        time.turn(() -> {
            lane.submit(tick(), true, result -> {});
            of.released(1, 100);
            of.flush();
            lane.submit(new Command.CloseSession("c", 7, -1, false, 0), true, result -> {});
        });
        time.pass(5);

        assertThat(buckets.submissions.get(0).batch().commands().stream()
                        .map(Command::getClass)
                        .toList())
                .isEqualTo(List.of(Command.Tick.class, Command.Acknowledge.class, Command.CloseSession.class));
    }

    @Test
    void manyAcknowledgingSessionsDoNotStarveOtherCommands() {
        time.turn(() -> {
            for (int i = 0; i < 500; i++) {
                new AckBatcher(lane, "c" + i, 7, (sequences, result) -> {}).released(1, 100);
            }
        });
        submit(lane, 100, true);
        time.pass(1);

        TestBuckets.Submission first = buckets.submissions.get(0);
        assertThat(first.batch().commands().stream().filter(Command.Tick.class::isInstance))
                .hasSizeGreaterThanOrEqualTo(32);
        time.pass(50);
        assertThat(buckets.commands(Command.Acknowledge.class)).hasSize(500);
    }

    @Test
    void nothingIsActedOnWithoutTheLease() {
        List<Result> results = new ArrayList<>();
        time.turn(() -> lane.submit(tick(), true, results::add));
        time.pass(5);
        time.turn(() -> lane.submit(tick(), true, results::add));
        state.setLeaseUntil(NodeState.NO_LEASE);
        time.pass(10);

        assertThat(results).hasSize(1);
        assertThat(over).containsExactly("lost quorum: the lease expired");
    }

    @Test
    void aLargePayloadThatWaitsSeveralTimesCountsOnceForTheShard() {
        Lane bounded = lane(SETTINGS.with(new NodeSettings.BufferLimits(16_384, 1L << 40, 300_000, 1L << 40)));
        Message shared = new Message("t", new byte[200_000], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, 1);
        Message other = new Message("t", new byte[200_000], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, 1);
        for (int round = 0; round < 2; round++) {
            time.turn(() -> {
                for (int i = 0; i < 5; i++) {
                    bounded.submit(new Command.Append(shared, "p", null), true, result -> {});
                }
                assertThat(bounded.congestion()).isNull();
                bounded.submit(new Command.Append(other, "p", null), true, result -> {});
                assertThat(bounded.congestion()).isNotNull();
            });
            time.pass(100);
        }
    }

    private final List<String> answered = new ArrayList<>();

    private void send(String name, Command command) {
        time.turn(() -> lane.submit(command, true, result -> answered.add(name)));
        time.pass(5);
    }

    private void sync(int batch, boolean succeeded) {
        time.turn(() -> buckets.syncs.get(batch).accept(succeeded));
    }

    @Test
    void laterBatchesAreSentWhileResultsWaitForTheirSyncInOrder() { // [durable before ack]
        buckets.syncs = new ArrayList<>();
        send("a", tick());
        send("fetch", new Command.Fetch("c", 1, 1));
        send("b", tick());
        send("c", tick());
        assertThat(batchSizes()).hasSize(4);
        assertThat(answered).isEmpty();
        assertThat(lane.isIdle()).isFalse();

        sync(1, true);
        assertThat(answered).containsExactly("a", "fetch", "b");
        sync(0, false);
        sync(2, true);
        time.pass(1_000);

        assertThat(answered).containsExactly("a", "fetch", "b", "c");
        assertThat(batchSizes()).hasSize(4);
        assertThat(lane.isIdle()).isTrue();
    }

    @Test
    void aHungSyncBoundsWhatIsHeldAndAFailedOneIsRepeatedByALaterBatch() { // [durable before ack]
        buckets.syncs = new ArrayList<>();
        time.turn(() -> IntStream.range(0, 5_000).forEach(i -> lane.submit(tick(), true, result -> answered.add(""))));
        time.pass(1_000);
        int held = buckets.commands(Command.Tick.class).size();
        assertThat(held).isBetween(1_024, 2_048);
        assertThat(lane.pendingMicros(time.nowMicros())).isEqualTo(1_000_000);

        for (int round = 0; round < 2; round++) {
            int batches = buckets.syncs.size();
            IntStream.range(0, batches).forEach(batch -> sync(batch, false));
            time.pass(1_000);
            assertThat(buckets.syncs).hasSize(batches + 1);
            assertThat(answered).isEmpty();
        }
        sync(buckets.syncs.size() - 1, true);

        assertThat(answered).hasSize(held);
    }

    @Test
    void aLaneWhoseSyncNeverEndsIsStuck() {
        buckets.syncs = new ArrayList<>();
        send("a", tick());
        assertThat(lane.isStuck()).isFalse();
        time.pass(Lane.STUCK_SECONDS * 1_000L);
        send("b", tick());

        assertThat(lane.isStuck()).isTrue();
    }

    @Test
    void heldResultsAreDroppedWhenTheLeaseEnds() { // [lease required to serve]
        buckets.syncs = new ArrayList<>();
        send("a", tick());
        state.setLeaseUntil(0);
        sync(0, true);

        assertThat(answered).isEmpty();
    }
}
