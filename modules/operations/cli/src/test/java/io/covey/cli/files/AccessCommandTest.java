package io.covey.cli.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class AccessCommandTest {
    @TempDir
    Path directory;

    private Path file = Path.of("");
    private final StringWriter told = new StringWriter();

    @BeforeEach
    void writeRules() throws Exception {
        file = Files.writeString(
                directory.resolve("acl"),
                "user ann\ntopic readwrite a/#\ntopic deny a/secret\npattern read for/%c/#\n");
    }

    private int run(String... question) {
        List<String> arguments = new ArrayList<>(
                List.of("access", "--config", "/dev/null", "--set", "access.file=" + file, "--user", "ann"));
        arguments.addAll(List.of(question));
        CommandLine commandLine = Main.commandLine();
        commandLine.setOut(new PrintWriter(told, true));
        commandLine.setErr(new PrintWriter(told, true));
        return commandLine.execute(arguments.toArray(String[]::new));
    }

    @Test
    void theRuleThatDecidesIsTold() {
        assertThat(run("publish", "a/b")).isZero();
        assertThat(run("publish", "a/secret", "--qos", "1")).isEqualTo(1);
        assertThat(run("subscribe", "for/c1/news", "--client", "c1")).isZero();
        assertThat(run("subscribe", "for/c1/news", "--client", "c2")).isEqualTo(1);

        assertThat(told.toString().lines())
                .containsExactly(
                        "allowed by " + file + " line 2: topic readwrite a/#",
                        "denied by " + file + " line 3: topic deny a/secret",
                        "allowed by " + file + " line 4: pattern read for/%c/#",
                        "denied: no ACL rule allows it");
    }

    @Test
    void mistakesAreToldInOneLine() {
        assertThat(run("publish", "a/#")).isEqualTo(2);
        assertThat(run("listen", "a")).isEqualTo(2);
        assertThat(run("subscribe", "a#")).isEqualTo(2);
        assertThat(run("subscribe", "a", "--qos", "3")).isEqualTo(2);

        assertThat(told.toString().lines()).hasSize(4).allMatch(line -> line.startsWith("covey: "));
    }
}
