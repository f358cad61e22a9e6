package io.covey.cluster.placement;

import com.hazelcast.cluster.Member;
import io.covey.cluster.ClusterSettings;
import io.covey.grid.GridMember;
import io.covey.grid.OwnerSwap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Evens out the owners of a cluster in which every node holds every partition. A node returns to such a cluster as a
 * backup, and gets its share of the owners here, one at a time.
 */
public final class OwnerBalancer {
    private OwnerBalancer() {}

    /** Starts the next swap, if there is one and this member is the oldest. Call it while all replicas are complete. */
    public static void moveOne(GridMember here, ClusterSettings.Buckets buckets) {
        if (choose(here, buckets) != null) {
            OwnerSwap.startIfIdle(here, () -> choose(here, buckets));
        }
    }

    private static @Nullable OwnerSwap choose(GridMember here, ClusterSettings.Buckets buckets) {
        int nodes = here.dataMembers();
        if (nodes > buckets.backupCount() + 1) {
            return null;
        }
        List<List<UUID>> table = new ArrayList<>();
        for (int partition = 0; partition < buckets.partitionCount(); partition++) {
            List<UUID> row = new ArrayList<>();
            for (int index = 0; index < nodes; index++) {
                Member holder = here.replica(partition, index);
                if (holder == null) {
                    return null;
                }
                row.add(holder.getUuid());
            }
            table.add(row);
        }
        return choose(table);
    }

    /** Returns the swap that evens out the owners the most, or null if they differ by at most one. */
    static @Nullable OwnerSwap choose(List<List<UUID>> table) {
        Map<UUID, Integer> owned = new HashMap<>();
        table.forEach(row -> owned.merge(row.get(0), 1, Integer::sum));
        OwnerSwap best = null;
        int largest = 1;
        for (int partition = 0; partition < table.size(); partition++) {
            List<UUID> row = table.get(partition);
            for (int index = 1; index < row.size(); index++) {
                int difference = owned.getOrDefault(row.get(0), 0) - owned.getOrDefault(row.get(index), 0);
                if (difference > largest) {
                    largest = difference;
                    best = new OwnerSwap(partition, index);
                }
            }
        }
        return best;
    }
}
