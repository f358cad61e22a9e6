package io.covey.cli.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagementCredentialsTest {
    @TempDir
    private Path directory;

    @Test
    void aFileOrAVariableHasAUserOrAToken() throws Exception {
        Path file = Files.writeString(directory.resolve("credentials"), "\uFEFFanna:secret\r\n");

        assertThat(ManagementCredentials.header(null, Map.of())).isNull();
        assertThat(ManagementCredentials.header(file, Map.of("COVEY_CREDENTIALS", "token")))
                .isEqualTo("Basic YW5uYTpzZWNyZXQ=");
        assertThat(ManagementCredentials.header(null, Map.of("COVEY_CREDENTIALS", "token")))
                .isEqualTo("Bearer token");
        assertThat(ManagementCredentials.header(null, Map.of("COVEY_CREDENTIALS_FILE", file.toString())))
                .isEqualTo("Basic YW5uYTpzZWNyZXQ=");
    }

    @Test
    void aFileWithoutCredentialsIsNamed() throws Exception {
        Path empty = Files.writeString(directory.resolve("empty"), "\n");

        assertThatThrownBy(() -> ManagementCredentials.header(empty, Map.of()))
                .hasMessageStartingWith("--credentials: '" + empty + "' is empty");
        assertThatThrownBy(() -> ManagementCredentials.header(
                        null,
                        Map.of(
                                "COVEY_CREDENTIALS_FILE",
                                directory.resolve("none").toString())))
                .hasMessageStartingWith("COVEY_CREDENTIALS_FILE: cannot read")
                .hasMessageEndingWith("no such file");
    }
}
