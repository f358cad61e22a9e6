package io.covey.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.FormatVersion;
import io.covey.testkit.ClusterSimulation;
import io.covey.testkit.scenario.Tampering;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulatedReleasesTest {
    @Test
    @Tag("sampled")
    @Tag("slow")
    void aMixedClusterRaisesItsVersionUnderFaults() {
        int format = FormatVersion.OLDEST;
        Stream<ClusterSimulation.Report> reports = LongStream.range(0, 250)
                .filter(seed -> SimulatedReleases.initialFormat(seed, Tampering.NONE) == format)
                .mapToObj(seed -> new ClusterSimulation(seed, Tampering.NONE).run());

        assertThat(reports.filter(SimulatedReleasesTest::raisesUnderFaults).findFirst())
                .hasValueSatisfying(report ->
                        assertThat(report.formats()).startsWith(format).endsWith(FormatVersion.NEWEST));
    }

    private static boolean raisesUnderFaults(ClusterSimulation.Report report) {
        return report.faults().toString().matches(".*format version raised.* is (killed|frozen|isolated).*");
    }

    @Test
    void atMostOneFormatVersionIsUnreleased() {
        assertThat(FormatVersion.NEWEST - FormatVersion.OLDEST)
                .as("format versions since the previous release; all changes of a release share one")
                .isBetween(0, 1);
    }
}
