package io.covey.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.FormatVersion;
import io.covey.testkit.cluster.SimulatedReleases;
import io.covey.testkit.cluster.SpillCounts;
import io.covey.testkit.scenario.ClusterShape;
import io.covey.testkit.scenario.Tampering;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs whole clusters from seeds. A failing run prints its seed; {@code scripts/sim SEED} replays it. {@code -Dcovey.sim.seeds=N} and
 * {@code -Dcovey.sim.first=SEED} choose others.
 */
class ClusterSimulationTest {
    private static final long FIRST = Long.getLong("covey.sim.first", 1);
    private static final int SEEDS =
            Integer.getInteger("covey.sim.seeds", Boolean.getBoolean("covey.sample") ? 32 : 250);
    private static final int TAMPERED_SEEDS_MAX = 200;

    @Test
    @Tag("gate")
    void nothingAcknowledgedIsLostInAFewSeeds() {
        SortedMap<Long, AssertionError> violations =
                new SeedRunner(1, 4, Tampering.NONE).run(Long.MAX_VALUE, _ -> {}, _ -> {});

        assertThat(violations.values()).isEmpty();
    }

    @Test
    @Tag("sampled")
    @Tag("slow")
    void nothingAcknowledgedIsLostOverManySeeds() {
        List<ClusterSimulation.Report> reports = new ArrayList<>();

        SortedMap<Long, AssertionError> violations =
                new SeedRunner(FIRST, SEEDS, Tampering.NONE).run(Long.MAX_VALUE, reports::add, violation -> {});

        assertThat(violations.values()).isEmpty();
        assertThat(reports).hasSize(SEEDS);
        assertThat(reports.stream()
                        .mapToLong(ClusterSimulation.Report::acknowledged)
                        .sum())
                .isGreaterThan(SEEDS * 100L);
        assertThat(reports.stream().mapToLong(report -> report.faults().size()).sum())
                .isGreaterThan(SEEDS * 2L);
        assertMostSeedsSpill(
                reports.stream().map(ClusterSimulation.Report::spill).toList());
        assertThePreviousReleaseIsUpgraded(reports);
        assertThat(reports)
                .filteredOn(report -> report.faults().stream().anyMatch(line -> line.contains("lose power")))
                .hasSizeGreaterThan(SEEDS / 10);
        assertThat(reports).filteredOn(report -> report.logged() > 0).hasSizeGreaterThan(SEEDS / 4);
    }

    private static void assertThePreviousReleaseIsUpgraded(List<ClusterSimulation.Report> reports) {
        assertThat(reports)
                .allSatisfy(report -> assertThat(report.formats())
                        .as("formats of seed %d", report.seed())
                        .startsWith(SimulatedReleases.initialFormat(report.seed(), Tampering.NONE))
                        .endsWith(FormatVersion.NEWEST));
        assertThat(reports.stream().map(report -> report.formats().get(0))).contains(FormatVersion.OLDEST);
    }

    private static void assertMostSeedsSpill(List<SpillCounts> counts) {
        assertThat(counts).filteredOn(run -> run.spilled() > 100).hasSizeGreaterThan(SEEDS / 2);
        SpillCounts all = counts.stream().reduce(SpillCounts.NONE, SpillCounts::plus);
        assertThat(List.of(all.sharedChunks(), all.remoteReads(), all.copiedChunks(), all.lostDisks()))
                .as("%s", all)
                .allMatch(count -> count > SEEDS / 2);
    }

    @Test
    @Tag("search")
    void nothingIsLostWhenAWholeZoneFails() {
        List<String> faults = faultsOf(ClusterShape.ZONES, 12);

        assertThat(faults).anyMatch(line -> line.matches(".*zone [01] is killed.*"));
        assertThat(faults).anyMatch(line -> line.matches(".*zone [01] is isolated.*"));
    }

    @Tag("slow")
    @Test
    void nothingIsLostInLargeClusters() {
        assertThat(faultsOf(ClusterShape.LARGE, 3)).hasSizeGreaterThan(3);
    }

    @Tag("search")
    @Test
    void nothingIsLostWithThirtyNodes() {
        assertThat(faultsOf(ClusterShape.THIRTY, 4)).hasSizeGreaterThan(4);
    }

    /** Runs the first seeds of a shape, and returns the faults that they survived. */
    private static List<String> faultsOf(ClusterShape shape, int seeds) {
        List<String> faults = new ArrayList<>();
        SortedMap<Long, AssertionError> violations = new SeedRunner(shape, 1, seeds, Tampering.NONE)
                .run(Long.MAX_VALUE, report -> faults.addAll(report.faults()), violation -> {});
        assertThat(violations.values()).isEmpty();
        return faults;
    }

    @Test
    void theSameSeedRunsTheSameWay() {
        ClusterSimulation.Report first = new ClusterSimulation(7, Tampering.NONE).run();
        ClusterSimulation.Report second = new ClusterSimulation(7, Tampering.NONE).run();

        assertThat(second).isEqualTo(first); // with the digest of all packets and their times
        assertThat(new ClusterSimulation(8, Tampering.NONE).run().digest()).isNotEqualTo(first.digest());
    }

    @Tag("search")
    @ParameterizedTest
    @EnumSource(value = Tampering.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void everyDeliberateFaultIsCaught(Tampering tampering) {
        DeliberateFaults.Caught caught =
                new DeliberateFaults(SeedSearch.ALL_CORES, TAMPERED_SEEDS_MAX).assertCaught(tampering, "");

        assertThat(caught.violation())
                .hasMessageContaining("seed " + caught.seed())
                .hasMessageContaining("scripts/sim");
    }

    @Tag("search")
    @Test
    void newSeedsViolateNoInvariant() {
        SeedSearch.ALL_CORES.runNewSeeds(
                Duration.ofSeconds(120),
                seed -> "scripts/sim " + seed,
                seed -> new ClusterSimulation(seed, Tampering.NONE).run());
    }
}
