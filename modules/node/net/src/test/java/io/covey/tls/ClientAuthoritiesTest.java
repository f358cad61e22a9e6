package io.covey.tls;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
