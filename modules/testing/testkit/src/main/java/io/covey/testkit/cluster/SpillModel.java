package io.covey.testkit.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.DeliveryBudget;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.chunk.Chunk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the simulated grid needs for queues on disk. The default methods keep all queues in memory. */
public interface SpillModel {
    SpillModel IN_MEMORY = new SpillModel() {};

    /** Starts the background work of a new process. */
    default void start(GridMember member) {}

    /** Returns the delivery budget for an owner's next batch, or null. */
    default @Nullable DeliveryBudget deliveryBudget(Bucket bucket) {
        return null;
    }

    /** Returns the spill to apply with an owner's next batch, or null. */
    default @Nullable Spill decide(GridMember owner, Bucket bucket) {
        return null;
    }

    /** Stores the chunks of the batch that a replica has just applied. An owner also starts the reads that are due. */
    default void applied(GridMember member, int partition, Bucket bucket) {}

    /** Erases a member's disk if all replicas have their chunks, and returns whether it did. */
    default boolean loseDisk(GridMember member) {
        return false;
    }

    /** Returns the chunks that a bucket references, each after the shared ones that it depends on. */
    default List<Chunk> backUp(int partition, Bucket bucket) {
        return List.of();
    }

    /** Erases a partition on all disks, and stores the chunks on those of its holders. */
    default void restore(int partition, List<GridMember> holders, List<Chunk> chunks) {}

    /** Returns whether every replica has its chunks, and no disk has garbage. */
    default boolean isSettled() {
        return true;
    }

    default SpillCounts counts() {
        return SpillCounts.NONE;
    }
}
