package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.cluster.ClusterSettings.EventBusTls;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import java.io.ByteArrayInputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventBusCertificateTest {
    private static final String CERTIFICATE = "cluster.event-bus.certificate-file=" + resource("/listener.crt");
    private static final String KEY = "cluster.event-bus.key-file=" + resource("/listener.key");
    private static final String PASSWORD = "cluster.event-bus.key-password=secret";
    private static final String AUTHORITY = "cluster.event-bus.ca-file=" + resource("/listener.crt");

    @TempDir
    Path directory;

    private static String resource(String name) {
        try {
            return Path.of(Objects.requireNonNull(EventBusCertificateTest.class.getResource(name))
                            .toURI())
                    .toString();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static @Nullable EventBusTls tls(String... assignments) {
        List<String> all = new ArrayList<>(List.of("cluster.enabled=true", "cluster.members=127.0.0.1"));
        all.addAll(List.of(assignments));
        return Objects.requireNonNull(ServerSettings.of(ConfigurationLoader.load(null, Map.of(), all))
                        .cluster())
                .tls();
    }

    private static void assertRefused(String message, String... assignments) {
        assertThatThrownBy(() -> tls(assignments))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void theFilesBecomeKeyStoresInMemory() throws Exception {
        EventBusTls tls = Objects.requireNonNull(tls(CERTIFICATE, KEY, PASSWORD, AUTHORITY));

        KeyStore identity = KeyStore.getInstance("PKCS12");
        char[] password = tls.password().toCharArray();
        identity.load(new ByteArrayInputStream(tls.identity().getBytes()), password);
        assertThat(identity.getKey("node", password)).isNotNull();
        assertThat(tls.toString()).doesNotContain(tls.password());
        assertThat(tls()).isNull();
    }

    @Test
    void mistakesAreNamedWithTheirKeys() throws Exception {
        assertRefused(
                "cluster.event-bus.ca-file: missing, since cluster.event-bus.certificate-file is set",
                CERTIFICATE,
                KEY,
                PASSWORD);
        assertRefused("cluster.event-bus.certificate-file: missing, since cluster.event-bus.ca-file is set", AUTHORITY);
        assertRefused("cluster.event-bus.key-file: '", CERTIFICATE, KEY, AUTHORITY);

        Path noCertificate = Files.writeString(directory.resolve("ca.crt"), "nothing", StandardCharsets.US_ASCII);
        assertRefused(
                "cluster.event-bus.ca-file: '" + noCertificate,
                CERTIFICATE,
                KEY,
                PASSWORD,
                "cluster.event-bus.ca-file=" + noCertificate);
    }
}
