package io.covey.testkit.cluster;

import io.covey.control.ZonePlacement;
import io.covey.testkit.scenario.Scenario;
import java.util.BitSet;
import java.util.List;

/** Plans the partition table of a simulated grid with the real {@link ZonePlacement}. */
final class ZonePlanner {
    private final SimulatedGrid grid;
    private final Scenario scenario;

    /** The master and members that the plan is for. Like Hazelcast's, a plan lasts until one of them changes. */
    private long master;

    private List<Long> members = List.of();
    private List<List<Long>> plan = List.of();

    ZonePlanner(SimulatedGrid grid, Scenario scenario) {
        this.grid = grid;
        this.scenario = scenario;
    }

    /** Returns the replicas that each partition should have on these members. */
    List<List<Long>> plan(long byMaster, List<Long> staying, List<List<Long>> current) {
        if (byMaster != master || !staying.equals(members)) {
            master = byMaster;
            members = staying;
            List<ZonePlacement.Node<Long>> nodes = staying.stream()
                    .map(id -> new ZonePlacement.Node<>(
                            id, "zone " + scenario.zoneOf(grid.known(id).process.host()), new BitSet()))
                    .toList();
            plan = ZonePlacement.place(nodes, current, scenario.backups() + 1);
        }
        return plan;
    }

    /** Returns whether a member's table is the planned one for its view, so that no migration is pending. */
    boolean isReached(GridMember member) {
        return member.view.equals(members) && member.table().replicas().equals(plan);
    }
}
