package io.covey.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckFileOnlyTest {
    @TempDir
    Path directory;

    private final StringWriter output = new StringWriter();

    private int check(String yaml) throws IOException {
        Path file = Files.writeString(directory.resolve("covey.yaml"), yaml);
        return Main.commandLine()
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute("check", "--file-only", "-c", file.toString());
    }

    @Test
    void filesAndRequiredKeysMayBeMissing() throws IOException {
        assertThat(check("auth: {password-file: /no/such/file}\nbridges: {cloud: {keep-alive: 30s}}"))
                .isZero();
        assertThat(output.toString()).contains("the files that they name were not checked");
    }

    @Test
    void anUnknownKeyIsNamedWithItsLine() throws IOException {
        assertThat(check("mqtt:\n  max-paket-size: 1024")).isEqualTo(2);
        assertThat(output.toString()).contains("'mqtt.max-paket-size'", "line 2", "'mqtt.max-packet-size'");
    }
}
