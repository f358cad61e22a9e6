package io.covey.local;

import io.covey.bucket.share.BlockForecast;
import io.covey.bucket.spill.SpillPlanner;
import java.util.List;

/**
 * The queued messages on one node's disk.
 *
 * @param ownedMessages the messages in the partitions that this node owns, counted once for each queue
 * @param bytes the size of the messages in all replicas
 * @param warningBytes the size from which the operator is warned
 * @param fileBytes the size of their files, including space that is not reclaimed yet
 * @param secondsUntilFull at the recent rate of growth, or -1 if the queues are not growing
 * @param missingMessages the messages that this node has yet to copy from other nodes
 * @param stalledPartitions the partitions with missing messages that no reachable node has
 * @param largest the largest queues, while the node is above the warning threshold
 * @param forecasts the queues that block their topics, or soon will, also in memory
 */
public record SpillStatistics(
        long ownedMessages,
        long bytes,
        long bytesMax,
        long warningBytes,
        long fileBytes,
        long secondsUntilFull,
        long missingMessages,
        int incompletePartitions,
        int stalledPartitions,
        List<SpillPlanner.Summary> largest,
        List<BlockForecast> forecasts) {

    /** The statistics of a node that has no messages on disk and no limit for them. */
    public static final SpillStatistics NONE = new SpillStatistics(0, 0, 0, 0, 0, -1, 0, 0, 0, List.of(), List.of());

    public boolean isNearlyFull() {
        return bytesMax > 0 && bytes >= warningBytes;
    }
}
