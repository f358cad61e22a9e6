package io.covey.grid;

import com.hazelcast.cluster.Member;
import java.util.List;
import java.util.UUID;

/** Adjusts the partition table that Hazelcast has computed, before the master plans the migrations to it. */
public interface PlacementPolicy {
    /**
     * Decides which partition gets which of the proposed replica lists. Every list is used once, so the table stays
     * balanced. Runs under Hazelcast's partition lock, and must not block.
     *
     * @param members the members that may hold replicas
     * @param current the member ids of each partition's replicas, owner first
     * @param proposed the replicas after the rebalancing, in the same form
     * @return for each partition, the index of its list in {@code proposed}
     */
    int[] assign(List<Member> members, List<List<UUID>> current, List<List<UUID>> proposed);
}
