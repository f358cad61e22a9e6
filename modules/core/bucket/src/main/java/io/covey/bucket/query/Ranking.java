package io.covey.bucket.query;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Counts items, and keeps the first ones in a bounded heap. */
public final class Ranking<T> {
    private final Comparator<T> order;
    private final int max;
    private final Queue<T> first;
    private final @Nullable T bound;
    private int total;

    /** @param max the number of items to keep, at least 1 */
    public Ranking(Comparator<T> order, int max) {
        this(order, max, null);
    }

    /** @param bound if not null, only the items that sort before it are kept */
    Ranking(Comparator<T> order, int max, @Nullable T bound) {
        this(order, max, bound, new PriorityQueue<>(order.reversed()));
    }

    private Ranking(Comparator<T> order, int max, @Nullable T bound, Queue<T> first) {
        this.bound = bound;
        this.order = order;
        this.max = max;
        this.first = first;
    }

    /** Returns a ranking that keeps the first {@code max} items in the order in which they are added. */
    static <T> Ranking<T> unsorted(int max) {
        return new Ranking<>(Comparator.comparingInt(item -> 0), max, null, new ArrayDeque<>());
    }

    public void add(T item) {
        total++;
        if (keeps(item)) {
            if (first.size() == max) {
                first.remove();
            }
            first.add(item);
        }
    }

    /** Returns whether an item would be kept. */
    boolean keeps(T item) {
        T last = last();
        return last == null || order.compare(item, last) < 0;
    }

    /** Counts an item that would not be kept. */
    void skip() {
        total++;
    }

    /** Returns the item that a new one must precede to be kept, or null if any item is kept. */
    @Nullable
    T last() {
        return first.size() < max ? bound : first.peek();
    }

    /** Returns the number of items added. */
    public int total() {
        return total;
    }

    /** Returns the first items in order. */
    public List<T> first() {
        return first.stream().sorted(order).toList();
    }
}
