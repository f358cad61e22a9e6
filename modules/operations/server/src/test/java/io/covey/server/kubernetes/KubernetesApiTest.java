package io.covey.server.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.covey.server.TestKeyStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Timeout(120)
@Tag("slow")
class KubernetesApiTest {
    private static final char[] PASSWORD = TestKeyStore.PASSWORD.toCharArray();

    /** The label is too long for DNS, so the lookup fails without a query. */
    private static final String UNKNOWN_HOST = "x".repeat(64) + ".invalid";

    @Test
    void theServerNeedsTheCurrentCaAndItsOwnName(@TempDir Path account) throws Exception {
        KeyStore own = keyStore(account, "localhost");
        Files.writeString(account.resolve("token"), "token");
        Files.writeString(account.resolve("namespace"), "iot");
        HttpsServer server = serve(own);
        try {
            KubernetesApi api = api("localhost", server, account);
            trust(keyStore(account, "other"), account);
            assertThatThrownBy(() -> api.get("api/v1", "pods", "PodList"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("SSLHandshakeException");

            trust(own, account);

            assertThat(api.get("api/v1", "pods", "PodList").getString("kind")).isEqualTo("PodList");
            assertThatThrownBy(() -> api("127.0.0.1", server, account).get("api/v1", "pods", "PodList"))
                    .hasMessageContaining("SSLHandshakeException");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void anUnknownHostIsReportedAsSuch(@TempDir Path account) throws Exception {
        Files.writeString(account.resolve("token"), "token");
        Files.writeString(account.resolve("namespace"), "iot");
        KubernetesApi api = new KubernetesApi("http", Map.of("KUBERNETES_SERVICE_HOST", UNKNOWN_HOST), account);

        assertThatThrownBy(() -> api.get("api/v1", "pods", "PodList"))
                .hasMessageContaining(UNKNOWN_HOST + ": cannot resolve the host name");
    }

    private static KubernetesApi api(String host, HttpsServer server, Path account) {
        String port = String.valueOf(server.getAddress().getPort());
        return new KubernetesApi(
                "https", Map.of("KUBERNETES_SERVICE_HOST", host, "KUBERNETES_SERVICE_PORT", port), account);
    }

    private static KeyStore keyStore(Path directory, String host) throws Exception {
        Path file = directory.resolve(host + ".p12");
        TestKeyStore.make(file, host, 1);
        return KeyStore.getInstance(file.toFile(), PASSWORD);
    }

    private static void trust(KeyStore store, Path account) throws Exception {
        String der = Base64.getMimeEncoder()
                .encodeToString(store.getCertificate("mykey").getEncoded());
        Files.writeString(
                account.resolve("ca.crt"), "-----BEGIN CERTIFICATE-----\n" + der + "\n-----END CERTIFICATE-----\n");
    }

    private static HttpsServer serve(KeyStore store) throws Exception {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, PASSWORD);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"kind\":\"PodList\"}".getBytes(UTF_8));
            exchange.close();
        });
        server.start();
        return server;
    }
}
