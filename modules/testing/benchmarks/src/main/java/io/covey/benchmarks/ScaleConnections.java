package io.covey.benchmarks;

import io.covey.benchmarks.report.DriverFailure;
import io.covey.broker.Node;
import io.covey.broker.spi.NodeSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.control.EventLoop;
import io.covey.control.NodeLifecycle;
import io.covey.local.BucketMemoryTracker;
import io.covey.local.LocalBuckets;
import io.covey.observability.BrokerMetrics;
import io.covey.wire.loop.VertxEventLoops;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Measures a whole node with one event loop and many connections: shard, control, buckets, timers and metrics. Sockets and disk are left out. */
final class ScaleConnections implements AutoCloseable, NodeLifecycle {
    private static final long INCARNATION = 1;

    /** The number of clients that send a packet in one event loop turn. */
    private static final int BATCH_SIZE = 500;

    private static final int TIMEOUT_SECONDS = 120;
    private static final int PROBE_MILLIS = 10;

    private final Vertx vertx =
            Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setMaxEventLoopExecuteTime(Long.MAX_VALUE));
    private final BrokerMetrics metrics = new BrokerMetrics();
    private final Semaphore answers = new Semaphore(0);
    private final List<ScaleClient> clients = new ArrayList<>();
    private final EventLoop loop;
    private final LocalBuckets buckets;
    private final Node node;

    /**
     * The results. All times are CPU time, and all values but the last are per connection.
     *
     * @param quietMicros the CPU time per second for an idle connection
     * @param longestWorkMillis the longest uninterrupted work of the loop while all connections were idle
     */
    record Results(
            double bytes,
            double connectMicros,
            double subscribeMicros,
            double pingMicros,
            double quietMicros,
            double longestWorkMillis) {}

    private ScaleConnections() {
        loop = VertxEventLoops.deploy(vertx, 1, 0, System::currentTimeMillis)
                .await()
                .loops()
                .get(0);
        BucketMemoryTracker load =
                new BucketMemoryTracker(ScaleNode.PARTITIONS, Long.MAX_VALUE / 2, (reason, count) -> {});
        buckets = new LocalBuckets(
                ScaleNode.PARTITIONS,
                ScaleNode.LIMITS,
                load,
                System::currentTimeMillis,
                (reason, cause) -> restart(reason + ": " + cause));
        NodeSettings single = NodeSettings.SINGLE;
        node = new Node(
                single.withLingering(0, single.batching().lazyLingerMicros()),
                INCARNATION,
                List.of(loop),
                shard -> buckets.gateway(loop),
                (target, message) -> restart("a message for " + target),
                (connect, peer, answer) -> answer.accept(AuthenticationStep.SUCCESS),
                metrics,
                this);
    }

    /** @param quietMillis how long the connections stay idle */
    static Results measure(int count, int quietMillis) throws InterruptedException {
        try (ScaleConnections connections = new ScaleConnections()) {
            return connections.run(count, quietMillis);
        }
    }

    private Results run(int count, int quietMillis) throws InterruptedException {
        node.start(buckets.begin(INCARNATION));
        node.ownedPartitions(buckets.ownedPartitions());
        await(1);
        for (int i = 0; i < count; i++) {
            clients.add(new ScaleClient(i, answers));
        }
        long emptyBytes = Scale.usedBytes();
        double connect = microsEach(client -> client.connect(node));
        double subscribe = microsEach(ScaleClient::subscribe);
        double bytes = Scale.usedBytes() - emptyBytes;
        double ping = microsEach(ScaleClient::ping);
        long start = Scale.cpuNanos();
        Thread.sleep(quietMillis);
        double quiet = (Scale.cpuNanos() - start) / (double) quietMillis / count;
        return new Results(bytes / count, connect, subscribe, ping, quiet, longestWorkMillis(quietMillis));
    }

    /** Makes each client send a packet, waits for the responses, and returns the CPU time per client. */
    private double microsEach(Consumer<ScaleClient> send) throws InterruptedException {
        long start = Scale.cpuNanos();
        for (int from = 0; from < clients.size(); from += BATCH_SIZE) {
            List<ScaleClient> some = clients.subList(from, Math.min(clients.size(), from + BATCH_SIZE));
            loop.submit(() -> some.forEach(send));
            await(some.size());
        }
        return (Scale.cpuNanos() - start) / 1e3 / clients.size();
    }

    /**
     * Returns the most CPU time that the loop used between two probes. A probe waits for the loop as a client would.
     */
    private double longestWorkMillis(int millis) throws InterruptedException {
        long longest = 0;
        long before = loopNanos();
        for (int waited = 0; waited < millis; waited += PROBE_MILLIS) {
            Thread.sleep(PROBE_MILLIS);
            long now = loopNanos();
            longest = Math.max(longest, now - before);
            before = now;
        }
        return longest / 1e6;
    }

    private long loopNanos() throws InterruptedException {
        AtomicLong nanos = new AtomicLong();
        loop.submit(() -> {
            nanos.set(Scale.threadNanos());
            answers.release();
        });
        await(1);
        return nanos.get();
    }

    private void await(int count) throws InterruptedException {
        if (!answers.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new DriverFailure("the node did not respond within " + TIMEOUT_SECONDS + " s");
        }
    }

    @Override
    public void serving() {
        answers.release();
    }

    @Override
    public void restart(String reason) {
        System.err.println("the node failed: " + reason);
    }

    @Override
    public void close() {
        buckets.close();
        vertx.close().await();
        metrics.close();
    }
}
