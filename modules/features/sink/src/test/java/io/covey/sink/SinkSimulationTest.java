package io.covey.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.Command;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.SessionKind;
import io.covey.deadletter.DeadLetter;
import io.covey.testkit.ClusterSimulation;
import io.covey.testkit.DeliberateFaults;
import io.covey.testkit.SeedSearch;
import io.covey.testkit.cluster.SimulatedReleases;
import io.covey.testkit.scenario.Tampering;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the cluster simulation with {@link SimulatedSinks}. {@code -Dcovey.sink.seed=SEED} and {@code
 * -Dcovey.sink.seeds=N} choose other seeds, or replay a failing one.
 */
class SinkSimulationTest {
    private static final long FIRST = Long.getLong("covey.sink.seed", 1);
    private static final int SEEDS = Integer.getInteger("covey.sink.seeds", Boolean.getBoolean("covey.sample") ? 3 : 6);
    private static final int TAMPERED_SEEDS_MAX = 40;

    private static ClusterSimulation.Report run(long seed, SimulatedSinks sinks) {
        return new ClusterSimulation(seed, Tampering.NONE).with(sinks).run();
    }

    @Test
    @Tag("sampled")
    @Tag("slow")
    void nothingAcknowledgedIsLostOrReordered() {
        long replayed = 0;
        long failedAgain = 0;
        List<DeadLetter> listed = new ArrayList<>();
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            SimulatedSinks sinks = new SimulatedSinks(UnaryOperator.identity());
            ClusterSimulation.Report report = run(seed, sinks);
            assertThat(sinks.storedRows()).as("seed %d", seed).isGreaterThan(report.acknowledged());
            replayed += sinks.replayed();
            failedAgain += sinks.failedAgain();
            listed.addAll(sinks.listed());
        }
        assertThat(replayed).isPositive();
        assertThat(failedAgain).isPositive();
        assertThat(listed).isNotEmpty().allSatisfy(letter -> {
            assertThat(letter.reason()).isEqualTo("poison");
            assertThat(letter.content()).extracting(DeadLetter.Content::topic).isEqualTo("a/2");
        });
    }

    @Tag("slow")
    @Test
    @Tag("sampled")
    void nothingIsLostInARollingUpgrade() {
        int format = FormatVersion.OLDEST;
        ClusterSimulation.Report report =
                run(SimulatedReleases.firstSeedFrom(format), new SimulatedSinks(UnaryOperator.identity()));

        assertThat(report.formats()).startsWith(format).endsWith(FormatVersion.NEWEST);
    }

    @Tag("search")
    @Test
    void theSameSeedRunsTheSameWay() {
        assertThat(run(7, new SimulatedSinks(UnaryOperator.identity())))
                .isEqualTo(run(7, new SimulatedSinks(UnaryOperator.identity())));
    }

    @Tag("search")
    @Test
    void rowsThatLoseTheirDeduplicationIdAreCaught() {
        assertCaught(
                "ROW_DEDUPLICATION_LOST",
                "[exactly once] sink once",
                command -> command instanceof Command.AppendToSinks append
                        ? new Command.AppendToSinks(append.rows(), null)
                        : command);
    }

    @Tag("search")
    @Test
    void republishedMessagesThatLoseTheirDeduplicationIdAreCaught() {
        assertCaught(
                "REPUBLISH_DEDUPLICATION_LOST",
                "[exactly once] sink relayed",
                command -> command instanceof Command.AppendToSinks append
                                && append.rows().get(0).queue().matches(".*/relayed/\\d+")
                        ? new Command.AppendToSinks(append.rows(), null)
                        : command);
    }

    @Tag("search")
    @Test
    void aWorkerThatOpensItsQueueWithCleanStartIsCaught() {
        assertCaught(
                "QUEUE_OPENED_WITH_CLEAN_START",
                " lacks ",
                command -> command instanceof Command.OpenSession open
                                && SessionKind.of(open.clientId()) == SessionKind.SINK_QUEUE
                        ? new Command.OpenSession(
                                open.clientId(),
                                open.owner(),
                                true,
                                open.expirySeconds(),
                                open.receiveMaximum(),
                                null,
                                open.ticket(),
                                open.queue(),
                                open.user())
                        : command);
    }

    private static void assertCaught(String fault, String message, UnaryOperator<Command> bug) {
        DeliberateFaults.Caught caught = new DeliberateFaults(SeedSearch.ONE_THREAD, TAMPERED_SEEDS_MAX)
                .assertCaught(fault, "", seed -> run(seed, new SimulatedSinks(bug)));

        assertThat(caught.violation()).hasMessageContaining(message);
    }

    @Tag("search")
    @Test
    void newSeedsViolateNoInvariant() {
        SeedSearch.ONE_THREAD.runNewSeeds(
                Duration.ofSeconds(50),
                SeedSearch.mavenReplay("sink", "SinkSimulationTest#nothingAcknowledged*", "sink"),
                seed -> run(seed, new SimulatedSinks(UnaryOperator.identity())));
    }
}
