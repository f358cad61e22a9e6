package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.covey.testkit.LoopbackPorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A page in a real browser talks MQTT over TLS, with a password and an access rule. */
@Timeout(120)
@BesideOthers
@Tag("integrations")
class SecureBrowserTest {
    @TempDir
    static Path directory;

    @Test
    void aPagePublishesOverSecureWebSocket() throws Exception {
        ExternalTools.require("chromium");
        Authority authority = new Authority(directory);
        authority.sign("server", "/CN=localhost", "DNS:localhost");
        Path users = directory.resolve("users");
        // The password is "secret"; made by mosquitto_passwd.
        Files.writeString(
                users,
                "anna:$7$101$jjZ4j/vNQb/JqT6z$0/dCcnrH2R3qxdA7tsUpxxYaQJMnYEhKlIj6y5DkkyqshYFKUVTagDvctvzafj5vHSiMSEikobVWgYhh3Lm5dg==\n");
        int[] ports = LoopbackPorts.free(3);
        HttpServer pages = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve(pages, "/", Files.readAllBytes(ScriptDevice.resource("mqttjs-secure.html")));
        serve(
                pages,
                "/mqtt.js",
                Files.readAllBytes(ExternalTools.mqttJs().resolve("node_modules/mqtt/dist/mqtt.min.js")));
        pages.start();
        String origin = "http://localhost:" + pages.getAddress().getPort();
        NodeProcess node = NodeProcess.start(
                "browser",
                ports[0],
                ports[1],
                List.of(
                        "listeners.web.type=secure-websocket",
                        "listeners.web.port=" + ports[2],
                        "listeners.web.certificate-file=" + authority.file("server.crt"),
                        "listeners.web.key-file=" + authority.file("server.key"),
                        "listeners.web.allowed-origins=" + origin,
                        "auth.password-file=" + users,
                        "access.rules=allow user anna browser/#"));
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        MqttClient subscriber = new MqttClient("tcp://localhost:" + ports[0], "reader", new MemoryPersistence());
        try {
            node.awaitReady();
            MqttConnectOptions options = new MqttConnectOptions();
            options.setUserName("anna");
            options.setPassword("secret".toCharArray());
            subscriber.connect(options);
            subscriber.subscribe(
                    "browser/#",
                    (topic, message) -> received.add(new String(message.getPayload(), StandardCharsets.UTF_8)));

            String page = origin + "/?broker=wss://localhost:" + ports[2] + "/mqtt";
            ScriptDevice browser = ScriptDevice.browse(
                    page, "--ignore-certificate-errors-spki-list=" + keyHash(Path.of(authority.file("server.crt"))));
            try {
                assertThat(received.poll(60, TimeUnit.SECONDS))
                        .as("browser output:%n%s", browser.output())
                        .isEqualTo("from http:");
            } finally {
                browser.close();
            }
        } finally {
            pages.stop(0);
            if (subscriber.isConnected()) {
                subscriber.disconnectForcibly(0, 100);
            }
            subscriber.close();
            node.kill();
        }
    }

    /** By this the browser trusts the certificate, whose authority it does not know. */
    private static String keyHash(Path certificate) throws Exception {
        try (var in = Files.newInputStream(certificate)) {
            byte[] key = CertificateFactory.getInstance("X.509")
                    .generateCertificate(in)
                    .getPublicKey()
                    .getEncoded();
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(key));
        }
    }

    private static void serve(HttpServer server, String path, byte[] content) {
        server.createContext(path, exchange -> {
            exchange.getResponseHeaders().set("Content-Type", path.endsWith(".js") ? "text/javascript" : "text/html");
            exchange.sendResponseHeaders(200, content.length);
            exchange.getResponseBody().write(content);
            exchange.close();
        });
    }
}
