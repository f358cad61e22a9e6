package io.covey.cli.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class RuleCommandTest {
    private static final String HOT = "SELECT clientid, payload.temp AS temp FROM \"plant/+\" WHERE temp > 80";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String sql, String topic, String... options) {
        List<String> arguments = new ArrayList<>(List.of("rule", "test", "--sql", sql, "--topic", topic));
        arguments.addAll(List.of(options));
        CommandLine commandLine = Main.commandLine();
        commandLine.setOut(new PrintWriter(out, true));
        commandLine.setErr(new PrintWriter(err, true));
        return commandLine.execute(arguments.toArray(String[]::new));
    }

    @Test
    void printsOneObjectPerRow() {
        assertThat(run(HOT, "plant/7", "--payload", "{\"temp\":81.5}", "--client", "pump-7"))
                .isZero();
        assertThat(run("FOREACH payload.v DO item FROM \"#\"", "t", "--payload", "{\"v\":[1,\"${a}\\n\"]}"))
                .isZero();

        assertThat(out.toString().lines())
                .containsExactly("{\"clientid\":\"pump-7\",\"temp\":81.5}", "{\"item\":1}", "{\"item\":\"${a}\\n\"}");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void explainsMissingOutputOnStandardError() {
        assertThat(run(HOT, "office/7", "--payload", "")).isZero();
        assertThat(run(HOT, "plant/7", "--payload", "{\"temp\":20}")).isZero();

        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).containsSubsequence("the topic does not match FROM", "a condition is false");
    }

    @Test
    void exitsWith1IfTheRuleFails() {
        assertThat(run(HOT, "plant/7", "--payload", "hot")).isEqualTo(1);

        assertThat(out.toString()).isEmpty();
        assertThat(err.toString())
                .startsWith("covey: the rule failed: SELECT temp: payload: invalid JSON")
                .hasLineCount(1);
    }

    @Test
    void exitsWith2ForAnInvalidRuleOrOption(@TempDir Path directory) {
        String missing = directory.resolve("missing").toString();
        assertThat(run("SELECT jq('.', payload) FROM \"t\"", "t")).isEqualTo(2);
        assertThat(run(HOT, "t", "--template", "${a")).isEqualTo(2);
        assertThat(run(HOT, "t/#")).isEqualTo(2);
        assertThat(run(HOT, "t", "--qos", "3")).isEqualTo(2);
        assertThat(run(HOT, "t", "--payload-file", missing)).isEqualTo(2);
        assertThat(run(HOT, "t", "--payload-file", missing, "--payload", "")).isEqualTo(2);

        assertThat(out.toString()).isEmpty();
        assertThat(err.toString())
                .startsWith("covey: --sql: line 1, column 8: the function jq() is not supported")
                .hasLineCount(6);
    }

    @Test
    void takesEveryPartOfTheMessageFromItsOptions(@TempDir Path directory) throws IOException {
        Path file = Files.write(directory.resolve("payload"), new byte[] {-1, 0});
        String sql = "SELECT *, subbits(payload, 8) AS n FROM \"t\"";
        String template = "${username} ${qos} ${flags.retain} ${pub_props.'User-Property'.k} ${n}";

        assertThat(run(
                        sql,
                        "t",
                        "--payload-file=" + file,
                        "--user=ann",
                        "--qos=2",
                        "--retain",
                        "--user-property=k=v",
                        "--template",
                        template))
                .isZero();
        assertThat(out.toString().lines()).containsExactly("ann 2 true v 255");
    }
}
