package io.covey.routing;

import io.covey.protocol.topic.EventTopics;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link HashedRoutes} of a {@link RouteTableWriter}. Each route has an entry of its own, so that removing
 * one of two colliding filters leaves the other. A change must therefore be applied exactly once.
 *
 * <p>A reload starts a new generation of a partition's entries, and a sweep removes those of other generations. After
 * 16 reloads without a sweep, a stale entry can pass for a current one. That is as harmless as a collision.
 */
final class HashedRouteWriter {
    /** Each pattern costs a publish one lookup. Routes with further patterns stay in the trie. */
    static final int PATTERNS_MAX = 16;

    private static final int GENERATION_MASK = (1 << HashedRoutes.GENERATION_BITS) - 1;

    private final RouteHashing hashing;
    private final IntFunction<RouteSource> partitions;
    private final Predicate<String> isInTrie;
    private final Map<FilterPattern, Table> tables = new LinkedHashMap<>();
    private final Map<FilterPattern, Integer> trieRoutes = new HashMap<>();
    private final ArrayDeque<Sweep> sweeps = new ArrayDeque<>();
    private @Nullable HashedRoutes built = HashedRoutes.NONE;
    private long routes;
    private int filters;

    private static final class Table {
        private final FilterPattern pattern;
        private LongBag entries = LongBag.EMPTY;
        /** The hashes whose filters the trie has too, so that they are counted once. */
        private LongBag alsoInTrie = LongBag.EMPTY;

        Table(FilterPattern pattern) {
            this.pattern = pattern;
        }
    }

    private record Sweep(Table table, Iterator<long[]> leaves) {}

    HashedRouteWriter(RouteHashing hashing, IntFunction<RouteSource> partitions, Predicate<String> isInTrie) {
        this.hashing = hashing;
        this.partitions = partitions;
        this.isInTrie = isInTrie;
    }

    /** Returns null for a filter that is never hashed, because the table needs its text. */
    private static @Nullable FilterPattern patternOf(String filter) {
        return TopicFilters.isShared(filter) || EventTopics.interestOf(filter) != 0 ? null : FilterPattern.of(filter);
    }

    RouteHashing hashing() {
        return hashing;
    }

    /** Returns whether an entry belongs to this generation of its partition's routes. */
    static boolean isOfGeneration(long entry, int generation) {
        return ((entry ^ generation) & GENERATION_MASK) == 0;
    }

    /** Adds the saved entries of a pattern to a writer that has neither reloaded a partition nor added a route. */
    void restore(FilterPattern pattern, long[] entries) {
        Arrays.setAll(entries, index -> entries[index] & ~(long) GENERATION_MASK);
        Table table = new Table(pattern);
        table.entries = LongBag.of(entries);
        tables.put(pattern, table);
        for (int i = 0; i < entries.length; i++) {
            RouteSource partition = partitions.apply(HashedRoutes.partitionOf(entries[i]));
            partition.hashedEntries++;
            partition.hashedRoutes++;
            filters += i > 0 && LongBag.hasHashAt(entries, i - 1, entries[i] & ~LongBag.VALUE_MASK) ? 0 : 1;
        }
        routes += entries.length;
        built = null;
    }

    /** Adds a route of a partition, or returns false if it belongs in the trie. */
    boolean add(RouteSource partition, String filter) {
        FilterPattern pattern = patternOf(filter);
        if (pattern == null || partition.index >= HashedRoutes.PARTITIONS_MAX) {
            return false;
        }
        Table table = tables.get(pattern);
        if (table == null) {
            if (tables.size() == PATTERNS_MAX || trieRoutes.getOrDefault(pattern, 0) < hashing.routesMin()) {
                return false;
            }
            table = new Table(pattern);
            tables.put(pattern, table);
        }
        long hash = pattern.hash(filter, hashing);
        boolean isNew = !table.entries.hasHash(hash);
        table.entries = table.entries.with(entry(hash, partition));
        partition.hashedEntries++;
        partition.hashedRoutes++;
        routes++;
        built = null;
        if (isNew) {
            filters++;
            setInTrie(table, hash, isInTrie.test(filter));
        } else if (partition.hashedEntries > partition.hashedRoutes) {
            removeStale(table, hash, partition);
        }
        return true;
    }

    /** Removes the entry that a reload has just replaced, if there is one. */
    private void removeStale(Table table, long hash, RouteSource partition) {
        long current = entry(hash, partition);
        long[] leaf = table.entries.leaf(hash);
        for (int at = LongBag.seek(leaf, current & ~GENERATION_MASK);
                at < leaf.length && leaf[at] <= (current | GENERATION_MASK);
                at++) {
            if (leaf[at] != current) {
                removeEntry(table, leaf[at], partition);
                return;
            }
        }
    }

    /** Removes a route of a partition, and returns whether it was present. */
    boolean remove(RouteSource partition, String filter) {
        Table table = partition.hashedRoutes == 0 ? null : tables.get(patternOf(filter));
        if (table == null || !removeEntry(table, entry(table.pattern.hash(filter, hashing), partition), partition)) {
            return false;
        }
        partition.hashedRoutes--;
        return true;
    }

    private static long entry(long hash, RouteSource partition) {
        return hash
                | ((long) partition.index << HashedRoutes.GENERATION_BITS)
                | (partition.generation & GENERATION_MASK);
    }

    private boolean removeEntry(Table table, long entry, RouteSource partition) {
        if (!table.entries.contains(entry)) {
            return false;
        }
        table.entries = table.entries.without(entry);
        partition.hashedEntries--;
        routes--;
        built = null;
        long hash = entry & ~LongBag.VALUE_MASK;
        if (!table.entries.hasHash(hash)) {
            setInTrie(table, hash, false);
            filters--;
        }
        if (table.entries.isEmpty()) {
            tables.remove(table.pattern);
        }
        return true;
    }

    /** Adds 1 or -1 to the routes of partitions that the trie has with this filter's pattern. */
    void countTrieRoute(String filter, int by) {
        FilterPattern pattern = patternOf(filter);
        if (pattern != null) {
            trieRoutes.merge(pattern, by, (before, added) -> before + added == 0 ? null : before + added);
        }
    }

    /** Records that a Topic Filter has entered or left the trie. */
    void trieChanged(String topicFilter, boolean isPresent) {
        Table table = tables.isEmpty() ? null : tables.get(patternOf(topicFilter));
        if (table != null) {
            long hash = table.pattern.hash(topicFilter, hashing);
            setInTrie(table, hash, isPresent && table.entries.hasHash(hash));
        }
    }

    private void setInTrie(Table table, long hash, boolean isPresent) {
        if (table.alsoInTrie.contains(hash) != isPresent) {
            table.alsoInTrie = isPresent ? table.alsoInTrie.with(hash) : table.alsoInTrie.without(hash);
            filters += isPresent ? -1 : 1;
            built = null;
        }
    }

    /** Restarts the sweep if the reload of a partition has left stale entries. */
    void reloaded(RouteSource partition) {
        if (partition.hashedEntries > partition.hashedRoutes) {
            sweeps.clear();
            tables.values().forEach(table -> sweeps.add(new Sweep(table, table.entries.leaves())));
        }
    }

    /** Continues the sweep, and returns its steps: one for each leaf, and one for each removed entry. */
    int sweep(int stepsMax) {
        int steps = 0;
        while (steps < stepsMax && !sweeps.isEmpty()) {
            Sweep sweep = sweeps.getFirst();
            for (long entry : sweep.leaves.next()) {
                RouteSource partition = partitions.apply(HashedRoutes.partitionOf(entry));
                boolean isStale = !isOfGeneration(entry, partition.generation);
                if (isStale && !partition.reloading && removeEntry(sweep.table, entry, partition)) {
                    steps++;
                }
            }
            steps++;
            if (!sweep.leaves.hasNext()) {
                sweeps.removeFirst();
            }
        }
        return steps;
    }

    boolean isSwept() {
        return sweeps.isEmpty();
    }

    /** Returns whether the routes have changed since the last {@link #build}. */
    boolean hasChanged() {
        return built == null;
    }

    HashedRoutes build() {
        if (built == null) {
            List<HashedRoutes.OfPattern> patterns = new ArrayList<>(tables.size());
            tables.values().forEach(table -> patterns.add(new HashedRoutes.OfPattern(table.pattern, table.entries)));
            built = new HashedRoutes(hashing, patterns, routes, filters);
        }
        return built;
    }
}
