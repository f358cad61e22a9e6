package io.covey.broker.spi;

import io.covey.control.EventLoop;

/** Runs one shard of each successive incarnation of a node on an event loop. Thread-safe. */
public interface ShardHost {
    EventLoop loop();

    /** Starts a shard on the event loop. */
    default void startShard(ShardLifecycle shard) {
        loop().submit(shard::start);
    }

    /** Stops a shard gracefully. {@code done} runs on the event loop. */
    default void stopShard(ShardLifecycle shard, Runnable done) {
        loop().submit(() -> shard.stop(done));
    }
}
