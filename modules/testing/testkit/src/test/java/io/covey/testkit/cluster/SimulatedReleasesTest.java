package io.covey.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.FormatVersion;
import io.covey.testkit.ClusterSimulation;
import io.covey.testkit.scenario.Release;
import io.covey.testkit.scenario.Tampering;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SimulatedReleasesTest {
    @ParameterizedTest
    @MethodSource("io.covey.testkit.scenario.Release#sampledFormats")
    @Tag("sampled")
    @Tag("slow")
    void aMixedClusterRaisesItsVersionUnderFaults(int format) {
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
    void mostUpgradesStartAtThePreviousRelease() {
        List<Integer> formats = Release.upgradableFormats();
        List<Integer> chosen = LongStream.rangeClosed(1, 250)
                .mapToObj(seed -> SimulatedReleases.initialFormat(seed, Tampering.NONE))
                .filter(format -> format < FormatVersion.NEWEST)
                .toList();

        assertThat(chosen).hasSameElementsAs(formats);
        assertThat(Collections.frequency(chosen, Collections.max(formats))).isGreaterThan(chosen.size() / 2);
    }

    @Test
    void theProjectVersionIsAListedReleaseOrASnapshot() {
        assertThat(System.getProperty("covey.version"))
                .isNotNull()
                .matches(
                        version -> version.endsWith("-SNAPSHOT")
                                || version.equals(lastRelease().version()),
                        "a snapshot, or the last entry of Release.ALL");
    }

    @Test
    void atMostOneFormatVersionIsUnreleased() {
        assertThat(Release.ALL.stream().map(Release::format)).isSorted();
        assertThat(FormatVersion.NEWEST - lastRelease().format())
                .as("format versions since %s; all changes of a release share one", lastRelease())
                .isBetween(0, 1);
    }

    private static Release lastRelease() {
        return Release.ALL.get(Release.ALL.size() - 1);
    }
}
