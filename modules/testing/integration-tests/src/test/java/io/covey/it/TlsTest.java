package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.testkit.LoopbackPorts;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients reach a node over TLS, with a certificate that the JDK's keytool has made. */
@Timeout(120)
@BesideOthers
class TlsTest {
    private static final String PASSWORD = "not a secret";

    /** Many records of TLS, which has at most 16 KiB in each. */
    private static final int LARGE = 300 << 10;

    @TempDir
    static Path directory;

    private static Path certificate;
    private static Map<String, String> uris;
    private static NodeProcess node;

    /** A connected client, and the payloads that it has received. */
    private record Client(MqttClient mqtt, BlockingQueue<byte[]> received) implements AutoCloseable {
        @Override
        public void close() throws MqttException {
            mqtt.disconnect();
            mqtt.close();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        certificate = directory.resolve("covey.p12");
        makeCertificate(certificate);
        int[] ports = LoopbackPorts.free(4);
        uris = Map.of(
                "tcp", "tcp://localhost:" + ports[0],
                "tls", "ssl://localhost:" + ports[2],
                "web", "wss://localhost:" + ports[3] + "/mqtt");
        node = NodeProcess.start(
                "tls",
                ports[0],
                ports[1],
                List.of(
                        "listeners.secure.type=tls",
                        "listeners.secure.port=" + ports[2],
                        "listeners.secure.certificate-file=" + certificate,
                        "listeners.secure.key-password=" + PASSWORD,
                        "listeners.web.type=secure-websocket",
                        "listeners.web.port=" + ports[3],
                        "listeners.web.certificate-file=" + certificate,
                        "listeners.web.key-password=" + PASSWORD));
        node.awaitReady();
    }

    @AfterAll
    static void end() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    private static void makeCertificate(Path file) throws Exception {
        makeCertificate(file, PASSWORD);
    }

    /** Makes a key and its certificate, as PKCS#12. */
    static void makeCertificate(Path file, String password) throws Exception {
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "SAN=dns:localhost",
                        "-storetype",
                        "PKCS12",
                        "-storepass",
                        password,
                        "-keystore",
                        file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(said).isZero();
    }

    /** For clients that trust the present certificate and no other. */
    private static SSLSocketFactory trusting() throws Exception {
        KeyStore made = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(certificate)) {
            made.load(in, PASSWORD.toCharArray());
        }
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("covey", made.getCertificate(made.aliases().nextElement()));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    /**
     * Connects a client that takes part in the topic "news".
     *
     * @param sockets null for the client library's own, which trust the authorities that the JDK knows
     */
    private static Client connect(String name, String uri, @Nullable SSLSocketFactory sockets) throws MqttException {
        MqttConnectOptions options = new MqttConnectOptions();
        if (sockets != null) {
            options.setSocketFactory(sockets);
        }
        MqttClient mqtt = new MqttClient(uri, name, new MemoryPersistence());
        mqtt.setTimeToWait(30_000);
        BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
        mqtt.connect(options);
        mqtt.subscribe("news", 1, (topic, message) -> received.add(message.getPayload()));
        return new Client(mqtt, received);
    }

    /** Each client publishes a payload of its own, and receives those of all. */
    private static void assertExchange(int bytes, Client... clients) throws Exception {
        byte[][] payloads = new byte[clients.length][bytes];
        for (int i = 0; i < clients.length; i++) {
            Arrays.fill(payloads[i], (byte) ('a' + i));
            clients[i].mqtt().publish("news", payloads[i], 1, false);
        }
        for (Client client : clients) {
            assertThat(Waiting.take(client.received(), clients.length))
                    .as(client.mqtt().getServerURI())
                    .containsExactlyInAnyOrder(payloads);
        }
    }

    @Test
    void clientsWithAndWithoutTlsExchangeMessages() throws Exception {
        try (Client plain = connect("plain", uris.get("tcp"), null);
                Client secure = connect("secure", uris.get("tls"), trusting());
                Client web = connect("web", uris.get("web"), trusting())) {
            assertExchange(1, plain, secure, web);
            assertExchange(LARGE, plain, secure, web);
        }
    }

    @Test
    void theLogSaysWhyAClientIsRefused() throws Exception {
        assertThatThrownBy(() -> connect("stranger", uris.get("tls"), null))
                .hasCauseInstanceOf(SSLHandshakeException.class);

        Waiting.untilDone(
                "the log names the client",
                () -> assertThat(node.log())
                        .containsPattern(
                                "refused a connection: the client does not trust the listener's certificate;"
                                        + " address=127\\.0\\.0\\.1:\\d+ listener=secure\\. Give the client the CA certificate"));
    }

    @Test
    void metricsTellWhenTheCertificatesExpire() throws Exception {
        assertThat(node.get("/metrics"))
                .containsPattern("covey_certificate_expiry_seconds\\{[^}]*listener=\"secure\"[^}]*} [1-9]")
                .containsPattern("covey_certificate_expiry_seconds\\{[^}]*listener=\"web\"[^}]*} [1-9]");
    }

    @Test
    void newClientsGetARenewedCertificateAndOldConnectionsGoOn() throws Exception {
        try (Client old = connect("old", uris.get("tls"), trusting())) {
            Path renewed = directory.resolve("renewed.p12");
            makeCertificate(renewed);
            Files.move(renewed, certificate, StandardCopyOption.ATOMIC_MOVE);
            SSLSocketFactory trusting = trusting();

            Waiting.untilDone(
                    "new clients get the renewed certificate",
                    () -> connect("young", uris.get("tls"), trusting).close());
            try (Client young = connect("young", uris.get("tls"), trusting)) {
                assertExchange(1, old, young);
            }
        }
    }
}
