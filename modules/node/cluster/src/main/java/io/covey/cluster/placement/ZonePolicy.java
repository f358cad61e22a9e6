package io.covey.cluster.placement;

import com.hazelcast.cluster.Member;
import io.covey.control.ZonePlacement;
import io.covey.grid.PlacementPolicy;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Places the replicas of each partition in different zones. If the zones impose no constraint and the cluster is small,
 * it keeps Hazelcast's placement and applies {@link ReplicaAffinity}.
 */
public final class ZonePolicy implements PlacementPolicy {
    /** Member attribute: the member's {@code cluster.zone}. */
    public static final String ATTRIBUTE = "covey.zone";

    /**
     * Hazelcast balances owners and backups separately, so one node may get the remainder of both. In a larger cluster
     * that is a large part of its share: with nine nodes and 31 partitions, it has 8 replicas and another one has 6.
     */
    private static final int SMALL_CLUSTER_MAX = 5;

    private final int replicas;
    private final ReplicaAffinity affinity;
    private final Supplier<BalancedTable> balanced;

    public ZonePolicy(int backupCount, Supplier<BalancedTable> balanced) {
        this.balanced = balanced;
        this.replicas = backupCount + 1;
        this.affinity = new ReplicaAffinity(backupCount);
    }

    /** Returns a member's zone, or the empty string if it has none. */
    static String zoneOf(Member member) {
        return member.getAttributes().getOrDefault(ATTRIBUTE, "");
    }

    @Override
    public int replicas() {
        return replicas;
    }

    @Override
    public @Nullable List<List<UUID>> place(List<Member> members, List<List<UUID>> current) {
        List<List<UUID>> restored = balanced.get().restore(members);
        if (restored != null) {
            return restored;
        }
        List<ZonePlacement.Node<UUID>> nodes = members.stream()
                .map(member ->
                        new ZonePlacement.Node<>(member.getUuid(), zoneOf(member), ReplicaAffinity.onDisk(member)))
                .toList();
        boolean placed = nodes.size() > SMALL_CLUSTER_MAX || ZonePlacement.isConstrained(nodes);
        return placed ? ZonePlacement.place(nodes, current, replicas) : null;
    }

    @Override
    public int[] assign(List<Member> members, List<List<UUID>> current, List<List<UUID>> proposed) {
        return affinity.assign(members, current, proposed);
    }
}
