package io.covey.local;

import io.covey.bucket.share.SpaceUse;
import io.covey.bucket.tenant.FairShare;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Measures the limits under which this node keeps its queues: those of the disk, or those of the memory if it cannot
 * spill. Replicas that the node holds in place of another count only towards the volume, so that a failover rejects and
 * evicts nothing. Thread-safe.
 */
final class QueueSpaces {
    static final String DISK_LIMIT = "storage.max-size";
    static final String BUCKET_LIMIT = "mqtt.bucket.bytes";
    private static final String VOLUME = "the volume";

    /** The volume is the last resort, and a failover may take most of it. */
    private static final int VOLUME_RESERVE_DIVISOR = 10;

    /** Memory has no slack for the messages that arrive during an eviction, so that starts below the limit. */
    private static final int MEMORY_EVICTION_PERCENT = 90;

    private static final int MEMORY_ALMOST_FULL_PERCENT = 95;

    private final List<SpilledPartition> partitions;
    private final DiskLimit disk;
    private final BucketMemoryTracker load;
    private final ReplicaShare share;
    private final BooleanSupplier spills;

    QueueSpaces(
            List<SpilledPartition> partitions,
            DiskLimit disk,
            BucketMemoryTracker load,
            ReplicaShare share,
            BooleanSupplier spills) {
        this.partitions = partitions;
        this.disk = disk;
        this.load = load;
        this.share = share;
        this.spills = spills;
    }

    boolean isInMemory() {
        return !spills.getAsBoolean();
    }

    /** Returns the size of the messages that this node's replicas have on disk. */
    long liveBytes() {
        long bytes = 0;
        for (SpilledPartition partition : partitions) {
            bytes += partition.liveBytes();
        }
        return bytes;
    }

    /** Returns the part of {@link #liveBytes} that counts towards {@code storage.max-size}. */
    long countedBytes() {
        long bytes = 0;
        for (int partition = 0; partition < partitions.size(); partition++) {
            bytes += share.isProvisional(partition)
                    ? 0
                    : partitions.get(partition).liveBytes();
        }
        return bytes;
    }

    /** Returns a size that grows with the use of every limit. The call is cheap. */
    long totalBytes() {
        return isInMemory() ? load.bytes() : liveBytes();
    }

    /**
     * Returns all limits, starting with the one for the whole node.
     *
     * @param displacedBytes what the replicas of a missing node have pushed from memory to disk
     */
    List<SpaceUse> measure(long displacedBytes) {

        if (!isInMemory()) {
            SpaceUse limit = new SpaceUse(
                    DISK_LIMIT,
                    select(partition -> partitions.get(partition).isPresent() && !share.isProvisional(partition)),
                    countedBytes() - displacedBytes,
                    disk.bytesMax(),
                    FairShare.RESERVE_DIVISOR);
            SpaceUse volume = new SpaceUse(
                    VOLUME,
                    select(partition -> partitions.get(partition).isPresent()),
                    liveBytes(),
                    Math.max(1, disk.volumeBytes(liveBytes())),
                    VOLUME_RESERVE_DIVISOR);
            // A flood can nearly fill the volume just before an eviction, which must not reject its publisher.
            return load.evicts() && isCountedWhole() ? List.of(limit) : List.of(limit, volume);
        }
        List<SpaceUse> spaces = new ArrayList<>();
        spaces.add(load.messagesOfNode().as(NodeCapacity.MEMORY_LIMIT, select(load::hasReplica)));
        IntStream.range(0, partitions.size())
                .filter(load::hasReplica)
                .forEach(partition ->
                        spaces.add(load.messagesOf(partition).as(BUCKET_LIMIT, select(each -> each == partition))));
        return spaces;
    }

    private boolean isCountedWhole() {
        return IntStream.range(0, partitions.size()).noneMatch(share::isProvisional);
    }

    private BitSet select(IntPredicate wanted) {
        BitSet selected = new BitSet();
        IntStream.range(0, partitions.size()).filter(wanted).forEach(selected::set);
        return selected;
    }

    /** Returns whether an eviction from memory is well overdue, for the node or for this partition. */
    boolean isMemoryAlmostFull(int partition) {
        return isAlmostFull(load.messagesOfNode()) || isAlmostFull(load.messagesOf(partition));
    }

    private static boolean isAlmostFull(MessageMemory messages) {
        return messages.bytes() > messages.bytesMax() / 100 * MEMORY_ALMOST_FULL_PERCENT;
    }

    /** Returns whether this limit evicts messages instead of rejecting publishes. */
    boolean evicts(SpaceUse space) {
        return load.evicts() && !space.limit().equals(VOLUME);
    }

    /** Returns the use above which a limit that {@link #evicts} does so. */
    static long evictionBytes(SpaceUse space) {
        return space.limit().equals(DISK_LIMIT) ? space.bytesMax() : space.bytesMax() / 100 * MEMORY_EVICTION_PERCENT;
    }
}
