package io.covey.bucket.session;

import io.covey.bucket.batch.RouteDelta;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.RouteFeed;
import io.covey.routing.RouteTable;
import io.covey.routing.ShardRoute;
import io.covey.routing.TopicTrie;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which Topic Filters each batch adds to or removes from the bucket's routes. QoS 0 subscriptions are excluded,
 * since their messages go directly to the connection's shard.
 */
public final class RouteCounts implements RouteFeed.Origin {
    private final TopicTrie<?> subscribers;
    private final DormantSubscriptions dormant;
    /** The filters of the Shared Subscription groups that are routed to this bucket, and its topic shapes. */
    private final TreeSet<String> shared = new TreeSet<>();

    /** The filters modified by the current batch, each mapped to whether it was a route before the batch. */
    private Map<String, Boolean> touched = new HashMap<>();

    private final RouteFeed feed = new RouteFeed(this);

    /** The digest at {@link #version}. Null until it is first read, unless the snapshot had it. */
    private @Nullable Long digest;

    private boolean restoring;
    private long version;
    private int qos0Subscriptions;

    RouteCounts(TopicTrie<?> subscribers, DormantSubscriptions dormant) {
        this.dormant = dormant;
        this.subscribers = subscribers;
    }

    /** Stops tracking changes until {@link #restoreVersion}, while a snapshot's subscriptions are added. */
    public void beginRestore() {
        restoring = true;
        digest = null;
    }

    /** Restores the version from a snapshot. Call it after all the snapshot's subscriptions have been added. */
    public void restoreVersion(long restoredVersion) {
        version = restoredVersion;
        digest = restoring ? digest : null; // a snapshot may have supplied it
        restoring = false;
        feed.clear();
        touched = new HashMap<>();
    }

    /** Restores the result of {@link #digest}. Call it between {@link #beginRestore} and {@link #restoreVersion}. */
    public void restoreDigest(long restoredDigest) {
        digest = restoredDigest;
    }

    /** Records the state of a filter. Call it before modifying the filter's subscriptions. */
    void touch(String filter) {
        if (!restoring) {
            touched.putIfAbsent(filter, isRoute(filter));
        }
    }

    private boolean isRoute(String filter) {
        if (filter.equals(RouteDelta.QOS_0_MARKER)) {
            return qos0Subscriptions > 0;
        }
        return TopicFilters.isShared(filter) || filter.startsWith(RouteTable.RETAINED_SHAPES_PREFIX)
                ? shared.contains(filter)
                : subscribers.wants(filter) != 0 || dormant.hasRoute(filter);
    }

    public void addShared(String filter) {
        touch(filter);
        shared.add(filter);
    }

    public void removeShared(String filter) {
        touch(filter);
        shared.remove(filter);
    }

    /** Replaces the route with the shapes of the retained topics. Null stands for no route. */
    public void replaceShapes(@Nullable String before, @Nullable String after) {
        if (before != null) {
            removeShared(before);
        }
        if (after != null) {
            addShared(after);
        }
    }

    /** Restores the route with the shapes of the retained topics, which is no change of the routes. */
    public void restoreShapes(String route) {
        shared.add(route);
    }

    /** Adjusts the number of subscriptions that queue QoS 0 messages. */
    void countQos0(int by) {
        touch(RouteDelta.QOS_0_MARKER);
        qos0Subscriptions += by;
    }

    @Override
    public long version() {
        return version;
    }

    /** Returns the pages of the routes. They do not include the changes of the current batch. */
    public RouteFeed feed() {
        return feed;
    }

    @Override
    public int size() {
        return subscribers.size() + dormant.size() + shared.size();
    }

    @Override
    public long digest() {
        if (digest == null) {
            digest = digestOf(filtersAtVersion());
        }
        return digest;
    }

    /** Recomputes the digest, and returns false if the known one differs. For assertions, since it visits every route. */
    public boolean isDigestCorrect() {
        return digest == null || digest == digestOf(filtersAtVersion());
    }

    @Override
    public List<ShardRoute> list() {
        return ShardRoute.ofPartition(packed(filtersAtVersion()));
    }

    /**
     * Returns a list that stores the filters in one string. A starting node lists all partitions concurrently, and a
     * string for each filter would take several times the memory of the dormant sessions.
     */
    private static List<String> packed(List<String> filters) {
        String text = String.join("", filters);
        int[] starts = new int[filters.size() + 1];
        for (int i = 0; i < filters.size(); i++) {
            starts[i + 1] = starts[i] + filters.get(i).length();
        }
        return new AbstractList<>() {
            @Override
            public String get(int index) {
                return text.substring(starts[index], starts[index + 1]);
            }

            @Override
            public int size() {
                return starts.length - 1;
            }
        };
    }

    /** Returns all filters, sorted. Call it after {@link #takeDelta}. */
    public List<String> filters() {
        List<String> all = filtersAtVersion();
        all.sort(null);
        return List.copyOf(all);
    }

    /** Returns the filters as they were before the current batch, whose changes have no version yet. */
    private List<String> filtersAtVersion() {
        List<String> all = new ArrayList<>(size() + 1);
        all.addAll(shared);
        subscribers.forEachFilter((filter, wants) -> {
            if (wants != 0) {
                all.add(filter);
            }
        });
        dormant.forEachRoute(filter -> {
            if (subscribers.wants(filter) == 0) {
                all.add(filter);
            }
        });
        if (qos0Subscriptions > 0) {
            all.add(RouteDelta.QOS_0_MARKER);
        }
        if (!touched.isEmpty()) {
            all.removeIf(touched::containsKey);
            touched.forEach((filter, wasRoute) -> {
                if (wasRoute) {
                    all.add(filter);
                }
            });
        }
        return all;
    }

    /** Returns the filters added or removed since the last call, and increments the version if there are any. */
    public RouteDelta takeDelta() {
        if (touched.isEmpty()) {
            return new RouteDelta(version, false, List.of(), List.of());
        }
        List<String> added = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        for (Map.Entry<String, Boolean> filter : touched.entrySet()) {
            boolean before = filter.getValue();
            boolean after = isRoute(filter.getKey());
            if (before != after) {
                (after ? added : removed).add(filter.getKey());
            }
        }
        touched = new HashMap<>(); // a cleared map would keep its large table
        if (added.isEmpty() && removed.isEmpty()) {
            return new RouteDelta(version, false, List.of(), List.of());
        }
        // The map's order is undefined, but all replicas must return the same result.
        added.sort(null);
        removed.sort(null);
        version++;
        record(added, removed);
        return new RouteDelta(version, true, List.copyOf(added), List.copyOf(removed));
    }

    private void record(List<String> added, List<String> removed) {
        List<ShardRoute> changes = new ArrayList<>(added.size() + removed.size());
        removed.forEach(filter -> changes.add(new ShardRoute(filter, 0)));
        changes.addAll(ShardRoute.ofPartition(added));
        feed.changed(changes);
        if (digest != null) {
            digest += digestOf(added) - digestOf(removed);
        }
    }

    private static long digestOf(List<String> filters) {
        long sum = 0;
        for (String filter : filters) {
            sum += ShardRoute.digest(filter, ShardRoute.OF_PARTITION);
        }
        return sum;
    }
}
