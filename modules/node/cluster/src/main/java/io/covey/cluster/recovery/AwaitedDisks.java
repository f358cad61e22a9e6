package io.covey.cluster.recovery;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.MemberNames;
import io.covey.cluster.membership.ReplicaInventory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The missing nodes that lost partitions wait for after a power failure. They are stored in the cluster map, because the
 * oldest member plans the recovery and any member may remove a node. Thread-safe; methods block.
 */
final class AwaitedDisks {
    /** Followed by a node's name. The value is true while the node is awaited, and false once it is abandoned. */
    private static final String PREFIX = "lost/awaited/";

    /** Present if any key with {@link #PREFIX} may be, which saves listing the keys of a healthy cluster. */
    private static final String IN_USE = "lost/awaited";

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.AwaitedDisks");

    private final HazelcastInstance hazelcast;
    private final IMap<String, Object> marks;

    AwaitedDisks(HazelcastInstance hazelcast) {
        this.hazelcast = hazelcast;
        this.marks = hazelcast.getMap(ClusterMaps.CLUSTER);
    }

    /**
     * Returns what the recovery must wait for, or null if it may use the present replicas.
     *
     * @param present the inventories by member id, without those of drained nodes
     * @param known the names of all nodes with a disk
     */
    @Nullable
    PowerLossWait find(Map<String, ReplicaInventory> present, List<String> known, RecoveryPlan.Rules rules) {
        List<String> missing = new ArrayList<>(known);
        List<String> incomplete = new ArrayList<>();
        for (Member member : hazelcast.getCluster().getMembers()) {
            missing.remove(MemberNames.of(member));
            ReplicaInventory disk = present.get(member.getUuid().toString());
            if (disk != null && disk.mayLackWrites()) {
                incomplete.add(MemberNames.of(member));
            }
        }
        if (!rules.awaitsBetterDisk(present.size(), incomplete.size())) {
            return null;
        }
        marks.set(IN_USE, true);
        List<String> awaited = new ArrayList<>();
        for (String node : missing) {
            if (!Boolean.FALSE.equals(marks.putIfAbsent(PREFIX + node, true))) {
                awaited.add(node);
            }
        }
        boolean allAbandoned = awaited.isEmpty() && !missing.isEmpty();
        return allAbandoned ? null : new PowerLossWait(List.copyOf(awaited), List.copyOf(incomplete));
    }

    /** Stops waiting for a node, and returns whether it was awaited. */
    boolean abandon(String node) {
        boolean wasAwaited = marks.replace(PREFIX + node, true, false);
        if (wasAwaited) {
            LOG.warn(
                    "recovering without a dead node, which may lose the messages that were acknowledged just before"
                            + " the power failure; node={}",
                    node);
        }
        return wasAwaited;
    }

    /** Deletes all entries, so that none applies to a later outage. Call it when no partition is lost. */
    void clear() {
        if (marks.containsKey(IN_USE)) {
            marks.keySet().stream().filter(key -> key.startsWith(PREFIX)).forEach(marks::delete);
            marks.delete(IN_USE);
        }
    }
}
