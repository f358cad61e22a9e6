package io.covey.routing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The filters that one partition or shard contributes to a {@link RouteTableWriter}. Their flags are stored in the
 * table's {@link Destinations}.
 *
 * <p>A reload marks all filters as <em>stale</em> in constant time. They remain routes until the reload has ended, and
 * those that it has not listed are then removed in slices.
 */
public final class RouteSource {
    final boolean isPartition;
    final int index;

    /** The filters in the trie that are not stale. */
    FilterTable filters = new FilterTable();

    long version;

    /** The digest of the routes that are not stale. */
    long digest;

    boolean reloading;

    /** Whether the source is a shard of a departed node. */
    boolean departed;

    /** Counts the reloads. */
    int generation;
    /** The number of hashed routes that are not stale. */
    int hashedRoutes;
    /** The number of hashed routes, including stale ones. */
    int hashedEntries;

    /** One table for each reload that began since the last sweep. */
    private final ArrayDeque<FilterTable> stale = new ArrayDeque<>(1);

    /** The slots of the first stale table before this one are empty. */
    private int sweptSlots;

    RouteSource(boolean isPartition, int index) {
        this.isPartition = isPartition;
        this.index = index;
    }

    /** Returns the version of the routes, which is 0 before the first change. */
    public long version() {
        return version;
    }

    /** Returns a hash of the routes, by which nodes with the same version can compare them. Invalid during a reload. */
    public long digest() {
        return digest;
    }

    /** Returns whether a reload has begun and not ended. */
    public boolean isReloading() {
        return reloading;
    }

    /** Returns the number of filters that are not stale. */
    public int size() {
        return filters.size() + hashedRoutes;
    }

    /** Returns whether the trie has this route, which may be stale. */
    boolean hasInTrie(String filter) {
        return filters.get(filter) != null
                || (!stale.isEmpty() && stale.stream().anyMatch(table -> table.get(filter) != null));
    }

    List<String> listFilters() {
        List<String> all = new ArrayList<>(filters.size());
        filters.each(filter -> all.add((String) filter));
        return all;
    }

    void markAllStale() {
        if (!filters.isEmpty()) {
            stale.add(filters);
            filters = new FilterTable();
        }
        digest = 0;
        hashedRoutes = 0;
        generation++;
    }

    /** Removes a filter from the stale ones, and returns the stored string, or null if the filter was not stale. */
    @Nullable
    String takeStale(String filter) {
        if (stale.isEmpty()) {
            return null;
        }
        for (FilterTable table : stale) {
            Object stored = table.remove(filter);
            if (stored != null) {
                return (String) stored;
            }
        }
        return null;
    }

    /** Returns any stale filter, or null if there is none. */
    @Nullable
    String peekStale() {
        while (!stale.isEmpty()) {
            int slot = stale.getFirst().nextSlot(sweptSlots);
            if (slot >= 0) {
                sweptSlots = slot;
                return (String) stale.getFirst().elementIn(slot);
            }
            stale.removeFirst();
            sweptSlots = 0;
        }
        return null;
    }
}
