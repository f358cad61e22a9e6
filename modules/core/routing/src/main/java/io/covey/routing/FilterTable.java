package io.covey.routing;

import org.jspecify.annotations.Nullable;

/** A hash table keyed by Topic Filter. An element is a {@link FilterEntry}, a {@link ValueSet}, or a filter string. */
final class FilterTable extends CompactTable {
    static String filterOf(Object element) {
        if (element instanceof String filter) {
            return filter;
        }
        return element instanceof ValueSet<?> values ? values.filter() : ((FilterEntry) element).filter();
    }

    @Override
    int hashOf(Object element) {
        return element instanceof FilterEntry one
                ? one.filterHash()
                : filterOf(element).hashCode();
    }

    @Override
    int compare(Object element, String text, int from, int to) {
        return filterOf(element).compareTo(text);
    }

    @Nullable
    Object get(String filter) {
        return find(filter, 0, filter.length(), filter.hashCode());
    }

    /** Adds an element and returns null, or returns the existing element with the same filter. */
    @Nullable
    Object putIfAbsent(Object element) {
        String filter = filterOf(element);
        return putIfAbsent(element, filter, 0, filter.length(), filter.hashCode());
    }

    /** Replaces the element with the same filter, which must exist. */
    void replace(Object element) {
        String filter = filterOf(element);
        replace(element, filter, 0, filter.length(), filter.hashCode());
    }

    @Nullable
    Object remove(String filter) {
        return remove(filter, 0, filter.length(), filter.hashCode());
    }
}
