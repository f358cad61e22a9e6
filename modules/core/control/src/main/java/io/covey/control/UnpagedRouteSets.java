package io.covey.control;

import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the routes of shards before {@link io.covey.bucket.model.FormatVersion#PAGED_ROUTES}: one request makes a
 * node send all routes of all its shards, in parts.
 */
final class UnpagedRouteSets {
    private static final int ROUTES_PER_PART_MAX = 10_000;

    private final LongConsumer pull;
    private final Map<ShardAddress, Parts> incomplete = new HashMap<>();

    /** When each node was last sent a request, or last sent a part. */
    private final Map<Long, Long> activeMillis = new HashMap<>();

    private record Parts(long version, TreeMap<Integer, List<ShardRoute>> routes) {}

    UnpagedRouteSets(LongConsumer pull) {
        this.pull = pull;
    }

    /** Sends all routes of one of this node's shards. */
    static void send(
            ShardAddress shard, int shards, long version, List<ShardRoute> routes, Consumer<ControlMessage> to) {
        int parts = Math.max(1, (routes.size() + ROUTES_PER_PART_MAX - 1) / ROUTES_PER_PART_MAX);
        for (int part = 0; part < parts; part++) {
            int from = part * ROUTES_PER_PART_MAX;
            List<ShardRoute> some =
                    List.copyOf(routes.subList(from, Math.min(routes.size(), from + ROUTES_PER_PART_MAX)));
            to.accept(new ControlMessage.RouteSet(shard, shards, version, part, parts, some));
        }
    }

    /** Requests a node's routes, unless an earlier request may still be served. */
    void pull(long node, long nowMillis) {
        Long active = activeMillis.get(node);
        if (active == null || nowMillis - active >= RouteLoader.RESEND_MILLIS) {
            activeMillis.put(node, nowMillis);
            pull.accept(node);
        }
    }

    /** Stores a part, and returns all routes of its shard if it was the last one missing. */
    @Nullable
    List<ShardRoute> add(ControlMessage.RouteSet set, long nowMillis) {
        activeMillis.put(set.shard().node(), nowMillis);
        Parts parts = incomplete.get(set.shard());
        if (parts == null || set.version() > parts.version) {
            parts = new Parts(set.version(), new TreeMap<>());
            incomplete.put(set.shard(), parts);
        } else if (set.version() < parts.version) {
            return null;
        }
        parts.routes.put(set.part(), set.routes());
        if (parts.routes.size() < set.parts()) {
            return null;
        }
        incomplete.remove(set.shard());
        List<ShardRoute> routes = new ArrayList<>();
        parts.routes.values().forEach(routes::addAll);
        return routes;
    }

    void departed(long node) {
        incomplete.keySet().removeIf(shard -> shard.node() == node);
        activeMillis.remove(node);
    }
}
