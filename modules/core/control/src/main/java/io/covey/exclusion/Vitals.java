package io.covey.exclusion;

import java.util.BitSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a node has measured about itself in the latest tick.
 *
 * @param fault why its own work does not complete, or null
 * @param diskMillis the duration of its slowest recent disk operation, which may still be pending
 * @param storedBytes the size of its files
 * @param freeBytes how much more its volume can take
 * @param completePartitions those of which it has recently verified a replica with all queued messages
 */
public record Vitals(
        @Nullable Degradation fault,
        Set<Flag> flags,
        long diskMillis,
        long storedBytes,
        long freeBytes,
        BitSet completePartitions) {
    /** The vitals of a node that has not measured anything yet. */
    public static final Vitals STARTING = new Vitals(null, Set.of(), 0, 0, 0, new BitSet());

    /** The logs of nodes with equal data differ by up to this much. */
    private static final long LOG_BYTES = 128L << 20;

    /** A state of a node. The ordinal is its bit on the wire. */
    public enum Flag {
        /** It holds a lease and accepts partitions. */
        VOTER,
        /** Its configuration turns exclusion off. */
        DISABLED,
        /** Its event bus is open and its event loops respond, so silence there is a network fault. */
        BUS_READY,
        /** It uses enough CPU time to explain delays. */
        BUSY,
        /** Its machine or container has no CPU time for another node's work. */
        SATURATED,
        /** It needs a partition or queued messages that no member has. */
        LACKS_DATA,
        /** It has seen the cluster formed, so that no recovery waits for all nodes. */
        FORMED,
        /** It holds a lease but accepts no partitions, as during a drain, so it counts only towards the quorum. */
        QUORUM_ONLY
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    boolean holdsLease() {
        return has(Flag.VOTER) || has(Flag.QUORUM_ONLY);
    }

    /** Returns whether the node stores far more than another. Only as a member can it delete what was consumed. */
    boolean hasMoreFilesThan(Vitals other) {
        return storedBytes > 2 * other.storedBytes + LOG_BYTES;
    }
}
