package io.covey.local;

/**
 * How many nodes share the replicas.
 *
 * @param nodes the number of nodes in normal operation
 * @param fewestNodes the fewest that were available since the replicas were last balanced over all of them
 * @param replicas the replication factor
 * @param balancedAtNanos the last {@link System#nanoTime} at which all nodes were present and no partition migrated
 */
public record ClusterLayout(int nodes, int fewestNodes, int replicas, long balancedAtNanos) {
    static ClusterLayout standalone() {
        return new ClusterLayout(1, 1, 1, System.nanoTime());
    }

    /** Returns whether this node may hold replicas in place of another node. */
    public boolean isDegraded() {
        return fewestNodes < nodes;
    }

    boolean wasBalancedAfter(long nanos) {
        return balancedAtNanos - nanos > 0;
    }

    /** Returns the factor by which each node's data grows if only this many nodes remain. */
    double growth(int remaining) {
        return Math.max(1, (double) nodes / Math.max(remaining, replicas));
    }
}
