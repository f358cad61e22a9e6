package io.covey.admin;

import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;

/** Merges sorted iterators lazily. */
final class SortedMerge<T> implements Iterator<T> {
    private final PriorityQueue<Head<T>> heads;

    private record Head<T>(T value, Iterator<T> rest) {}

    SortedMerge(List<Iterator<T>> sources, Comparator<T> order) {
        heads = new PriorityQueue<>((one, other) -> order.compare(one.value, other.value));
        sources.forEach(this::advance);
    }

    private void advance(Iterator<T> source) {
        if (source.hasNext()) {
            heads.add(new Head<>(source.next(), source));
        }
    }

    @Override
    public boolean hasNext() {
        return !heads.isEmpty();
    }

    @Override
    public T next() {
        Head<T> first = heads.remove();
        advance(first.rest);
        return first.value;
    }
}
