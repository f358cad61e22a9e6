package io.covey.bucket.share;

import java.util.BitSet;

/**
 * How much of one limit of a node the queues use.
 *
 * @param limit the name of the limit, for messages
 * @param partitions those whose queues count towards the limit. Must not be modified
 * @param reserveDivisor the largest queues cannot use this fraction of the limit
 */
public record SpaceUse(String limit, BitSet partitions, long bytes, long bytesMax, int reserveDivisor) {
    /** Returns the use from which the largest queues block their topics. */
    public long blockingBytes() {
        return bytesMax - bytesMax / reserveDivisor;
    }

    public boolean isShort() {
        return bytes > blockingBytes();
    }

    /**
     * Returns what the queues may take together if none counts as more than its share. It shrinks with the free space, so
     * that each further flood leaves the same fraction of what the earlier ones have left.
     */
    long fairBytes() {
        return (reserveDivisor - 1) * Math.max(0, bytesMax - bytes);
    }
}
