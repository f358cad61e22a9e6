package io.covey.bucket.shared;

import io.covey.bucket.model.PartitionCountChange;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.queue.FragmentSection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Moves Shared Subscription groups to the partitions of another partition count. */
public final class GroupRedistribution {
    private GroupRedistribution() {}

    /** Returns the highest epoch of a member. In an online backup of Covey 0.1, it may exceed that of any session. */
    public static long lastEpoch(SharedGroups groups) {
        return groups.groups().stream()
                .flatMap(group -> group.members().stream())
                .mapToLong(member -> member.epoch)
                .max()
                .orElse(0);
    }

    /** Disconnects the members, and sorts the remaining groups by their new partitions, for {@link GroupSnapshot#read}. */
    public static FragmentSection<?> split(SharedGroups groups, PartitionCountChange change) {
        FragmentSection<SharedGroup> section = new FragmentSection<>(GroupSnapshot::writeGroup);
        for (SharedGroup group : groups.groups()) {
            disconnect(group);
            for (SharedMember member : group.members()) {
                member.incarnation = change.incarnation(member.clientId, member.incarnation);
            }
            if (!group.members().isEmpty()) {
                section.add(Partitions.ofShared(group.filter(), change.after()), group);
            }
        }
        return section;
    }

    /**
     * Does to a group what the first start would do. That start cannot, because it finds the earlier nodes in the retry
     * cache of the group's bucket.
     */
    private static void disconnect(SharedGroup group) {
        List<Long> nodes = new ArrayList<>();
        group.offered().values().forEach(offer -> nodes.add(offer.shard().node()));
        group.members().stream()
                .map(member -> member.shard)
                .filter(Objects::nonNull)
                .forEach(shard -> nodes.add(shard.node()));
        nodes.stream().distinct().forEach(group::removeNode);
        group.rounds().endAll(); // they refer to outbox numbers, which change
    }
}
