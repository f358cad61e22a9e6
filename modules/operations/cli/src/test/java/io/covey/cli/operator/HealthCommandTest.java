package io.covey.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.covey.cli.Main;
import io.covey.cli.rest.Download;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class HealthCommandTest {
    private static final int MISTAKE = 2;

    /** The label is too long for DNS, so the lookup fails without a query. */
    private static final String UNKNOWN_HOST = "x".repeat(64) + ".invalid";

    private final StringWriter errs = new StringWriter();
    private HttpServer node;

    @BeforeEach
    void aNodeThatIsAliveButNotReady() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        answer("/health/live", 200, "{\"live\" : true}");
        answer("/health/ready", 503, "{\"ready\" : false, \"reasons\" : [\"lease: not held\"]}");
        node.start();
    }

    private void answer(String path, int status, String body) {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        node.createContext(path, exchange -> {
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
    }

    @AfterEach
    void stop() {
        node.stop(0);
    }

    @Test
    void theStatusSaysHowTheNodeIsAndTheReasonsArePrinted() {
        String address = "http://127.0.0.1:" + node.getAddress().getPort();

        assertThat(run("health", "live", "--management", address + "/")).isZero();
        assertThat(run("health", "--management", address)).isEqualTo(1);

        assertThat(errs.toString()).contains("\"live\" : true", "lease: not held");
    }

    @Test
    void theNodeOfTheConfigurationIsAskedOnThisMachine() {
        String port = "management.port=" + node.getAddress().getPort();

        assertThat(run("health", "live", "--set", port, "--set", "management.host=0.0.0.0"))
                .isZero();
        assertThat(run("health", "LIVE", "--set", port)).isZero();
    }

    @Test
    void aNodeThatDoesNotAnswerIsNotWellAndAWrongAddressIsAMistake() {
        int gone = node.getAddress().getPort();
        node.stop(0);

        assertThat(run("health", "live", "--management", "http://127.0.0.1:" + gone))
                .isEqualTo(1);
        assertThat(run("health", "live", "--management", "ftp://127.0.0.1")).isEqualTo(MISTAKE);
        assertThat(run("health", "asleep")).isEqualTo(MISTAKE);
        assertThat(errs.toString()).contains("no response from http://127.0.0.1:" + gone);
    }

    @Test
    void aMistakenAddressIsNamedAsItWasGiven() {
        for (String command : List.of("health", "drain")) {
            for (String address : List.of("localhost:", "http:/localhost", "ftp://localhost", "http://a b")) {
                assertThat(run(command, "--management", address)).isEqualTo(MISTAKE);
                assertThat(errs.toString())
                        .endsWith("covey: --management: '" + address + "' is not allowed; expected http://host:port\n");
            }
        }
    }

    @Test
    void anUnknownHostIsReportedAsSuch() {
        String address = "http://" + UNKNOWN_HOST + ":8080";
        for (String command : List.of("health", "drain")) {
            errs.getBuffer().setLength(0);

            assertThat(run(command, "--management", address)).isNotZero();
            assertThat(errs.toString()).contains(address + ": cannot resolve the host name");
        }
        assertThatThrownBy(() -> Download.open(address, Duration.ofSeconds(1)).close())
                .hasMessageContaining(address + ": cannot resolve the host name");
    }

    @Test
    void aDrainOfNobodySaysSo() {
        String address = "http://127.0.0.1:" + node.getAddress().getPort();
        node.stop(0);

        assertThat(run("drain", "--management", address)).isEqualTo(MISTAKE);
        assertThat(errs.toString()).isEqualTo("covey: cannot connect to " + address + ": connection refused\n");
    }

    @Test
    void everyCommandTellsItsOptionsAndTheVersion() {
        for (String command : Main.commandLine().getSubcommands().keySet()) {
            assertThat(run(command, "--help")).as(command).isZero();
            assertThat(errs.toString()).contains("Usage: covey " + command);
        }
        errs.getBuffer().setLength(0);
        assertThat(run("--help")).isZero();
        assertThat(run("--version")).isZero();
        assertThat(errs.toString()).contains("Usage: covey").containsPattern("\ncovey \\S+ \\(commit \\S+\\)\n$");
    }

    @Test
    void aTypingErrorIsToldWithWhatItMayHaveBeen() {
        assertThat(run("strat")).isEqualTo(MISTAKE);
        assertThat(run("start", "--confg", "x")).isEqualTo(MISTAKE);
        assertThat(run("check", "-c", "")).isEqualTo(MISTAKE);

        assertThat(errs.toString().lines())
                .containsExactly(
                        "covey: unknown command 'strat'; did you mean start?; see covey --help",
                        "covey: Unknown options: '--confg', 'x'; did you mean --config?; see covey start --help",
                        "covey: --config: '' is not allowed; expected the path of a file");
    }

    private int run(String... arguments) {
        CommandLine commandLine = Main.commandLine(arguments);
        PrintWriter out = new PrintWriter(errs, true);
        commandLine.setOut(out).setErr(out);
        return commandLine.execute(arguments);
    }
}
