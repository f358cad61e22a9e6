package io.covey.grid;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds rows of Hazelcast's partition table. A row lists up to seven members. Those after the replication factor hold
 * no buckets, but do hold maps with more backups, and Hazelcast considers a table with gaps unsafe.
 */
final class ReplicaRows {
    private ReplicaRows() {}

    /**
     * Returns a row that starts with the holders and continues with other members, which keep their index if possible.
     *
     * <p>Hazelcast silently skips changes in which members trade indexes, such as from ABC to ACB. The row then has a
     * gap instead (AC-), which the next placement fills.
     *
     * @param current the present row, with null for a gap
     */
    static <T> List<@Nullable T> extend(List<T> holders, List<@Nullable T> current, List<T> members) {
        List<@Nullable T> row = new ArrayList<>(current);
        row.replaceAll(_ -> null);
        List<T> unused = new ArrayList<>(members);
        unused.removeAll(holders);
        int length = Math.min(current.size(), members.size());
        for (int index = 0; index < length; index++) {
            if (index < holders.size()) {
                row.set(index, holders.get(index));
            } else if (unused.remove(current.get(index))) {
                row.set(index, current.get(index));
            }
        }
        for (int index = holders.size(); index < length; index++) {
            if (row.get(index) == null) {
                row.set(index, unused.remove(0));
            }
        }
        for (int index = holders.size(); index < length; index++) {
            if (isInCycle(index, current, row)) {
                row.set(index, null);
            }
        }
        return row;
    }

    /** Follows each member to its new index, and the member that it displaces to the next one. */
    private static <T> boolean isInCycle(int start, List<@Nullable T> current, List<@Nullable T> row) {
        int index = start;
        for (int steps = 0; steps < row.size() && index >= 0 && current.get(index) != null; steps++) {
            index = row.indexOf(current.get(index));
            if (index == start) {
                return steps > 0;
            }
        }
        return false;
    }
}
