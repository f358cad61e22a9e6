package io.covey.observability;

import io.covey.bucket.share.BlockForecast;
import io.covey.bucket.spill.SpillPlanner;
import java.util.List;

/**
 * The queued messages on a node's disk, as the metrics and the REST API report them.
 *
 * @param messages the messages in the partitions that the node owns, counted once for each queue
 * @param bytes the size of the messages in all of the node's replicas
 * @param bytesMax the effective {@code storage.max-size}, or 0 if the node has no disk
 * @param warningBytes the size from which the node is nearly full, or could not absorb the loss of another node
 * @param fileBytes the size of the files, including space that is not reclaimed yet
 * @param secondsUntilFull at the recent rate of growth, or -1 if the queues are not growing
 * @param largest the largest queues, while the node is above the warning threshold
 * @param forecasts the queues that block their topics, or soon will, also in memory
 */
public record SpillUsage(
        long messages,
        long bytes,
        long bytesMax,
        long warningBytes,
        long fileBytes,
        long secondsUntilFull,
        List<SpillPlanner.Summary> largest,
        List<BlockForecast> forecasts,
        Copy copy) {
    /** The usage of a node whose storage is not open. */
    public static final SpillUsage NONE = new SpillUsage(0, 0, 0, 0, 0, -1, List.of(), List.of(), new Copy(0, 0, 0, 0));

    /**
     * The progress of copying queued messages from other nodes.
     *
     * @param partitions the partitions that have missing messages
     * @param stalledPartitions those of them whose copy makes no progress
     * @param copiedBytes the total since the process started
     */
    public record Copy(long missingMessages, int partitions, int stalledPartitions, long copiedBytes) {}
}
