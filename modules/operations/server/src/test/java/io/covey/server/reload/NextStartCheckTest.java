package io.covey.server.reload;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.server.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NextStartCheckTest {
    private static final String RULE = "allow publish #\n";

    @TempDir
    Path directory;

    private Path file;
    private Path acl;
    private int validations;
    private NextStartCheck check;

    @BeforeEach
    void start() throws IOException {
        acl = Files.writeString(directory.resolve("acl"), RULE);
        file = Files.writeString(directory.resolve("covey.yaml"), "access: {file: " + acl + "}\n");
        check = new NextStartCheck(
                this::load,
                configuration -> {
                    validations++;
                    ServerProcess.check(configuration, false);
                },
                load());
    }

    private Configuration load() {
        return ConfigurationLoader.load(file, Map.of(), List.of());
    }

    @Test
    void unchangedFilesAreNotRead() {
        check.poll();

        assertThat(check.error()).isEmpty();
        assertThat(validations).isZero();
    }

    @Test
    void missingFileIsReportedUntilItIsBack() throws IOException {
        Files.delete(acl);
        check.poll();
        assertThat(check.error()).contains("access.file", acl.toString());

        Files.writeString(acl, RULE);
        check.poll();
        assertThat(check.error()).isEmpty();
    }

    @Test
    void misspelledKeyIsReported() throws IOException {
        Files.writeString(file, "mqtt: {max-paket-size: 1000}\n");

        check.poll();

        assertThat(check.error()).contains("mqtt.max-paket-size", "mqtt.max-packet-size");
    }
}
