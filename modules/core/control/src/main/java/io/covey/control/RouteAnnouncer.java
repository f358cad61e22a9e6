package io.covey.control;

import io.covey.bucket.batch.RouteDelta;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Announces route changes to all nodes. A shard calls it on its own event loop. {@code live} runs on that loop once
 * every node that may serve clients has the version [routes active before SUBACK].
 */
public interface RouteAnnouncer {
    /**
     * Announces a change to a bucket's routes from a confirmed batch. With an unchanged delta, only waits until every
     * node has that version.
     */
    void partitionRoutes(int shard, int partition, RouteDelta delta, @Nullable Runnable live);

    /** Announces a change to a shard's own routes. With an empty list, only waits until every node has that version. */
    void shardRoutes(ShardAddress shard, long version, List<ShardRoute> changed, @Nullable Runnable live);
}
