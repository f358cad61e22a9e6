package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationFileTest {
    @TempDir
    Path directory;

    @Test
    void theFirstThatIsThereIsReadAndTheLogSaysWhich() throws Exception {
        Path near = Files.createDirectory(directory.resolve("near"));
        Path far = Files.createDirectory(directory.resolve("far"));
        assertThat(ConfigurationFile.first(List.of(near, far)))
                .isEqualTo(new ConfigurationFile(
                        null, "no configuration file; covey.yaml was not found in " + near + ", " + far));

        Path shorter = Files.writeString(far.resolve("covey.yml"), "");
        assertThat(ConfigurationFile.first(List.of(near, far)))
                .isEqualTo(new ConfigurationFile(shorter, "configuration file " + shorter));
        Path first = Files.writeString(near.resolve("covey.yaml"), "");
        assertThat(ConfigurationFile.first(List.of(near, far)).path()).isEqualTo(first);
    }

    @Test
    void theInstallationIsLookedInAfterTheWorkingDirectory() throws Exception {
        assertThat(Path.of("covey.yaml")).doesNotExist();
        Path installed = Files.writeString(directory.resolve("covey.yaml"), "");

        assertThat(ConfigurationFile.find(directory.toString()).path()).isEqualTo(installed);
    }
}
