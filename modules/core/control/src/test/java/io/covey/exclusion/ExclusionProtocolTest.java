package io.covey.exclusion;

import static io.covey.exclusion.ProbingCluster.LOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.exclusion.HealthProbe.Route;
import io.covey.exclusion.HealthReport.Complaint;
import io.covey.exclusion.Suspect.Obstacle;
import io.covey.exclusion.Vitals.Flag;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks [safe exclusion] and the decision time of [degraded progress]. */
@Tag("slow")
class ExclusionProtocolTest {
    private ProbingCluster cluster = new ProbingCluster(3, 1);

    private ProbingCluster.TestNode node(int index) {
        return cluster.nodes.get(index);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "UNKNOWN")
    void anyVictimIsExcludedInTimeAndStaysOutUntilItIsHealthy(Degradation cause) {
        for (int seed = 0; seed < 16; seed++) {
            cluster = new ProbingCluster(seed % 2 == 0 ? 3 : 5, seed);
            int victim = seed % cluster.nodes.size();
            degrade(victim, cause);

            cluster.run(9);
            assertThat(cluster.members).as("seed %d", seed).doesNotContain(node(victim));
            cluster.run(30);
            heal();
            cluster.run(12);

            assertThat(cluster.exclusions).as("seed %d", seed).containsExactly("n" + victim + " " + cause.label());
            assertThat(cluster.members)
                    .hasSameSizeAs(cluster.nodes)
                    .allMatch(each -> each.status.equals(ExclusionStatus.HEALTHY));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnknownCauseExcludesANodeUnlessTheOthersAreSaturated(boolean saturated) {
        cluster.onWire = ExclusionProtocolTest::withUnknownCauses;
        if (saturated) {
            node(0).flags.add(Flag.SATURATED);
        }
        degrade(2, Degradation.THREAD_BLOCKED);
        cluster.run(30);

        assertThat(cluster.exclusions).isEqualTo(saturated ? List.of() : List.of("n2 unknown"));
        heal();
        cluster.run(12);
        assertThat(cluster.members).hasSize(3).allMatch(each -> each.status.equals(ExclusionStatus.HEALTHY));
    }

    private static HealthProbe withUnknownCauses(HealthProbe probe) {
        HealthReport report = probe.report();
        if (report == null) {
            return probe;
        }
        List<Complaint> complaints = report.complaints().stream()
                .map(each -> new Complaint(each.by(), each.about(), Degradation.UNKNOWN, each.persistent()))
                .toList();
        HealthReport changed = new HealthReport(report.vitals(), complaints, report.vote(), report.exclusions());
        return new HealthProbe(probe.from(), probe.to(), probe.routeCode(), probe.sentMillis(), null, changed);
    }

    @Test
    void theResponseRepeatsAnUnknownRoute() {
        assertThat(node(1).protocol.receive(new HealthProbe(new UUID(0, 0), new UUID(0, 1), 200, 0, null, null), 0))
                .extracting(HealthProbe::routeCode)
                .isEqualTo(200);
    }

    private void degrade(int victim, Degradation cause) {
        switch (cause) {
            case UNREACHABLE -> cluster.network = (from, to, route) -> from == victim ? LOST : 0;
            case EVENT_BUS_BLOCKED ->
                cluster.network = (from, to, route) -> to == victim && route == Route.EVENT_BUS ? LOST : 0;
            case SLOW_RESPONSES ->
                cluster.network = (from, to, route) ->
                        (from == victim || to == victim) && cluster.random.nextInt(100) < 20 ? 200 : 0;
            default -> node(victim).fault = cause;
        }
    }

    private void heal() {
        cluster.network = (from, to, route) -> 0;
        cluster.nodes.forEach(each -> each.fault = null);
    }

    @ParameterizedTest
    @EnumSource(names = {"DISK_STALLED", "THREAD_BLOCKED"})
    void nodesWithoutALeaseExcludeTheNodeThatKeepsThemFromJoining(Degradation cause) { // [degraded progress]
        node(0).flags.remove(Flag.VOTER);
        node(2).flags.remove(Flag.VOTER);
        degrade(1, cause);
        cluster.run(30);
        assertThat(cluster.exclusions).as("a recovery needs every node").isEmpty();

        node(0).flags.add(Flag.FORMED);
        cluster.run(3);

        assertThat(cluster.exclusions).containsExactly("n1 " + cause.label());
    }

    @Test
    void aNodeWithoutALeaseDoesNotReplaceOneThatStillServes() { // [safe exclusion]
        cluster.nodes.forEach(each -> each.flags.add(Flag.FORMED));
        node(2).flags.remove(Flag.VOTER);
        degrade(1, Degradation.DISK_FULL);
        cluster.run(30);

        assertThat(cluster.exclusions).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aDrainingNodeCountsTowardsTheQuorumButNotTheReplicas(int size) { // [degraded progress, safe exclusion]
        cluster = new ProbingCluster(size, 1);
        node(2).flags.remove(Flag.VOTER);
        node(2).flags.add(Flag.QUORUM_ONLY);
        degrade(1, Degradation.CPU_STARVED);
        cluster.run(30);

        assertThat(cluster.exclusions).isEqualTo(size == 3 ? List.of() : List.of("n1 cpu_starved"));
    }

    @Test
    void theYoungerEndOfACutLinkIsExcluded() {
        cluster.network = (from, to, route) -> from + to == 1 ? LOST : 0;
        cluster.run(60);

        assertThat(cluster.exclusions).containsExactly("n1 unreachable");
        assertThat(node(1).status.own()).isNotNull();
    }

    /** Packet loss at n0 stalls its connection to n2 by TCP's back-off, but delays only some probes of n1. */
    private void loseAndStall(int latePercent) {
        cluster.network = (from, to, route) -> {
            if (from + to == 2 && route == Route.EVENT_BUS) {
                return LOST;
            }
            return (from == 0 || to == 0) && cluster.random.nextInt(100) < latePercent ? 200 : 0;
        };
    }

    @Test
    void theLossyEndOfAStalledLinkIsAlmostAlwaysExcludedFirst() {
        int wrong = 0;
        for (int seed = 0; seed < 200; seed++) {
            cluster = new ProbingCluster(3, seed);
            node(1).flags.add(Flag.BUSY); // the worst case: its event bus gives no evidence
            loseAndStall(15);
            cluster.run(12);

            assertThat(cluster.exclusions).as("seed %d", seed).hasSize(1);
            wrong += cluster.members.contains(node(0)) ? 1 : 0;
        }
        assertThat(wrong).isLessThan(15);
    }

    @Test
    void theWrongEndOfALinkReturnsWhenTheOtherEndShowsItsFault() {
        for (int seed = 0; seed < 40; seed++) {
            cluster = new ProbingCluster(3, seed);
            loseAndStall(0);
            cluster.run(12);
            assertThat(cluster.members).as("seed %d", seed).doesNotContain(node(2));

            loseAndStall(20);
            cluster.run(30);

            assertThat(cluster.members).as("seed %d", seed).containsExactly(node(1), node(2));
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "UNKNOWN")
    void shortFaultsExcludeNobody(Degradation cause) {
        for (int i = 0; i < 10; i++) {
            degrade(1, cause);
            cluster.run(4);
            heal();
            cluster.run(4);
        }
        assertThat(cluster.exclusions).isEmpty();
    }

    @Test
    void aNodeThatResumesAfterOnePauseStays() {
        for (int seed = 0; seed < 40; seed++) {
            cluster = new ProbingCluster(3, seed);
            node(1).pause(3_500 + 40L * seed);
            // It is slow while it catches up.
            degrade(1, Degradation.SLOW_RESPONSES);
            degrade(1, Degradation.CPU_STARVED);
            cluster.run(7);
            heal();
            cluster.run(20);

            assertThat(cluster.exclusions).as("seed %d", seed).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void aNodeThatPausesRepeatedlyIsExcluded(int periodSeconds) {
        for (int second = 0; second + periodSeconds <= 15; second += periodSeconds) {
            node(1).pause(periodSeconds * 900L);
            cluster.run(periodSeconds);
        }
        assertThat(cluster.exclusions).hasSize(1);
    }

    @Test
    void anIntermittentFaultEndsWithTheNodeOutside() {
        for (int minute = 0; minute < 20; minute++) {
            degrade(1, Degradation.DISK_STALLED);
            cluster.run(15);
            heal();
            cluster.run(45);
        }
        assertThat(cluster.exclusions).hasSize(3);

        cluster.run(1_900);
        degrade(1, Degradation.DISK_STALLED);
        cluster.run(10);
        assertThat(node(1).status.own().probationMillis()).isEqualTo(5_000);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "STANDALONE")
    void anObstacleIsReportedInsteadOfAnExclusion(Obstacle obstacle) {
        degrade(2, Degradation.DISK_FULL);
        switch (obstacle) {
            case DISABLED -> node(1).flags.add(Flag.DISABLED);
            case TOO_FEW_NODES -> degrade(1, Degradation.DISK_STALLED);
            case ALL_DISKS_SLOW -> {
                degrade(2, Degradation.DISK_STALLED);
                cluster.nodes.forEach(each -> each.diskMillis = 500);
            }
            case OWN_FILES -> node(2).storedBytes *= 3;
            case NO_SPACE -> node(1).freeBytes = 1L << 30;
            case LAST_REPLICA -> node(0).complete.clear(0);
            case OVERLOAD -> {
                degrade(2, Degradation.CPU_STARVED);
                node(1).flags.add(Flag.SATURATED);
            }
            default -> {
                heal();
                cluster.network = (from, to, route) -> from + to == 3 ? 300 : 0;
            }
        }
        cluster.run(60);

        assertThat(cluster.exclusions).isEmpty();
        assertThat(node(0).status.degraded()).extracting(Suspect::obstacle).containsOnly(obstacle);
    }

    @Test
    void aNodeThatIsSlowBecauseOfItsWorkStays() {
        degrade(2, Degradation.SLOW_RESPONSES);
        node(2).flags.add(Flag.BUSY);
        cluster.run(30);
        cluster.nodes.forEach(each -> each.loaded = Set.of(Route.CLUSTER_PORT));
        cluster.run(5);
        node(2).flags.remove(Flag.BUSY);
        cluster.run(30);

        assertThat(cluster.exclusions).isEmpty();
    }

    @Test
    void theExclusionEndsWhenTheQuorumNeedsTheNode() {
        degrade(2, Degradation.DISK_STALLED);
        cluster.run(10);
        node(1).kill();
        cluster.run(30);

        assertThat(cluster.readmissions).containsExactly("the cluster needs it for a quorum");
        assertThat(cluster.members).containsExactly(node(0), node(2));
    }

    @Test
    void theExclusionEndsWhenASecondFailureLeavesTheNodeWithTheOnlyReplica() {
        cluster = new ProbingCluster(5, 1);
        degrade(2, Degradation.DISK_STALLED);
        cluster.run(10);
        node(1).kill();
        node(0).flags.add(Flag.LACKS_DATA);
        cluster.run(30);

        assertThat(cluster.readmissions).containsExactly("the cluster needs its data");
        assertThat(cluster.members).contains(node(2));
    }

    @Test
    void turningTheKeyOffEndsAnExclusion() {
        degrade(2, Degradation.DISK_STALLED);
        cluster.run(10);
        node(0).flags.add(Flag.DISABLED);
        cluster.run(5);

        assertThat(cluster.exclusions).hasSize(1);
        assertThat(cluster.members).hasSize(3);
    }

    @Test
    void overlappingFaultsNeverCostTheQuorumOrAPartition() {
        int exclusions = 0;
        for (int seed = 0; seed < 60; seed++) {
            cluster = new ProbingCluster(3 + seed % 3, seed);
            Random random = cluster.random;
            for (int second = 0; second < 120; second++) {
                if (random.nextInt(12) == 0) {
                    heal();
                }
                if (random.nextInt(5) == 0) {
                    degrade(
                            random.nextInt(cluster.nodes.size()),
                            Degradation.values()[random.nextInt(Degradation.UNKNOWN.ordinal())]);
                }
                cluster.run(1);
                assertThat(cluster.readmissions)
                        .as("seed %d", seed)
                        .isSubsetOf(
                                "it is healthy again",
                                "the other end of its link is degraded",
                                "the cluster needs it in place of a degraded node");
                assertThat(cluster.members.stream()
                                .flatMapToInt(each -> each.complete.stream())
                                .distinct())
                        .as("seed %d", seed)
                        .hasSameSizeAs(cluster.nodes);
            }
            exclusions += cluster.exclusions.size();
        }
        assertThat(exclusions).isGreaterThan(60);
    }

    @Test
    void aHealedNodeEndsItsProbationEarlyWhenAnotherDegrades() { // [degraded progress]
        for (int round = 0; round < 3; round++) {
            heal();
            cluster.run(30);
            degrade(2, Degradation.DISK_STALLED);
            cluster.run(10);
        }
        assertThat(node(2).status.own().probationMillis()).isGreaterThan(60_000);

        heal();
        degrade(1, Degradation.DISK_STALLED);
        cluster.run(12);

        assertThat(cluster.members).containsExactlyInAnyOrder(node(0), node(2));
    }

    @Test
    void theLastToRecoverFromASharedFaultStays() {
        cluster.nodes.forEach(each -> each.fault = Degradation.DISK_STALLED);
        cluster.run(20);
        heal();
        degrade(2, Degradation.DISK_STALLED);
        cluster.run(6);
        heal();
        cluster.run(20);

        assertThat(cluster.exclusions).isEmpty();
    }

    @Test
    void aFullNodeReturnsToDeleteABacklogThatWasConsumed() {
        degrade(2, Degradation.DISK_FULL);
        cluster.run(20);
        node(0).storedBytes = 0;
        node(1).storedBytes = 0;
        cluster.run(30);

        assertThat(cluster.exclusions).hasSize(1);
        assertThat(cluster.members).hasSize(3);
    }
}
