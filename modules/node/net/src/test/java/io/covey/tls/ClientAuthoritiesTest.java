package io.covey.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientAuthoritiesTest {
    @TempDir
    Path directory;

    private final TestAuthority known = new TestAuthority("CN=Known");
    private final TestAuthority other = new TestAuthority("CN=Other");

    ClientAuthoritiesTest() throws Exception {}

    private static void assertRefused(ClientTrustManager authorities, X509Certificate certificate) {
        assertThatExceptionOfType(java.security.cert.CertificateException.class)
                .isThrownBy(() -> authorities.checkClientTrusted(new X509Certificate[] {certificate}, "RSA"));
    }

    private static void assertAccepted(ClientTrustManager authorities, X509Certificate certificate) {
        assertThatCode(() -> authorities.checkClientTrusted(new X509Certificate[] {certificate}, "RSA"))
                .doesNotThrowAnyException();
    }

    @Test
    void clientsOfKnownAuthoritiesAreAcceptedAlsoAfterTheFileHasChanged() throws Exception {
        Path file = Files.writeString(directory.resolve("ca.pem"), TestAuthority.pem(known.certificate));
        X509Certificate client = known.sign("CN=client", TestAuthority.newKeys("EC", 256));
        X509Certificate stranger = other.sign("CN=client", TestAuthority.newKeys("EC", 256));

        ClientTrustManager authorities = ClientTrustManager.read(file);

        assertAccepted(authorities, client);
        assertRefused(authorities, stranger);

        Files.writeString(file, "nonsense");
        authorities.refresh();
        assertAccepted(authorities, client);

        Files.delete(file);
        authorities.refresh();
        assertAccepted(authorities, client);

        Files.writeString(file, TestAuthority.pem(known.certificate, other.certificate));
        authorities.refresh();
        assertAccepted(authorities, client);
        assertAccepted(authorities, stranger);
    }

    @Test
    void fileWithoutCertificatesIsAMistake() throws Exception {
        Path empty = Files.writeString(directory.resolve("ca.pem"), "");

        assertThatExceptionOfType(CertificateException.class)
                .isThrownBy(() -> ClientTrustManager.read(empty))
                .withMessageContaining("no certificate");
    }

    @ParameterizedTest
    @CsvSource({"10, 10", "300, 0"})
    void aCertificateRequestNamesAllCertificatesOrNone(int pinned, int named) throws Exception {
        KeyPair keys = TestAuthority.newKeys("EC", 256);
        List<X509Certificate> devices = new ArrayList<>();
        for (int i = 0; i < pinned; i++) {
            devices.add(known.sign("CN=device-" + i, keys));
        }
        ClientTrustManager trusted = ClientTrustManager.read(
                Files.writeString(directory.resolve("ca.pem"), TestAuthority.pem(devices.toArray())));

        assertThat(trusted.getAcceptedIssuers()).hasSize(named);
        assertThat(trusted.certificates()).hasSize(pinned);
        assertAccepted(trusted, devices.get(pinned - 1));
        assertRefused(trusted, known.sign("CN=stranger", keys));
    }
}
