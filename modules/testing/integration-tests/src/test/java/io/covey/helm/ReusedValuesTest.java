package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.AfterEach;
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
    void defaultsOfEveryReleaseRenderTheSameObjects(String name, @TempDir Path chart) throws IOException {
        Path defaults = Chart.copyTo(chart).resolve("values.yaml");
        FakeCluster.clear();
        FakeCluster.install(Chart.render(ValueSets.of(name))); // keeps the generated secrets
        Manifests expected = Chart.render(ValueSets.of(name));

        assertThat(Release.with("values.yaml")).isNotEmpty().allSatisfy(release -> {
            Files.copy(release.file("values.yaml"), defaults, StandardCopyOption.REPLACE_EXISTING);
            assertThat(Chart.renderFrom(chart, ValueSets.of(name))).isEqualTo(expected);
        });
    }
}
