package io.covey.wire.loop;

import io.covey.broker.spi.ShardHost;
import io.covey.broker.spi.ShardLifecycle;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.Context;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Owns one event loop, and starts and stops the shard on it. A node that loses its lease creates new shards, so one
 * verticle runs a succession of them. No shard outlives its verticle.
 */
final class ShardVerticle extends AbstractVerticle implements ShardHost {
    private final Function<Context, VertxEventLoop> newLoop;
    private volatile @Nullable VertxEventLoop loop;

    /** The shard of the latest incarnation, until it is stopped. Confined to the event loop. */
    private @Nullable ShardLifecycle running;

    ShardVerticle(Function<Context, VertxEventLoop> newLoop) {
        this.newLoop = newLoop;
    }

    @Override
    public void start() {
        loop = newLoop.apply(context);
    }

    @Override
    public VertxEventLoop loop() {
        return Objects.requireNonNull(loop, "the verticle is not deployed");
    }

    @Override
    public void startShard(ShardLifecycle shard) {
        loop().submit(() -> {
            abandonShard();
            running = shard;
            shard.start();
        });
    }

    @Override
    public void stopShard(ShardLifecycle shard, Runnable done) {
        loop().submit(() -> shard.stop(() -> {
            running = running == shard ? null : running;
            done.run();
        }));
    }

    /** Abandons a shard that still runs. Vert.x is closing, so a graceful stop could not reach the buckets. */
    @Override
    public void stop() {
        abandonShard();
    }

    private void abandonShard() {
        ShardLifecycle shard = running;
        running = null;
        if (shard != null) {
            shard.abandon();
        }
    }
}
