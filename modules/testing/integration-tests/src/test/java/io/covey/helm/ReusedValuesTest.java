package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code helm upgrade --reuse-values} renders the new templates with the defaults of the installed chart. */
class ReusedValuesTest {
    @AfterEach
    void uninstall() {
        FakeCluster.clear();
    }

    @Test
    void defaultsOfTheFirstReleaseRenderTheSameObjects(@TempDir Path chart) throws IOException {
        Files.copy(
                Chart.repository("modules/testing/integration-tests/src/test/resources/values-0.1.0.yaml"),
                Chart.copyTo(chart).resolve("values.yaml"),
                StandardCopyOption.REPLACE_EXISTING);

        for (String name : List.of("defaults", "monitoring", "secured", "everything")) {
            FakeCluster.clear();
            FakeCluster.install(Chart.render(ValueSets.of(name))); // keeps the generated secrets

            assertThat(Chart.renderFrom(chart, ValueSets.of(name)))
                    .as(name)
                    .isEqualTo(Chart.render(ValueSets.of(name)));
        }
    }
}
