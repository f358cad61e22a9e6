package io.covey.broker.spi;

/** Starts and stops one shard. Call each method on the shard's event loop. */
public interface ShardLifecycle {
    /** Starts the periodic tasks. */
    void start();

    /** Closes every connection, and runs {@code done} when the pending work is complete or has timed out. */
    void stop(Runnable done);

    /** Closes every connection and drops the pending work. Does nothing if the shard has stopped. */
    void abandon();
}
