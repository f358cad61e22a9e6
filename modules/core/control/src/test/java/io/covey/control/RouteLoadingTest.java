package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Loads large route tables on event loops that are charged virtual time for each route. */
class RouteLoadingTest {
    private static final int SLICE = 100;
    private static final int ROUTES_PER_PARTITION = 6_000;

    /** All routes together take 7.5 s, which is longer than the lease. */
    private static final int MICROS_PER_ROUTE = 250;

    private final SimulatedNodes nodes = new SimulatedNodes(1, 3);

    private static List<String> filters(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + "/" + i).toList();
    }

    private void startWithFleet(int sliceItems) {
        nodes.sliceItems = sliceItems;
        nodes.microsPerRoute = MICROS_PER_ROUTE;
        nodes.slowOneIn = Integer.MAX_VALUE;
        nodes.machines.forEach(SimulatedNodes.Machine::boot);
        for (int partition = 0; partition < SimulatedNodes.PARTITIONS; partition++) {
            nodes.store(partition, 50, filters("p" + partition, ROUTES_PER_PARTITION));
        }
        awaitServing();
    }

    private void awaitServing() {
        nodes.runUntil(() -> nodes.servingNodes().size() == 3);
        nodes.checkSettled();
    }

    private SimulatedNodes.Process process(int machine) {
        return nodes.machines.get(machine).process;
    }

    @Test
    void loadingAllRoutesDoesNotStarveTheLease() {
        startWithFleet(SLICE);

        assertThat(nodes.restarts).isZero();
        assertThat(nodes.largestPage).isEqualTo(SLICE);
    }

    @Test
    void withoutSlicesTheLeaseExpiresAndTheNodeReportsItsOwnStall() {
        startWithFleet(Integer.MAX_VALUE);

        assertThat(nodes.restartReasons).anyMatch(reason -> reason.contains("this node stalled"));
    }

    @Test
    void aNodeThatHearsNoOtherReportsALostQuorum() {
        awaitServing();
        nodes.lossRate = 1;
        nodes.run(6_000);

        assertThat(nodes.restartReasons).hasSize(3).containsOnly(ControlPlane.LEASE_EXPIRED);
    }

    @Test
    void aGapIsClosedWithTheMissingChangeOnly() {
        startWithFleet(SLICE);
        nodes.pagedRoutes = 0;

        nodes.subscribeUnannounced("lost", 2);
        nodes.subscribePersistent(process(0), "announced", 2, true);
        nodes.runUntil(() -> nodes.live.size() == 1);

        nodes.checkSettled();
        assertThat(nodes.pagedRoutes).isEqualTo(3 * 2);
    }

    @Test
    @Tag("slow")
    void aNewIncarnationLoadsOnlyTheChanges() {
        startWithFleet(SLICE);
        nodes.pagedRoutes = 0;

        process(1).control.endIncarnation("test");
        nodes.subscribeUnannounced("meanwhile", 2);
        nodes.runUntil(() -> process(1).mayServe());

        assertThat(process(1).knows("meanwhile", 2, new ShardAddress(0, 0))).isTrue();
        assertThat(process(1).state.routes().filters()).isEqualTo(SimulatedNodes.PARTITIONS * ROUTES_PER_PARTITION + 1);
        assertThat(nodes.pagedRoutes).as("at most once for each node").isBetween(1L, 3L);
    }

    @Test
    void keptRoutesAreReplacedIfTheBucketsHaveAnotherHistory() {
        startWithFleet(SLICE);

        nodes.store(0, 50, List.of("same/version"));
        nodes.store(1, 7, List.of("lower/version"));
        nodes.machines.forEach(machine -> machine.process.control.endIncarnation("test"));
        awaitServing();

        assertThat(process(0).state.routes().filters()).isEqualTo(3 * ROUTES_PER_PARTITION + 2);
    }

    @Test
    void aJoiningNodeDelaysNoSubscription() {
        startWithFleet(SLICE);
        nodes.crash(nodes.machines.get(2));
        nodes.runUntil(() -> process(2).table.current().filters() > 0);
        nodes.run(6_000); // until the lease of the crashed process has expired

        nodes.subscribePersistent(process(0), "new", 1, true);

        assertThat(nodes.runUntil(() -> nodes.live.size() == 1)).isLessThan(300);
        assertThat(process(2).mayServe()).isFalse();
        awaitServing();
    }

    @Test
    @Tag("slow")
    void theRoutesOfConnectedClientsArePagedAndRemovedInSlices() {
        startWithFleet(SLICE);
        ShardAddress shard = new ShardAddress(process(0).node, 1);
        for (int version = 1; version <= 300; version++) {
            List<ShardRoute> routes = filters("s" + version, SLICE).stream()
                    .map(filter -> new ShardRoute(filter, 3))
                    .toList();
            process(0).control.shardRoutes(shard, version, routes, null);
            nodes.run(50);
        }
        int stored = SimulatedNodes.PARTITIONS * ROUTES_PER_PARTITION;

        nodes.crash(nodes.machines.get(2));
        nodes.lossRate = 0.02;
        awaitServing();
        assertThat(process(2).state.routes().filters()).isEqualTo(stored + 300 * SLICE);
        assertThat(nodes.largestPage).isEqualTo(SLICE);

        nodes.crash(nodes.machines.get(0));
        awaitServing();
        nodes.run(10_000);
        assertThat(process(1).state.routes().filters()).isEqualTo(stored);
        assertThat(nodes.restarts).isZero();
    }
}
