package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.testkit.LoopbackPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** HAProxy tells a node the addresses of clients, which connect to HAProxy from 127.0.0.9 here. */
@Timeout(120)
@BesideOthers
class ProxyProtocolTest {
    private static final String CLIENT = "127.0.0.9";

    @TempDir
    static Path directory;

    private static int[] ports;
    private static Path certificate;
    private static NodeProcess node;
    private static Process proxy;

    @BeforeAll
    static void start() throws Exception {
        ExternalTools.requireMosquittoClients();
        ExternalTools.require("haproxy", "openssl");
        ports = LoopbackPorts.free(8);
        certificate = directory.resolve("covey.pem");
        run(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-days",
                "2",
                "-subj",
                "/CN=localhost",
                "-addext",
                "subjectAltName=IP:127.0.0.1",
                "-keyout",
                directory.resolve("key.pem").toString(),
                "-out",
                certificate.toString());
        List<String> settings = new ArrayList<>(List.of(
                "listeners.tcp.proxy-protocol=true",
                "listeners.tcp.proxy-addresses=127.0.0.1",
                "listeners.secure.type=tls",
                "listeners.secure.port=" + ports[2],
                "listeners.secure.certificate-file=" + certificate,
                "listeners.secure.key-file=" + directory.resolve("key.pem"),
                "listeners.secure.proxy-protocol=true",
                "listeners.secure.proxy-addresses=127.0.0.1",
                "listeners.named.port=" + ports[6],
                "listeners.named.proxy-protocol=true",
                "listeners.named.proxy-addresses=127.0.0.1",
                "listeners.named.certificate-identity=user-name",
                "auth.allow-anonymous=true"));
        node = NodeProcess.start("proxied", ports[0], ports[1], settings);
        node.awaitReady();
        Path both = Files.writeString(
                directory.resolve("both.pem"),
                Files.readString(certificate) + Files.readString(directory.resolve("key.pem")));
        Path configuration = Files.writeString(directory.resolve("haproxy.cfg"), """
                defaults
                  mode tcp
                  timeout connect 5s
                  timeout client 60s
                  timeout server 60s
                listen version1
                  bind 127.0.0.1:%d
                  server node 127.0.0.1:%d send-proxy check inter 200ms
                listen version2
                  bind 127.0.0.1:%d
                  server node 127.0.0.1:%d send-proxy-v2 check inter 200ms
                listen tls
                  bind 127.0.0.1:%d
                  server node 127.0.0.1:%d send-proxy-v2 check inter 200ms
                listen ends-tls
                  bind 127.0.0.1:%d ssl crt %s ca-file %s verify required
                  server node 127.0.0.1:%d send-proxy-v2-ssl-cn
                """.formatted(
                ports[3], ports[0], ports[4], ports[0], ports[5], ports[2], ports[7], both, certificate, ports[6]));
        proxy = new ProcessBuilder("haproxy", "-db", "-f", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("haproxy.log").toFile())
                .start();
        Waiting.untilDone("HAProxy listens", () -> publish("up", ports[3]));
    }

    @AfterAll
    static void end() throws InterruptedException {
        if (proxy != null) {
            proxy.destroyForcibly().waitFor();
        }
        if (node != null) {
            node.kill();
        }
    }

    private static void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(said).isZero();
    }

    private static void publish(String id, int port, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "mosquitto_pub",
                "-h",
                "127.0.0.1",
                "-A",
                CLIENT,
                "-p",
                "" + port,
                "-i",
                id,
                "-q",
                "1",
                "-t",
                "t",
                "-m",
                "m"));
        command.addAll(List.of(more));
        run(command.toArray(String[]::new));
    }

    private static void assertSeenFromItsOwnAddress(String id, int port, String... more) throws Exception {
        assertSeen(id, port, "\"" + CLIENT + ":", more);
    }

    private static void assertSeen(String id, int port, String reported, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "mosquitto_sub",
                "-h",
                "127.0.0.1",
                "-A",
                CLIENT,
                "-p",
                "" + port,
                "-i",
                id,
                "-t",
                "t/" + id,
                "-W",
                "60"));
        command.addAll(List.of(more));
        Process client = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            Waiting.untilDone(
                    "the node reports the client address",
                    () -> assertThat(node.get("/api/v1/sessions/" + id) + node.get("/api/v1/clients/" + id))
                            .contains(reported));
        } finally {
            client.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void clientsAreSeenFromTheirOwnAddress(int port) throws Exception {
        assertSeenFromItsOwnAddress("plain-" + port, ports[port]);
    }

    @Test
    void tlsBeginsBehindTheHeader() throws Exception {
        assertSeenFromItsOwnAddress("secure", ports[5], "--cafile", certificate.toString());
    }

    @Test
    void theCertificateThatTheProxyHasVerifiedNamesTheUser() throws Exception {
        String key = directory.resolve("key.pem").toString();

        assertSeen(
                "certified",
                ports[7],
                "\"user\" : \"localhost\"",
                "--cafile",
                certificate.toString(),
                "--cert",
                certificate.toString(),
                "--key",
                key);
    }

    @Test
    void theProxysHealthChecksAreNoRefusedClients() throws Exception {
        TimeUnit.SECONDS.sleep(1); // some checks of each listener

        assertThat(node.log()).doesNotContainPattern("refused a connection: .* address=127\\.0\\.0\\.1:");
    }

    @Test
    void theLogTellsOfClientsThatComePastTheProxy() throws Exception {
        assertThatThrownBy(() -> publish("direct", ports[0])).isInstanceOf(AssertionError.class);

        assertThat(node.log())
                .containsPattern("refused a connection: the peer is not a trusted proxy of this listener;"
                        + " address=127\\.0\\.0\\.9:\\d+ listener=tcp\\. Connect through the proxy, or add the"
                        + " address to listeners\\.tcp\\.proxy-addresses");
    }
}
