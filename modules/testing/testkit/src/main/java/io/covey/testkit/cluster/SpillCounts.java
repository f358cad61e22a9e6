package io.covey.testkit.cluster;

/**
 * What a run did with queues on disk.
 *
 * @param spilled the messages that owners moved to disk
 * @param sharedChunks the chunks that owners wrote for several queues
 * @param remoteReads the reads that another member's disk served
 * @param copiedChunks the chunks that replicas copied in the background
 * @param lostDisks how often a machine lost all its chunks
 */
public record SpillCounts(long spilled, long sharedChunks, long remoteReads, long copiedChunks, long lostDisks) {
    public static final SpillCounts NONE = new SpillCounts(0, 0, 0, 0, 0);

    public SpillCounts plus(SpillCounts other) {
        return new SpillCounts(
                spilled + other.spilled,
                sharedChunks + other.sharedChunks,
                remoteReads + other.remoteReads,
                copiedChunks + other.copiedChunks,
                lostDisks + other.lostDisks);
    }
}
