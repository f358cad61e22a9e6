package io.covey.routing;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one session in insertion order. Lookup by filter is a linear scan for small lists and uses a
 * hash table for larger ones.
 */
public final class FilterList<E extends FilterEntry> {
    /** The size above which a hash table is faster than a linear scan. */
    private static final int COMPARED_MAX = 8;

    private static final @Nullable Object[] NONE = new @Nullable Object[0];

    /**
     * The elements in insertion order. Once a table exists, removed elements stay here until they make up half of the
     * array.
     */
    private @Nullable Object[] elements = NONE;

    private int used;
    private int size;
    private @Nullable FilterTable table;

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Returns the element with this filter, or null. */
    public @Nullable E get(String filter) {
        if (table != null) {
            return element(table.get(filter));
        }
        int index = indexOf(filter);
        return index < 0 ? null : element(elements[index]);
    }

    private int indexOf(String filter) {
        for (int i = 0; i < used; i++) {
            if (filter.equals(FilterTable.filterOf(at(i)))) {
                return i;
            }
        }
        return -1;
    }

    /** Adds an element whose filter is not yet in the list. */
    public void add(E element) {
        if (used == elements.length) {
            elements = Arrays.copyOf(elements, used + Math.max(1, used >> 1));
        }
        elements[used++] = element;
        size++;
        if (table != null) {
            table.putIfAbsent(element);
        } else if (size > COMPARED_MAX) {
            FilterTable all = new FilterTable();
            for (int i = 0; i < used; i++) {
                all.putIfAbsent(at(i));
            }
            table = all;
        }
    }

    /** Removes the element with this filter, and returns it; null if there is none. */
    public @Nullable E remove(String filter) {
        if (table != null) {
            E removed = element(table.remove(filter));
            if (removed != null) {
                size--;
                compact(table);
            }
            return removed;
        }
        int index = indexOf(filter);
        if (index < 0) {
            return null;
        }
        E removed = element(elements[index]);
        used--;
        size--;
        System.arraycopy(elements, index + 1, elements, index, used - index);
        elements[used] = null;
        return removed;
    }

    private void compact(FilterTable present) {
        if (size > used / 2 && size > 0) {
            return;
        }
        int kept = 0;
        for (int i = 0; i < used; i++) {
            Object element = at(i);
            if (isPresent(element, present)) {
                elements[kept++] = element;
            }
        }
        elements = Arrays.copyOf(elements, kept);
        used = kept;
        table = kept > COMPARED_MAX ? present : null;
    }

    private static boolean isPresent(Object element, FilterTable present) {
        return present.get(FilterTable.filterOf(element)) == element;
    }

    /** Passes all elements to the sink, oldest first. The sink must not change the list. */
    public void forEach(Consumer<? super E> sink) {
        for (int i = 0; i < used; i++) {
            E element = element(at(i));
            if (element != null && (size == used || table == null || isPresent(element, table))) {
                sink.accept(element);
            }
        }
    }

    @SuppressWarnings("NullAway") // no element is null below used
    private Object at(int index) {
        return elements[index];
    }

    @SuppressWarnings("unchecked") // only elements of type E are stored
    private @Nullable E element(@Nullable Object element) {
        return (E) element;
    }
}
