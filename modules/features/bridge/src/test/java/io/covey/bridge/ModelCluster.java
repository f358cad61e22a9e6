package io.covey.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.Node;
import io.covey.broker.spi.BucketGateway;
import io.covey.broker.spi.NoOpEvents;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Permissions;
import io.covey.control.EventLoop;
import io.covey.control.MembershipView;
import io.covey.control.NodeLifecycle;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A real node with real buckets in virtual time. The buckets survive a crash of the node, as replicas or a disk would. */
public final class ModelCluster {
    private static final int PARTITIONS = 3;
    private static final int LATENCY_MICROS = 300;

    /** How many commands the buckets have been sent. */
    public int commands;

    private final ManualLoop time;
    private final List<Bucket> buckets = new ArrayList<>();
    private final List<Long> departed = new ArrayList<>();
    private long incarnation;
    private EventLoop loop;
    private Node node;

    ModelCluster(ManualLoop time, BucketLimits limits) {
        this.time = time;
        for (int i = 0; i < PARTITIONS; i++) {
            buckets.add(new Bucket(limits));
        }
        restart();
    }

    public Node node() {
        return node;
    }

    EventLoop loop() {
        return loop;
    }

    long incarnation() {
        return incarnation;
    }

    /** Kills the node, so that none of its tasks runs any more, and starts the next one. */
    void restart() {
        if (incarnation > 0) {
            departed.add(incarnation);
        }
        loop = new MortalLoop(++incarnation);
        NodeLifecycle lifecycle = new NodeLifecycle() {
            @Override
            public void serving() {}

            @Override
            public void restart(String reason) {
                throw new AssertionError(reason);
            }
        };
        node = new Node(
                NodeSettings.SINGLE,
                incarnation,
                List.of(loop),
                shard -> new Gateway(loop),
                (target, message) -> {},
                (connect, peer, response) -> response.accept(AuthenticationStep.success(Permissions.ALL)),
                new NoOpEvents(),
                lifecycle);
        node.start(new MembershipView(incarnation, List.of(incarnation), List.copyOf(departed)));
        node.ownedPartitions(IntStream.range(0, PARTITIONS).toArray());
        for (int i = 0; !node.state().serving(); i++) {
            assertThat(i).as("the node serves").isLessThan(1_000);
            time.passMillis(20);
        }
    }

    /** Returns the retained messages that match a filter, by topic. */
    public Map<String, String> retained(String filter) {
        Map<String, String> found = new TreeMap<>();
        boolean[] done = {false};
        node.retained(0)
                .read(filter, each -> found.put(each.topic(), ModelRemote.text(each.payload())), () -> done[0] = true);
        time.passMillis(50);
        assertThat(done[0]).isTrue();
        return found;
    }

    /** Returns the messages in a session's queue. */
    public List<Message> queue(String clientId) {
        List<Message> found = new ArrayList<>();
        node.command(
                clientId,
                new MaintenanceCommand.ReadQueue(clientId, false, 1_000),
                result -> ((Result.QueueContents) result).first().forEach(entry -> found.add(entry.message())));
        time.passMillis(50);
        return found;
    }

    private final class Gateway implements BucketGateway {
        private final EventLoop owner;

        Gateway(EventLoop owner) {
            this.owner = owner;
        }

        @Override
        public int partitionCount() {
            return PARTITIONS;
        }

        @Override
        public void submit(int partition, Batch batch, BatchCallback answer) {
            commands += batch.commands().size();
            owner.schedule(LATENCY_MICROS, () -> {
                ApplyContext standing = new ApplyContext(
                        1, ApplyContext.STANDALONE_TERM, true, member -> member == incarnation, time.clusterMillis());
                BatchOutcome outcome = buckets.get(partition).apply(batch, standing);
                owner.schedule(LATENCY_MICROS, () -> {
                    if (outcome instanceof BatchOutcome.Applied applied) {
                        answer.confirmed(applied.result());
                    } else if (outcome instanceof BatchOutcome.Read read) {
                        answer.confirmed(read.result());
                    } else {
                        answer.refused(((BatchOutcome.Rejected) outcome).rejection());
                    }
                });
            });
        }
    }

    private final class MortalLoop implements EventLoop {
        private final long own;

        MortalLoop(long own) {
            this.own = own;
        }

        private Runnable whileAlive(Runnable task) {
            return () -> {
                if (own == incarnation) {
                    task.run();
                }
            };
        }

        @Override
        public void submit(Runnable task) {
            time.submit(whileAlive(task));
        }

        @Override
        public void atEndOfTurn(Runnable task) {
            time.atEndOfTurn(whileAlive(task));
        }

        @Override
        public Cancellable schedule(long delayMicros, Runnable task) {
            return time.schedule(delayMicros, whileAlive(task));
        }

        @Override
        public long monotonicMillis() {
            return time.monotonicMillis();
        }

        @Override
        public long monotonicMicros() {
            return time.monotonicMicros();
        }

        @Override
        public boolean isBusy() {
            return false;
        }

        @Override
        public long clusterMillis() {
            return time.clusterMillis();
        }

        @Override
        public long uniqueLong() {
            return time.uniqueLong();
        }
    }
}
