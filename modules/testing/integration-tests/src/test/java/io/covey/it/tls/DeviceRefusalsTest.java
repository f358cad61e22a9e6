package io.covey.it.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.covey.it.Authority;
import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The operator finds why a device was refused, by its name, and learns of whatever locks a fleet out. */
@BesideOthers
@Timeout(120)
class DeviceRefusalsTest {
    private static final Duration PAST = Duration.ofHours(-1);
    private static final Duration MONTH = Duration.ofDays(30);
    private static final AtomicReference<String> AUTH_REQUEST = new AtomicReference<>();

    @TempDir
    static Path directory;

    private static Credential root;
    private static Credential issuing;
    private static HttpServer service;
    private static int[] ports;
    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        ExternalTools.requireMosquittoClients();
        root = Credential.root("CN=Root", "P-256");
        issuing = root.intermediate("CN=Issuing", "P-256");
        root.write(directory, "ca");
        root.sign("CN=localhost", Credential.YEAR).write(directory, "server");
        Files.writeString(directory.resolve("crl.pem"), issuing.revocationList(MONTH));
        ports = LoopbackPorts.free(6);
        startService();
        List<String> settings = new ArrayList<>(List.of(
                "mqtt.connect-timeout=3",
                "mqtt.queue.messages=1",
                "auth.allow-anonymous=true",
                "auth.http.url=http://127.0.0.1:" + ports[5],
                "management.trust-local=true",
                "listeners.web.type=websocket",
                "listeners.web.port=" + ports[4],
                "listeners.devices.certificate-identity=user-name",
                "listeners.devices.crl-file=" + directory.resolve("crl.pem")));
        List.of("devices", "users")
                .forEach(name -> settings.addAll(Stream.of(
                                "type=tls",
                                "port=" + ports[name.equals("devices") ? 2 : 3],
                                "certificate-file=" + directory.resolve("server.crt"),
                                "key-file=" + directory.resolve("server.key"),
                                "client-ca-file=" + directory.resolve("ca.crt"))
                        .map(("listeners." + name + ".")::concat)
                        .toList()));
        node = NodeProcess.start("refusals", ports[0], ports[1], settings);
        node.awaitReady();
        assertThat(publish(issuing.sign("CN=first", MONTH), "first")).contains("CONNACK (0)");
    }

    private static void startService() throws IOException {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[5]), 0);
        service.createContext("/", exchange -> {
            AUTH_REQUEST.set(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        service.start();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        service.stop(0);
        if (node != null) {
            node.kill();
        }
    }

    private static String publish(Credential device, String clientId, String... more) throws Exception {
        String files = device.write(directory, "device");
        List<String> command = new ArrayList<>(List.of(
                "mosquitto_pub",
                "-d",
                "-p",
                "" + ports[2],
                "-c",
                "-i",
                clientId,
                "-t",
                "t",
                "-m",
                "m",
                "--cafile",
                directory + "/ca.crt",
                "--cert",
                files + ".crt",
                "--key",
                files + ".key"));
        command.addAll(List.of(more));
        return new String(
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .start()
                        .getInputStream()
                        .readAllBytes(),
                UTF_8);
    }

    private static String covey(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--management", "http://127.0.0.1:" + node.managementPort()));
        return CoveyCommand.run(0, "", all);
    }

    private static void awaitRejection(String name, String cause) throws Exception {
        Waiting.untilDone(
                "the refusal is listed",
                () -> assertThat(covey("rejections", name)).contains(cause));
        assertThat(node.log().lines()).anyMatch(line -> line.contains(name) && line.contains(cause));
    }

    private static Wire open(Mqtt version) throws IOException {
        return new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[0]), version, "", true);
    }

    @Test
    void aRejectedCertificateIsFoundByItsName() throws Exception {
        publish(issuing.sign("CN=expired-7", PAST), "unseen");
        publish(Credential.root("CN=Other", "P-256").sign("CN=foreign-7", MONTH), "unseen");

        awaitRejection("expired-7", "the client certificate expired at");
        awaitRejection("foreign-7", "not signed by a trusted CA; its issuer is CN=Other");
        assertThat(CoveyCommand.attempt(
                                "", List.of("explain", "expired-7", "--management", "http://127.0.0.1:" + ports[1]))
                        .output())
                .contains("the client certificate expired at");
    }

    @Test
    void anInvalidConnectIsFoundByItsClientId() throws Exception {
        try (Wire flags = open(Mqtt.V311);
                Wire will = open(Mqtt.V5)) {
            flags.send(new ConnectBytes(Mqtt.V311, "flags-7").setFlags(0x20).bytes());
            will.send(new ConnectBytes(Mqtt.V5, "will-7")
                    .will("a/".repeat(2_000), "", 0, false)
                    .bytes());

            awaitRejection("flags-7", "Will Retain without a Will");
            awaitRejection("will-7", "Will rejected");
        }
    }

    @Test
    void aRejectedMqtt3PublisherIsFound() throws Exception {
        try (Wire reader = open(Mqtt.V5);
                Wire publisher = open(Mqtt.V311)) {
            reader.send(new ConnectBytes(Mqtt.V5, "reader").persistent().bytes())
                    .next(Packet.CONNACK);
            reader.subscribe("full", 1).disconnect();
            publisher.send(new ConnectBytes(Mqtt.V311, "publisher-7").bytes()).next(Packet.CONNACK);

            publisher.publish("full", "1", 1).send(publisher.make.publish("full", "2", 1, 9));

            awaitRejection("publisher-7", "MQTT 3 cannot report a rejected publish: ");
        }
    }

    @Test
    void aTextFrameIsNotReportedAsALostConnection() throws Exception {
        byte[] connect = new ConnectBytes(Mqtt.V311, "browser-7").bytes();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports[4])) {
            String upgrade = """
                    GET / HTTP/1.1
                    Upgrade: websocket
                    Connection: Upgrade
                    Sec-WebSocket-Version: 13
                    Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==
                    Sec-WebSocket-Protocol: mqtt

                    """;
            socket.getOutputStream().write(upgrade.replace("\n", "\r\n").getBytes(UTF_8));
            socket.getOutputStream().write(new byte[] {(byte) 0x82, (byte) (0x80 | connect.length), 0, 0, 0, 0});
            socket.getOutputStream().write(connect);
            Waiting.untilDone(
                    "it is connected",
                    () -> assertThat(covey("clients", "--state", "connected")).contains("browser-7"));

            socket.getOutputStream().write(new byte[] {(byte) 0x81, (byte) 0x80, 0, 0, 0, 0});
            socket.getInputStream().readAllBytes();
        }

        awaitRejection("browser-7", "the client sent a WebSocket text frame");
    }

    @Test
    void theHandshakeFollowsTheConnectTimeout() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports[2])) {
            long start = System.nanoTime();

            assertThat(socket.getInputStream().read()).isEqualTo(-1);

            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(2));
            assertThat(covey("rejections")).contains("the TLS handshake timed out");
        }
    }

    @Test
    void aCertificateIsVisibleAndCanBeBanned() throws Exception {
        Credential device = issuing.sign("CN=sensor-8", Duration.ofDays(3));
        assertThat(publish(device, "sensor-8", "-p", "" + ports[3], "-u", "anna", "-P", "secret"))
                .contains("CONNACK (0)");
        String printed = Authority.run(List.of(
                        "openssl", "x509", "-in", directory + "/device.crt", "-noout", "-fingerprint", "-sha256"))
                .strip();
        String fingerprint = printed.replaceAll(".*=|:", "");
        String serial = Authority.run(List.of("openssl", "x509", "-in", directory + "/device.crt", "-noout", "-serial"))
                .strip()
                .substring(7);
        String expires = device.certificate().getNotAfter().toInstant().toString();

        assertThat(new JsonObject(AUTH_REQUEST.get()).getMap())
                .containsAllEntriesOf(Map.of(
                        "cert_serial",
                        serial,
                        "cert_fingerprint",
                        fingerprint,
                        "cert_issuer",
                        "CN=Issuing",
                        "cert_expires",
                        expires));
        assertThat(covey("client", "sensor-8")).contains(fingerprint, serial, "CN=Issuing", expires);
        assertThat(covey("clients", "--certificate-expires", "7d"))
                .contains("sensor-8", expires)
                .doesNotContain("first");

        Process connected = new ProcessBuilder(
                        "mosquitto_sub",
                        "-V",
                        "5",
                        "-p",
                        "" + ports[2],
                        "-i",
                        "banned-8",
                        "-t",
                        "t",
                        "--cafile",
                        directory + "/ca.crt",
                        "--cert",
                        directory + "/device.crt",
                        "--key",
                        directory + "/device.key")
                .start();
        try {
            Waiting.untilDone(
                    "it is connected",
                    () -> assertThat(covey("clients", "--state", "connected")).contains("banned-8"));
            covey("ban", "certificate", printed, "--reason", "stolen");
            awaitRejection("banned-8", "the certificate is banned: stolen");
        } finally {
            connected.destroyForcibly();
        }
        assertThat(publish(device, "other-8")).doesNotContain("CONNACK (0)");
        assertThat(publish(issuing.sign("CN=sensor-8", MONTH), "other-8")).contains("CONNACK (0)");
    }

    private static String statusAfter(String file, String content) throws IOException {
        Files.writeString(directory.resolve(file), content);
        covey("reload");
        return covey("status");
    }

    @Test
    void aRevocationListThatLocksTheFleetOutIsAFinding() throws Exception {
        assertThat(statusAfter("crl.pem", issuing.revocationList(Duration.ofDays(1))))
                .contains(
                        "Warning: listener devices may lock clients out: the revocation list of CN=Issuing expires at")
                .doesNotContain("clients locked out");
        assertThat(statusAfter("crl.pem", issuing.revocationList(PAST)))
                .contains(
                        "Critical: listener devices locks clients out: the revocation list of CN=Issuing expired at",
                        "listener devices: clients locked out");

        statusAfter("crl.pem", root.revocationList(MONTH));
        publish(issuing.sign("CN=locked-7", MONTH), "locked-7");
        covey("reload");
        assertThat(covey("status"))
                .contains("Critical: listener devices locks clients out: no revocation list found for CN=Issuing");

        assertThat(statusAfter("crl.pem", issuing.revocationList(MONTH)))
                .doesNotContain("certificate", "clients out", "locked out");
    }

    @Test
    void anExpiredServerCertificateIsAFindingBeforeAndAfter() throws Exception {
        assertThat(statusWithServerCertificate(Duration.ofDays(3)))
                .contains("Warning: the certificate of listener devices expires soon");
        assertThat(statusWithServerCertificate(PAST))
                .contains(
                        "Critical: the certificate of listener devices has expired",
                        "listener devices: certificate expired");
        assertThat(statusWithServerCertificate(Credential.YEAR))
                .doesNotContain("certificate", "clients out", "locked out");
    }

    private static String statusWithServerCertificate(Duration validity) throws Exception {
        root.sign("CN=localhost", validity).write(directory, "server");
        covey("reload");
        return covey("status");
    }

    @Test
    @Tag("integrations")
    void anUnreachableServiceIsAFindingBeforeAnyClientNeedsIt() throws Exception {
        service.stop(0);
        try {
            Waiting.untilDone(
                    "the outage is known",
                    () -> assertThat(covey("status"))
                            .contains("auth.http.url is unavailable", "refusals: clients locked out"));
        } finally {
            startService();
        }
        Waiting.untilDone(
                "it is over",
                () -> assertThat(covey("status")).doesNotContain("certificate", "clients out", "locked out"));
    }
}
