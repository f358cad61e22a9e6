package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code helm upgrade --reuse-values} renders the new templates with the defaults of the installed chart. */
class ReusedValuesTest {
    @AfterEach
    void uninstall() {
        FakeCluster.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"defaults", "monitoring", "secured", "everything"})
    void defaultsOfTheLatestReleaseRenderTheSameObjects(String name, @TempDir Path chart) throws IOException {
        Path defaults = Chart.copyTo(chart).resolve("values.yaml");
        FakeCluster.clear();
        FakeCluster.install(Chart.render(ValueSets.of(name))); // keeps the generated secrets
        Manifests expected = Chart.render(ValueSets.of(name));

        Files.copy(Release.latest().file("values.yaml"), defaults, StandardCopyOption.REPLACE_EXISTING);

        assertThat(Chart.renderFrom(chart, ValueSets.of(name))).isEqualTo(expected);
    }

    @Test
    void defaultsOfAChartBefore05AreRejected() {
        // Helm removes a key whose value is null.
        assertThat(Chart.refusal("secretFiles: null")).contains("use --reset-then-reuse-values");
    }

    @Test
    void anImageBefore06IsRejected() {
        assertThat(Chart.refusal("image: {tag: 0.5.0}")).contains("needs Covey 0.6 or newer");
        assertThat(Chart.render("image: {tag: 0.6.0}").pod()).isNotNull();
    }

    @Test
    void aReleaseBefore06IsUpgradedOnlyWhileItIsStopped() {
        Manifests old = Chart.render("{}");
        Manifests.map(Manifests.at(old.statefulSet(), "metadata.labels")).put("app.kubernetes.io/version", "0.5.0");
        FakeCluster.install(old);
        assertThat(Chart.refusal("{}")).contains("the running release is 0.5.0", "stop all nodes");

        Manifests.map(old.statefulSet().get("spec")).put("replicas", 0);
        FakeCluster.install(old);
        assertThat(Manifests.at(Chart.render("{}").statefulSet(), "spec.replicas"))
                .isEqualTo(3);
    }
}
