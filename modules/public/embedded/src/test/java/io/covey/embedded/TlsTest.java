package io.covey.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TlsTest {
    private static final String PASSWORD = "secret";

    @TempDir
    Path directory;

    @Test
    void speaksTlsWithACertificateOfTheTest() throws Exception {
        KeyStore keys = keys();
        Path certificate = directory.resolve("covey.crt");
        Files.writeString(
                certificate,
                pem("CERTIFICATE", keys.getCertificate("covey").getEncoded())
                        + pem(
                                "PRIVATE KEY",
                                keys.getKey("covey", PASSWORD.toCharArray()).getEncoded()));
        TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusted.init(keys);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trusted.getTrustManagers(), null);
        CoveyOptions options =
                new CoveyOptions().set("listeners.tcp.type", "tls").set("listeners.tcp.certificate-file", certificate);
        try (Covey broker = Covey.start(options);
                MqttClient client = new MqttClient(broker.uri(), "client", null)) {
            assertThat(broker.uri()).startsWith("ssl://localhost:");
            MqttConnectOptions secured = new MqttConnectOptions();
            secured.setSocketFactory(tls.getSocketFactory());
            client.connect(secured);
            assertThat(client.isConnected()).isTrue();
            client.disconnect();
        }
    }

    private KeyStore keys() throws Exception {
        Path file = directory.resolve("keys.p12");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-alias",
                        "covey",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "san=dns:localhost",
                        "-storetype",
                        "PKCS12",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(said).isZero();
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream stored = Files.newInputStream(file)) {
            keys.load(stored, PASSWORD.toCharArray());
        }
        return keys;
    }

    private static String pem(String what, byte[] encoded) {
        return "-----BEGIN " + what + "-----\n"
                + Base64.getMimeEncoder().encodeToString(encoded)
                + "\n-----END " + what + "-----\n";
    }
}
