package io.covey.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.benchmarks.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StepTest {
    @Test
    void theDefaultIsEveryStepAndStepsMayRepeat() {
        assertThat(Step.parse(new MillionOptions().steps)).containsExactly(Step.values());
        assertThat(Step.parse("kill,backup,rejoin,kill,rejoin,add,restart,drain,rolling"))
                .hasSize(9);
    }

    @Test
    void impossibleStepsAreRejected() {
        assertThatThrownBy(() -> Step.parse("kill,")).hasMessageContaining("'' is not one of steady, kill");
        assertThatThrownBy(() -> Step.parse("rejoin")).hasMessageContaining("rejoin needs kill");
        assertThatThrownBy(() -> Step.parse("kill,rolling")).hasMessageContaining("rolling needs rejoin");
        assertThatThrownBy(() -> Step.parse("add,drain,drain")).hasMessageContaining("drain needs add");
        assertThatThrownBy(() -> Step.parse("add,drain,add")).hasMessageContaining("add can run only once");
    }

    @Test
    void anIncompleteStepIsAFaultAndHasNoDuration() {
        StepResult result = new StepResult("rejoin", Double.NaN, Double.NaN, Double.NaN, new Interval(), 8, "timeout");

        assertThat(result.addTo(new Report()).json()).contains("\"seconds\":null", "\"lostLeases\":8", "\"ok\":false");
        assertThat(StepResult.table(List.of(result))).containsPattern("rejoin( +-){8} +8 +0 +0 +INCOMPLETE: timeout");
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
