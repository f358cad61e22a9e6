package io.covey.wire.loop;

import io.covey.broker.spi.ShardHost;
import io.covey.control.EventLoop;
import io.netty.buffer.ByteBufAllocator;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * The event loops of a node's shards. Shard {@code i} runs on loop {@code i} for as long as the {@link Vertx} instance lives. Each loop belongs to a verticle of
 * its own.
 */
public final class VertxEventLoops {
    private final Vertx vertx;
    private final List<ShardHost> hosts;
    private final List<VertxEventLoop> loops;

    private VertxEventLoops(Vertx vertx, List<ShardVerticle> verticles) {
        this.vertx = vertx;
        this.hosts = List.copyOf(verticles);
        this.loops = verticles.stream().map(ShardVerticle::loop).toList();
    }

    /** Deploys the verticles with a cluster time that is also the system's time. */
    public static Future<VertxEventLoops> deploy(
            Vertx vertx, int shards, int turnIntervalMicros, LongSupplier clusterMillis) {
        return deploy(vertx, shards, turnIntervalMicros, clusterMillis, LongUnaryOperator.identity());
    }

    /**
     * Deploys the verticles.
     *
     * @param shards the number of event loops; the future fails if Vert.x has fewer
     * @param turnIntervalMicros the pacing interval of a busy loop ({@link LoopPacer}); 0 disables pacing
     * @param clusterMillis returns the cluster time; must be thread-safe
     * @param wallMillis converts a cluster time to the system's time; must be thread-safe
     */
    public static Future<VertxEventLoops> deploy(
            Vertx vertx, int shards, int turnIntervalMicros, LongSupplier clusterMillis, LongUnaryOperator wallMillis) {
        int available = 0;
        for (Object loop : ((VertxInternal) vertx).nettyEventLoopGroup()) {
            available += loop instanceof io.netty.channel.EventLoop ? 1 : 0;
        }
        if (shards < 1 || shards > available) {
            return Future.failedFuture(
                    new IllegalArgumentException(shards + " shards do not fit the " + available + " event loops"));
        }
        // The first allocation in a process takes Netty about 100 ms, so do it here and not on an event loop.
        ByteBufAllocator.DEFAULT.directBuffer().release();
        Promise<VertxEventLoops> done = Promise.promise();
        LongAdder arrivals = new LongAdder();
        BiFunction<Integer, Context, VertxEventLoop> made = (shard, context) ->
                new VertxEventLoop(shard, context, turnIntervalMicros, arrivals, clusterMillis, wallMillis);
        deployNext(vertx, shards, made, available, new ArrayList<>(), done);
        return done.future();
    }

    /**
     * Deploys verticles until each shard has a distinct event loop. Vert.x assigns loops round-robin, so a verticle can
     * get one that is already taken.
     */
    private static void deployNext(
            Vertx vertx,
            int shards,
            BiFunction<Integer, Context, VertxEventLoop> made,
            int triesLeft,
            List<ShardVerticle> found,
            Promise<VertxEventLoops> done) {
        if (found.size() == shards) {
            done.complete(new VertxEventLoops(vertx, found));
            return;
        }
        if (triesLeft < 0) {
            done.fail(new IllegalStateException("Vert.x did not provide " + shards + " different event loops"));
            return;
        }
        ShardVerticle verticle = new ShardVerticle(context -> made.apply(found.size(), context));
        vertx.deployVerticle(verticle)
                .compose(id -> {
                    VertxEventLoop loop = verticle.loop();
                    if (found.stream().anyMatch(other -> other.loop().eventLoop() == loop.eventLoop())) {
                        return vertx.undeploy(id).map(false);
                    }
                    loop.submit(() -> DescriptorTable.install(loop.eventLoop()));
                    found.add(verticle);
                    return Future.succeededFuture(true);
                })
                .onSuccess(isNew -> deployNext(vertx, shards, made, isNew ? triesLeft : triesLeft - 1, found, done))
                .onFailure(done::fail);
    }

    /** Returns the event loops in shard order. */
    public List<EventLoop> loops() {
        return List.copyOf(loops);
    }

    /** Returns the verticles in shard order. */
    public List<ShardHost> hosts() {
        return hosts;
    }

    /** Returns the Vert.x context of a shard's event loop. */
    public Context context(int shard) {
        return loops.get(shard).context();
    }

    /** Returns the packet and byte counters of a shard's connections. Thread-safe. */
    public LoopTraffic traffic(int shard) {
        return loops.get(shard).traffic();
    }

    public Vertx vertx() {
        return vertx;
    }

    public List<VertxEventLoop> eventLoops() {
        return loops;
    }
}
