package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key with the suffix {@code -file} names the file of a secret. */
class SecretFileKeysTest {
    @TempDir
    Path directory;

    private Path yaml(String text) throws IOException {
        return Files.writeString(directory.resolve("covey.yaml"), text.replace("DIR", directory.toString()));
    }

    @Test
    void theSecretFollowsItsFileAndIsMasked() throws IOException {
        Path file = Files.writeString(directory.resolve("db"), "\uFEFFfirst\r\n");
        Configuration configuration =
                ConfigurationLoader.load(yaml("auth.sql.password-file: DIR/db"), Map.of(), List.of());
        Secret secret = configuration.get(AuthKeys.SQL_PASSWORD);
        assertThat(secret.text()).isEqualTo("first");
        assertThat(configuration.describe()).doesNotContain("= first").contains("the file " + file + " in ");

        Files.writeString(file, "second");
        secret.refresh();

        assertThat(secret.text()).isEqualTo("second");
    }

    @Test
    void aMissingFileIsAnErrorOnlyWhereTheSecretIsNeeded() throws IOException {
        Path file = yaml("log.level: info\nsinks.a.password-file: DIR/none");

        assertThatThrownBy(() -> ConfigurationLoader.load(file, Map.of(), List.of()))
                .hasMessageContainingAll("sinks.a.password: cannot read the file", "covey.yaml line 2");
        assertThat(ConfigurationLoader.checkEntries(file)).isEmpty();
        assertThat(ConfigurationLoader.loadExplicit(file, Map.of(), List.of(), Map.of())
                        .keys())
                .containsExactly("log.level");
    }

    @Test
    void aSecretCannotBeSetBothWays() throws IOException {
        Path file = yaml("auth.sql:\n  password: a\n  password-file: DIR/db");

        assertThatThrownBy(() -> ConfigurationLoader.load(file, Map.of(), List.of()))
                .hasMessageContainingAll("line 3", "together with auth.sql.password;");
    }

    @Test
    void anOverrideCannotNameAFile() throws IOException {
        Map<String, String> override = Map.of(
                "sinks.a.password-file",
                Files.writeString(directory.resolve("db"), "secret").toString());

        assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of(), List.of(), override))
                .hasMessageContaining("only the configuration file or the environment may name the file");
    }
}
