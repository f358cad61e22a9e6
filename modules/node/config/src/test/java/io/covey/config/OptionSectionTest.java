package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OptionSectionTest {
    @TempDir
    Path directory;

    private Configuration load(String options, Map<String, String> environment) throws IOException {
        Path file = Files.writeString(
                directory.resolve("covey.yaml"), "plugins:\n  p:\n    directory: d\n    options: " + options);
        return ConfigurationLoader.load(file, environment, List.of());
    }

    private static OptionSection section(Configuration configuration) {
        return new OptionSection(configuration, PluginKeys.DIRECTORY.named("p"));
    }

    @Test
    void readsNestedTypedValuesFromTheFileAndTheEnvironment() throws IOException {
        Configuration configuration = load(
                "{pool: {max-size: 1}, hosts: [a, b], tls: yes, wait: 1.5s, blank: ''}",
                Map.of("COVEY_PLUGINS__P__OPTIONS__POOL__MAX_SIZE", "8"));
        OptionSection options = section(configuration);
        assertThat(configuration.names("plugins")).containsExactly("p");
        assertThat(options.integer("pool.max-size", 0, 0, 9)).isEqualTo(8);
        assertThat(options.list("hosts")).containsExactly("a", "b");
        assertThat(options.bool("tls", false)).isTrue();
        assertThat(options.duration("wait", Duration.ZERO)).hasMillis(1_500);
        assertThat(options.string("blank", "default")).isEqualTo("default");
        options.rejectUnread();
    }

    @Test
    void errorsNameTheFileLineAndKey() throws IOException {
        OptionSection options = section(load("{size: 10, hots: a}", Map.of()));
        assertThatThrownBy(() -> options.integer("size", 1, 1, 9))
                .hasMessageContainingAll("plugins.p.options.size: '10'", "covey.yaml line 4", "from 1 to 9");
        assertThatThrownBy(() -> options.duration("size", Duration.ZERO)).hasMessageContaining("with a unit");
        assertThatThrownBy(() -> options.string("host"))
                .hasMessageContainingAll("plugins.p.options.host: missing", "covey.yaml line 3", "are set: hots, size");
        assertThatThrownBy(options::rejectUnread)
                .hasMessageContainingAll("unknown key 'plugins.p.options.hots'", "line 4", "reads only host, size");
    }

    @Test
    void secretsComeFromFilesAndAreNeverShown() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "first\n");
        Configuration configuration =
                load("{pin: hunter2}", Map.of("COVEY_PLUGINS__P__OPTIONS__TOKEN_FILE", file.toString()));
        OptionSection options = section(configuration);
        assertThat(options.secret("pin")).isEqualTo("hunter2");
        assertThat(options.secret("token")).isEqualTo("first");
        Files.writeString(file, "rotated");
        assertThat(options.secret("token")).isEqualTo("rotated");
        assertThat(configuration.describe()
                        + configuration.entries()
                        + options.invalid("pin", "digits").getMessage())
                .contains("plugins.p.options.pin = ****")
                .doesNotContain("hunter2");
        Files.delete(file);
        assertThatThrownBy(() -> options.secret("token")).hasMessageContainingAll("token-file", "a readable file");
    }

    @Test
    void runtimeOverridesReachNeitherPluginsNorSecretFiles() {
        assertThat(List.of("plugins.p.directory", "plugins.p.options.x", "auth.plugins"))
                .noneMatch(Configuration::isChangeable);
        assertThat(Configuration.isChangeable("sinks.s.options.x")).isTrue();
        Configuration configuration = ConfigurationLoader.load(
                null,
                Map.of(),
                List.of(),
                Map.of("sinks.s.options.token-file", directory.resolve("token").toString()));
        assertThatThrownBy(() -> new OptionSection(configuration, SinkKeys.TYPE.named("s")).secret("token"))
                .hasMessageContaining("only the configuration file or the environment");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plugins:\n  p:\n", "plugins: {p: {}}", "plugins: {p: {options: {}}}"})
    void aPluginThatIsOnlyNamedIsNotIgnored(String yaml) throws IOException {
        Path file = Files.writeString(directory.resolve("covey.yaml"), yaml);
        assertThat(ConfigurationLoader.load(file, Map.of(), List.of()).names("plugins"))
                .containsExactly("p");
    }
}
