package io.covey.management.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.RebalanceApi.NodeShare;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RebalancerTest {
    private final SimulatedFleet manual = new SimulatedFleet(false, 1, 4_644, 5_376, 0);
    private final SimulatedFleet automatic = new SimulatedFleet(true, 1, 4_644, 5_376, 0);

    @ParameterizedTest
    @ValueSource(strings = {"4644 5376 0", "3333 3333 3334 0 0", "900 900 900 900 900 900 900 900 0", "30 30 0", "9 0"})
    void aRandomLoadBalancerIsEnoughToBalanceAtTheLimitedRate(String connections) {
        int[] initial = Arrays.stream(connections.split(" ", -1))
                .mapToInt(Integer::parseInt)
                .toArray();
        for (int seed = 0; seed < 10; seed++) {
            SimulatedFleet fleet = new SimulatedFleet(false, seed, initial);
            assertThat(fleet.start(1)).isEqualTo("running");
            fleet.pass(60);

            assertThat(fleet.run().state()).as("seed %d", seed).isEqualTo("balanced");
            List<Integer> counts =
                    fleet.nodes.stream().map(node -> node.connections).toList();
            int least = Collections.min(counts);
            assertThat(Collections.max(counts)).isLessThanOrEqualTo(Math.max(least + 5, least * 11 / 10));
            assertThat(fleet.run().closed())
                    .isEqualTo(fleet.closed)
                    .isLessThan(Arrays.stream(initial).sum() + 50L);
            assertThat(fleet.closedPerSecondMax).isLessThanOrEqualTo(200);
        }
    }

    @Test
    void nothingIsClosedWithoutARequestOrInABalancedCluster() {
        assertThat(manual.status().nodes()).extracting(NodeShare::surplus).containsExactly(1_304, 2_036, 0);
        manual.pass(100);
        manual.nodes.forEach(node -> node.connections = 1_000);
        manual.nodes.get(0).connections = 1_100;

        assertThat(manual.start(0)).isEqualTo("balanced");
        manual.pass(10);
        assertThat(manual.closed).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1355 649 0",
                "13550 6490 0",
                "3333 3333 3334 0 0",
                "4000 2000 2000 2000 0",
                "90 45 45 45 45 45 45 0"
            })
    void clientsThatTryAListOfNodesInOrderAreBalanced(String connections) {
        int[] initial = Arrays.stream(connections.split(" ", -1))
                .mapToInt(Integer::parseInt)
                .toArray();
        SimulatedFleet fleet = new SimulatedFleet(false, 1, initial);
        fleet.loadBalancer = from -> (from + 1) % initial.length;
        fleet.start(0);
        fleet.pass(120);

        assertThat(fleet.run().state()).isEqualTo("balanced");
    }

    @ParameterizedTest
    @ValueSource(ints = {209, 210, 211, 212})
    void twoFlappingClientsDoNotKeepTheRemainderOfTheMeanCirculating(int crowded) {
        for (int phase = 0; phase < 12; phase++) {
            SimulatedFleet fleet = new SimulatedFleet(false, 1, crowded - 5, 2, 3, 3);
            fleet.loadBalancer = from -> (from + 1) % 4;
            fleet.start(0);
            for (int second = phase; second < phase + 60; second++) {
                fleet.pass(1);
                // They move to the next node every 1.5 s.
                fleet.nodes.get(second * 2 / 3 % 4).connections -= 2;
                fleet.nodes.get((second + 1) * 2 / 3 % 4).connections += 2;
            }

            assertThat(fleet.run().state()).as("phase %d", phase).isEqualTo("balanced");
        }
    }

    @Test
    void slowClientsAreAwaited() {
        manual.reconnectSeconds = 60;
        manual.start(0);
        manual.pass(60);
        assertThat(manual.closed).isEqualTo(1_000);

        manual.pass(1_000);
        assertThat(manual.run().state()).isEqualTo("balanced");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 12, 27})
    void anEvenDistributionIsNoSuccessWhileClientsAreMissing(int missing) {
        SimulatedFleet fleet = new SimulatedFleet(false, 1, 45, 45, 0);
        fleet.start(0);
        fleet.reconnectSeconds = 10_000;
        fleet.pass(1);
        fleet.nodes.forEach(node -> node.connections = 30 - missing / 3);

        fleet.pass(60);
        assertThat(fleet.run().state()).isEqualTo("running");
        fleet.pass(70);
        assertThat(fleet.run().state()).isEqualTo("clientsOffline");
        assertThat(fleet.run().notReturned()).isEqualTo(missing);
    }

    @Test
    void itStopsAfterOneWaveIfClientsDoNotReconnect() {
        manual.reconnectSeconds = 10_000;
        manual.start(0);
        manual.pass(200);

        assertThat(manual.run().state()).isEqualTo("clientsOffline");
        assertThat(manual.closed).isEqualTo(1_000);
    }

    @Test
    void itStopsAfterOneWaveIfClientsReturnAndRetriesOnlyWhenTheMembersChange() {
        automatic.loadBalancer = from -> from;
        automatic.pass(3_600);
        assertThat(automatic.run().state()).isEqualTo("clientsReturn");
        assertThat(automatic.closed).isEqualTo(1_000);

        automatic.loadBalancer = from -> 1 - from;
        automatic.add(0);
        automatic.pass(3_600);
        assertThat(automatic.run().state()).isEqualTo("clientsReturn");
        assertThat(automatic.closed).isBetween(2_000, 6_000);
    }

    @Test
    void nodesThatCannotTakePartAreNamed() {
        automatic.nodes.get(1).ready = false;
        automatic.nodes.get(2).silent = true;

        assertThat(automatic.start(0)).isEqualTo("cannot rebalance: node n1 is not ready; node n2 is not responding");
        assertThat(automatic.status().missing().nodes()).containsExactly("n2");
    }

    @Test
    void aSilentNodePausesAndThenInterruptsIt() {
        manual.start(0);
        manual.nodes.get(2).silent = true;
        manual.pass(20);
        assertThat(manual.run().state()).isEqualTo("running");

        manual.pass(20);
        assertThat(manual.run().state()).isEqualTo("interrupted");
        assertThat(manual.closed).isZero();
    }

    @Test
    void aNewMemberInterruptsIt() {
        manual.start(0);
        manual.add(0);
        manual.pass(1);

        assertThat(manual.run().state()).isEqualTo("interrupted");
    }

    @Test
    void onlyOneRunsAtATime() {
        manual.start(0);
        assertThat(manual.start(1)).isEqualTo("a rebalance is already running");

        manual.nodes.get(0).hidesRun = true;
        assertThat(manual.start(1)).isEqualTo("running");
        manual.nodes.get(0).hidesRun = false;
        manual.pass(60);
        assertThat(manual.run().state()).isEqualTo("balanced");
        assertThat(manual.closedPerSecondMax).isEqualTo(200);
    }

    @Test
    void anyNodeCancelsItAndItDoesNotRestartAutomatically() {
        automatic.start(1);
        automatic.pass(2);
        automatic.nodes.get(2).rebalancer.cancel(status -> {});
        automatic.pass(3_600);

        assertThat(automatic.run().state()).isEqualTo("cancelled");
        assertThat(automatic.closed).isEqualTo(400);
    }

    @Test
    void autoWaitsForAllNodesAndForTheEndOfAReconnectStorm() {
        automatic.pass(29);
        automatic.nodesDown = 1;
        automatic.pass(100);
        automatic.nodesDown = 0;
        automatic.nodes.get(2).ready = false;
        automatic.pass(100);
        automatic.nodes.get(2).ready = true;
        for (int i = 0; i < 10; i++) {
            automatic.nodes.get(0).connections += 1_200;
            automatic.pass(5);
        }
        assertThat(automatic.closed).isZero();

        automatic.pass(150);
        assertThat(automatic.run().state()).isEqualTo("balanced");
    }

    @Test
    void autoHasACooldownAndIgnoresSmallDifferences() {
        automatic.pass(100);
        int closed = automatic.closed;
        automatic.nodes.forEach(node -> node.connections = 1_000);
        automatic.nodes.get(0).connections = 2_000;
        automatic.pass(500);
        automatic.nodes.get(0).connections = 1_200;
        automatic.pass(500);
        assertThat(automatic.closed).isEqualTo(closed);

        automatic.nodes.get(0).connections = 1_300;
        automatic.pass(20);
        assertThat(automatic.closed).isGreaterThan(closed);
    }
}
