package io.covey.cluster;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import io.covey.grid.GridMember;
import io.covey.grid.PartitionEntries;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Knows at which member, and on which of its threads, each bucket and each backup is. All that goes to the same {@link Place} can go in one message. From any
 * thread, except where a method says otherwise.
 */
final class PartitionLocator {
    private final GridMember member;
    private final PartitionEntries buckets;
    private final Map<UUID, Integer> threads = new ConcurrentHashMap<>();

    /** A member, and one of its partition threads. */
    record Place(Address address, int thread) {}

    PartitionLocator(GridMember member, PartitionEntries buckets) {
        this.member = member;
        this.buckets = buckets;
    }

    /** This member. */
    GridMember member() {
        return member;
    }

    /** Where a replica is; the owner has index 0. Null where the replica is not assigned to a present member. */
    @Nullable
    Place replica(int partition, int index) {
        Member there = member.replica(partition, index);
        if (there == null) {
            return null;
        }
        int count = threads.computeIfAbsent(there.getUuid(), id -> HazelcastConfiguration.partitionThreads(there));
        return new Place(there.getAddress(), partition % count);
    }

    /** A member has left: forgets how many threads members have. */
    void memberLeft() {
        threads.clear();
    }

    /** Whether this member owns the partition, and the partition is not about to move. */
    boolean isServedHere(int partition) {
        return member.isOwner(partition) && !member.isMoving(partition);
    }

    /** Whether this member is assigned a backup of the partition. */
    boolean isBackupHere(int partition) {
        return member.replicaHere(partition) > 0;
    }

    /** The partition's entry at this member, or null. On the partition's thread only. */
    @Nullable
    BucketHolder holder(int partition) {
        return (BucketHolder) buckets.value(partition);
    }
}
