package io.covey.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustAnchorsTest {
    private static final Duration EXPIRED = Duration.ofHours(-1);

    @TempDir
    Path directory;

    private final TestAuthority ca = new TestAuthority("CN=CA");
    private final TestAuthority other = new TestAuthority("CN=Other");
    private final X509Certificate[] client = {ca.sign("CN=client", TestAuthority.newKeys("EC", 256))};
    private Instant now = Instant.now();

    TrustAnchorsTest() throws Exception {}

    private Path write(Object... anchors) throws Exception {
        return Files.writeString(directory.resolve("ca.pem"), TestAuthority.pem(anchors));
    }

    private static void assertExpired(ClientTrustManager authorities, X509Certificate... chain) {
        assertThatThrownBy(() -> authorities.checkClientTrusted(chain, "RSA"))
                .isInstanceOf(CertificateExpiredException.class);
    }

    private static void assertAccepted(ClientTrustManager authorities, X509Certificate... chain) {
        assertThatCode(() -> authorities.checkClientTrusted(chain, "RSA")).doesNotThrowAnyException();
    }

    @Test
    void rejectsClientsOfAnExpiredCa() throws Exception {
        X509Certificate expired = ca.reissue(EXPIRED);
        assertExpired(ClientTrustManager.read(write(expired)), client);

        ClientTrustManager both = ClientTrustManager.read(write(expired, other.certificate));
        assertExpired(both, client);
        assertExpired(both, client[0], expired);
        assertAccepted(both, other.sign("CN=client", TestAuthority.newKeys("EC", 256)));
    }

    @Test
    void acceptsARenewedCaBesideItsExpiredCertificate() throws Exception {
        assertAccepted(ClientTrustManager.read(write(ca.reissue(EXPIRED), ca.certificate)), client);
    }

    @Test
    void acceptsTheClientsOfTwoCasWithOneName() throws Exception {
        TestAuthority successor = new TestAuthority("CN=CA");
        ClientTrustManager both = ClientTrustManager.read(write(ca.certificate, successor.certificate));

        assertAccepted(both, client);
        assertAccepted(both, successor.sign("CN=client", TestAuthority.newKeys("EC", 256)));
    }

    @Test
    void rejectsAnExpiredPinnedCertificateOfAClientOrServer() throws Exception {
        X509Certificate[] pinned = {ca.sign("CN=pinned", TestAuthority.newKeys("EC", 256), EXPIRED)};
        Path file = write(pinned[0], other.certificate);

        assertExpired(ClientTrustManager.read(file), pinned);
        assertThatThrownBy(() -> RemoteTrustManager.read(file).checkServerTrusted(pinned, "ECDHE_ECDSA"))
                .isInstanceOf(CertificateExpiredException.class);
    }

    @Test
    void aCaThatExpiresAtRunTimeOnlyRejectsNewConnections() throws Exception {
        InstantSource clock = () -> now;
        ClientTrustManager authorities =
                ClientTrustManager.read(write(ca.reissue(Duration.ofHours(1))), clock.withZone(ZoneOffset.UTC));
        assertAccepted(authorities, client);
        int revision = authorities.revision();

        now = now.plus(Duration.ofHours(2));
        authorities.refresh();

        assertExpired(authorities, client);
        assertThat(authorities.revision()).as("TLS sessions are not resumed").isGreaterThan(revision);
        assertThat(authorities.revocation(client)).isNull();

        now = now.minus(Duration.ofHours(2)); // the wall clock is corrected
        assertAccepted(authorities, client);
    }

    @Test
    void removingACaRevokesItsClientsAndRenewingItDoesNot() throws Exception {
        ClientTrustManager authorities = ClientTrustManager.read(write(ca.certificate));

        write(ca.reissue(Duration.ofDays(90)));
        authorities.refresh();
        assertThat(authorities.revocation(client)).isNull();

        write(new TestAuthority("CN=CA").certificate); // same name, another key
        authorities.refresh();
        assertThat(authorities.revocation(client)).contains("removed from client-ca-file");
    }

    @Test
    void removingAPinnedCertificateRevokesIt() throws Exception {
        ClientTrustManager authorities = ClientTrustManager.read(write(client[0], other.certificate));
        assertThat(authorities.revocation(client)).isNull();

        write(other.certificate);
        authorities.refresh();

        assertThat(authorities.revocation(client)).contains("removed from client-ca-file");
    }

    @Test
    void anExpiredRevocationListRevokesOnlyWhatItNames() throws Exception {
        X509Certificate[] stolen = {ca.sign("CN=stolen", TestAuthority.newKeys("EC", 256))};
        Path lists = Files.writeString(
                directory.resolve("crl.pem"), TestAuthority.pem(ca.revoke(now.plus(EXPIRED), stolen)));

        ClientTrustManager authorities =
                ClientTrustManager.read(write(ca.certificate)).withRevocationLists(lists);

        assertThat(authorities.revocation(stolen)).contains("revoked");
        assertThat(authorities.revocation(client)).isNull();
    }
}
