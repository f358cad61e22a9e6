package io.covey.bucket.queue;

import io.covey.protocol.ListCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** One feature's items from a bucket of a backup, grouped by the partition to which they move. */
public final class FragmentSection<T> {
    private final Map<Integer, List<T>> items = new HashMap<>();
    private final BiConsumer<T, QueueEncoder> encoding;

    public FragmentSection(BiConsumer<T, QueueEncoder> encoding) {
        this.encoding = encoding;
    }

    public void add(int partition, T item) {
        items.computeIfAbsent(partition, first -> new ArrayList<>()).add(item);
    }

    public Set<Integer> partitions() {
        return items.keySet();
    }

    /** Writes the number of a partition's items, followed by the items. */
    public void write(int partition, QueueEncoder encoder) {
        ListCodec.write(
                items.getOrDefault(partition, List.of()), (out, item) -> encoding.accept(item, encoder), encoder.out());
    }
}
