package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with a secret of each kind: none of them is in anything that it says, even at the lowest level of the log, or in the list of processes. */
@Timeout(240)
@BesideOthers
class SecretsStaySecretTest {
    private static final String KEY_PASSWORD = "known-key-password";
    private static final String CLUSTER = "known-cluster-secret";
    private static final String TOKEN = "known-token-of-a-program";
    private static final String PASSWORD = "known-password";
    private static final String CHECKER = "known-authorization";
    private static final String URL_PASSWORD = "known-url-password";
    private static final String HMAC_KEY = "known-secret-of-an-access-key";

    /** Of {@link #PASSWORD}, by crypt(3) of libxcrypt. */
    private static final String HASH = "$2b$05$9I0x2ULHjHPv44tqYx/39eXBYgLJuKTqkQuFc7IH7lV9Z5H9X8hby";

    private static final List<String> SECRETS = List.of(
            KEY_PASSWORD,
            CLUSTER,
            TOKEN,
            PASSWORD,
            CHECKER,
            URL_PASSWORD,
            HMAC_KEY,
            HASH,
            base64("anna:" + PASSWORD),
            base64(PASSWORD));

    @TempDir
    Path directory;

    private final List<String> said = new ArrayList<>();
    private NodeProcess node;

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    private Path file(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content);
    }

    private List<String> assignments(int[] ports) throws IOException {
        return List.of(
                "log.level=trace",
                "mqtt.temporary-errors=reason-code",
                "listeners.secure.type=tls",
                "listeners.secure.port=" + ports[2],
                "listeners.secure.certificate-file=" + directory.resolve("covey.p12"),
                "cluster.enabled=true",
                "cluster.port=" + ports[3],
                "cluster.event-bus-port=" + ports[4],
                "cluster.members=127.0.0.1:" + ports[3],
                "cluster.backup-count=0",
                "auth.password-file=" + file("passwords", "anna:" + HASH + "\n"),
                "auth.signature-file=" + file("signatures", "access:" + HMAC_KEY + "\n"),
                "auth.http.url=http://covey:" + URL_PASSWORD + "@127.0.0.1:" + ports[5] + "/",
                "management.users-file=" + directory.resolve("passwords"),
                "management.tokens-file=" + file("tokens", "read " + TOKEN + "\n"),
                "bridges.self.address=127.0.0.1:" + ports[0],
                "bridges.self.user-name=anna",
                "bridges.self.topics=a out 1 \"\" b/");
    }

    /** What a program says that gets its secrets as the node does. */
    private String run(Map<String, String> variables, String... command) throws Exception {
        List<String> line = new ArrayList<>(CoveyCommand.withClassArchive());
        line.addAll(List.of(command));
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().putAll(variables);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        said.add(output);
        return output;
    }

    private String ask(String path, String authorization) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.managementPort() + path))
                .header("Authorization", authorization)
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        said.add(response.headers() + response.body());
        return response.statusCode() + response.body();
    }

    private int logIn(int port, String user, String password) throws Exception {
        ConnectBytes connect =
                new ConnectBytes(Mqtt.V311, "lamp").userName(Bytes.utf8(user)).password(Bytes.utf8(password));
        try (Wire wire =
                new Wire(new InetSocketAddress("127.0.0.1", port), Mqtt.V311, "lamp", false).send(connect.bytes())) {
            return wire.next(Packet.CONNACK).code();
        }
    }

    @Test
    void noneIsInAnythingThatANodeSays() throws Exception {
        TlsTest.makeCertificate(directory.resolve("covey.p12"), KEY_PASSWORD);
        int[] ports = LoopbackPorts.free(6);
        Path clusterSecret = file("cluster", CLUSTER + "\n");
        Map<String, String> variables = Map.of(
                "COVEY_CLUSTER__SECRET_FILE",
                clusterSecret.toString(),
                "COVEY_LISTENERS__SECURE__KEY_PASSWORD",
                KEY_PASSWORD,
                "COVEY_AUTH__HTTP__AUTHORIZATION",
                CHECKER,
                "COVEY_BRIDGES__SELF__PASSWORD",
                PASSWORD);
        List<String> program = new ArrayList<>(List.of("env"));
        variables.forEach((name, value) -> program.add(name + "=" + value));
        List<String> assignments = assignments(ports);
        node = NodeProcess.startBy(program, "secrets", ports[0], ports[1], directory.resolve("data"), assignments);
        node.awaitReady();

        Waiting.untilDone("the bridge logs in", () -> assertThat(node.log()).contains("bridge connected; name=self"));
        assertThat(logIn(ports[0], "anna", PASSWORD)).isZero();
        assertThat(logIn(ports[0], "anna", PASSWORD + "-mistaken")).isNotZero();
        assertThat(logIn(ports[0], "ben", PASSWORD)).isNotZero();
        assertThat(ask("/api/v1/sessions", "Bearer " + TOKEN)).startsWith("200");
        assertThat(ask("/api/v1/sessions", "Bearer " + TOKEN + "-mistaken")).startsWith("401");
        assertThat(ask("/api/v1/sessions", "Basic " + base64("anna:" + PASSWORD)))
                .startsWith("200");
        assertThat(ask("/api/v1/sessions/lamp", "Basic " + base64("ben:" + PASSWORD)))
                .startsWith("401");
        String management = "http://127.0.0.1:" + ports[1];
        assertThat(run(Map.of("COVEY_CREDENTIALS", TOKEN), "sessions", "--management", management))
                .contains("CLIENT ID");
        run(Map.of("COVEY_CREDENTIALS", "anna:" + PASSWORD), "drain", "--management", management);
        node.hangUp();
        said.add(node.get("/metrics") + node.get("/health/ready") + node.get("/api/v1/sessions"));
        said.add(ProcessHandle.allProcesses()
                .map(process -> process.info().commandLine().orElse(""))
                .filter(line -> line.contains("node.name=secrets"))
                .toList()
                .toString()
                .replace("covey:" + URL_PASSWORD + "@", "")); // the test has put it there
        checkAndMistakes(variables, assignments);
        node.terminate();

        said.add(node.log());
        for (String secret : SECRETS) {
            assertThat(said).as(secret).noneMatch(text -> text.contains(secret));
        }
    }

    /** Prints the configuration, and one error for each secret. */
    private void checkAndMistakes(Map<String, String> variables, List<String> assignments) throws Exception {
        List<String> check = new ArrayList<>(List.of("check", "--config", "/dev/null"));
        assignments.forEach(assignment -> check.addAll(List.of("--set", assignment)));
        assertThat(run(variables, check.toArray(String[]::new))).contains("cluster.secret = ****");
        for (String mistaken : List.of(
                "cluster.secret=" + CLUSTER.substring(0, 13),
                "listeners.secure.key-password=" + KEY_PASSWORD + "-mistaken",
                "cluster.secrets=" + CLUSTER,
                "management.tokens-file=" + file("wrong-tokens", TOKEN + "\n"),
                "bridges.self.address=anna:" + PASSWORD + "@127.0.0.1",
                "auth.password-file=" + file("wrong-passwords", "anna:" + PASSWORD + "\n"),
                "auth.signature-file=" + file("wrong-signatures", HMAC_KEY + "\n"))) {
            List<String> wrong = new ArrayList<>(check);
            wrong.addAll(List.of("--set", mistaken));
            assertThat(run(variables, wrong.toArray(String[]::new)))
                    .as(mistaken)
                    .contains("covey: ")
                    .doesNotContain(CLUSTER.substring(0, 13));
        }
    }
}
