package io.covey.broker.query;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Function;

/**
 * Builds one sorted page from many buckets by a k-way merge. Each bucket is read in slices, and only when its previous
 * slice is used up, so memory use depends only on the page size. Confined to the event loop of the node's last shard.
 */
public final class MergedListing<T> extends PagedQuery<T> {
    private final Comparator<String> order;
    private final Function<T, String> nameOf;
    private final int max;
    private final Map<Integer, Source<T>> sources = new LinkedHashMap<>();
    private final PriorityQueue<Source<T>> ready;
    private final List<T> page = new ArrayList<>();
    private String last;

    /** One bucket and the unmerged rest of its slice. */
    private static final class Source<T> {
        private final int partition;
        private final ArrayDeque<T> items = new ArrayDeque<>();
        private String after;
        private boolean more = true;
        private boolean answered;

        Source(int partition, String after) {
            this.partition = partition;
            this.after = after;
        }

        /** Returns whether the bucket must be read before its next name is known. */
        boolean isExhausted() {
            return more && items.isEmpty();
        }
    }

    /** @param max the page size, at least 1 */
    public MergedListing(
            Reader<T> reader, Comparator<String> order, Function<T, String> nameOf, String after, int max) {
        super(reader);
        this.last = after;
        this.order = order;
        this.nameOf = nameOf;
        this.max = max;
        this.ready = new PriorityQueue<>(Comparator.comparing(this::first, order));
    }

    private String first(Source<T> source) {
        return nameOf.apply(source.items.element());
    }

    @Override
    boolean hasCursor() {
        return true;
    }

    @Override
    void begin(int partition) {
        sources.put(partition, new Source<>(partition, last));
        read(partition, last);
    }

    /** Merges until the page is full, or until a bucket must be read because its next name could sort first. */
    @Override
    void merge(int partition, Slice<T> slice) {
        if (isReported()) {
            return;
        }
        Source<T> source = Objects.requireNonNull(sources.get(partition));
        // A bucket that is still sorting its sessions has reached no position yet.
        source.answered |= !slice.more() || !slice.after().equals(source.after);
        source.more = slice.more();
        source.after = slice.after();
        source.items.addAll(slice.items());
        if (source.isExhausted()) {
            read(partition, source.after);
        } else if (!source.items.isEmpty()) {
            ready.add(source);
        }
        while (pending().isEmpty() && page.size() < max && !ready.isEmpty()) {
            Source<T> moved = move();
            if (moved.isExhausted() && page.size() < max) {
                read(moved.partition, moved.after);
            }
        }
    }

    /** Moves the smallest item to the page. */
    private Source<T> move() {
        Source<T> source = ready.remove();
        last = first(source);
        page.add(source.items.remove());
        if (!source.items.isEmpty()) {
            ready.add(source);
        }
        return source;
    }

    /** Builds the page. After a timeout, the cursor is the position that all responding buckets have reached. */
    @Override
    QueryPage<T> page() {
        String reached = sources.values().stream()
                .filter(source -> source.answered && source.isExhausted())
                .map(source -> source.after)
                .min(order)
                .orElse(null);
        while (page.size() < max
                && !ready.isEmpty()
                && (reached == null || order.compare(first(ready.element()), reached) <= 0)) {
            Source<T> source = move();
            if (source.isExhausted() && (reached == null || order.compare(source.after, reached) < 0)) {
                reached = source.after;
            }
        }
        List<Integer> missing = sources.values().stream()
                .filter(source -> !source.answered)
                .map(source -> source.partition)
                .sorted()
                .toList();
        boolean more = sources.values().stream()
                .anyMatch(source -> source.answered && (source.more || !source.items.isEmpty()));
        String next = reached == null || page.size() == max ? last : reached;
        return new QueryPage<>(page, page.size(), more ? next : null, missing);
    }
}
