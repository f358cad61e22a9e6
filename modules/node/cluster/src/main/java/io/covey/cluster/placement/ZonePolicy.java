package io.covey.cluster.placement;

import com.hazelcast.cluster.Member;
import io.covey.control.ZonePlacement;
import io.covey.grid.PlacementPolicy;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    private final BooleanSupplier isFormed;

    public ZonePolicy(int backupCount, Supplier<BalancedTable> balanced, BooleanSupplier isFormed) {
        this.isFormed = isFormed;
        this.balanced = balanced;
        this.replicas = backupCount + 1;
        this.affinity = new ReplicaAffinity(backupCount);
    }

    /** Returns a member's zone, or the empty string if it has none. */
    static String zoneOf(Member member) {
        return member.getAttributes().getOrDefault(ATTRIBUTE, "");
    }

    /** Returns the number of members in each named zone. */
    public static Collection<Long> zoneSizes(List<Member> members) {
        return members.stream()
                .map(ZonePolicy::zoneOf)
                .filter(zone -> !zone.isEmpty())
                .collect(Collectors.groupingBy(zone -> zone, Collectors.counting()))
                .values();
    }

    @Override
    public int replicas() {
        return replicas;
    }

    @Override
    public @Nullable List<List<UUID>> place(List<Member> members, List<List<UUID>> current) {
        if (members.size() <= replicas && isAnyReturning(members, current)) {
            // The node serves as a backup without decoding its replicas. The OwnerBalancer moves owners afterwards.
            List<UUID> all = members.stream().map(Member::getUuid).toList();
            return current.stream()
                    .map(holders -> Stream.concat(holders.stream().filter(all::contains), all.stream())
                            .distinct()
                            .toList())
                    .toList();
        }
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

    /** Returns whether a running cluster has yet to give a member a partition that it has on disk. */
    private boolean isAnyReturning(List<Member> members, List<List<UUID>> current) {
        return isFormed.getAsBoolean()
                && members.stream()
                        .anyMatch(member -> ReplicaAffinity.onDisk(member).stream()
                                .anyMatch(partition -> !current.get(partition).contains(member.getUuid())));
    }

    @Override
    public int[] assign(List<Member> members, List<List<UUID>> current, List<List<UUID>> proposed) {
        return affinity.assign(members, current, proposed);
    }
}
