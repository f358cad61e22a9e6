package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.testkit.LoopbackPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What OpenSSL's client gets from listeners with several certificates, with revocation lists, and by ALPN. */
@Timeout(120)
@BesideOthers
class TlsOptionsTest {
    @TempDir
    static Path directory;

    private static Authority authority;
    private static int[] ports;
    private static NodeProcess node;

    @BeforeAll
    static void start(TestInfo test) throws Exception {
        ExternalTools.requireMosquittoClients();
        authority = new Authority(directory);
        authority.sign("server", "/CN=localhost", "DNS:localhost");
        authority.sign("plant", "/CN=plant", "DNS:plant.example,DNS:*.plant.example");
        authority.sign("good", "/CN=good", "DNS:good");
        authority.sign("stolen", "/CN=stolen", "DNS:stolen");
        authority.revoke();
        ports = LoopbackPorts.free(9);
        List<String> settings = new ArrayList<>();
        for (String listener : List.of("several.", "checking.", "web.")) {
            String prefix = "listeners." + listener;
            settings.addAll(List.of(
                    prefix + "type=" + (listener.equals("web.") ? "secure-websocket" : "tls"),
                    prefix + "port=" + ports[2 + settings.size() / 4],
                    prefix + "certificate-file=" + authority.file("server.crt"),
                    prefix + "key-file=" + authority.file("server.key")));
        }
        authority.signEd25519("edwards", "/CN=localhost");
        settings.addAll(List.of(
                "listeners.edwards.type=tls",
                "listeners.edwards.port=" + ports[5],
                "listeners.edwards.certificate-file=" + authority.file("edwards.crt"),
                "listeners.edwards.key-file=" + authority.file("edwards.key")));
        settings.addAll(List.of(
                "listeners.several.certificates=" + authority.file("plant.key") + "," + authority.file("plant.crt"),
                "listeners.checking.client-ca-file=" + authority.file("ca.crt"),
                "listeners.checking.crl-file=" + authority.file("crl.pem")));
        authority.signP521("p521", "/CN=p521");
        for (String listener : List.of("java", "pinned")) {
            String prefix = "listeners." + listener + ".";
            boolean pinned = listener.equals("pinned");
            settings.addAll(List.of(
                    prefix + "type=tls",
                    prefix + "port=" + ports[pinned ? 7 : 6],
                    prefix + "certificate-file=" + authority.file("server.crt"),
                    prefix + "key-file=" + authority.file("server.key"),
                    prefix + "client-ca-file=" + authority.file(pinned ? "edwards.crt" : "ca.crt"),
                    prefix + "tls-library=" + (pinned ? "auto" : "java")));
        }
        settings.addAll(fleetListener());
        List<String> javaOptions = test.getTestClass().orElseThrow() == TlsOptionsTest.class
                ? List.of()
                : List.of("-Dio.netty.handler.ssl.noOpenSsl=true");
        node = NodeProcess.start(
                "tls-options", ports[0], ports[1], NodeProcess.newData("tls-options"), settings, javaOptions);
        node.awaitReady();
    }

    /** Pins 1,000 devices. All but the first are copies under another name: a pinned signature is never checked. */
    private static List<String> fleetListener() throws Exception {
        authority.sign("device", "/O=A manufacturer of small devices/OU=Sensors/CN=device-1000", "DNS:device");
        String base64 = Files.readString(directory.resolve("device.crt")).replaceAll("-----.*", "");
        String der = new String(Base64.getMimeDecoder().decode(base64), StandardCharsets.ISO_8859_1);
        StringBuilder pem = new StringBuilder();
        for (int i = 1_000; i < 2_000; i++) {
            byte[] renamed = der.replace("device-1000", "device-" + i).getBytes(StandardCharsets.ISO_8859_1);
            pem.append("-----BEGIN CERTIFICATE-----\n")
                    .append(Base64.getMimeEncoder().encodeToString(renamed))
                    .append("\n-----END CERTIFICATE-----\n");
        }
        return List.of(
                "listeners.fleet.type=tls",
                "listeners.fleet.port=" + ports[8],
                "listeners.fleet.certificate-file=" + authority.file("server.crt"),
                "listeners.fleet.key-file=" + authority.file("server.key"),
                "listeners.fleet.client-ca-file=" + Files.writeString(directory.resolve("fleet.pem"), pem));
    }

    @AfterAll
    static void end() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    private static String client(int port, String... options) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("openssl", "s_client", "-connect", "localhost:" + port, "-CAfile"));
        command.add(authority.file("ca.crt"));
        command.addAll(List.of(options));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile())
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return said;
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, localhost",
        "plant.example, plant",
        "hall-3.plant.example, plant",
        "a.hall-3.plant.example, localhost",
        "elsewhere.example, localhost"
    })
    void clientsGetTheCertificateOfTheHostThatTheyAskFor(String host, String subject) throws Exception {
        for (String version : List.of("-tls1_2", "-tls1_3")) {
            assertThat(client(ports[2], version, "-servername", host))
                    .contains("subject=CN = " + subject + "\n")
                    .contains("Verify return code: 0 (ok)");
        }
    }

    @Test
    void clientsThatNameNoHostGetTheFirstCertificate() throws Exception {
        assertThat(client(ports[2], "-noservername")).contains("subject=CN = localhost\n");
    }

    @Test
    void clientsThatMissTheirHostInTheCertificateAreTold() throws Exception {
        List<String> command = List.of(
                "mosquitto_pub",
                "-h",
                "127.0.0.1",
                "-p",
                "" + ports[2],
                "--cafile",
                authority.file("ca.crt"),
                "-t",
                "t",
                "-m",
                "m");
        assertThatThrownBy(() -> Authority.run(command)).isInstanceOf(AssertionError.class);

        Waiting.untilDone(
                "the log names the client",
                () -> assertThat(node.log())
                        .containsPattern("refused a connection: the client does not trust the listener's certificate;"
                                + " address=\\S+ listener=several"));
    }

    @Test
    void keysThatOnlyJavaKnowsWorkToo() throws Exception {
        assertThat(client(ports[5])).contains("Peer signature type: ed25519").contains("Verify return code: 0 (ok)");
    }

    @Test
    void protocolsAreAgreedOnByAlpn() throws Exception {
        assertThat(client(ports[2], "-alpn", "mqtt")).contains("ALPN protocol: mqtt\n");
        assertThat(client(ports[2], "-alpn", "x-amzn-mqtt-ca")).contains("ALPN protocol: x-amzn-mqtt-ca\n");
        assertThat(client(ports[4], "-alpn", "h2,http/1.1")).contains("ALPN protocol: http/1.1\n");
        assertThat(client(ports[2])).contains("No ALPN negotiated").contains("Verify return code: 0 (ok)");

        assertThat(client(ports[2], "-alpn", "h2"))
                .as("a protocol that the listener does not know")
                .contains("No ALPN negotiated")
                .contains("Verify return code: 0 (ok)");
    }

    @Test
    void acceptsEd25519AndP521ClientCertificates() throws Exception {
        assertThat(publish("edwards", ports[6])).isEmpty();
        assertThat(publish("p521", ports[6])).isEmpty();
        assertThat(node.log()).contains("TLS enabled; listener=pinned library=Java");
    }

    private static Process connect(String name) throws Exception {
        Process client = new ProcessBuilder(
                        "openssl",
                        "s_client",
                        "-quiet",
                        "-connect",
                        "localhost:" + ports[3],
                        "-cert",
                        authority.file(name + ".crt"),
                        "-key",
                        authority.file(name + ".key"))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        client.getOutputStream()
                .write(new ConnectBytes(Mqtt.V311, "connected-" + name)
                        .keepAlive(0)
                        .bytes());
        client.getOutputStream().flush();
        assertThat(client.getInputStream().readNBytes(4)).containsExactly(0x20, 2, 0, 0);
        return client;
    }

    private static String publish(String name) throws Exception {
        return publish(name, ports[3]);
    }

    private static String publish(String name, int port) throws Exception {
        return Authority.run(List.of(
                "mosquitto_pub",
                "-p",
                "" + port,
                "--cafile",
                authority.file("ca.crt"),
                "--cert",
                authority.file(name + ".crt"),
                "--key",
                authority.file(name + ".key"),
                "-t",
                "t",
                "-m",
                "m",
                "-q",
                "1"));
    }

    /** A client may resume its TLS session without showing its certificate again. */
    private static String resume(String version) throws Exception {
        return client(ports[3], version, "-sess_in", authority.file("session" + version));
    }

    private static void saveSession(String version) throws Exception {
        Process client = new ProcessBuilder(
                        "openssl",
                        "s_client",
                        "-quiet",
                        version,
                        "-connect",
                        "localhost:" + ports[3],
                        "-cert",
                        authority.file("stolen.crt"),
                        "-key",
                        authority.file("stolen.key"),
                        "-sess_out",
                        authority.file("session" + version))
                .redirectErrorStream(true)
                .start();
        client.getOutputStream().write(new byte[] {0x10, 0x0D, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 60, 0, 1, 's'});
        client.getOutputStream().flush();
        client.getInputStream().readNBytes(4); // CONNACK, so the session's ticket has come before it
        client.getOutputStream().write(new byte[] {(byte) 0xE0, 0});
        client.getOutputStream().close();
        client.getInputStream().readAllBytes();
        client.waitFor();
    }

    @Test
    void clientsOfAnUnknownAuthorityAreToldSo(@TempDir Path elsewhere) throws Exception {
        Authority unknown = new Authority(elsewhere); // with the name of the known one
        unknown.sign("stranger", "/CN=stranger", "DNS:stranger");

        String said = client(
                ports[3], "-tls1_2", "-cert", unknown.file("stranger.crt"), "-key", unknown.file("stranger.key"));

        assertThat(said).containsAnyOf("alert unknown ca", "alert certificate unknown");
        Waiting.untilDone(
                "the log names the client",
                () -> assertThat(node.log())
                        .containsPattern(
                                "the client certificate is not signed by a trusted CA; its issuer is CN=Authority;"
                                        + " user='stranger' address=\\S+ listener=checking"));
    }

    @Test
    void revokedClientsAreRefusedAlsoWithAnOldTlsSession() throws Exception {
        publish("good");
        publish("stolen");
        for (String version : List.of("-tls1_2", "-tls1_3")) {
            saveSession(version);
            assertThat(resume(version)).contains("Reused, ");
        }

        Process good = connect("good");
        Process stolen = connect("stolen");
        try {
            authority.revoke("stolen");

            assertThat(stolen.waitFor(60, TimeUnit.SECONDS))
                    .as("the revoked client is disconnected")
                    .isTrue();
            good.getOutputStream().write(new byte[] {(byte) 0xC0, 0});
            good.getOutputStream().flush();
            assertThat(good.getInputStream().readNBytes(2)).as("PINGRESP").containsExactly(0xD0, 0);
        } finally {
            good.destroy();
            stolen.destroy();
        }

        Waiting.untilDone(
                "the node has read the new list",
                () -> assertThatThrownBy(() -> publish("stolen")).isInstanceOf(AssertionError.class));
        publish("good");
        Waiting.untilDone(
                "the log names the client",
                () -> assertThat(node.log())
                        .containsPattern("the client certificate has been revoked; its serial number is \\p{XDigit}+;"
                                + " user='stolen' address=\\S+ listener=checking"));
        for (String version : List.of("-tls1_2", "-tls1_3")) {
            assertThat(resume(version)).doesNotContain("Reused, ");
        }
        assertThat(node.get("/metrics"))
                .containsPattern("covey_revocation_list_expiry_seconds\\{[^}]*listener=\"checking\"[^}]*} 1[0-9.E]+");
    }

    @Test
    void aThousandPinnedCertificatesDoNotEnlargeTheHandshake() throws Exception {
        String certificate = authority.file("device.crt");
        String key = authority.file("device.key");
        for (String version : List.of("-tls1_2", "-tls1_3")) {
            assertThat(client(ports[8], version, "-cert", certificate, "-key", key))
                    .containsPattern("handshake has read [12]?\\d{3} bytes")
                    .doesNotContain("alert");
        }
        Authority.run(List.of(
                "mosquitto_pub",
                "-h",
                "localhost",
                "-p",
                "" + ports[8],
                "--cafile",
                authority.file("ca.crt"),
                "--cert",
                certificate,
                "--key",
                key,
                "-q",
                "1",
                "-t",
                "fleet",
                "-n"));
    }
}
