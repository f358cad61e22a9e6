package io.covey.routing;

/** Receives the destinations of a publish, each once: first partitions, then shards, then Shared Subscriptions. */
public interface RouteSink {
    /** Reports a partition whose persistent sessions may have a matching subscription. */
    void partition(int partition);

    /** Reports a shard whose connected sessions have a matching subscription. */
    void shard(ShardAddress shard);

    /** Reports a matching Shared Subscription, one member of which must get the publish. Does nothing by default. */
    default void shared(SharedRoute route) {}
}
