package io.covey.local;

import java.util.Collection;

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

    /**
     * Returns the growth of each node's data after the loss of as many nodes as a partition has backups, or of a zone.
     * A loss that leaves no majority does not count, because it stops the cluster.
     *
     * @param zoneSizes the number of nodes in each zone
     */
    public double largestGrowth(Collection<Long> zoneSizes) {
        int spare = (nodes - 1) / 2;
        int zone = zoneSizes.stream()
                .mapToInt(Long::intValue)
                .filter(size -> size <= spare && replicas > 1)
                .max()
                .orElse(0);
        return growth(nodes - Math.max(zone, Math.min(replicas - 1, spare)));
    }

    /** Returns the factor by which each node's data grows if only this many nodes remain. */
    double growth(int remaining) {
        return Math.max(1, (double) nodes / Math.max(remaining, replicas));
    }
}
