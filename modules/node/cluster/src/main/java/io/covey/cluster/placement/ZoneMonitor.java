package io.covey.cluster.placement;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import io.covey.cluster.ClusterSettings;
import io.covey.control.ZoneStatus;
import io.covey.grid.GridMember;
import java.util.ArrayList;
import java.util.List;

/** Evaluates, from the member list and the partition table, what the loss of each zone would cost. */
public final class ZoneMonitor {
    private final HazelcastInstance hazelcast;
    private final ClusterSettings settings;
    private volatile ZoneStatus status;

    public ZoneMonitor(HazelcastInstance hazelcast, ClusterSettings settings) {
        this.hazelcast = hazelcast;
        this.settings = settings;
        this.status = new ZoneStatus(settings.zone(), List.of(), 0);
    }

    /** Returns the result of the last {@link #update}. Thread-safe. */
    public ZoneStatus status() {
        return status;
    }

    /**
     * Evaluates the zones again. Runs on the cluster thread.
     *
     * @param serving the members whose nodes count towards a quorum
     * @param agreedSize the cluster size, or 0 if it is not known yet
     */
    public void update(List<Member> serving, int agreedSize) {
        List<String> nodeZones = serving.stream().map(ZonePolicy::zoneOf).toList();
        boolean hasZones = nodeZones.stream().anyMatch(zone -> !zone.isEmpty());
        int size = Math.max(
                serving.size(), agreedSize > 0 ? agreedSize : settings.members().expected());
        int needed = settings.nodesNeededOf(size);
        status = ZoneStatus.of(settings.zone(), nodeZones, hasZones ? replicaZones() : List.of(), needed);
    }

    private List<List<String>> replicaZones() {
        GridMember grid = GridMember.of(hazelcast);
        List<List<String>> table = new ArrayList<>();
        for (int partition = 0; partition < settings.buckets().partitionCount(); partition++) {
            List<String> zones = new ArrayList<>();
            for (int index = 0; index <= settings.buckets().backupCount(); index++) {
                Member holder = grid.replica(partition, index);
                if (holder != null) {
                    zones.add(ZonePolicy.zoneOf(holder));
                }
            }
            table.add(zones);
        }
        return table;
    }
}
