package io.covey.testkit.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * Lists the members that hold each partition's replicas: the owner first, then the backups. Immutable.
 *
 * @param version increases with every change by a master
 * @param replicas the member ids for each partition; fewer than configured if members are missing
 */
record PartitionTable(long version, List<List<Long>> replicas) {

    List<Long> of(int partition) {
        return replicas.get(partition);
    }

    /** Returns the owner, or 0 if all replicas are lost. */
    long owner(int partition) {
        List<Long> holders = replicas.get(partition);
        return holders.isEmpty() ? 0 : holders.get(0);
    }

    /** Removes members that have left. The next backup becomes the owner. */
    PartitionTable retain(List<Long> members) {
        List<List<Long>> kept = new ArrayList<>();
        for (List<Long> holders : replicas) {
            kept.add(holders.stream().filter(members::contains).toList());
        }
        return new PartitionTable(version + 1, List.copyOf(kept));
    }

    PartitionTable with(int partition, List<Long> holders) {
        List<List<Long>> changed = new ArrayList<>(replicas);
        changed.set(partition, List.copyOf(holders));
        return new PartitionTable(version + 1, List.copyOf(changed));
    }
}
