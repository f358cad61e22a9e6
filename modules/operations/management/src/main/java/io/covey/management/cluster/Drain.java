package io.covey.management.cluster;

/**
 * Lets the REST API drain the node, that is, move its clients and buckets to other nodes. Implementations must be
 * thread-safe and must not block.
 */
public interface Drain {
    /**
     * The progress of a drain.
     *
     * @param state {@code serving}, {@code draining}, {@code drained} or {@code failed}; scripts depend on these names
     * @param detail a human-readable description of the current step or the failure
     * @param connections the number of clients still connected
     * @param partitions the number of buckets still on this node
     * @param secondsLeft the time until the deadline, or 0 if no drain is running
     * @param missing if the drain failed because too few nodes would remain: the number of nodes that are down and may
     *     return
     */
    record Progress(String state, String detail, int connections, int partitions, long secondsLeft, int missing) {}

    /** Returns the current progress. */
    Progress drainProgress();

    /** Starts a drain, or resumes a failed one. A running drain keeps its deadline. */
    Progress drain(int deadlineSeconds);
}
