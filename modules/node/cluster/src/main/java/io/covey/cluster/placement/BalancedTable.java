package io.covey.cluster.placement;

import com.hazelcast.cluster.Member;
import io.covey.cluster.MemberNames;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The partition table of the complete cluster, which is restored when a node returns with its queues. During its grace
 * period, the other nodes hold replicas without their messages, so any other table would make them copy.
 *
 * @param rows the owner and the backups of each partition
 */
public record BalancedTable(List<List<Member>> rows) {
    public static final BalancedTable UNKNOWN = new BalancedTable(List.of());

    /** Returns this table for the members, or null unless they are the same nodes and one has restarted with queues. */
    @Nullable
    List<List<UUID>> restore(List<Member> members) {
        Map<List<String>, UUID> before = new HashMap<>();
        rows.forEach(row -> row.forEach(member -> before.put(identity(member), member.getUuid())));
        Map<List<String>, UUID> now = new HashMap<>();
        members.forEach(member -> now.put(identity(member), member.getUuid()));
        boolean returned = members.stream()
                .anyMatch(member -> !before.containsValue(member.getUuid())
                        && !ReplicaAffinity.onDisk(member).isEmpty());
        boolean namesAreUnique =
                now.size() == members.size() && before.size() == holders().size();
        if (!returned || !namesAreUnique || !now.keySet().equals(before.keySet())) {
            return null;
        }
        return rows.stream()
                .map(row -> row.stream()
                        .map(member -> Objects.requireNonNull(now.get(identity(member))))
                        .toList())
                .toList();
    }

    /** Returns the number of replicas that a member has. */
    public int replicasOf(Member member) {
        return (int) rows.stream().filter(row -> row.contains(member)).count();
    }

    public Set<Member> holders() {
        Set<Member> holders = new HashSet<>();
        rows.forEach(holders::addAll);
        return holders;
    }

    private static List<String> identity(Member member) {
        return List.of(MemberNames.of(member), ZonePolicy.zoneOf(member));
    }
}
