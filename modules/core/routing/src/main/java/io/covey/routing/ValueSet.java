package io.covey.routing;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The values under one filter, in the order in which they were added. A few values are in an array; more are in a
 * linked hash set.
 */
final class ValueSet<V extends FilterEntry> {
    /** The size above which a hash set is faster than scanning an array. */
    private static final int SMALL_MAX = 8;

    private final String filter;
    private @Nullable Object[] small;
    private int smallSize;
    private @Nullable Set<V> large;
    private int wantQos0;
    private int wantQosAbove0;

    ValueSet(V first, V second) {
        filter = first.filter();
        small = new Object[] {first, second};
        smallSize = 2;
        count(first, 1);
        count(second, 1);
    }

    @SuppressWarnings("unchecked") // a trie has only sets of its own values
    static <V extends FilterEntry> ValueSet<V> of(ValueSet<?> values) {
        return (ValueSet<V>) values;
    }

    /** Passes the values of a filter's entry to the sink. The entry is null, a single value or a set. */
    @SuppressWarnings("unchecked") // a trie has only values of one type
    static <V extends FilterEntry> void pass(@Nullable Object entry, Consumer<? super V> sink) {
        if (entry instanceof ValueSet<?> values) {
            ValueSet.<V>of(values).forEach(sink);
        } else if (entry != null) {
            sink.accept((V) entry);
        }
    }

    String filter() {
        return filter;
    }

    /** Returns the union of the values' {@link ShardRoute} flags. */
    int wants() {
        return (wantQos0 > 0 ? ShardRoute.WANTS_QOS_0 : 0) | (wantQosAbove0 > 0 ? ShardRoute.WANTS_QOS_ABOVE_0 : 0);
    }

    private void count(V value, int by) {
        wantQos0 += (value.wants() & ShardRoute.WANTS_QOS_0) != 0 ? by : 0;
        wantQosAbove0 += (value.wants() & ShardRoute.WANTS_QOS_ABOVE_0) != 0 ? by : 0;
    }

    /** Adds a value. Returns false if it was already present. */
    boolean add(V value) {
        boolean added = large != null ? large.add(value) : addToFew(value);
        if (added) {
            count(value, 1);
        }
        return added;
    }

    private boolean addToFew(V value) {
        if (indexOf(value) >= 0) {
            return false;
        }
        if (smallSize == SMALL_MAX) {
            return grown().add(value);
        }
        if (smallSize == small.length) {
            small = Arrays.copyOf(small, 2 * smallSize);
        }
        small[smallSize++] = value;
        return true;
    }

    private Set<V> grown() {
        Set<V> set = new LinkedHashSet<>(4 * SMALL_MAX);
        for (int i = 0; i < smallSize; i++) {
            set.add(valueAt(i));
        }
        small = new Object[0];
        smallSize = 0;
        large = set;
        return set;
    }

    /** Removes a value. Returns false if the set did not have it. */
    boolean remove(V value) {
        boolean removed = large != null ? large.remove(value) : removeFromFew(value);
        if (removed) {
            count(value, -1);
        }
        return removed;
    }

    private boolean removeFromFew(V value) {
        int index = indexOf(value);
        if (index < 0) {
            return false;
        }
        smallSize--;
        System.arraycopy(small, index + 1, small, index, smallSize - index);
        small[smallSize] = null;
        return true;
    }

    int size() {
        return large != null ? large.size() : smallSize;
    }

    boolean isEmpty() {
        return large != null ? large.isEmpty() : smallSize == 0;
    }

    void forEach(Consumer<? super V> sink) {
        if (large != null) {
            if (sink instanceof MatchSample<? super V> sample) {
                sample.acceptAll(large);
            } else {
                large.forEach(sink);
            }
            return;
        }
        for (int i = 0; i < smallSize; i++) {
            sink.accept(valueAt(i));
        }
    }

    private int indexOf(V value) {
        for (int i = 0; i < smallSize; i++) {
            if (value.equals(small[i])) {
                return i;
            }
        }
        return -1;
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // only values of type V are stored, and none is null below smallSize
    private V valueAt(int index) {
        return (V) small[index];
    }
}
