package io.covey.exclusion;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The members as one of them sees them.
 *
 * @param members oldest first, including {@code self}
 * @param clusterSize the agreed size, including nodes that are down
 * @param nodesMin the fewest nodes that have a quorum and can hold the required replicas
 * @param replicasMin the fewest replicas that a write needs
 */
public record MemberList(
        UUID self, List<Entry> members, int clusterSize, int nodesMin, int replicasMin, int partitions) {
    /**
     * One member.
     *
     *
     * @param acceptsPartitions false while it starts or leaves
     */
    public record Entry(UUID id, String name, boolean acceptsPartitions) {}

    List<UUID> ids() {
        return members.stream().map(Entry::id).toList();
    }

    List<String> namesOf(Collection<UUID> ids) {
        return members.stream()
                .filter(member -> ids.contains(member.id))
                .map(Entry::name)
                .toList();
    }

    MemberList without(Set<UUID> excluded) {
        List<Entry> others =
                members.stream().filter(member -> !excluded.contains(member.id)).toList();
        return new MemberList(self, others, clusterSize, nodesMin, replicasMin, partitions);
    }
}
