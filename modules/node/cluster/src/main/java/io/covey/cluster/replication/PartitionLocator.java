package io.covey.cluster.replication;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.MemberAttributes;
import io.covey.grid.GridMember;
import io.covey.grid.PartitionEntries;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the member and partition thread of each replica. Everything for the same {@link ThreadLocation} can share one message.
 * Thread-safe unless a method notes otherwise.
 */
public final class PartitionLocator {
    private final GridMember member;
    private final PartitionEntries buckets;
    private final Map<UUID, Integer> threads = new ConcurrentHashMap<>();

    /** A member, and one of its partition threads. */
    record ThreadLocation(Address address, int thread) {}

    PartitionLocator(GridMember member, PartitionEntries buckets) {
        this.member = member;
        this.buckets = buckets;
    }

    /** Returns the local member. */
    GridMember member() {
        return member;
    }

    /**
     * Returns the location of a replica, where index 0 is the owner, or null if it is not assigned to a current member.
     */
    @Nullable
    ThreadLocation replica(int partition, int index) {
        Member there = member.replica(partition, index);
        if (there == null) {
            return null;
        }
        int count = threads.computeIfAbsent(there.getUuid(), id -> MemberAttributes.partitionThreads(there));
        return new ThreadLocation(there.getAddress(), partition % count);
    }

    /** Clears the cached thread counts after a member has left. */
    void memberLeft() {
        threads.clear();
    }

    /** Returns whether this member owns the partition and it is not migrating. */
    boolean isServedHere(int partition) {
        return member.isOwner(partition) && !member.isMigrating(partition);
    }

    /** Returns whether this member is assigned a backup of the partition. */
    boolean isBackupHere(int partition) {
        return member.localReplicaIndex(partition) > 0;
    }

    /** Returns the partition's local entry, or null. Must run on the partition thread. */
    public @Nullable BucketHolder holder(int partition) {
        return (BucketHolder) buckets.value(partition);
    }
}
