package io.covey.broker.query;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One query to many buckets. It reads slices until no read is pending or it times out, and reports one page. A subclass
 * decides which slices to read and how to merge them. Confined to the shard's event loop.
 */
public abstract class PagedQuery<T> {
    private final Reader<T> reader;
    private @Nullable Consumer<QueryPage<T>> done;
    private final SortedSet<Integer> pending = new TreeSet<>();
    private boolean advanced;

    /** Reads a slice from a bucket. */
    public interface Reader<T> {
        /** @param after the exclusive start of the slice */
        void read(int partition, String after, Consumer<Slice<T>> found);
    }

    /**
     * A possibly empty part of a bucket's items.
     *
     * @param total the number of matches that this slice stands for
     * @param more whether the bucket has another slice
     * @param after the cursor for the next slice
     */
    public record Slice<T>(List<T> items, int total, boolean more, String after) {
        /** Returns a bucket's only slice. */
        public static <T> Slice<T> only(List<T> items, int total) {
            return new Slice<>(items, total, false, "");
        }

        /** Returns a sorted slice of a listing with a cursor. */
        public static <T> Slice<T> upTo(String after, List<T> items, boolean more) {
            return new Slice<>(items, items.size(), more, after);
        }
    }

    PagedQuery(Reader<T> reader) {
        this.reader = reader;
    }

    /** Starts the first {@link #read} of a partition. */
    abstract void begin(int partition);

    /** Merges a slice, and starts the reads that it makes necessary. Slices may also arrive after the timeout. */
    abstract void merge(int partition, Slice<T> slice);

    /** Builds the page from the slices so far. Called once. */
    abstract QueryPage<T> page();

    final void start(int[] partitions, Consumer<QueryPage<T>> callback) {
        done = callback;
        for (int partition : partitions) {
            begin(partition);
        }
        reportIfComplete();
    }

    final void read(int partition, String after) {
        pending.add(partition);
        reader.read(partition, after, slice -> {
            pending.remove(partition);
            advanced |= slice.more() && !slice.after().equals(after);
            merge(partition, slice);
            reportIfComplete();
        });
    }

    /** Returns the partitions with a read that has no response yet. */
    final SortedSet<Integer> pending() {
        return pending;
    }

    /** Returns whether a bucket's cursor has advanced since the previous call. */
    final boolean takeAdvanced() {
        boolean taken = advanced;
        advanced = false;
        return taken;
    }

    /** Returns whether the page has a cursor, with which the caller can continue after a timeout. */
    abstract boolean hasCursor();

    final boolean isReported() {
        return done == null;
    }

    private void reportIfComplete() {
        if (pending.isEmpty()) {
            report();
        }
    }

    /** Reports the page, unless that has been done. */
    final void report() {
        Consumer<QueryPage<T>> callback = done;
        if (callback != null) {
            done = null;
            callback.accept(page());
        }
    }
}
