package io.covey.routing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The partition and the shards that have members of one Shared Subscription. Immutable. The shards are given by their
 * indexes in the {@link RouteTable}, in ascending order; {@code flags} has the {@link ShardRoute} flags of each.
 */
final class SharedDestinations {
    private static final int[] NO_SHARDS = {};

    private final String filter;
    private final int partition;
    private final int[] shards;
    private final int[] flags;

    private SharedDestinations(String filter, int partition, int[] shards, int[] flags) {
        this.filter = filter;
        this.partition = partition;
        this.shards = shards;
        this.flags = flags;
    }

    /**
     * Returns a copy of {@code groups} with the partition of the given group replaced. {@link SharedRoute#NO_PARTITION}
     * clears it.
     */
    static HashTrie<String, SharedDestinations> withPartition(
            HashTrie<String, SharedDestinations> groups, String filter, int partition) {
        SharedDestinations group = find(groups, filter);
        return replaced(groups, new SharedDestinations(filter, partition, group.shards, group.flags));
    }

    /**
     * Returns a copy of {@code groups} with a shard's flags in the given group replaced. Flags of 0 remove the shard.
     */
    static HashTrie<String, SharedDestinations> withShard(
            HashTrie<String, SharedDestinations> groups, String filter, int shard, int newFlags) {
        return replaced(groups, find(groups, filter).withShard(shard, newFlags));
    }

    /**
     * Returns the route flags of a partition or shard in this group, or 0 if it has no route. A partition's flags are
     * always 1.
     */
    static int flags(Destinations destinations, String filter, boolean ofPartition, int index) {
        SharedDestinations group = destinations.shared().get(filter);
        if (group == null) {
            return 0;
        }
        int at = Arrays.binarySearch(group.shards, index);
        return ofPartition ? group.partition == index ? 1 : 0 : at < 0 ? 0 : group.flags[at];
    }

    private SharedDestinations withShard(int shard, int newFlags) {
        int found = Arrays.binarySearch(shards, shard);
        if (newFlags == 0) {
            return found < 0
                    ? this
                    : new SharedDestinations(
                            filter, partition, Ints.removed(shards, found), Ints.removed(flags, found));
        }
        if (found >= 0) {
            int[] changed = flags.clone();
            changed[found] = newFlags;
            return new SharedDestinations(filter, partition, shards, changed);
        }
        int at = -1 - found;
        return new SharedDestinations(
                filter, partition, Ints.inserted(shards, at, shard), Ints.inserted(flags, at, newFlags));
    }

    private static SharedDestinations find(HashTrie<String, SharedDestinations> groups, String filter) {
        SharedDestinations group = groups.get(filter);
        return group != null ? group : new SharedDestinations(filter, SharedRoute.NO_PARTITION, NO_SHARDS, NO_SHARDS);
    }

    private static HashTrie<String, SharedDestinations> replaced(
            HashTrie<String, SharedDestinations> groups, SharedDestinations changed) {
        return changed.partition == SharedRoute.NO_PARTITION && changed.shards.length == 0
                ? groups.without(changed.filter)
                : groups.with(changed.filter, changed);
    }

    /** Returns the route to the members that have the given QoS flag, or null if there are none. */
    @Nullable
    SharedRoute route(int flag, @Nullable ShardAddress[] table) {
        List<ShardAddress> wanting = new ArrayList<>(shards.length);
        int[] members = new int[shards.length];
        for (int i = 0; i < shards.length; i++) {
            ShardAddress shard = table[shards[i]];
            int count = ShardRoute.members(flags[i]);
            if (shard != null && (flags[i] & flag) != 0 && count > 0) {
                members[wanting.size()] = count;
                wanting.add(shard);
            }
        }
        return wanting.isEmpty() && partition == SharedRoute.NO_PARTITION
                ? null
                : new SharedRoute(filter, partition, List.copyOf(wanting), Arrays.copyOf(members, wanting.size()));
    }
}
