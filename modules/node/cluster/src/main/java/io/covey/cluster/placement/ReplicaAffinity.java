package io.covey.cluster.placement;

import com.hazelcast.cluster.Member;
import io.covey.cluster.ClusterStorage;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.chunk.ChunkStore;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Gives a restarted node the partitions whose queues or large buckets it still has on disk, so that it copies only what it missed.
 * Hazelcast would choose arbitrary partitions. A new partition table is left unchanged unless a member without replicas has
 * queues on disk.
 */
public final class ReplicaAffinity {
    /** Member attribute: the partitions that had chunks or a large bucket on the member's disk when it started. */
    public static final String ATTRIBUTE = "covey.partitions-on-disk";

    /** The cost of a replica that must copy its chunks. It outweighs all other costs of a partition. */
    private static final int COPY_COST = 100;

    /**
     * The cost of keeping a replica that its member did not have on disk at its start. After a restart of the whole
     * cluster, such a replica has no chunks yet.
     */
    private static final int UNCONFIRMED_COST = 3;

    /** The cost of changing a replica's role, which pauses the partition briefly. */
    private static final int MIGRATION_COST = 1;

    private final int replicas;

    ReplicaAffinity(int backupCount) {
        this.replicas = backupCount + 1;
    }

    /** Returns the value of {@link #ATTRIBUTE} for a member with this store and these recovered replicas. */
    public static String attribute(ChunkStore store, List<RecoveredReplica> recovered) {
        BitSet onDisk = new BitSet();
        recovered.stream().filter(ClusterStorage::isReusable).forEach(copy -> onDisk.set(copy.partition()));
        IntStream.range(0, store.partitionCount())
                .filter(partition -> !store.of(partition).isEmpty())
                .forEach(onDisk::set);
        return Base64.getEncoder().encodeToString(onDisk.toByteArray());
    }

    /** Returns the partitions in a member's {@link #ATTRIBUTE}. */
    static BitSet onDisk(Member member) {
        return BitSet.valueOf(Base64.getDecoder().decode(member.getAttributes().getOrDefault(ATTRIBUTE, "")));
    }

    /** Implements {@link io.covey.grid.PlacementPolicy#assign}. */
    int[] assign(List<Member> members, List<List<UUID>> current, List<List<UUID>> proposed) {
        Map<UUID, BitSet> onDisk = new HashMap<>();
        for (Member member : members) {
            onDisk.put(member.getUuid(), onDisk(member));
        }
        return assign(onDisk, current, proposed);
    }

    /** Assigns the proposed replica lists, given the partitions that each member had on disk at its start. */
    int[] assign(Map<UUID, BitSet> onDisk, List<List<UUID>> current, List<List<UUID>> proposed) {
        Costs costs = new Costs(onDisk, holders(current), holders(proposed));
        int[] assigned = IntStream.range(0, proposed.size()).toArray();
        boolean improved = !costs.returning.isEmpty();
        while (improved) {
            improved = swapPairs(assigned, costs);
        }
        return assigned;
    }

    /** Hazelcast also assigns replica indexes beyond the backup count, which hold no data. */
    private List<List<UUID>> holders(List<List<UUID>> table) {
        return table.stream()
                .map(ids -> ids.subList(0, Math.min(replicas, ids.size())))
                .toList();
    }

    /** Swaps the replica lists of any two partitions if that lowers the cost. Returns whether it swapped any. */
    private static boolean swapPairs(int[] assigned, Costs costs) {
        boolean swapped = false;
        for (int a = 0; a < assigned.length; a++) {
            for (int b = a + 1; b < assigned.length; b++) {
                int ofA = assigned[a];
                int ofB = assigned[b];
                if (costs.of(a, ofB) + costs.of(b, ofA) < costs.of(a, ofA) + costs.of(b, ofB)) {
                    assigned[a] = ofB;
                    assigned[b] = ofA;
                    swapped = true;
                }
            }
        }
        return swapped;
    }

    private static final class Costs {
        private final Map<UUID, BitSet> onDisk;
        private final List<List<UUID>> current;
        private final List<List<UUID>> proposed;

        /** The members with chunks and without replicas. Any other member may have deleted chunks since its start. */
        private final Map<UUID, BitSet> returning;

        Costs(Map<UUID, BitSet> onDisk, List<List<UUID>> current, List<List<UUID>> proposed) {
            this.onDisk = onDisk;
            this.current = current;
            this.proposed = proposed;
            this.returning = new HashMap<>(onDisk);
            returning.values().removeIf(BitSet::isEmpty);
            current.forEach(holders -> holders.forEach(returning::remove));
        }

        /** Returns the cost of giving a partition the proposed replica list with this index. */
        int of(int partition, int list) {
            List<UUID> before = current.get(partition);
            List<UUID> after = proposed.get(list);
            int cost = 0;
            for (int index = 0; index < after.size(); index++) {
                UUID member = after.get(index);
                int indexBefore = before.indexOf(member);
                if (indexBefore < 0) {
                    cost += has(returning, member, partition) ? 0 : COPY_COST;
                } else {
                    cost += has(onDisk, member, partition) ? 0 : UNCONFIRMED_COST;
                }
                cost += indexBefore == index ? 0 : MIGRATION_COST;
            }
            return cost;
        }

        private static boolean has(Map<UUID, BitSet> partitions, UUID member, int partition) {
            BitSet ofMember = partitions.get(member);
            return ofMember != null && ofMember.get(partition);
        }
    }
}
