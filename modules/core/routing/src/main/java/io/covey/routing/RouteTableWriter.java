package io.covey.routing;

import static io.covey.routing.ShardRoute.mix;

import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the routes of all partitions and shards in the cluster, and builds {@link RouteTable}s from them. A
 * partition contributes the routes of its persistent sessions, and a shard those of its connected sessions. Each has
 * its own version sequence, in which version 0 is empty. Not thread-safe.
 *
 * <p>The cost of a change is independent of the number of routes: about a microsecond, plus a little for each level of
 * the filter.
 */
public final class RouteTableWriter {
    private static final int PARTITION_FLAGS = ShardRoute.OF_PARTITION;

    private final HashTrie.Editor<String, Destinations> exact =
            HashTrie.<String, Destinations>empty().edit();
    private RouteNode wildcards = RouteNode.EMPTY;

    private @Nullable RouteSource[] partitions = new RouteSource[32];
    private final Map<ShardAddress, RouteSource> shards = new LinkedHashMap<>();
    /** The shards by index. When a node is removed, its shards become null, which disables their routes. */
    private @Nullable ShardAddress[] shardsByIndex = new ShardAddress[8];

    /** Whether the current table uses the array, so that it must be copied before a change. */
    private boolean shardsShared;

    private Map<String, BitSet> retainedShapes = Map.of();
    private RouteTable current = RouteTable.EMPTY;
    private boolean changed;
    /** Interns small destination sets, which many filters have in common. */
    private final Interner<Destinations> commonDestinations = new Interner<>();

    private final Interner<RouteNode> commonNodes = new Interner<>();
    private final EventRouteCounts eventRoutes = new EventRouteCounts();

    /** The sources that may have stale filters, including those of departed nodes. */
    private final Set<RouteSource> unswept = new LinkedHashSet<>();

    /** The indexes of the shards, including departed ones that still have routes. */
    private final BitSet usedIndexes = new BitSet();

    private final HashedRouteWriter hashed;

    /** Creates a writer whose hashes are predictable, for tests. */
    public RouteTableWriter() {
        this(RouteHashing.withKey(0));
    }

    public RouteTableWriter(RouteHashing hashing) {
        hashed = new HashedRouteWriter(hashing, this::source, filter -> findInTrie(filter) != null);
    }

    /**
     * Applies the next change of a partition's routes.
     *
     * @param version the version of the partition's routes after this change
     */
    public RouteChangeOutcome applyDelta(int partition, long version, List<String> added, List<String> removed) {
        RouteSource source = source(partition);
        RouteChangeOutcome outcome = advance(source, version);
        if (outcome == RouteChangeOutcome.APPLIED) {
            for (int i = 0; i < removed.size(); i++) {
                route(source, removed.get(i), 0);
            }
            for (int i = 0; i < added.size(); i++) {
                route(source, added.get(i), PARTITION_FLAGS);
            }
        }
        return outcome;
    }

    /**
     * Applies the next change of a shard's routes.
     *
     * @param version the version of the shard's routes after this change
     */
    public RouteChangeOutcome applyDelta(ShardAddress shard, long version, List<ShardRoute> routes) {
        RouteSource source = source(shard);
        RouteChangeOutcome outcome = advance(source, version);
        if (outcome == RouteChangeOutcome.APPLIED) {
            put(source, routes);
        }
        return outcome;
    }

    private static RouteChangeOutcome advance(RouteSource source, long version) {
        if (version <= source.version) {
            return RouteChangeOutcome.STALE;
        }
        if (version > source.version + 1) {
            return RouteChangeOutcome.GAP;
        }
        source.version = version;
        return RouteChangeOutcome.APPLIED;
    }

    /**
     * Applies the changes of several consecutive versions. Those of a shard may begin before its version. Those of a
     * partition must not, because hashed routes are counted.
     */
    public void applyChanges(RouteSource source, long version, List<ShardRoute> changes) {
        put(source, changes);
        source.version = version;
    }

    /**
     * Begins to replace all routes of a source: {@link #put} each route, and then call {@link #endReload}. The present
     * routes stay active meanwhile. No delta may be applied until the reload has ended, but it may begin again.
     */
    public void beginReload(RouteSource source) {
        if (source.isPartition) {
            // Stale shapes could hide a retained message until the sweep. Without shapes, the partition is read.
            retainedShapes.keySet().forEach(route -> routeShapes(source, route, 0));
        }
        source.markAllStale();
        source.reloading = true;
        unswept.remove(source);
    }

    /** Adds, changes or removes routes without changing the source's version. */
    public void put(RouteSource source, List<ShardRoute> routes) {
        for (int i = 0; i < routes.size(); i++) {
            ShardRoute route = routes.get(i);
            route(source, route.filter(), route.flags());
        }
    }

    /** Ends a reload. {@link #sweep} removes the routes that it has not listed. */
    public void endReload(RouteSource source, long version) {
        source.version = version;
        source.reloading = false;
        hashed.reloaded(source);
        unswept.add(source);
    }

    /** Disables the routes of a departed node immediately. {@link #sweep} removes them. */
    public void removeNode(long node) {
        for (ShardAddress shard : shards()) {
            if (shard.node() == node) {
                RouteSource source = Objects.requireNonNull(shards.remove(shard));
                source.markAllStale();
                source.departed = true;
                unswept.add(source);
                ownShards();
                shardsByIndex[source.index] = null;
                changed = true;
            }
        }
    }

    /** Removes routes that a reload or a departure has left. Takes about this many steps, and returns their number. */
    public int sweep(int routesMax) {
        int removed = 0;
        while (removed < routesMax && !unswept.isEmpty()) {
            RouteSource source = unswept.iterator().next();
            String filter = source.peekStale();
            if (filter != null) {
                route(source, filter, 0);
                removed++;
            } else {
                unswept.remove(source);
                if (source.departed) {
                    usedIndexes.clear(source.index);
                }
            }
        }
        return removed + hashed.sweep(routesMax - removed);
    }

    /** Returns whether {@link #sweep} has nothing to do. */
    public boolean isSwept() {
        return unswept.isEmpty() && hashed.isSwept();
    }

    /** Returns the routes of a partition. */
    public RouteSource source(int partition) {
        if (partition >= partitions.length) {
            partitions = Arrays.copyOf(partitions, Math.max(partition + 1, 2 * partitions.length));
        }
        RouteSource source = partitions[partition];
        if (source == null) {
            source = new RouteSource(true, partition);
            partitions[partition] = source;
        }
        return source;
    }

    /** Returns the routes of a shard, which becomes known if it was not. */
    public RouteSource source(ShardAddress shard) {
        RouteSource source = shards.get(shard);
        if (source == null) {
            int index = freeIndex();
            source = new RouteSource(false, index);
            shards.put(shard, source);
            shardsByIndex[index] = shard;
            changed = true;
        }
        return source;
    }

    private int freeIndex() {
        ownShards();
        int index = usedIndexes.nextClearBit(0);
        usedIndexes.set(index);
        if (index == shardsByIndex.length) {
            shardsByIndex = Arrays.copyOf(shardsByIndex, 2 * index);
        }
        return index;
    }

    /** Copies the array of shards before a change if the current table uses it. */
    private void ownShards() {
        if (shardsShared) {
            shardsByIndex = shardsByIndex.clone();
            shardsShared = false;
        }
    }

    /** Adds or removes a route with topic shapes. They change rarely, so each change copies the map. */
    private void routeShapes(RouteSource partition, String route, int flags) {
        BitSet holders =
                (BitSet) retainedShapes.getOrDefault(route, new BitSet()).clone();
        if (holders.get(partition.index) == (flags != 0)) {
            return;
        }
        holders.flip(partition.index);
        Map<String, BitSet> next = new LinkedHashMap<>(retainedShapes);
        next.compute(route, (key, before) -> holders.isEmpty() ? null : holders);
        retainedShapes = next;
        changed = true;
        partition.digest += (flags == 0 ? -1 : 1) * ShardRoute.digest(route, PARTITION_FLAGS);
    }

    private void route(RouteSource source, String filter, int flags) {
        if (filter.startsWith(RouteTable.RETAINED_SHAPES_PREFIX)) {
            routeShapes(source, filter, flags);
        } else if (source.isPartition
                && !source.hasInTrie(filter)
                && (flags == 0 ? hashed.remove(source, filter) : hashed.add(source, filter))) {
            source.digest += (flags == 0 ? -1 : 1) * ShardRoute.digest(filter, PARTITION_FLAGS);
        } else {
            routeInTrie(source, filter, flags);
        }
    }

    private @Nullable Destinations findInTrie(String topicFilter) {
        return TopicFilters.hasWildcard(topicFilter) ? RouteNode.find(wildcards, topicFilter) : exact.get(topicFilter);
    }

    private void routeInTrie(RouteSource source, String filter, int flags) {
        String topicFilter = TopicFilters.plainFilter(filter);
        boolean wildcard = TopicFilters.hasWildcard(topicFilter);
        Destinations present = wildcard ? RouteNode.find(wildcards, topicFilter) : exact.get(topicFilter);
        int flagsBefore = present == null ? 0 : flags(present, filter, source);
        String stale = source.takeStale(filter);
        if (stale != null && flagsBefore != 0) {
            source.filters.putIfAbsent(stale);
            source.digest += ShardRoute.digest(filter, flagsBefore);
        }
        if (flagsBefore == flags) {
            return;
        }
        if (flags == 0) {
            source.filters.remove(filter);
            commonNodes.released(filter);
            eventRoutes.count(topicFilter, -1);
        } else if (flagsBefore == 0) {
            eventRoutes.count(topicFilter, 1);
            String known = wildcard || present == null ? null : exact.key(filter);
            source.filters.putIfAbsent(
                    known == null ? filter : known); // share one string instance between all sources of the filter
        }
        source.digest += ShardRoute.digest(filter, flags) - ShardRoute.digest(filter, flagsBefore);
        changed = true;
        Destinations next = changed(present == null ? Destinations.NONE : present, filter, source, flags);
        if (source.isPartition) {
            hashed.countTrieRoute(filter, flags == 0 ? -1 : 1);
        }
        if (present == null || next.isEmpty()) {
            hashed.trieChanged(topicFilter, !next.isEmpty());
        }
        putInTrie(topicFilter, wildcard, next.isCommon() ? commonDestinations.intern(next) : next);
    }

    private void putInTrie(String topicFilter, boolean wildcard, Destinations next) {

        if (wildcard) {
            wildcards = wildcards.with(topicFilter, 0, next.isEmpty() ? null : next, commonNodes);
        } else if (next.isEmpty()) {
            exact.remove(topicFilter);
        } else {
            exact.put(topicFilter, next);
        }
    }

    /** Returns the flags that the source has for a filter with these destinations, or 0. */
    private static int flags(Destinations destinations, String filter, RouteSource source) {
        if (TopicFilters.isShared(filter)) {
            return SharedDestinations.flags(destinations, filter, source.isPartition, source.index);
        }
        return source.isPartition
                ? destinations.hasPartition(source.index) ? PARTITION_FLAGS : 0
                : destinations.flagsOf(source.index);
    }

    private static Destinations changed(Destinations destinations, String filter, RouteSource source, int flags) {
        int index = source.index;
        if (TopicFilters.isShared(filter)) {
            int partition = flags == 0 ? SharedRoute.NO_PARTITION : index;
            return destinations.withShared(groups -> source.isPartition
                    ? SharedDestinations.withPartition(groups, filter, partition)
                    : SharedDestinations.withShard(groups, filter, index, flags));
        }
        if (!source.isPartition) {
            return destinations.withShard(index, flags);
        }
        return flags == 0 ? destinations.withoutPartition(index) : destinations.withPartition(index);
    }

    /** Returns the table with all current routes. The instance is reused until something changes. */
    public RouteTable current() {
        if (changed || hashed.hasChanged()) {
            current = new RouteTable(
                    exact.build(), wildcards, shardsByIndex, eventRoutes.interest(), retainedShapes, hashed.build());
            shardsShared = true;
            changed = false;
        }
        return current;
    }

    /** Returns a number that changes with the routes of any partition. */
    public long partitionsStamp() {
        return Arrays.stream(partitions)
                .filter(Objects::nonNull)
                .mapToLong(source -> mix(source.version + source.digest))
                .sum();
    }

    /** Returns the routes of the partitions that are not being reloaded. Only references to the filters are copied. */
    public SavedRoutes save() {
        changed |= hashed.hasChanged(); // building them here must not hide the change from current()
        HashedRoutes hashedNow = hashed.build();
        List<SavedRoutes.Partition> saved = new ArrayList<>();
        for (RouteSource source : partitions) {
            if (source != null && !source.reloading) {
                List<String> filters = source.listFilters();
                retainedShapes.forEach((route, holders) -> {
                    if (holders.get(source.index)) {
                        filters.add(route);
                    }
                });
                saved.add(new SavedRoutes.Partition(
                        source.index, source.version, source.digest, source.generation, filters));
            }
        }
        return new SavedRoutes(hashed.hashing(), saved, hashedNow.patterns());
    }

    void restoreHashed(FilterPattern pattern, long[] entries) {
        hashed.restore(pattern, entries);
    }

    /** Completes a partition's saved routes. Call it after {@link #restoreHashed}. */
    void restore(int partition, long version, long digest, List<String> filters) {
        RouteSource source = source(partition);
        for (String filter : filters) {
            if (filter.startsWith(RouteTable.RETAINED_SHAPES_PREFIX)) {
                routeShapes(source, filter, PARTITION_FLAGS);
            } else {
                routeInTrie(source, filter, PARTITION_FLAGS);
            }
        }
        source.version = version;
        source.digest = digest;
    }

    /** Returns the known version of a partition's routes, or 0. */
    public long version(int partition) {
        RouteSource source = partition < partitions.length ? partitions[partition] : null;
        return source == null ? 0 : source.version;
    }

    /** Returns the known version of a shard's routes, or 0. */
    public long version(ShardAddress shard) {
        RouteSource source = shards.get(shard);
        return source == null ? 0 : source.version;
    }

    /**
     * Returns the known routes of a shard, in a list that later changes do not affect. Only references to the filters
     * are copied; their flags are looked up when the list is read.
     */
    public List<ShardRoute> routes(ShardAddress shard) {
        RouteSource source = shards.get(shard);
        if (source == null) {
            return List.of();
        }
        RouteTable table = current();
        return ShardRoute.view(
                source.listFilters(),
                filter -> flags(Objects.requireNonNull(table.find(TopicFilters.plainFilter(filter))), filter, source));
    }

    /** Returns a hash of the partition's routes, by which nodes with the same version can compare them. */
    public long digest(int partition) {
        RouteSource source = partition < partitions.length ? partitions[partition] : null;
        return source == null ? 0 : source.digest;
    }

    /** Returns a hash of the shard's routes, by which nodes with the same version can compare them. */
    public long digest(ShardAddress shard) {
        RouteSource source = shards.get(shard);
        return source == null ? 0 : source.digest;
    }

    /** Returns all known shards, in the order in which their first routes came. */
    public List<ShardAddress> shards() {
        return List.copyOf(shards.keySet());
    }

    /** Returns a hash of all routes and their versions. */
    public long digest() {
        long digest = 0;
        for (RouteSource source : partitions) {
            if (source != null && source.version > 0) {
                digest += mix(mix(source.version + source.digest) + source.index);
            }
        }
        for (Map.Entry<ShardAddress, RouteSource> entry : shards.entrySet()) {
            RouteSource source = entry.getValue();
            if (source.version > 0) {
                ShardAddress shard = entry.getKey();
                digest += mix(mix(mix(source.version + source.digest) + shard.node()) + shard.shard());
            }
        }
        return digest;
    }
}
