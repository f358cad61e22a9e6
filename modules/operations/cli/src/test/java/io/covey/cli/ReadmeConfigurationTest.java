package io.covey.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A node accepts the covey.yaml examples in the manual, and the one that packages install. */
class ReadmeConfigurationTest {
    @TempDir
    Path directory;

    /** Returns the first example on a page of docs/ that begins with this line. */
    private static String example(String page, String firstLine) throws IOException {
        String text = Files.readString(Path.of("../../../docs", page));
        int begin = text.indexOf("```yaml\n" + firstLine + "\n") + 8;
        assertThat(begin).isGreaterThan(8);
        return text.substring(begin, text.indexOf("```", begin));
    }

    private static String resource(String name) throws URISyntaxException {
        return Path.of(Objects.requireNonNull(ReadmeConfigurationTest.class.getResource(name))
                        .toURI())
                .toString();
    }

    @Test
    void theExampleWithTlsIsTaken() throws Exception {
        String passwords = Files.writeString(directory.resolve("passwords"), "").toString();
        Path file = Files.writeString(
                directory.resolve("covey.yaml"),
                example("guides/secure/tls.md", "listeners:")
                        .replace(": covey.crt ", ": " + resource("/listener.crt") + " ")
                        .replace(": covey.key ", ": " + resource("/listener.key") + " ")
                        .replace(": passwords", ": " + passwords));
        StringWriter err = new StringWriter();

        int status = Main.commandLine()
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(err))
                .execute("check", "-c", file.toString());

        assertThat(err.toString()).isEmpty();
        assertThat(status).isZero();
    }

    /** Below the header, a line that starts with # is a suggested setting unless exactly one space follows. */
    @Test
    void theOneOfThePackagesIsTakenAndSoIsAllThatItSuggests() throws Exception {
        String packaged = Files.readString(Path.of("../../../deploy/covey.yaml"));
        String belowHeader = packaged.substring(packaged.indexOf("\n\n"));
        String suggested = belowHeader
                .replaceAll("(?m)^#(?! \\S)", "")
                .replace("/etc/covey/covey.crt", resource("/listener.crt"))
                .replace("/etc/covey/covey.key", resource("/listener.key") + "\n    key-password: secret")
                .replace(
                        ": SECRET ",
                        ": " + "0123456789abcdef".repeat(4) + " "); // a node does not take the word that stands there
        for (String name : List.of("passwords", "acl", "operators")) {
            Path file = Files.writeString(directory.resolve(name), "");
            assertThat(suggested).contains(": /etc/covey/" + name + "\n");
            suggested = suggested.replace(": /etc/covey/" + name + "\n", ": " + file + "\n");
        }

        for (String text : List.of(packaged, suggested)) {
            Path file = Files.writeString(directory.resolve("covey.yaml"), text);
            StringWriter out = new StringWriter();
            StringWriter err = new StringWriter();
            Main.commandLine()
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(err))
                    .execute("check", "-c", file.toString());

            assertThat(err.toString()).isEmpty();
            assertThat(out.toString()).contains("cluster.enabled = " + text.equals(suggested));
        }
    }

    @Test
    void theExampleOfTheInstallPageIsTaken() throws Exception {
        String example = example("guides/deploy/install.md", "node:");
        assertThat(example).contains("allow-anonymous: false ");
        Path file = Files.writeString(directory.resolve("covey.yaml"), example);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine commandLine =
                Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));

        int status = commandLine.execute("check", "-c", file.toString());

        assertThat(err.toString()).isEmpty();
        assertThat(status).isZero();
        assertThat(out.toString())
                .startsWith("# configuration file " + file + "\n")
                .contains("node.name = kitchen  # " + file + " line 2\n", "listeners.web.port = 8083  #")
                .contains("mqtt.queue.messages = 10000  #");
    }
}
