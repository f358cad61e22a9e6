package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueOverflow;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Stops a move at each of its batches, disturbs it there, and retries it. The oracle is the list of published messages:
 * the source's client and the target must share them, each once and in order [exactly once].
 */
@NullMarked
class InterruptedMoveTest {
    private static final long EXPIRY_SECONDS = 3_600;

    /** More than one step. Neighbours are equal, so that their contents cannot identify them. */
    private static final List<String> ALL =
            IntStream.range(0, 230).mapToObj(i -> "m" + i / 2).toList();

    enum Setup {
        IN_MEMORY,
        ON_DISK,
        /** The target has capacity for only a part of the first step. */
        SMALL_TARGET
    }

    enum Disturbance {
        NODE_FAILS,
        NODE_FAILS_WITHOUT_RETRY,
        TIMEOUT,
        CONCURRENT_MOVE,
        MOVE_TO_ANOTHER_TARGET,
        SOURCE_CONSUMES,
        SOURCE_RECEIVES_WITHOUT_ACKNOWLEDGING,
        SOURCE_RECREATED,
        TARGET_RECREATED,
        RESTORE_TO_FEWER_PARTITIONS,
        RESTORE_TO_EQUAL_PARTITIONS,
        RESTORE_TO_MORE_PARTITIONS
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void everyMessageArrivesOnceAndInOrder(Disturbance disturbance) {
        for (Setup setup : Setup.values()) {
            int batch = 0;
            for (boolean interrupted = true; interrupted; batch++) {
                Run run = new Run(FormatVersion.NEWEST, setup);
                interrupted = run.interruptAt(batch, disturbance);
                run.check(disturbance, setup + ", batch " + batch);
            }
            assertThat(batch).isGreaterThan(7);
        }
    }

    @Test
    void anAdoptionMovesTheMessagesInFlightOnce() {
        boolean interrupted = true;
        for (int batch = 0; interrupted; batch++) {
            Run run = new Run(FormatVersion.NEWEST, Setup.IN_MEMORY);
            TestClient device = run.node.client();
            device.receiveMaximum = 4;
            device.fails = payload -> !payload.equals("m1");
            device.connect("from", false, EXPIRY_SECONDS).disconnect();
            run.pass(20);
            Namespace tenant = Namespace.of("acme");

            List<String> outcomes = new ArrayList<>();
            interrupted = run.holdAt(batch, () -> run.mover.node.adoptSession("from", tenant, outcomes::add), outcomes);
            run.killMover();
            run.node.node.adoptSession("from", tenant, outcomes::add);
            run.pass(500);

            run.cluster.with((connect, peer, result) ->
                    result.accept(AuthenticationStep.success(new IsolatedPermissions(Permissions.ALL, tenant))));
            run.node = run.cluster.start(3, 1);
            assertThat(run.drain("from"))
                    .as("batch %d", batch)
                    .isEqualTo(ALL.stream().filter(each -> !each.equals("m1")).toList());
        }
    }

    private static final class Run {
        private final Setup setup;
        private final TestCluster.TestNode mover;
        private final List<String> consumed = new ArrayList<>();
        private final List<QueueMove.Outcome> outcomes = new ArrayList<>();
        private TestCluster cluster = new TestCluster();
        private TestCluster.TestNode node;
        private int batches;

        Run(int format, Setup setup) {
            this.setup = setup;
            cluster.atFormat(format);
            node = cluster.start(1, 1);
            mover = cluster.start(2, 1);
            cluster.buckets.spill = setup == Setup.ON_DISK ? new Spill(0, 1_000) : null;
            create("from");
            create("to");
            publish(ALL);
            if (setup == Setup.SMALL_TARGET) {
                cluster.buckets.limits = BucketLimits.DEFAULT.withQueues(70, 1 << 20, QueueOverflow.DROP_NEWEST);
            }
        }

        private void create(String clientId) {
            TestClient client = node.client().connect(clientId, true, EXPIRY_SECONDS);
            client.subscribe(clientId, QoS.EXACTLY_ONCE);
            client.disconnect();
            pass(20);
        }

        private void publish(List<String> payloads) {
            TestClient publisher = node.client().connect("publisher", true, 0);
            payloads.forEach(payload -> publisher.publish("from", payload, QoS.EXACTLY_ONCE));
            pass(100);
            publisher.disconnect();
        }

        private void pass(int millis) {
            for (int passed = 0; passed < millis; passed += 10) {
                if (setup == Setup.ON_DISK) {
                    cluster.loadSpilled();
                }
                cluster.time.pass(10);
            }
        }

        /** Waits for a reconciliation too, because the loads of {@link TestCluster} notify no connection. */
        private void awaitDelivery() {
            pass(300);
            cluster.time.pass(setup == Setup.ON_DISK ? 11_000 : 0);
        }

        /** Applies this batch of the mover, but holds its result. Returns false if the operation has fewer batches. */
        boolean holdAt(int batch, Runnable operation, List<?> results) {
            cluster.buckets.script = submission -> submission.batch().sender().node() == 2 && batches++ == batch
                    ? TestBuckets.Fault.ANSWER_HELD
                    : TestBuckets.Fault.NONE;
            operation.run();
            for (int i = 0; i < 100 && batches <= batch && results.isEmpty(); i++) {
                pass(10);
            }
            return batches > batch;
        }

        boolean interruptAt(int batch, Disturbance disturbance) {
            boolean interrupted = holdAt(batch, () -> mover.node.moveQueue("from", "to", outcomes::add), outcomes);
            disturb(disturbance);
            cluster.buckets.release();
            pass(300);
            return interrupted;
        }

        private void killMover() {
            mover.loseLease();
            cluster.kill(mover);
        }

        private void disturb(Disturbance disturbance) {
            switch (disturbance) {
                case NODE_FAILS, NODE_FAILS_WITHOUT_RETRY -> killMover();
                case TIMEOUT -> pass(5_000);
                case CONCURRENT_MOVE -> move("to");
                case MOVE_TO_ANOTHER_TARGET -> {
                    create("other");
                    move("other");
                }
                case SOURCE_CONSUMES -> {
                    TestClient source = node.client().connect("from", false, EXPIRY_SECONDS);
                    pass(100);
                    cluster.buckets.release();
                    awaitDelivery();
                    source.disconnect();
                    consumed.addAll(source.payloads());
                }
                case SOURCE_RECEIVES_WITHOUT_ACKNOWLEDGING -> {
                    TestClient source = node.client();
                    source.acknowledges = false;
                    source.connect("from", false, EXPIRY_SECONDS);
                    pass(100);
                    source.disconnect();
                    pass(20);
                }
                case SOURCE_RECREATED -> {
                    create("from");
                    publish(List.of("new", "new"));
                }
                case TARGET_RECREATED -> {
                    consumed.addAll(drain("to"));
                    node.client().connect("to", true, 0).disconnect();
                    cluster.buckets.release();
                    pass(300);
                    create("to");
                }
                case RESTORE_TO_FEWER_PARTITIONS -> restore(1);
                case RESTORE_TO_EQUAL_PARTITIONS -> restore(TestCluster.PARTITIONS);
                case RESTORE_TO_MORE_PARTITIONS -> restore(10);
            }
        }

        private void restore(int partitions) {
            cluster = cluster.restoredTo(partitions);
            node = cluster.nodes.values().iterator().next();
        }

        private void move(String to) {
            node.node.moveQueue("from", to, outcomes::add);
            pass(300);
        }

        void retry() {
            cluster.buckets.limits = BucketLimits.DEFAULT;
            move("to");
            assertThat(outcomes.get(outcomes.size() - 1).failure()).isEmpty();
        }

        List<String> drain(String clientId) {
            TestClient client = node.client().connect(clientId, false, EXPIRY_SECONDS);
            awaitDelivery();
            client.disconnect();
            pass(20);
            return client.payloads();
        }

        void check(Disturbance disturbance, String description) {
            if (disturbance == Disturbance.NODE_FAILS_WITHOUT_RETRY) {
                cluster.deliverOutboxes();
            } else {
                retry();
            }
            List<String> moved = drain("to");
            List<String> left = drain("from");
            List<String> elsewhere = concat(consumed, drain("other"));

            assertThat(cluster.buckets.replicasAreEqual()).isTrue();
            assertThat(left.isEmpty() || disturbance == Disturbance.NODE_FAILS_WITHOUT_RETRY)
                    .as(description)
                    .isTrue();
            switch (disturbance) {
                case SOURCE_RECREATED -> // Clean Start deletes what has not left the source
                    assertThat(moved)
                            .as(description)
                            .isEqualTo(concat(ALL.subList(0, moved.size() - 2), List.of("new", "new")));
                case SOURCE_CONSUMES, MOVE_TO_ANOTHER_TARGET -> {
                    assertThat(concat(moved, elsewhere)).as(description).containsExactlyInAnyOrderElementsOf(ALL);
                    assertThat(List.of(moved, elsewhere)).as(description).allMatch(Run::isInOrder);
                }
                default ->
                    assertThat(concat(elsewhere, concat(moved, left)))
                            .as(description)
                            .isEqualTo(ALL);
            }
        }

        private static boolean isInOrder(List<String> payloads) {
            return IntStream.range(1, payloads.size())
                    .allMatch(i -> ALL.indexOf(payloads.get(i - 1)) <= ALL.indexOf(payloads.get(i)));
        }

        private static List<String> concat(List<String> first, List<String> second) {
            return Stream.concat(first.stream(), second.stream()).toList();
        }
    }
}
