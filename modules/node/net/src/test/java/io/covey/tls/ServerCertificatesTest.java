package io.covey.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerCertificatesTest {
    @TempDir
    Path directory;

    private final TestAuthority authority = new TestAuthority("CN=Authority");

    ServerCertificatesTest() throws Exception {}

    private static GeneralName host(String name) {
        return new GeneralName(GeneralName.dNSName, name);
    }

    private Path write(String name, Object... parts) throws Exception {
        return Files.writeString(directory.resolve(name), TestAuthority.pem(parts));
    }

    @Test
    @Tag("slow")
    void keysFindTheirCertificatesInAnyOrder() throws Exception {
        KeyPair one = TestAuthority.newKeys("RSA", 2048);
        KeyPair two = TestAuthority.newKeys("EC", 256);
        Path first = write("first.pem", authority.sign("CN=a", one), one.getPrivate());
        Path key = Files.writeString(directory.resolve("key.pem"), TestAuthority.pkcs8(two.getPrivate()));
        Path certificate = write("certificate.pem", authority.sign("CN=b", two));

        assertThat(ServerCertificates.read(new CertificateFiles(first, null, ""), List.of(key, first, certificate))
                        .each())
                .extracting(ServerCertificate::files)
                .containsExactly(first.toString(), certificate + " and " + key, first.toString());
        assertThatThrownBy(() -> ServerCertificates.read(new CertificateFiles(first, null, ""), List.of(first, key)))
                .hasMessage("no matching certificate and private key in " + key);
    }

    @ParameterizedTest
    @CsvSource({
        "plant.example, true",
        "PLANT.example, true",
        "a.plant.example, true",
        "a.b.plant.example, false",
        "example, false",
        "other.example, false"
    })
    void asteriskStandsForOnePartOfAName(String host, boolean contained) throws Exception {
        X509Certificate certificate = authority.sign(
                "CN=other.example", TestAuthority.newKeys("EC", 256), host("plant.example"), host("*.Plant.example"));

        assertThat(HostNames.of(certificate).contain(host)).isEqualTo(contained);
    }
}
