package io.covey.grid;

import com.hazelcast.cluster.Member;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides which members hold the replicas of each partition, before the master plans the migrations. All methods run
 * under Hazelcast's partition lock, and must not block.
 */
public interface PlacementPolicy {
    /** Returns the replication factor. Hazelcast assigns further replica indexes, which hold no buckets. */
    int replicas();

    /**
     * Computes the replicas of all partitions, or returns null to start from Hazelcast's proposal. An owner must not
     * trade places with a backup, and a backup that stays must keep its index unless it becomes the owner.
     *
     * @param members the members that may hold replicas
     * @param current the member ids of each partition's first {@link #replicas} replicas, owner first
     * @return the replicas after the migrations, in the same form
     */
    @Nullable
    List<List<UUID>> place(List<Member> members, List<List<UUID>> current);

    /**
     * Decides which partition gets which of the replica lists that Hazelcast proposes. Every list is used once, so the
     * table stays balanced. Called only if {@link #place} has returned null.
     *
     * @param members the members that may hold replicas
     * @param current the member ids of each partition's replicas, owner first
     * @param proposed the replicas after the migrations, in the same form
     * @return for each partition, the index of its list in {@code proposed}
     */
    int[] assign(List<Member> members, List<List<UUID>> current, List<List<UUID>> proposed);
}
