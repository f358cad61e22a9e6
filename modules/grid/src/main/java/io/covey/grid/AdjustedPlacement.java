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
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Wraps Hazelcast's generator of partition tables, and applies a {@link PlacementPolicy} to its results. */
final class AdjustedPlacement implements PartitionStateGenerator {
    private final PartitionStateGenerator generator;
    private final PlacementPolicy policy;

    private AdjustedPlacement(PartitionStateGenerator generator, PlacementPolicy policy) {
        this.generator = generator;
        this.policy = policy;
    }

    /** Replaces the generator by reflection, because Hazelcast has no setting for it. */
    static void install(PartitionStateManager state, PlacementPolicy policy) {
        try {
            Field field = PartitionStateManagerImpl.class.getDeclaredField("partitionStateGenerator");
            field.setAccessible(true);
            field.set(state, new AdjustedPlacement((PartitionStateGenerator) field.get(state), policy));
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
        PartitionReplica[][] proposed = generator.arrange(groups, current, only);
        if (proposed == null || only != null) {
            return proposed;
        }
        List<Member> members = new ArrayList<>();
        groups.forEach(group -> group.iterator().forEachRemaining(members::add));
        int[] assigned = policy.assign(
                members,
                Arrays.stream(current).map(each -> ids(each.getReplicasCopy())).toList(),
                Arrays.stream(proposed).map(AdjustedPlacement::ids).toList());
        return Arrays.stream(assigned).mapToObj(index -> proposed[index]).toArray(PartitionReplica[][]::new);
    }

    private static List<UUID> ids(@Nullable PartitionReplica[] replicas) {
        return Arrays.stream(replicas)
                .filter(Objects::nonNull)
                .map(PartitionReplica::uuid)
                .toList();
    }
}
