package io.covey.benchmarks.cost;

import io.covey.broker.Node;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.model.BucketLimits;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.control.NodeLifecycle;
import io.covey.local.BucketMemoryTracker;
import io.covey.local.LocalBuckets;
import io.covey.observability.BrokerMetrics;
import java.util.List;

/** A standalone node with one event loop, default settings and metrics, but without sockets and disk. */
final class MeasuredNode implements NodeLifecycle, AutoCloseable {
    private static final long INCARNATION = 1;
    private static final int PARTITIONS = 31;

    final VirtualLoop loop = new VirtualLoop();
    final Node node;

    private final BrokerMetrics metrics = new BrokerMetrics();
    private final LocalBuckets buckets;
    private boolean serving;

    MeasuredNode() {
        BucketMemoryTracker load = new BucketMemoryTracker(PARTITIONS, 1L << 30, (reason, count) -> {});
        buckets = new LocalBuckets(
                PARTITIONS,
                BucketLimits.DEFAULT,
                load,
                loop::clusterMillis,
                (reason, cause) -> restart(reason + ": " + cause));
        node = new Node(
                NodeSettings.SINGLE,
                INCARNATION,
                List.of(loop),
                shard -> new LockstepGateway(buckets, loop),
                (target, message) -> restart("a message for " + target),
                (connect, peer, answer) -> answer.accept(AuthenticationStep.SUCCESS),
                metrics,
                this);
        node.accountTo(load.account());
        node.start(buckets.begin(INCARNATION));
        node.ownedPartitions(buckets.ownedPartitions());
        loop.advance(1_000);
        if (!serving) {
            throw new AssertionError("the node did not start");
        }
    }

    @Override
    public void serving() {
        serving = true;
    }

    @Override
    public void restart(String reason) {
        throw new AssertionError("the node failed: " + reason);
    }

    @Override
    public void close() {
        buckets.close();
        metrics.close();
    }
}
