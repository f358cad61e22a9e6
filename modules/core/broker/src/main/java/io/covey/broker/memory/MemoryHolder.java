package io.covey.broker.memory;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A client, or a pattern of client ids or topics, with the memory that it holds. */
public record MemoryHolder(MemoryKind kind, String name, long bytes) {
    /** The number of holders that are listed per kind. */
    public static final int LISTED_MAX = 3;

    /** Returns the largest few of some holders, the largest first. */
    public static List<MemoryHolder> largest(Stream<MemoryHolder> holders) {
        return holders.sorted(Comparator.comparingLong(MemoryHolder::bytes).reversed())
                .limit(LISTED_MAX)
                .toList();
    }
}
