package io.covey.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.benchmarks.fleet.BacklogResult.Counters;
import io.covey.benchmarks.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StepTest {
    @Test
    void theDefaultIsEveryStepThatNeedsNoRootOrOtherBuildAndStepsMayRepeat() {
        assertThat(Step.parse(new MillionOptions().steps).stream().distinct())
                .containsExactlyElementsOf(
                        EnumSet.complementOf(EnumSet.of(Step.PARTITION, Step.UPGRADE, Step.ROLLBACK)));
        assertThat(Step.parse("kill,backup,rejoin,kill,rejoin,add,restart,drain,rolling"))
                .hasSize(9);
    }

    @Test
    void theDefaultQueuesAHundredBroadcastsAndThreeCommands() {
        MillionOptions options = new MillionOptions();
        List<Step> steps = Step.parse(options.steps);

        assertThat(Collections.frequency(steps, Step.BROADCAST) * options.broadcasts)
                .isEqualTo(100);
        assertThat(Collections.frequency(steps, Step.COMMAND)).isEqualTo(3);
    }

    @Test
    void aStepReportsTheMemoryOfEachNodeAndOnlyItsOwnCounts() {
        String metrics = """
                covey_buckets_bytes 5.0E8
                covey_buckets_limit_bytes 2.0E9
                mqtt_publishes_refused_total{reason="a"} 3.0
                mqtt_publishes_refused_total{reason="b"} 4.0
                covey_replicas_received_total{kind="prefetch"} 2.0
                covey_replicas_received_total{kind="tail"} 9.0
                """;
        BacklogResult result = new BacklogResult("kill");

        assertThat(result.addNode(metrics, new Counters(5, 1))).isEqualTo(new Counters(7, 2));
        result.addNode(metrics, Counters.OF_NEW_PROCESS);
        result.addCounters(metrics, new Counters(6, 2));

        assertThat(BacklogResult.table(List.of(result))).containsPattern("kill +0 +10 +3 +0 +- +- +25 % +.500, 500.");
    }

    @Test
    void impossibleStepsAreRejected() {
        assertThatThrownBy(() -> Step.parse("delete,steady")).hasMessageContaining("delete must be last");
        assertThatThrownBy(() -> Step.parse("kill,")).hasMessageContaining("'' is not one of steady, broadcast");
        assertThatThrownBy(() -> Step.parse("rejoin")).hasMessageContaining("rejoin needs kill");
        assertThatThrownBy(() -> Step.parse("kill,rolling")).hasMessageContaining("rolling needs rejoin");
        assertThatThrownBy(() -> Step.parse("add,drain,drain")).hasMessageContaining("drain needs add");
        assertThatThrownBy(() -> Step.parse("upgrade,rollback,rollback"))
                .hasMessageContaining("rollback needs upgrade");
        assertThatThrownBy(() -> Step.parse("add,drain,add")).hasMessageContaining("add can run only once");
    }

    @Test
    void anIncompleteStepIsAFaultAndHasNoDuration() {
        StepResult result =
                new StepResult("rejoin", Double.NaN, Double.NaN, Double.NaN, Double.NaN, new Interval(), 8, "timeout");

        assertThat(result.addTo(new Report()).json()).contains("\"seconds\":null", "\"lostLeases\":8", "\"ok\":false");
        assertThat(StepResult.table(List.of(result))).containsPattern("rejoin( +-){9} +8 +0 +0 +INCOMPLETE: timeout");
    }

    @Test
    void lostLeasesIncludeThoseOfExitedProcesses(@TempDir Path directory) throws IOException {
        Path node = Files.createDirectory(directory.resolve("1"));
        Files.writeString(node.resolve("log.earlier"), "INFO lease lost\nINFO lease regained\nINFO lease lost\n");
        Files.writeString(node.resolve("log"), "INFO lease lost\n");
        Files.writeString(directory.resolve("command-1.log"), "its log ends with:\nINFO lease lost\n");

        assertThat(new LocalCluster(directory, directory, 1883, 1).lostLeases()).isEqualTo(3);
    }

    @Test
    void replicasAreCompleteOnlyIfTheClusterReportsIt() {
        assertThat(LocalCluster.stopBlockers("{\"safeToStop\" : true,\"stopBlockers\":[]}"))
                .isEmpty();
        assertThat(LocalCluster.stopBlockers("{\"safeToStop\":false,\"stopBlockers\":[\"a\"],\"nodes\":[]}"))
                .isEqualTo("[\"a\"]");
        assertThat(LocalCluster.stopBlockers("{}")).isNotEmpty();
    }
}
