package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.ConfigurationLoader;
import io.covey.wire.settings.CertificateIdentity;
import io.covey.wire.settings.ListenerSettings;
import io.covey.wire.settings.TlsSettings;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ListenerCertificatesTest {
    private static ServerSettings settings(List<String> assignments) {
        return ServerSettings.of(ConfigurationLoader.load(null, Map.of(), assignments));
    }

    private static ListenerSettings tcp(List<String> assignments) {
        return settings(assignments).listeners().get(0);
    }

    /** An elliptic key of its own, encrypted with the password "secret", and its certificate, made by OpenSSL. */
    private static String resource(String name) {
        try {
            return Path.of(Objects.requireNonNull(ListenerCertificatesTest.class.getResource(name))
                            .toURI())
                    .toString();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void listenersWithTlsTakeTheirFiles() {
        String certificate = "listeners.tcp.certificate-file=" + resource("/listener.crt");
        String key = "listeners.tcp.key-file=" + resource("/listener.key");
        String password = "listeners.tcp.key-password=secret";

        ListenerSettings secure = tcp(List.of("listeners.tcp.type=tls", certificate, key, password));
        ListenerSettings webSocket = tcp(List.of("listeners.tcp.type=secure-websocket", certificate, key, password));

        assertThat(secure.type()).isEqualTo(ListenerSettings.Type.TCP);
        assertThat(Objects.requireNonNull(secure.tls()).authorities()).isNull();
        assertThat(webSocket.type()).isEqualTo(ListenerSettings.Type.WEBSOCKET);
        assertThat(webSocket.tls()).isNotNull();
        assertThat(tcp(List.of()).tls()).isNull();
    }

    @Test
    void listenersAskForCertificatesOfKnownAuthorities() {
        List<String> asking = List.of(
                "listeners.tcp.type=tls",
                "listeners.tcp.certificate-file=" + resource("/listener.crt"),
                "listeners.tcp.key-file=" + resource("/listener.key"),
                "listeners.tcp.key-password=secret",
                "listeners.tcp.client-ca-file=" + resource("/listener.crt"));
        List<String> optional = new ArrayList<>(asking);
        optional.add("listeners.tcp.client-certificates=optional");

        TlsSettings required = Objects.requireNonNull(tcp(asking).tls());

        assertThat(Objects.requireNonNull(required.authorities()).getAcceptedIssuers())
                .hasSize(1);
        assertThat(required.clientCertificateRequired()).isTrue();
        assertThat(Objects.requireNonNull(tcp(optional).tls()).clientCertificateRequired())
                .isFalse();

        List<String> named = new ArrayList<>(asking);
        named.addAll(List.of(
                "listeners.tcp.certificate-identity=both", "listeners.tcp.certificate-identity-field=common-name"));
        assertThat(required.identity()).isNull();
        assertThat(Objects.requireNonNull(tcp(named).tls()).identity())
                .extracting(
                        CertificateIdentity::isUserName, CertificateIdentity::isClientId, CertificateIdentity::field)
                .containsExactly(true, true, "common name");
        assertThatThrownBy(() -> settings(List.of(
                        asking.get(0),
                        asking.get(1),
                        asking.get(2),
                        asking.get(3),
                        "listeners.tcp.certificate-identity=user-name")))
                .hasMessageContaining("is not allowed without listeners.tcp.client-ca-file");
        assertThatThrownBy(() -> settings(List.of("listeners.tcp.client-ca-file=" + resource("/listener.crt"))))
                .hasMessageContaining("is not allowed while listeners.tcp.type is tcp");
    }

    @Test
    void mistakesWithTlsAreToldByTheirKey() {
        List<String> complete = List.of(
                "listeners.tcp.type=tls",
                "listeners.tcp.certificate-file=" + resource("/listener.crt"),
                "listeners.tcp.key-file=" + resource("/listener.key"),
                "listeners.tcp.key-password=secret");
        List<String> alone = new ArrayList<>(complete);
        alone.add("listeners.tcp.certificates=" + resource("/listener.crt"));
        List<String> unasked = new ArrayList<>(complete);
        unasked.add("listeners.tcp.crl-file=" + resource("/listener.crt"));
        List<String> listless = new ArrayList<>(unasked);
        listless.add("listeners.tcp.client-ca-file=" + resource("/listener.crt"));

        assertThatThrownBy(() -> settings(alone))
                .hasMessageStartingWith("listeners.tcp.certificates: ")
                .hasMessageContaining("no matching certificate and private key in");
        assertThatThrownBy(() -> settings(unasked))
                .hasMessageStartingWith("listeners.tcp.crl-file: ")
                .hasMessageContaining("is not allowed without listeners.tcp.client-ca-file");
        assertThatThrownBy(() -> settings(listless))
                .hasMessageStartingWith("listeners.tcp.crl-file: ")
                .hasMessageContaining("it has no revocation list");
        String certificate = "listeners.tcp.certificate-file=" + resource("/listener.crt");
        String key = "listeners.tcp.key-file=" + resource("/listener.key");

        assertThatThrownBy(() -> settings(List.of("listeners.tcp.type=tls")))
                .hasMessageStartingWith(
                        "listeners.tcp.certificate-file: missing, since listeners.tcp.type is tls (from --set)");
        assertThatThrownBy(() -> settings(List.of("listeners.tcp.type=tls", certificate)))
                .hasMessageStartingWith("listeners.tcp.certificate-file: ")
                .hasMessageContaining("no private key");
        assertThatThrownBy(() -> settings(List.of("listeners.tcp.type=tls", certificate, key)))
                .hasMessageStartingWith("listeners.tcp.key-file: ")
                .hasMessageContaining("a password is required");
        assertThatThrownBy(() -> settings(List.of(certificate)))
                .as("who names a certificate does not get a listener without TLS")
                .hasMessageContaining("is not allowed while listeners.tcp.type is tcp");
    }
}
