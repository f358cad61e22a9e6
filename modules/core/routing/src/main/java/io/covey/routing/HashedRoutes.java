package io.covey.routing;

import java.util.List;

/**
 * The routes of partitions that a {@link RouteTable} stores without their filters (ADR 0038). Buckets match each
 * message again, so a collision costs only a needless command. Immutable.
 *
 * @param routes the number of entries
 * @param filters the number of distinct filters that the trie lacks
 */
record HashedRoutes(RouteHashing hashing, List<OfPattern> patterns, long routes, int filters) {
    static final HashedRoutes NONE = new HashedRoutes(RouteHashing.withKey(0), List.of(), 0, 0);

    /** An entry consists of the hash, 12 bits of partition, and the generation of the partition's routes. */
    static final int GENERATION_BITS = 4;

    static final int PARTITIONS_MAX = 1 << 12;

    record OfPattern(FilterPattern pattern, LongBag entries) {}

    static int partitionOf(long entry) {
        return (int) (entry & LongBag.VALUE_MASK) >>> GENERATION_BITS;
    }

    void match(String topic, MatchScratch scratch) {
        for (int i = 0; i < patterns.size(); i++) {
            OfPattern each = patterns.get(i);
            long hash = each.pattern.hash(topic, hashing);
            if (hash != FilterPattern.NO_MATCH) {
                long[] leaf = each.entries.leaf(hash);
                for (int at = LongBag.seek(leaf, hash); LongBag.hasHashAt(leaf, at, hash); at++) {
                    scratch.addPartition(partitionOf(leaf[at]));
                }
            }
        }
    }
}
