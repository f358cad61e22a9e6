package io.covey.broker.shared;

import io.covey.bucket.command.Command;
import io.covey.routing.SharedRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * The partitions that receive a topic's publishes: those with matching sessions, and those that distribute for Shared
 * Subscriptions. Immutable; created once per topic and route table.
 */
public final class SharedAppends {
    /** Stands for the partition of a group whose messages go directly to its parts. */
    public static final int SPREAD = -2;

    private static final int[] NO_GROUPS = {};

    private final int[] partitions;
    private final int[] sessions;
    /** The groups per partition index. Empty if no group is served by a bucket. */
    private final List<List<String>> shared;

    /** The partition of each group. */
    private final int[] buckets;

    private SharedAppends(int[] partitions, int[] sessions, List<List<String>> shared, int[] buckets) {
        this.sessions = sessions;
        this.partitions = partitions;
        this.shared = shared;
        this.buckets = buckets;
    }

    /**
     * Creates the appends for a topic.
     *
     * @param sessions the partitions with matching sessions
     * @param routes the matching groups
     * @param bucketOf returns the partition that distributes for a group, {@link #SPREAD} or {@link SharedRoute#NO_PARTITION}
     */
    public static SharedAppends of(int[] sessions, List<SharedRoute> routes, ToIntFunction<SharedRoute> bucketOf) {
        int[] buckets = new int[routes.size()];
        TreeMap<Integer, List<String>> filters = new TreeMap<>();
        for (int i = 0; i < buckets.length; i++) {
            SharedRoute route = routes.get(i);
            int partition = bucketOf.applyAsInt(route);
            buckets[i] = partition;
            if (partition >= 0) {
                filters.computeIfAbsent(partition, key -> new ArrayList<>(1)).add(route.filter());
            }
        }
        if (filters.isEmpty()) {
            return new SharedAppends(sessions, sessions, List.of(), buckets);
        }
        for (int partition : sessions) {
            filters.putIfAbsent(partition, List.of());
        }
        int[] all = filters.keySet().stream().mapToInt(Integer::intValue).toArray();
        return new SharedAppends(all, sessions, List.copyOf(filters.values()), buckets);
    }

    /** Creates the appends for a topic that matches no group. */
    public static SharedAppends of(int[] sessions) {
        return new SharedAppends(sessions, sessions, List.of(), NO_GROUPS);
    }

    /** Returns all partitions in ascending order. The array must not be modified. */
    public int[] partitions() {
        return partitions;
    }

    /** Returns the partitions with matching sessions. The array must not be modified. */
    public int[] sessionPartitions() {
        return sessions;
    }

    /** Returns whether the group at this index receives the publish through its bucket. */
    public boolean isThroughBucket(int route) {
        return buckets[route] != SharedRoute.NO_PARTITION;
    }

    public boolean isSpread(int route) {
        return buckets[route] == SPREAD;
    }

    /** Returns the append for the partition at this index. */
    public Command.Append withShared(Command.Append append, int place) {
        List<String> filters = shared.isEmpty() ? List.of() : shared.get(place);
        return filters.isEmpty()
                ? append
                : new Command.Append(append.message(), append.publisher(), append.origin(), filters, append.fence());
    }
}
