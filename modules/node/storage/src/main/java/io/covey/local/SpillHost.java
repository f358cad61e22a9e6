package io.covey.local;

import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.storage.chunk.ChunkSupplier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What {@link QueueSpill} needs from the component that hosts a node's buckets. Thread-safe. */
public interface SpillHost {
    /** A bucket on this node, and whether this node owns it. */
    record Replica(Bucket bucket, boolean owned) {}

    /** The messages that an owner's bucket has on disk, and their size. */
    record OnDisk(ChunkRanges referenced, long bytes) {}

    /** A task that receives null if this node has no replica. */
    interface ReplicaTask<T> {
        T apply(@Nullable Replica replica);
    }

    /** Runs a task on the partition's thread, once its replica is decoded. */
    <T> CompletableFuture<T> onReplica(int partition, ReplicaTask<T> task);

    /**
     * Tests a replica that is not decoded yet, on the partition's thread. Returns false if it is decoded, or if its
     * owner has not described it.
     */
    default CompletableFuture<Boolean> testUndecoded(int partition, Predicate<OnDisk> test) {
        return CompletableFuture.completedFuture(false);
    }

    /** Returns the other nodes, starting with those that replicate the partition. */
    List<ChunkSupplier> peers(int partition);

    /** Returns whether every node of the cluster can store spilled messages. */
    boolean maySpill();

    /** Returns how many nodes share the replicas. */
    default ClusterLayout layout() {
        return ClusterLayout.standalone();
    }

    /** Returns whether a node is expected back with its disk, so that its queues need not be copied. */
    default boolean awaitsRestart() {
        return false;
    }

    /** Returns whether this node may hold replicas in place of a node that is expected to return. */
    default boolean isFailover() {
        return false;
    }
}
