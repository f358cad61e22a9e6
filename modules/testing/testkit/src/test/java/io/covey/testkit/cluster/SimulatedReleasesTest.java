package io.covey.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.ClusterSimulation;
import io.covey.testkit.scenario.Tampering;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SimulatedReleasesTest {
    @Test
    void aMixedClusterRaisesItsVersionUnderFaults() {
        boolean raised = LongStream.range(0, 80)
                .filter(seed -> SimulatedReleases.isMixed(seed, Tampering.NONE))
                .mapToObj(seed -> new ClusterSimulation(seed, Tampering.NONE).run())
                .anyMatch(report -> report.faults().toString().contains("format version raised"));

        assertThat(raised).isTrue();
    }
}
