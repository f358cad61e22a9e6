package io.covey.cli.files;

import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.covey.cli.Main;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class PasswordCommandTest {
    private static final int MISTAKE = 2;

    @TempDir
    Path directory;

    private final InputStream standardInput = System.in;
    private final StringWriter errs = new StringWriter();

    @AfterEach
    void giveBackStandardInput() {
        System.setIn(standardInput);
    }

    @Test
    void aUserIsAddedAndDeleted() throws Exception {
        Path file = directory.resolve("passwords");

        assertThat(run("secret\nignored", "passwd", file.toString(), "anna", "--password-stdin"))
                .isZero();
        assertThat(run("secret", "passwd", file.toString(), "ben", "--password-stdin"))
                .isZero();
        assertThat(Files.readAllLines(file)).hasSize(2);
        assertThat(run("", "passwd", file.toString(), "anna", "--delete")).isZero();

        assertThat(Files.readString(file)).startsWith("ben:$2b$").doesNotContain("anna", "secret");
    }

    @Test
    void mistakesAreOneLineAndStatusTwo() {
        Path file = directory.resolve("passwords");

        assertThat(run("", "passwd", file.toString(), "anna", "--delete")).isEqualTo(MISTAKE);
        assertThat(run("", "passwd", file.toString(), "anna", "--password-stdin"))
                .isEqualTo(MISTAKE);
        assertThat(run("x", "passwd", file.toString(), "#a", "--password-stdin"))
                .isEqualTo(MISTAKE);
        assertThat(run("x", "passwd", file.toString())).isEqualTo(MISTAKE);
        assertThat(run("x", "start", "--unknown")).isEqualTo(MISTAKE);

        assertThat(errs.toString().lines()).hasSize(5).allMatch(line -> line.startsWith("covey: "));
        assertThat(file).doesNotExist();
    }

    /** If an invisible mark or line end became part of the password, the user could not log in. */
    @Test
    void aPasswordFromAFileIsTheOneThatItsEditorShows() throws Exception {
        Path file = directory.resolve("passwords");
        for (String text : List.of("schlüssel\n", "\uFEFFschlüssel\r\nignored\r\n", "\uFEFFschlüssel")) {
            assertThat(run(text, "passwd", file.toString(), "anna", "--password-stdin"))
                    .isZero();

            String hash = Files.readString(file).strip().substring("anna:".length());
            assertThat(BCrypt.verifyer().verify("schlüssel".toCharArray(), hash).verified)
                    .as(text)
                    .isTrue();
        }
        for (Charset charset : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16LE)) {
            assertThat(run("schlüssel\n".getBytes(charset), "passwd", file.toString(), "anna", "--password-stdin"))
                    .isEqualTo(MISTAKE);
        }
        assertThat(errs.toString()).contains("line 1 is not UTF-8 text");
    }

    private int run(String typed, String... arguments) {
        return run(typed.getBytes(StandardCharsets.UTF_8), arguments);
    }

    private int run(byte[] typed, String... arguments) {
        System.setIn(new ByteArrayInputStream(typed));
        CommandLine commandLine = Main.commandLine(arguments);
        commandLine.setErr(new PrintWriter(errs, true));
        return commandLine.execute(arguments);
    }
}
