package io.covey.grid;

import com.hazelcast.cluster.Member;
import com.hazelcast.internal.partition.InternalPartition;
import com.hazelcast.internal.partition.PartitionReplica;
import com.hazelcast.internal.partition.PartitionStateGenerator;
import com.hazelcast.internal.partition.impl.PartitionStateManager;
import com.hazelcast.internal.partition.impl.PartitionStateManagerImpl;
import com.hazelcast.spi.partitiongroup.MemberGroup;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Wraps Hazelcast's generator of partition tables, and lets a {@link PlacementPolicy} replace or adjust its results. */
final class AdjustedPlacement implements PartitionStateGenerator {
    private final PartitionStateGenerator generator;
    private final PlacementPolicy policy;
    private final AtomicBoolean hasGaps = new AtomicBoolean();

    private AdjustedPlacement(PartitionStateGenerator generator, PlacementPolicy policy) {
        this.generator = generator;
        this.policy = policy;
    }

    /** Replaces the generator by reflection, because Hazelcast has no setting for it. */
    static AdjustedPlacement install(PartitionStateManager state, PlacementPolicy policy) {
        try {
            Field field = PartitionStateManagerImpl.class.getDeclaredField("partitionStateGenerator");
            field.setAccessible(true);
            AdjustedPlacement placement = new AdjustedPlacement((PartitionStateGenerator) field.get(state), policy);
            field.set(state, placement);
            return placement;
        } catch (ReflectiveOperationException otherRelease) {
            throw new IllegalStateException("Covey was tested with Hazelcast " + GridMember.TESTED, otherRelease);
        }
    }

    @Override
    public PartitionReplica @Nullable [][] arrange(Collection<MemberGroup> groups, InternalPartition[] current) {
        return arrange(groups, current, null);
    }

    @Override
    public PartitionReplica @Nullable [][] arrange(
            Collection<MemberGroup> groups, InternalPartition[] current, @Nullable Collection<Integer> only) {
        if (only != null) {
            return generator.arrange(groups, current, only);
        }
        List<Member> members = new ArrayList<>();
        groups.forEach(group -> group.iterator().forEachRemaining(members::add));
        List<List<UUID>> placed = policy.place(
                members,
                Arrays.stream(current)
                        .map(each -> ids(Arrays.copyOf(each.getReplicasCopy(), policy.replicas())))
                        .toList());
        if (placed != null) {
            return table(placed, current, members);
        }
        PartitionReplica[][] proposed = generator.arrange(groups, current, null);
        if (proposed == null) {
            return null;
        }
        int[] assigned = policy.assign(
                members,
                Arrays.stream(current).map(each -> ids(each.getReplicasCopy())).toList(),
                Arrays.stream(proposed).map(AdjustedPlacement::ids).toList());
        return Arrays.stream(assigned).mapToObj(index -> proposed[index]).toArray(PartitionReplica[][]::new);
    }

    private PartitionReplica[][] table(List<List<UUID>> placed, InternalPartition[] current, List<Member> members) {
        Map<UUID, PartitionReplica> byId = new LinkedHashMap<>();
        members.forEach(member -> byId.put(member.getUuid(), PartitionReplica.from(member)));
        List<PartitionReplica> all = new ArrayList<>(byId.values());
        PartitionReplica[][] table = new PartitionReplica[current.length][];
        for (int partition = 0; partition < table.length; partition++) {
            List<@Nullable PartitionReplica> row = ReplicaRows.extend(
                    placed.get(partition).stream()
                            .map(id -> Objects.requireNonNull(byId.get(id)))
                            .toList(),
                    Arrays.asList(current[partition].getReplicasCopy()),
                    all);
            table[partition] = row.toArray(new PartitionReplica[0]);
            if (row.subList(0, Math.min(row.size(), all.size())).contains(null)) {
                hasGaps.set(true);
            }
            Collections.rotate(all, 1); // spreads the remaining indexes over the members
        }
        return table;
    }

    /** Returns whether a table since the last call had gaps, which need another placement ({@link ReplicaRows}). */
    boolean takeGaps() {
        return hasGaps.getAndSet(false);
    }

    private static List<UUID> ids(@Nullable PartitionReplica[] replicas) {
        return Arrays.stream(replicas)
                .filter(Objects::nonNull)
                .map(PartitionReplica::uuid)
                .toList();
    }
}
