package io.covey.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.FormatVersion;
import io.covey.testkit.ClusterSimulation;
import io.covey.testkit.DeliberateFaults;
import io.covey.testkit.SeedSearch;
import io.covey.testkit.cluster.SimulatedReleases;
import io.covey.testkit.scenario.Tampering;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the cluster simulation with {@link SimulatedSources}. {@code -Dcovey.source.seed=SEED} and {@code
 * -Dcovey.source.seeds=N} choose other seeds, or replay a failing one.
 */
class SourceSimulationTest {

    private static final long FIRST = Long.getLong("covey.source.seed", 1);
    private static final int SEEDS =
            Integer.getInteger("covey.source.seeds", Boolean.getBoolean("covey.sample") ? 2 : 6);
    private static final int TAMPERED_SEEDS_MAX = 6;

    private static ClusterSimulation.Report run(long seed, SimulatedSources sources) {
        return new ClusterSimulation(seed, Tampering.NONE).with(sources).run();
    }

    @Test
    @Tag("sampled")
    @Tag("slow")
    void eachRecordIsQueuedOnceAndInOrderAndAgainAfterARewind() {
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            SimulatedSources sources = new SimulatedSources(UnaryOperator.identity());
            run(seed, sources);
            assertThat(sources.replayed())
                    .as("dead letters replayed with seed %d", seed)
                    .isPositive();
        }
    }

    @Test
    @Tag("sampled")
    @Tag("slow")
    void noRowIsLostWhenAReaderWithAnotherRuleTakesOver() {
        int changes = 0;
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            SimulatedSources sources = new SimulatedSources(UnaryOperator.identity()).changingTheRule();
            run(seed, sources);
            changes += sources.shortRules();
        }
        assertThat(changes).as("incarnations with the other rule").isPositive();
    }

    @Tag("slow")
    @Test
    @Tag("sampled")
    void nothingIsLostInARollingUpgrade() {
        int format = FormatVersion.OLDEST;
        ClusterSimulation.Report report =
                run(SimulatedReleases.firstSeedFrom(format), new SimulatedSources(UnaryOperator.identity()));

        assertThat(report.formats()).startsWith(format).endsWith(FormatVersion.NEWEST);
    }

    @Tag("search")
    @Test
    void aReaderThatStartsANewGenerationAfterACrashIsCaught() {
        DeliberateFaults.Caught caught = new DeliberateFaults(SeedSearch.ONE_THREAD, TAMPERED_SEEDS_MAX)
                .assertCaught("SOURCE_GENERATION_LOST", "", seed -> run(seed, new SimulatedSources(metadata -> "")));

        assertThat(caught.violation()).hasMessageContaining("[exactly once] the source has queued twice");
    }

    @Tag("search")
    @Test
    void newSeedsViolateNoInvariant() {
        SeedSearch.ONE_THREAD.runNewSeeds(
                Duration.ofSeconds(40),
                SeedSearch.mavenReplay("sink", "SourceSimulationTest#eachRecord*", "source"),
                seed -> run(seed, new SimulatedSources(UnaryOperator.identity())));
    }
}
