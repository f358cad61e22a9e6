package io.covey.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.reload.ReloadScope;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every secret of the configuration rotates without a restart. A new secret key fails here until it has a test. */
@Timeout(120)
class CredentialRotationTest {
    private static final String KEY_PASSWORD = "ServerCertificateTest#aRenewedKeyMayHaveANewPassword";
    private static final String CLUSTER_SECRET = "EncryptionTest#theSecretRotatesWithoutARestart";
    private static final String HTTP_SINK = "sinks.x.url=http://PEER/ sinks.x.topics=a sinks.x.retry-max=1s";

    /** The settings with which a node sends the secret to the test's socket. */
    private static final Map<String, String> SENT = Map.of(
            "auth.http.authorization", "auth.http.url=http://PEER/",
            "access.http.authorization", "access.http.url=http://PEER/",
            "sinks.x.authorization", HTTP_SINK,
            "sinks.x.password", HTTP_SINK + " sinks.x.user-name=u",
            "bridges.x.password",
                    "bridges.x.address=PEER bridges.x.topics=a bridges.x.user-name=u bridges.x.retry-max=1s");

    /** The tests of the secrets whose peer has a protocol of its own. */
    private static final Map<String, String> TESTED_ELSEWHERE = Map.ofEntries(
            Map.entry("auth.sql.password", "JdbcPoolTest#aNewConnectionUsesTheCurrentPasswordFile"),
            Map.entry("sinks.x.signing-secret", "HttpTargetTest#signsWithTheCurrentSecretFile"),
            Map.entry("sources.x.password", "SourceCredentialsTest#theNextConsumerUsesTheCurrentPasswordFile"),
            Map.entry("management.oidc.client-secret", "OidcProviderTest#theTokenRequestHasTheCurrentClientSecret"),
            Map.entry("management.oidc.proxy-password", "OidcProviderTest#theProxyGetsTheCurrentPassword"),
            Map.entry("cluster.secret", CLUSTER_SECRET),
            Map.entry("cluster.former-secret", CLUSTER_SECRET),
            Map.entry("cluster.event-bus.key-password", "EventBusTlsTest#aRunningNodeTakesANewCertificate"),
            Map.entry("listeners.tcp.key-password", KEY_PASSWORD),
            Map.entry("management.key-password", KEY_PASSWORD),
            Map.entry("bridges.x.key-password", KEY_PASSWORD),
            Map.entry("sinks.x.key-password", KEY_PASSWORD),
            Map.entry("sources.x.key-password", KEY_PASSWORD));

    @TempDir
    Path directory;

    static Stream<String> secretKeys() {
        Configuration all = ConfigurationLoader.load(
                Map.of(
                        "sinks.x.topics",
                        "a",
                        "sources.x.topics",
                        "a",
                        "bridges.x.topics",
                        "a",
                        "plugins.x.directory",
                        "a"),
                "the test");
        Map<String, String> texts = new HashMap<>();
        all.keys().forEach(key -> texts.put(key, "text"));
        return all.with(texts, "the test").entries().stream()
                .filter(entry -> entry.value().equals("****"))
                .map(Configuration.Entry::key);
    }

    static Stream<String> sentKeys() {
        return SENT.keySet().stream().sorted();
    }

    private Path write(String secret) throws IOException {
        return Files.writeString(directory.resolve("secret"), secret + "\n");
    }

    @ParameterizedTest
    @MethodSource("secretKeys")
    void aChangedFileNeedsNoRestartAndATestShowsThatItIsUsed(String key) throws IOException {
        Map<String, String> keys =
                new HashMap<>(Map.of(key + "-file", write("first").toString()));
        if (key.matches("cluster.(former-)?secret")) {
            keys.put(key.contains("former") ? "cluster.secret" : "cluster.former-secret", "first");
        }
        Configuration before = ConfigurationLoader.load(keys, "the test");
        write("second");

        ReloadScope scope = ReloadScope.of(before, ConfigurationLoader.load(keys, "the test"));

        assertThat(scope.restartRequired()).isEmpty();
        assertThat(scope.applicable().text(key)).isEqualTo("second");
        if (!SENT.containsKey(key)) {
            assertThat(TESTED_ELSEWHERE).containsKey(key);
            String[] test = TESTED_ELSEWHERE.get(key).split("#", -1);
            assertThat(sourceOf(test[0])).content().contains("void " + test[1] + "(");
        }
    }

    private static Path sourceOf(String test) throws IOException {
        try (Stream<Path> modules = Files.find(Path.of("..", ".."), 4, (path, type) -> path.endsWith("src/test"))) {
            for (Path tests : modules.toList()) {
                try (Stream<Path> files = Files.find(tests, 10, (path, type) -> path.endsWith(test + ".java"))) {
                    List<Path> found = files.toList();
                    if (!found.isEmpty()) {
                        return found.get(0);
                    }
                }
            }
        }
        throw new AssertionError("there is no " + test);
    }

    @Tag("integrations")
    @Tag("slow")
    @ParameterizedTest
    @MethodSource("sentKeys")
    void aNodeSendsTheNewContentOfTheFileWithoutAReload(String key) throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            List<String> settings = new ArrayList<>(List.of(SENT.get(key)
                    .replace("PEER", "127.0.0.1:" + peer.getLocalPort())
                    .split(" ")));
            settings.add(key + "=first-credential");
            try (ManagedNode node = new ManagedNode(directory.resolve("data"), settings.toArray(String[]::new))) {
                // The text stays the same, so only the file shows that the node must follow it from now on.
                settings.set(settings.size() - 1, key + "-file=" + write("first-credential"));
                assertThat(node.reload(settings.toArray(String[]::new))).isEmpty();
                Thread clients = new Thread(() -> keepPublishing(node.port()));
                clients.start();
                try {
                    awaitSecret(peer, "first-credential");
                    write("second-credential");
                    awaitSecret(peer, "second-credential");
                } finally {
                    clients.interrupt();
                    clients.join();
                }
            }
        }
    }

    private static void keepPublishing(int port) {
        try {
            while (true) {
                try (PlainClient client = new PlainClient(port, "user")) {
                    if (client.reason == 0) {
                        client.publish("a", new byte[0]);
                    }
                }
                Thread.sleep(200);
            }
        } catch (InterruptedException done) {
            Thread.currentThread().interrupt();
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
    }

    /** Reads the beginning of each connection and closes it, so that the node retries. */
    private static void awaitSecret(ServerSocket peer, String secret) throws IOException {
        String basic = Base64.getEncoder().encodeToString(("u:" + secret).getBytes(ISO_8859_1));
        peer.setSoTimeout(60_000);
        String request = "";
        while (!request.contains(secret) && !request.contains(basic) && !Thread.interrupted()) {
            try (Socket connection = peer.accept()) {
                byte[] bytes = new byte[4096];
                request = new String(
                        bytes, 0, Math.max(0, connection.getInputStream().read(bytes)), ISO_8859_1);
            }
        }
        assertThat(request).containsAnyOf(secret, basic);
    }
}
