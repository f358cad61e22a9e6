package io.covey.control;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/**
 * Describes the cluster's zones, and what the loss of each would cost.
 *
 * @param own this node's zone, or the empty string if it has none
 * @param zones the zones of the running nodes, ordered by name
 * @param nodesWithoutZone the number of running nodes that have no zone
 */
public record ZoneStatus(String own, List<Zone> zones, int nodesWithoutZone) {
    public static final ZoneStatus NONE = new ZoneStatus("", List.of(), 0);

    /**
     * One zone.
     *
     * @param nodes the number of running nodes in the zone
     * @param partitionsAtRisk the number of partitions that have all their replicas in the zone
     * @param quorumAtRisk whether the other zones have too few nodes to serve clients
     */
    public record Zone(String name, int nodes, int partitionsAtRisk, boolean quorumAtRisk) {}

    /**
     * Evaluates the loss of each zone.
     *
     * @param nodeZones the zone of each running node
     * @param replicaZones for each partition, the zone of each replica
     * @param nodesNeeded the quorum, or the replication factor if that is higher
     */
    public static ZoneStatus of(String own, List<String> nodeZones, List<List<String>> replicaZones, int nodesNeeded) {
        List<Zone> zones = new ArrayList<>();
        for (String name : new TreeSet<>(nodeZones)) {
            if (!name.isEmpty()) {
                int nodes = Collections.frequency(nodeZones, name);
                long partitions = replicaZones.stream()
                        .filter(replicas ->
                                !replicas.isEmpty() && replicas.stream().allMatch(name::equals))
                        .count();
                zones.add(new Zone(name, nodes, (int) partitions, nodeZones.size() - nodes < nodesNeeded));
            }
        }
        return new ZoneStatus(own, List.copyOf(zones), Collections.frequency(nodeZones, ""));
    }

    /** Returns the number of zones that hold all replicas of some partition. */
    public long zonesRiskingData() {
        return zones.stream().filter(zone -> zone.partitionsAtRisk > 0).count();
    }

    /** Returns the number of zones without which the cluster could not serve clients. */
    public long zonesRiskingQuorum() {
        return zones.stream().filter(Zone::quorumAtRisk).count();
    }

    /** Describes the risks in one line, for the health check. */
    public String describe() {
        if (zones.isEmpty()) {
            return own.isEmpty() ? "cluster.zone is not set" : "not evaluated yet";
        }
        List<String> parts = new ArrayList<>();
        for (Zone zone : zones) {
            if (zone.partitionsAtRisk > 0) {
                parts.add("zone " + zone.name + " holds all replicas of " + zone.partitionsAtRisk + " partitions");
            }
            if (zone.quorumAtRisk) {
                parts.add("losing zone " + zone.name + " would leave too few nodes to serve clients");
            }
        }
        if (parts.isEmpty()) {
            parts.add("the cluster tolerates the loss of any one zone: "
                    + String.join(", ", zones.stream().map(Zone::name).toList()));
        }
        if (nodesWithoutZone > 0) {
            parts.add("nodes without cluster.zone: " + nodesWithoutZone);
        }
        return String.join("; ", parts);
    }
}
