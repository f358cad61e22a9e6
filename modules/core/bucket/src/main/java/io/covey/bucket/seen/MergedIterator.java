package io.covey.bucket.seen;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Merges two iterators that are sorted by a key. */
public final class MergedIterator<T> implements Iterator<T> {
    private final Iterator<T> left;
    private final Iterator<T> right;
    private final Function<T, String> key;
    private @Nullable T nextLeft;
    private @Nullable T nextRight;

    public MergedIterator(Iterator<T> left, Iterator<T> right, Function<T, String> key) {
        this.left = left;
        this.right = right;
        this.key = key;
        this.nextLeft = poll(left);
        this.nextRight = poll(right);
    }

    private @Nullable T poll(Iterator<T> source) {
        return source.hasNext() ? source.next() : null;
    }

    @Override
    public boolean hasNext() {
        return nextLeft != null || nextRight != null;
    }

    @Override
    public T next() {
        T first = nextLeft;
        T second = nextRight;
        if (first != null && (second == null || key.apply(first).compareTo(key.apply(second)) <= 0)) {
            nextLeft = poll(left);
            return first;
        }
        if (second == null) {
            throw new NoSuchElementException();
        }
        nextRight = poll(right);
        return second;
    }
}
