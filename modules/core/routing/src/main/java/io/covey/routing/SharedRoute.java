package io.covey.routing;

import java.util.List;

/**
 * The partition and shards where a Shared Subscription has members. Each publish goes to only one of them
 * [MQTT 5.0, 4.8.2].
 *
 * @param filter the filter with its {@code $share/name/} prefix, which identifies the group
 * @param partition the partition whose bucket distributes QoS 1 and 2 publishes to members, or {@link #NO_PARTITION} if
 *     no member is a persistent session
 * @param shards the shards with connected members that are eligible for the publish
 * @param members the number of connected members on each of those shards
 */
public record SharedRoute(String filter, int partition, List<ShardAddress> shards, int[] members) {
    /** Means that no bucket distributes publishes. */
    public static final int NO_PARTITION = -1;

    /** Returns how many connected members all shards have. */
    public int memberCount() {
        int count = 0;
        for (int each : members) {
            count += each;
        }
        return count;
    }
}
