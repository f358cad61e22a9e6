package io.covey.local;

import io.covey.bucket.SpillPlanner;
import java.util.List;

/**
 * The queued messages on one node's disk.
 *
 * @param ownedMessages the messages in the partitions that this node owns, counted once for each queue
 * @param bytes the size of the messages in all replicas, which counts towards {@code bytesMax}
 * @param fileBytes the size of their files, including space that is not reclaimed yet
 * @param secondsUntilFull at the recent rate of growth, or -1 if the queues are not growing
 * @param missingMessages the messages that this node has yet to copy from other nodes
 * @param stalledPartitions the partitions with missing messages that no reachable node has
 * @param largest the largest queues, while the node is above the warning threshold
 */
public record SpillStatistics(
        long ownedMessages,
        long bytes,
        long bytesMax,
        long fileBytes,
        long secondsUntilFull,
        long missingMessages,
        int incompletePartitions,
        int stalledPartitions,
        List<SpillPlanner.Summary> largest) {
    /** The share of {@link #bytesMax} from which the operator is warned. */
    public static final int WARNING_PERCENT = 70;

    /** The statistics of a node that has no messages on disk and no limit for them. */
    public static final SpillStatistics NONE = new SpillStatistics(0, 0, 0, 0, -1, 0, 0, 0, List.of());

    public boolean isNearlyFull() {
        return isNearlyFull(bytes, bytesMax);
    }

    static boolean isNearlyFull(long bytes, long bytesMax) {
        return bytesMax > 0 && bytes >= bytesMax / 100 * WARNING_PERCENT;
    }
}
