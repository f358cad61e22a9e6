package io.covey.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.server.settings.ManagementEndpoint;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Commands reach a management port with TLS. */
@Tag("slow")
class ManagementTlsTest {
    private static final int DAYS = 90;

    @TempDir
    private Path directory;

    private final Vertx vertx = Vertx.vertx();
    private final StringWriter told = new StringWriter();
    private int port;

    @BeforeEach
    void listen() throws Exception {
        TestKeyStore.make(directory.resolve("covey.p12"), "localhost", DAYS);
        Configuration configuration = ConfigurationLoader.load(null, Map.of(), certificate("covey.p12"));

        HttpServerOptions options = new HttpServerOptions()
                .setSsl(true)
                .setKeyCertOptions(
                        KeyCertOptions.wrap(Objects.requireNonNull(ManagementEndpoint.certificate(configuration))));
        HttpServer server = vertx.createHttpServer(options)
                .requestHandler(request -> request.response().end("{\"live\" : true}"))
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
        port = server.actualPort();
    }

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    private List<String> certificate(String file) {
        return List.of(
                "management.certificate-file=" + directory.resolve(file),
                "management.key-password=" + TestKeyStore.PASSWORD);
    }

    private int run(String... arguments) {
        CommandLine commandLine = Main.commandLine(arguments);
        PrintWriter out = new PrintWriter(told, true);
        return commandLine.setOut(out).setErr(out).execute(arguments);
    }

    private int askOwnNode(String certificate) {
        List<String> line = new ArrayList<>(List.of("health", "live", "--set", "management.port=" + port));
        certificate(certificate).forEach(assignment -> line.addAll(List.of("--set", assignment)));
        return run(line.toArray(String[]::new));
    }

    @Test
    void theNodeOfTheConfigurationIsKnownByItsCertificate() throws Exception {
        assertThat(askOwnNode("covey.p12")).as(told.toString()).isZero();
        assertThat(told.toString()).contains("\"live\" : true");

        TestKeyStore.make(directory.resolve("other.p12"), "localhost", DAYS);
        assertThat(askOwnNode("other.p12")).isEqualTo(1);
        assertThat(told.toString()).contains("the node's certificate differs");
    }

    @Test
    void anotherNodeIsTrustedByItsAuthority() throws Exception {
        Path authority = directory.resolve("ca.crt");
        TestKeyStore.keytool(
                "-exportcert",
                "-rfc",
                "-storepass",
                TestKeyStore.PASSWORD,
                "-keystore",
                directory.resolve("covey.p12").toString(),
                "-file",
                authority.toString());
        String address = "https://localhost:" + port;

        assertThat(run("health", "live", "--management", address, "--ca-file", authority.toString()))
                .as(told.toString())
                .isZero();
        assertThat(run("health", "live", "--management", address)).isEqualTo(1);
        String backup = directory.resolve("backup").toString();
        assertThat(run("backup", "--to", backup, "--management", address)).isEqualTo(2);
        assertThat(told.toString()).contains("cannot connect to " + address);
        assertThat(run("backup", "--to", backup, "--management", address, "--ca-file", authority.toString()))
                .isEqualTo(2);
        assertThat(told.toString())
                .as("this server has no backup, but TLS succeeds")
                .contains("the response of " + address);
        assertThat(run(
                        "health",
                        "live",
                        "--management",
                        "https://127.0.0.1:" + port,
                        "--ca-file",
                        authority.toString()))
                .as("the certificate is for another name")
                .isEqualTo(1);
    }
}
