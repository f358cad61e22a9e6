package io.covey.broker.publish;

import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.TopicCache;
import io.covey.broker.shared.SharedAppends;
import io.covey.bucket.batch.RouteDelta;
import io.covey.control.NodeState;
import io.covey.routing.MatchScratch;
import io.covey.routing.RouteSink;
import io.covey.routing.RouteTable;
import io.covey.routing.ShardAddress;
import io.covey.routing.SharedRoute;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Looks up the destinations of topics in the route table, and caches them until the routes change. Confined to the
 * shard's event loop.
 */
public final class RouteCache {
    /** The size of each of the two destination caches, for QoS 0 and for QoS 1 and 2. */
    private static final int REMEMBERED_TOPICS_MAX = 4_096;

    private static final int ALIKE_MAX = 10;
    private static final int[] NO_PARTITIONS = {};
    private static final SharedAppends NO_APPENDS = SharedAppends.of(NO_PARTITIONS);
    private static final Destinations NOWHERE = new Destinations(NO_APPENDS, NO_APPENDS, List.of(), false, List.of());

    private final ShardAddress self;
    private final NodeState state;
    private final Lanes lanes;
    private final SpreadAppends spread;
    private final MatchScratch scratch = new MatchScratch();
    private final Collector collector = new Collector();
    private final TopicCache<Destinations> qos0 = new TopicCache<>(REMEMBERED_TOPICS_MAX);
    private final TopicCache<Destinations> qosAbove0 = new TopicCache<>(REMEMBERED_TOPICS_MAX);
    private RouteTable table = RouteTable.EMPTY;
    private long spreadVersion;
    /** The partitions in {@link #table} that have a subscription that queues QoS 0 messages. */
    private int[] qos0Partitions = NO_PARTITIONS;

    /**
     * The destinations of a topic.
     *
     * @param numbered the appends for publishes that may be resent. These reach all Shared Subscriptions through their
     *     buckets, which deduplicate [exactly once]
     */
    public record Destinations(
            SharedAppends appends,
            SharedAppends numbered,
            List<ShardAddress> others,
            boolean own,
            List<SharedRoute> shared) {}

    /** Collects the destinations that the route table finds. */
    private final class Collector implements RouteSink {
        private int[] partitions = new int[8];
        private int count;
        private final List<ShardAddress> others = new ArrayList<>();
        private final List<SharedRoute> shared = new ArrayList<>();
        private boolean own;

        @Override
        public void partition(int partition) {
            if (count == partitions.length) {
                partitions = Arrays.copyOf(partitions, count * 2);
            }
            partitions[count++] = partition;
        }

        @Override
        public void shard(ShardAddress shard) {
            if (shard.equals(self)) {
                own = true;
            } else {
                others.add(shard);
            }
        }

        @Override
        public void shared(SharedRoute route) {
            shared.add(route);
        }

        private Destinations take(boolean above0) {
            Destinations found = shared.isEmpty() ? withoutGroups() : withGroups(above0);
            clear();
            return found;
        }

        private Destinations withoutGroups() {
            SharedAppends appends = count == 0 ? NO_APPENDS : SharedAppends.of(Arrays.copyOf(partitions, count));
            return new Destinations(appends, appends, List.copyOf(others), own, List.of());
        }

        private Destinations withGroups(boolean above0) {
            int[] of = Arrays.copyOf(partitions, count);
            SharedAppends appends = SharedAppends.of(
                    of, shared, above0 ? RouteCache.this::bucketOf : route -> SharedRoute.NO_PARTITION);
            SharedAppends numbered =
                    above0 ? SharedAppends.of(of, shared, route -> lanes.partitionOfShared(route.filter())) : appends;
            return new Destinations(appends, numbered, List.copyOf(others), own, List.copyOf(shared));
        }

        private void clear() {
            count = 0;
            others.clear();
            shared.clear();
            own = false;
        }
    }

    public RouteCache(ShardAddress self, NodeState state, Lanes lanes, SpreadAppends spread) {
        this.spread = spread;
        this.self = self;
        this.state = state;
        this.lanes = lanes;
    }

    /** Returns the destinations of a publish at QoS 0, or above it. */
    public Destinations destinations(String topic, boolean above0) {
        RouteTable newest = state.routes();
        if (newest != table || spreadVersion != spread.version()) {
            spreadVersion = spread.version();
            table = newest;
            qos0.clear();
            qosAbove0.clear();
            qos0Partitions = partitionsOf(RouteDelta.QOS_0_MARKER);
        }
        TopicCache<Destinations> remembered = above0 ? qosAbove0 : qos0;
        Destinations found = remembered.get(topic);
        if (found == null) {
            int[] queueing = above0 || qos0Partitions.length == 0 ? NO_PARTITIONS : partitionsOf(topic);
            boolean matches = table.match(topic, above0, scratch, collector);
            for (int partition : queueing) {
                if (Arrays.binarySearch(qos0Partitions, partition) >= 0) {
                    collector.partition(partition);
                }
            }
            found = matches || collector.count > 0 ? collector.take(above0) : NOWHERE;
            remembered.put(topic, found);
        }
        return found;
    }

    /**
     * Returns the partition that distributes for a group. Its route may arrive after those of its members, and a message
     * sent directly to a member meanwhile could be overtaken [message ordering].
     */
    private int bucketOf(SharedRoute route) {
        return spread.isSpread(route.filter()) ? SharedAppends.SPREAD : lanes.partitionOfShared(route.filter());
    }

    /** Returns the sorted partitions with persistent sessions that subscribe to a topic. */
    private int[] partitionsOf(String topic) {
        table.match(topic, true, scratch, collector);
        int[] partitions = Arrays.copyOf(collector.partitions, collector.count);
        collector.clear();
        Arrays.sort(partitions);
        return partitions;
    }

    /** Returns whether the topic is in this shard's destination cache, which is cleared whenever routes change. */
    public boolean hasPublished(String topic) {
        return qos0.get(topic) != null || qosAbove0.get(topic) != null;
    }

    /** Returns cached topics that differ from this one only in letter case and outer slashes. */
    public Set<String> publishedAlike(String topic) {
        Set<String> alike = new LinkedHashSet<>();
        String wanted = bare(topic);
        for (TopicCache<Destinations> memory : List.of(qos0, qosAbove0)) {
            for (String name : memory.names()) {
                boolean maybe = Math.abs(name.length() - topic.length()) <= 2 && alike.size() < ALIKE_MAX;
                if (maybe && !name.equals(topic) && bare(name).equalsIgnoreCase(wanted)) {
                    alike.add(name);
                }
            }
        }
        return alike;
    }

    private static String bare(String topic) {
        int from = topic.startsWith("/") ? 1 : 0;
        int to = topic.endsWith("/") ? topic.length() - 1 : topic.length();
        return topic.substring(from, Math.max(from, to));
    }
}
