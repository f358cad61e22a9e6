package io.covey.cluster.recovery;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.MemberNames;
import io.covey.cluster.membership.RemovedNodes;
import io.covey.cluster.membership.ReplicaInventory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The {@link ReplicaInventory} of each member, stored in the cluster map. Thread-safe; methods block. */
final class ReplicaInventories {
    private final HazelcastInstance hazelcast;
    private final IMap<String, Object> marks;
    private final String prefix;
    private final Function<Member, String> name;

    /**
     * @param prefix the prefix of the map keys
     * @param name returns the rest of a member's key
     */
    ReplicaInventories(HazelcastInstance hazelcast, String prefix, Function<Member, String> name) {
        this.hazelcast = hazelcast;
        this.marks = hazelcast.getMap(ClusterMaps.CLUSTER);
        this.prefix = prefix;
        this.name = name;
    }

    /** Publishes the inventory of the member with this name. */
    void publish(String ofName, ReplicaInventory inventory) {
        marks.set(prefix + ofName, inventory.toBytes());
    }

    /** Removes the inventory of this name. */
    void forget(String ofName) {
        marks.delete(prefix + ofName);
    }

    /**
     * Returns a member's inventory, or null if it has not published one yet. A removed node exits once it learns of its
     * removal; until then, it is treated like a drained one.
     */
    @Nullable
    ReplicaInventory of(Member member) {
        if (!(marks.get(prefix + name.apply(member)) instanceof byte[] bytes)) {
            return null;
        }
        ReplicaInventory disk = ReplicaInventory.read(bytes);
        RemovedNodes removed = RemovedNodes.onDisks(hazelcast.getCluster().getMembers(), disk.formation());
        return removed.isObsolete(MemberNames.of(member), disk.agreed()) ? disk.asDrained() : disk;
    }

    /**
     * Returns the inventories of all members by name, oldest first.
     *
     * @throws RecoveryPlan.NotReadyException while one is missing
     */
    Map<String, ReplicaInventory> all() throws RecoveryPlan.NotReadyException {
        Map<String, ReplicaInventory> all = new LinkedHashMap<>();
        for (Member member : hazelcast.getCluster().getMembers()) {
            ReplicaInventory inventory = of(member);
            if (inventory == null) {
                throw RecoveryPlan.NotReadyException.routine(
                        "node " + MemberNames.of(member) + " has not reported its replicas yet");
            }
            all.put(name.apply(member), inventory);
        }
        return all;
    }
}
