package io.covey.routing;

import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * The immutable set of partitions, shards and Shared Subscription groups that subscribe to one filter.
 *
 * <p>Both arrays are sorted. A shard entry packs the shard's index in the {@link RouteTable} with two bits of
 * {@link ShardRoute} flags.
 */
final class Destinations {
    static final Destinations NONE = new Destinations(new int[0], new int[0], HashTrie.empty());

    /** The maximum number of partitions or shards for which destinations are interned ({@link #isCommon}). */
    private static final int COMMON_MAX = 2;

    private static final int FLAG_BITS = 2;
    private static final int FLAGS = (1 << FLAG_BITS) - 1;

    private final int[] partitions;
    private final int[] shards;
    private final HashTrie<String, SharedDestinations> shared;

    private Destinations(int[] partitions, int[] shards, HashTrie<String, SharedDestinations> shared) {
        this.partitions = partitions;
        this.shards = shards;
        this.shared = shared;
    }

    boolean isEmpty() {
        return partitions.length == 0 && shards.length == 0 && shared.isEmpty();
    }

    boolean hasPartition(int partition) {
        return Arrays.binarySearch(partitions, partition) >= 0;
    }

    /** Returns the flags of this shard, or 0. */
    int flagsOf(int shard) {
        int first = Arrays.binarySearch(shards, shard << FLAG_BITS);
        int at = first >= 0 ? first : -1 - first;
        return at < shards.length && shards[at] >>> FLAG_BITS == shard ? shards[at] & FLAGS : 0;
    }

    /** Returns whether other filters are likely to have the same destinations. */
    boolean isCommon() {
        return partitions.length <= COMMON_MAX && shards.length <= COMMON_MAX && shared.isEmpty();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Destinations that
                && Arrays.equals(partitions, that.partitions)
                && Arrays.equals(shards, that.shards)
                && (shared == that.shared || (shared.isEmpty() && that.shared.isEmpty()));
    }

    @Override
    public int hashCode() {
        int hash = 31 * Arrays.hashCode(partitions) + Arrays.hashCode(shards);
        return shared.isEmpty() ? hash : 31 * hash + System.identityHashCode(shared);
    }

    int partitionCount() {
        return partitions.length;
    }

    int partition(int i) {
        return partitions[i];
    }

    int shardCount() {
        return shards.length;
    }

    int shard(int i) {
        return shards[i] >>> FLAG_BITS;
    }

    int flags(int i) {
        return shards[i] & FLAGS;
    }

    Destinations withPartition(int partition) {
        int at = Arrays.binarySearch(partitions, partition);
        return at >= 0 ? this : new Destinations(Ints.inserted(partitions, -1 - at, partition), shards, shared);
    }

    Destinations withoutPartition(int partition) {
        int at = Arrays.binarySearch(partitions, partition);
        return at < 0 ? this : new Destinations(Ints.removed(partitions, at), shards, shared);
    }

    /** Returns a copy with these flags for the shard; flags of 0 remove the shard. */
    Destinations withShard(int shard, int flags) {
        int first = Arrays.binarySearch(shards, shard << FLAG_BITS);
        int at = first >= 0 ? first : -1 - first;
        boolean present = at < shards.length && shards[at] >>> FLAG_BITS == shard;
        int entry = shard << FLAG_BITS | flags;
        if (flags == 0) {
            return present ? new Destinations(partitions, Ints.removed(shards, at), shared) : this;
        }
        if (!present) {
            return new Destinations(partitions, Ints.inserted(shards, at, entry), shared);
        }
        if (shards[at] == entry) {
            return this;
        }
        int[] changed = shards.clone();
        changed[at] = entry;
        return new Destinations(partitions, changed, shared);
    }

    /** Returns the groups by their filters, including the {@code $share/name/} prefix. */
    HashTrie<String, SharedDestinations> shared() {
        return shared;
    }

    /** Returns a copy with changed Shared Subscriptions. */
    Destinations withShared(UnaryOperator<HashTrie<String, SharedDestinations>> change) {
        return new Destinations(partitions, shards, change.apply(shared));
    }
}
