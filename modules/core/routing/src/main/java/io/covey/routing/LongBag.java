package io.covey.routing;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;

/**
 * An immutable multiset of longs whose upper 48 bits are a hash. It is a radix tree with sorted arrays as leaves, so an
 * entry takes about ten bytes, and a change copies a few hundred.
 */
final class LongBag {
    /** The bits of an entry that are not part of its hash. */
    static final long VALUE_MASK = 0xFFFF;

    private static final long[] NO_ENTRIES = {};
    static final LongBag EMPTY = new LongBag(NO_ENTRIES);

    private static final int LEVEL_BITS = 4;
    private static final int CHILDREN = 1 << LEVEL_BITS;
    private static final int ROOT_SHIFT = Long.SIZE - LEVEL_BITS;
    private static final int LAST_SHIFT = Long.bitCount(VALUE_MASK);
    private static final int LEAF_ENTRIES_MAX = 128;

    /** A {@code long[]} for a leaf, or an {@code Object[]} of subtrees. */
    private final Object root;

    private LongBag(Object root) {
        this.root = root;
    }

    /** Builds a bag from its entries, which it sorts. */
    static LongBag of(long[] entries) {
        Arrays.sort(entries);
        return new LongBag(tree(entries, ROOT_SHIFT));
    }

    private static Object tree(long[] sorted, int shift) {
        if (sorted.length <= LEAF_ENTRIES_MAX || shift < LAST_SHIFT) {
            return sorted;
        }
        Object[] children = split(sorted, shift);
        Arrays.setAll(children, child -> tree((long[]) children[child], shift - LEVEL_BITS));
        return children;
    }

    boolean isEmpty() {
        return root instanceof long[] leaf && leaf.length == 0;
    }

    /** Returns the sorted leaf that has all entries with this hash. The caller must not modify it. */
    long[] leaf(long hash) {
        Object node = root;
        for (int shift = ROOT_SHIFT; node instanceof Object[] children; shift -= LEVEL_BITS) {
            node = children[child(hash, shift)];
        }
        return (long[]) node;
    }

    /** Returns the index of the first entry of a leaf that is not less than the given one. */
    static int seek(long[] leaf, long entry) {
        int low = 0;
        int high = leaf.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (leaf[middle] < entry) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    static boolean hasHashAt(long[] leaf, int index, long hash) {
        return index < leaf.length && (leaf[index] & ~VALUE_MASK) == hash;
    }

    boolean hasHash(long hash) {
        long[] leaf = leaf(hash);
        return hasHashAt(leaf, seek(leaf, hash), hash);
    }

    boolean contains(long entry) {
        return Arrays.binarySearch(leaf(entry), entry) >= 0;
    }

    /** Returns a copy with one more occurrence of the entry. */
    LongBag with(long entry) {
        return new LongBag(add(root, ROOT_SHIFT, entry));
    }

    /** Returns a copy with one occurrence less of the entry, which this bag must contain. */
    LongBag without(long entry) {
        return new LongBag(remove(root, ROOT_SHIFT, entry));
    }

    private static int child(long entry, int shift) {
        return (int) (entry >>> shift) & (CHILDREN - 1);
    }

    private static Object add(Object node, int shift, long entry) {
        if (node instanceof Object[] children) {
            Object[] copy = Arrays.copyOf(children, CHILDREN);
            int at = child(entry, shift);
            copy[at] = add(children[at], shift - LEVEL_BITS, entry);
            return copy;
        }
        long[] leaf = (long[]) node;
        int at = seek(leaf, entry);
        long[] longer = Arrays.copyOf(leaf, leaf.length + 1);
        System.arraycopy(leaf, at, longer, at + 1, leaf.length - at);
        longer[at] = entry;
        return longer.length > LEAF_ENTRIES_MAX && shift >= LAST_SHIFT ? split(longer, shift) : longer;
    }

    private static Object[] split(long[] leaf, int shift) {
        Object[] children = new Object[CHILDREN];
        Arrays.fill(children, NO_ENTRIES);
        int from = 0;
        for (int to = 1; to <= leaf.length; to++) {
            if (to == leaf.length || child(leaf[to], shift) != child(leaf[from], shift)) {
                children[child(leaf[from], shift)] = Arrays.copyOfRange(leaf, from, to);
                from = to;
            }
        }
        return children;
    }

    private static Object remove(Object node, int shift, long entry) {
        if (node instanceof Object[] children) {
            Object[] copy = Arrays.copyOf(children, CHILDREN);
            int at = child(entry, shift);
            copy[at] = remove(children[at], shift - LEVEL_BITS, entry);
            return mergeIfSparse(copy);
        }
        long[] leaf = (long[]) node;
        int at = seek(leaf, entry);
        long[] shorter = Arrays.copyOf(leaf, leaf.length - 1);
        System.arraycopy(leaf, at + 1, shorter, at, shorter.length - at);
        return shorter;
    }

    private static Object mergeIfSparse(Object[] children) {
        int entries = 0;
        for (Object child : children) {
            entries += child instanceof long[] leaf ? leaf.length : LEAF_ENTRIES_MAX;
            if (entries > LEAF_ENTRIES_MAX / 2) {
                return children;
            }
        }
        return Arrays.stream(children)
                .flatMapToLong(leaf -> Arrays.stream((long[]) leaf))
                .sorted()
                .toArray();
    }

    /** Iterates the leaves, which the caller must not modify. */
    Iterator<long[]> leaves() {
        ArrayDeque<Object> unvisited = new ArrayDeque<>();
        unvisited.add(root);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return !unvisited.isEmpty();
            }

            @Override
            public long[] next() {
                Object node = unvisited.removeLast();
                while (node instanceof Object[] children) {
                    Collections.addAll(unvisited, children);
                    node = unvisited.removeLast();
                }
                return (long[]) node;
            }
        };
    }
}
