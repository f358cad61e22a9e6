package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.testkit.LoopbackPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients are named by their certificates, whatever they say in CONNECT. */
@Timeout(120)
@BesideOthers
class CertificateIdentityTest {
    @TempDir
    static Path directory;

    private static Authority authority;
    private static int[] ports;
    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        ExternalTools.requireMosquittoClients();
        authority = new Authority(directory);
        authority.sign("server", "/CN=localhost", "DNS:localhost");
        authority.sign("sensor", "/O=Plant/CN=sensor-7", "URI:urn:sensor:7");
        authority.sign("nameless", "/O=Plant", "DNS:sensor.example");
        ports = LoopbackPorts.free(5);
        List<String> settings = new ArrayList<>(List.of("auth.allow-anonymous=true"));
        String[] identities = {"both", "client-id", "user-name"};
        String[] fields = {"common-name", "uri", "subject"};
        for (int i = 0; i < identities.length; i++) {
            String listener = "listeners.by-" + identities[i] + ".";
            settings.addAll(List.of(
                    listener + "type=tls",
                    listener + "port=" + ports[2 + i],
                    listener + "certificate-file=" + authority.file("server.crt"),
                    listener + "key-file=" + authority.file("server.key"),
                    listener + "client-ca-file=" + authority.file("ca.crt"),
                    listener + "certificate-identity=" + identities[i],
                    listener + "certificate-identity-field=" + fields[i]));
        }
        node = NodeProcess.start("identity", ports[0], ports[1], settings);
        node.awaitReady();
    }

    @AfterAll
    static void end() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    private static String publish(int port, String certificate, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "mosquitto_pub",
                "-d",
                "-V",
                "5",
                "-p",
                "" + port,
                "--cafile",
                authority.file("ca.crt"),
                "--cert",
                authority.file(certificate + ".crt"),
                "--key",
                authority.file(certificate + ".key"),
                "-t",
                "t",
                "-m",
                "m"));
        command.addAll(List.of(more));
        return Authority.run(command);
    }

    /** Leaves a session behind at the node, whose client id the management port tells. */
    private static void leaveSession(int port, String id, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "mosquitto_sub",
                "-p",
                "" + port,
                "--cafile",
                authority.file("ca.crt"),
                "--cert",
                authority.file("sensor.crt"),
                "--key",
                authority.file("sensor.key"),
                "-i",
                id,
                "-c",
                "-q",
                "1",
                "-t",
                "t",
                "-E"));
        command.addAll(List.of(more));
        Authority.run(command);
    }

    @Test
    void certificateNamesTheClient() throws Exception {
        leaveSession(ports[2], "other", "-u", "somebody", "-P", "secret");
        assertThat(node.get("/api/v1/sessions/sensor-7")).contains("\"subscriptions\"");
        assertThat(node.get("/api/v1/sessions/other")).contains("no session for this client id");

        leaveSession(ports[3], "other");
        assertThat(node.get("/api/v1/sessions/urn:sensor:7")).contains("\"subscriptions\"");

        leaveSession(ports[4], "own", "-u", "somebody", "-P", "secret");
        assertThat(node.get("/api/v1/sessions/own")).contains("\"subscriptions\"");
    }

    /** Where the certificate names no user, somebody has to know the one that the client names. */
    @Test
    void certificateThatNamesNoUserIsNoPassword() {
        assertThatThrownBy(() -> leaveSession(ports[3], "other", "-u", "somebody", "-P", "secret"))
                .hasMessageContaining("bad user name or password");
    }

    /** [MQTT-3.2.2-16] */
    @Test
    void clientThatLeavesItsIdToTheServerIsToldTheOneInItsCertificate() throws Exception {
        byte[] connect = {0x10, 0x0D, 0, 4, 'M', 'Q', 'T', 'T', 5, 2, 0, 60, 0, 0, 0};
        Process client = new ProcessBuilder(
                        "openssl",
                        "s_client",
                        "-quiet",
                        "-connect",
                        "localhost:" + ports[2],
                        "-cert",
                        authority.file("sensor.crt"),
                        "-key",
                        authority.file("sensor.key"))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            client.getOutputStream().write(connect);
            client.getOutputStream().flush();
            byte[] head = client.getInputStream().readNBytes(2);
            String rest = new String(client.getInputStream().readNBytes(head[1]), StandardCharsets.ISO_8859_1);
            assertThat(rest).startsWith("\0\0").contains("\u0012\0\u0008sensor-7");
        } finally {
            client.destroyForcibly().waitFor();
        }
    }

    @Test
    void certificateWithoutANameIsRefusedAndToldOf() throws Exception {
        assertThatThrownBy(() -> publish(ports[2], "nameless")).hasMessageContaining("Bad User Name or Password");

        assertThat(node.log())
                .containsPattern("refused a connection: the client certificate has no common name; address=\\S+"
                        + " listener=by-both\\. Set listeners\\.by-both\\.certificate-identity-field");
    }
}
