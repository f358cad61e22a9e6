package io.covey.broker.query;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Reads all slices of each bucket, sums their counts, and selects the page from their items. */
public final class CountingQuery<T> extends PagedQuery<T> {
    private final UnaryOperator<List<T>> select;
    private final boolean outlivesTimeout;
    private List<T> items = List.of();
    private int total;

    /**
     * Creates a read-only query, which stops at its timeout.
     *
     * @param select returns the first items, given the result of its previous call and the items of one more slice
     */
    public CountingQuery(Reader<T> reader, UnaryOperator<List<T>> select) {
        this(reader, select, false);
    }

    private CountingQuery(Reader<T> reader, UnaryOperator<List<T>> select, boolean outlivesTimeout) {
        super(reader);
        this.select = select;
        this.outlivesTimeout = outlivesTimeout;
    }

    /** Returns a query that counts changes. It reports its progress at the timeout, and continues to the end. */
    public static <T> CountingQuery<T> ofChanges(Reader<T> reader) {
        return new CountingQuery<>(reader, none -> none, true);
    }

    @Override
    boolean hasCursor() {
        return false;
    }

    @Override
    void begin(int partition) {
        read(partition, "");
    }

    @Override
    void merge(int partition, Slice<T> slice) {
        if (!isReported()) {
            total += slice.total();
            if (!slice.items().isEmpty()) {
                List<T> all = new ArrayList<>(items);
                all.addAll(slice.items());
                items = select.apply(all);
            }
        }
        if (slice.more() && (outlivesTimeout || !isReported())) {
            read(partition, slice.after());
        }
    }

    @Override
    QueryPage<T> page() {
        List<T> first = new ArrayList<>(items);
        items = List.of(); // an unavailable partition keeps this query alive
        return new QueryPage<>(first, total, null, List.copyOf(pending()));
    }
}
