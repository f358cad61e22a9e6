package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.recall.RecallPort;
import io.covey.broker.recall.RecallProgress;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallScope;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.rewind.HistoryRange;
import io.covey.bucket.rewind.Rewind;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Recalls messages from sessions and a declared group, between publishes, spills, stalled consumers, broken connections
 * and restores. Each receiver must get every acknowledged message, except exactly those that it did not have when a
 * recall selected them. {@code -Dcovey.recall.seeds=N} runs more seeds.
 */
@NullMarked
@Tag("sampled")
@Tag("slow")
class RecallLedgerTest {
    private static final int TOPICS = 3;

    private DeclaredGroupFixture fixture = new DeclaredGroupFixture(0);
    private final List<Receiver> receivers = new ArrayList<>();

    /** The topic of each acknowledged message. Its index is the payload. */
    private final List<String> topics = new ArrayList<>();

    private long recalls;

    /** A device with its own subscription, or the group with its one worker. */
    private final class Receiver {
        final String id;
        final List<TestClient> connections = new ArrayList<>();
        final Set<Integer> recalled = new HashSet<>();

        @Nullable
        TestClient client;

        Receiver(String id) {
            this.id = id;
        }

        boolean isGroup() {
            return id.equals("worker");
        }

        TestClient connect(boolean acknowledges) {
            disconnect();
            TestClient next = fixture.groups.node().client(connections.size() % 2);
            next.receiveMaximum = 2;
            next.acknowledges = acknowledges;
            next.connect(id, false, isGroup() ? 0 : GroupFixture.PERSISTENT);
            if (isGroup() || connections.isEmpty()) {
                next.subscribe(isGroup() ? DeclaredGroupFixture.FILTER : "t/#", QoS.AT_LEAST_ONCE);
            }
            connections.add(next);
            client = next;
            return next;
        }

        void disconnect() {
            if (client != null) {
                client.breakConnection();
                fixture.groups.cluster.time.pass(20);
                client = null;
            }
        }

        Set<Integer> received() {
            Set<Integer> numbers = new HashSet<>();
            connections.forEach(each -> each.payloads().forEach(payload -> numbers.add(Integer.valueOf(payload))));
            return numbers;
        }
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("covey.recall.seeds", Boolean.getBoolean("covey.sample") ? 6 : 40));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyMessageIsDeliveredOrWasRecalledUnsent(long seed) {
        Random random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
        fixture = new DeclaredGroupFixture(seed % 2 == 0 ? 0 : 20);
        declare(seed % 3 == 0 ? SharedStrategy.HASH_TOPIC : SharedStrategy.ROUND_ROBIN);
        Stream.of("a", "b", "c", "worker").map(Receiver::new).forEach(receivers::add);
        receivers.forEach(receiver -> receiver.connect(false));

        for (int round = 0; round < 6; round++) {
            fixture.groups.cluster.buckets.spill = random.nextBoolean() ? new Spill(0, 512) : null;
            receivers.forEach(receiver -> act(receiver, random));
            publish(random.ints(random.nextInt(120), 0, TOPICS).toArray());
            fixture.groups.passSeconds(1);
            recall("t/" + random.nextInt(TOPICS), random.nextBoolean() ? RecallScope.UNSENT : RecallScope.WITH_SENT);
            if (random.nextInt(4) == 0) {
                receivers.forEach(Receiver::disconnect);
                fixture.groups.cluster = fixture.groups.cluster.restoredTo(1 + random.nextInt(12));
            }
        }
        receivers.forEach(receiver -> receiver.connect(true));
        fixture.groups.passSeconds(12);

        for (Receiver receiver : receivers) {
            assertThat(receiver.received())
                    .as(receiver.id)
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, topics.size())
                            .boxed()
                            .filter(number -> !receiver.recalled.contains(number))
                            .toList());
        }
        fixture.groups.assertDrained();
    }

    @Test
    void aRewindDoesNotDeliverWhatWasRecalled() {
        declare(SharedStrategy.ROUND_ROBIN);
        Receiver worker = new Receiver("worker");
        receivers.add(worker);
        worker.connect(true);
        publish(0, 1);
        worker.disconnect();
        publish(0, 1);
        recall("t/0", RecallScope.UNSENT);
        TestClient fixed = worker.connect(true);
        publish(0);

        fixture.port()
                .rewinds()
                .start(
                        DeclaredGroupFixture.FILTER,
                        new Rewind(1, new HistoryRange(0, HistoryRange.OPEN_END, ""), 0),
                        _ -> {});
        fixture.groups.passSeconds(1);

        assertThat(fixed.payloads()).containsExactly("3", "4", "0", "1", "3", "4");
    }

    private void declare(SharedStrategy strategy) {
        fixture.declareAs(new GroupDeclaration(
                "jobs",
                new SharedPolicy(strategy, 30_000),
                QueueLimits.BUCKET_DEFAULTS,
                null,
                null,
                new GroupDeclaration.History(3_600, 1 << 30)));
    }

    private static void act(Receiver receiver, Random random) {
        TestClient client = receiver.client;
        switch (random.nextInt(4)) {
            case 0 -> receiver.disconnect();
            case 1 -> receiver.connect(random.nextBoolean());
            default -> {
                if (client != null && !client.acknowledges && random.nextBoolean()) {
                    client.acknowledgeAll();
                }
            }
        }
    }

    private void publish(int... topicNumbers) {
        TestClient publisher = fixture.groups.connect("publisher");
        for (int topic : topicNumbers) {
            publisher.publish("t/" + topic, String.valueOf(topics.size()), QoS.AT_LEAST_ONCE);
            topics.add("t/" + topic);
            fixture.groups.cluster.time.pass(1);
        }
        fixture.groups.passSeconds(1);
        assertThat(publisher.pubAcks()).hasSize(topicNumbers.length);
    }

    /** Runs a recall to its end, and checks its counts and its list against what the receivers have. */
    private void recall(String topic, RecallScope scope) {
        RecallPort.Request request = new RecallPort.Request(
                new RecallSelector("", topic, "", Long.MAX_VALUE), SessionSelection.ALL, false, scope);
        List<RecallPort.Outcome> outcomes = new ArrayList<>();
        fixture.groups.node().node.recalls().run(request, RecallProgress.start(++recalls), 60_000, outcomes::add);
        fixture.groups.passSeconds(3);
        assertThat(outcomes)
                .singleElement()
                .matches(outcome ->
                        outcome.complete() && outcome.progress().failed().isEmpty());

        long unsent = 0;
        long returned = 0;
        for (Receiver receiver : receivers) {
            Set<Integer> received = receiver.received();
            for (int number = 0; number < topics.size(); number++) {
                if (topics.get(number).equals(topic) && !received.contains(number) && receiver.recalled.add(number)) {
                    unsent++;
                }
            }
            if (receiver.isGroup()) { // a group does not know whether a member had received a job that it returned
                returned = receiver.connections.stream()
                        .filter(each -> !each.acknowledges)
                        .flatMap(each -> each.all(TestClient.Got.class).stream())
                        .filter(got -> got.topic().equals(topic))
                        .count();
            }
            TestClient stalled = receiver.client;
            if (stalled != null
                    && !stalled.acknowledges
                    && scope == RecallScope.UNSENT
                    && recalls == 1
                    && stalled.all(TestClient.Got.class).stream()
                            .anyMatch(got -> got.topic().equals(topic))) {
                assertThat(outcomes.getFirst().sentTo()).contains(receiver.id);
            }
        }
        RecallCounts counts = outcomes.getFirst().counts();
        assertThat(unsent).isBetween(counts.queued() - returned, counts.queued() + counts.sent());
        assertThat(counts.skipped() + counts.newer()).isZero();
    }
}
