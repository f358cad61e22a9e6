package io.covey.routing;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node of the immutable trie of wildcard filters. An update copies only the nodes on its path.
 *
 * <p>Per-device filters such as {@code device/4711/+/set} usually have the same suffix and destinations, so equal small
 * subtrees are interned.
 *
 * @param children the nodes for literal next levels
 * @param plus the node for {@code +} as the next level
 * @param own the destinations of the filter that ends at this node
 * @param rest the destinations of the filter that ends with {@code #} after this node
 * @param filters the number of filters in this subtree
 */
record RouteNode(
        HashTrie<LevelKey, RouteNode> children,
        @Nullable RouteNode plus,
        @Nullable Destinations own,
        @Nullable Destinations rest,
        int filters) {
    static final RouteNode EMPTY = new RouteNode(HashTrie.empty(), null, null, null, 0);

    /** The maximum number of filters in an interned subtree. Larger subtrees are rarely equal. */
    private static final int SHARED_FILTERS_MAX = 8;

    /** Returns the destinations of exactly this filter, or null. */
    static @Nullable Destinations find(RouteNode root, String filter) {
        LevelKey probe = new LevelKey();
        RouteNode node = root;
        for (int from = 0; node != null && from <= filter.length(); ) {
            int end = LevelKey.endOfLevel(filter, from);
            if (isLevel(filter, from, end, '#')) {
                return node.rest;
            }
            node = isLevel(filter, from, end, '+') ? node.plus : node.children.get(probe.point(filter, from, end));
            from = end + 1;
        }
        return node == null ? null : node.own;
    }

    /**
     * Returns a copy of this subtree with new destinations for a filter, whose next level starts at {@code from}. Null
     * destinations remove the filter.
     */
    RouteNode with(String filter, int from, @Nullable Destinations destinations, Interner<RouteNode> common) {
        int added = destinations == null ? 0 : 1;
        if (from > filter.length()) {
            return new RouteNode(children, plus, destinations, rest, filters + added - (own == null ? 0 : 1));
        }
        int end = LevelKey.endOfLevel(filter, from);
        if (isLevel(filter, from, end, '#')) {
            return new RouteNode(children, plus, own, destinations, filters + added - (rest == null ? 0 : 1));
        }
        boolean isPlus = isLevel(filter, from, end, '+');
        LevelKey level = LevelKey.of(filter, from, end);
        RouteNode present = isPlus ? plus : children.get(level);
        RouteNode before = present == null ? EMPTY : present;
        RouteNode after = before.with(filter, end + 1, destinations, common);
        if (after.filters <= SHARED_FILTERS_MAX) {
            after = common.intern(after);
        }
        int total = filters + after.filters - before.filters;
        if (isPlus) {
            return new RouteNode(children, after.filters == 0 ? null : after, own, rest, total);
        }
        return new RouteNode(
                after.filters == 0 ? children.without(level) : children.with(level, after), plus, own, rest, total);
    }

    private static boolean isLevel(String filter, int from, int end, char wildcard) {
        return end == from + 1 && filter.charAt(from) == wildcard;
    }

    /**
     * Returns whether the other node has the same content. Child nodes are compared by identity, since equal ones are
     * already interned.
     */
    @Override
    public boolean equals(Object other) {
        return other instanceof RouteNode that
                && plus == that.plus
                && Objects.equals(own, that.own)
                && Objects.equals(rest, that.rest)
                && children.hasSameValues(that.children);
    }

    @Override
    public int hashCode() {
        int hash = 31 * Objects.hashCode(own) + Objects.hashCode(rest);
        return 31 * (31 * hash + System.identityHashCode(plus)) + children.hashOfValues();
    }
}
