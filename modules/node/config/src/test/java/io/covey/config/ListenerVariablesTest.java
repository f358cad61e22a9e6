package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Environment variables that could mean either a listener's password-file or the file of its key-password. */
class ListenerVariablesTest {
    @Test
    void theDoubleUnderscoreSeparatesTheListenerFromItsKey(@TempDir Path directory) throws Exception {
        String file = Files.writeString(directory.resolve("secret"), "hidden").toString();

        Configuration configuration = ConfigurationLoader.load(
                null,
                Map.of(
                        "COVEY_LISTENERS__TCP__KEY_PASSWORD_FILE",
                        file,
                        "COVEY_LISTENERS__API_KEY__PASSWORD_FILE",
                        "users"),
                List.of("listeners.api-key.port=0"));

        assertThat(configuration.text("listeners.tcp.key-password")).isEqualTo("hidden");
        assertThat(configuration.text("listeners.api-key.password-file")).isEqualTo("users");
    }
}
