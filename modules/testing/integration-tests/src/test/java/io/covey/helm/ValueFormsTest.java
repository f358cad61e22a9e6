package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The chart accepts values in the forms that operators and their tools write. */
class ValueFormsTest {
    private static final String POD = "spec.template.spec.";

    @AfterEach
    void uninstall() {
        FakeCluster.clear();
    }

    @Test
    void dottedKeysRenderLikeNestedOnes() {
        String nested = """
                config:
                  cluster: {name: fleet, backup-count: 2}
                  listeners: {plant: {host: 0.0.0.0, port: 1884, proxy-protocol: false}}
                  management: {trust-local: false}
                """;
        FakeCluster.install(Chart.render(nested)); // keeps the generated secrets

        assertThat(Chart.render("""
                        config:
                          cluster.name: fleet
                          cluster: {backup-count: 2}
                          listeners.plant.host: 0.0.0.0
                          listeners: {plant.port: 1884, plant: {proxy-protocol: false}}
                          management.trust-local: false
                        """)).isEqualTo(Chart.render(nested));
    }

    @Test
    void dottedKeysGetTheChecksOfNestedOnes() {
        assertThat(Chart.refusal("config: {cluster.backup-count: 3}")).contains("3 backups need at least 4 nodes");
        assertThat(Chart.refusal("config: {cluster.lease: 6s, cluster: {lease: 7s}}"))
                .contains("config: the key cluster.lease is also set under cluster");

        FakeCluster.install(Chart.render("{}"));
        assertThat(Chart.refusal("config: {cluster.lease: 8s}")).contains("a rolling upgrade cannot change it");
    }

    @ParameterizedTest
    @CsvSource({"7, covey:7", "20261229, covey:20261229", "'\"1.10\"', covey:1.10"})
    void imageTagMayBeANumber(String tag, String image) {
        Manifests manifests = Chart.render("image: {tag: " + tag + "}");

        assertThat(Manifests.at(manifests.statefulSet(), POD + "containers.0.image"))
                .isEqualTo(image);
    }

    @Test
    void fractionalImageTagIsRejectedBecauseYamlDropsItsZeros() {
        assertThat(Chart.refusal("image: {tag: 1.10}")).contains("tag");
    }

    /** Helm's library cannot add an API version, so a copy of the chart tests for one that is always there. */
    @Test
    void openShiftAssignsTheIdsThatHaveTheirDefault(@TempDir Path chart) throws IOException {
        Path pod = Chart.copyTo(chart).resolve("templates/_pod.tpl");
        Files.writeString(pod, Files.readString(pod).replace("security.openshift.io/v1", "apps/v1"));

        Manifests manifests = Chart.renderFrom(chart, "podSecurityContext: {fsGroup: 1000660000}");

        assertThat(Manifests.map(Manifests.at(manifests.statefulSet(), POD + "securityContext")))
                .containsEntry("runAsNonRoot", true)
                .containsEntry("fsGroup", 1_000_660_000)
                .doesNotContainKeys("runAsUser", "runAsGroup");
    }
}
