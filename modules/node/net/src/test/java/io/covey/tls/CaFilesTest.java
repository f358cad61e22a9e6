package io.covey.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** CA directories and Java trust stores in place of a CA file. */
class CaFilesTest {
    @TempDir
    Path directory;

    private final TestAuthority site = new TestAuthority("CN=Site");
    private final TestAuthority other = new TestAuthority("CN=Other");

    CaFilesTest() throws Exception {}

    private Path write(String name, TestAuthority authority) throws Exception {
        return Files.writeString(directory.resolve(name), TestAuthority.pem(authority.certificate));
    }

    private Path store(String type, String password, TestAuthority authority) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setCertificateEntry("ca", authority.certificate);
        Path file = directory.resolve("truststore");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
        }
        return file;
    }

    @Test
    void aDirectoryWithoutHashLinksTrustsItsCertificateFiles() throws Exception {
        write("site.PEM", site);
        write("duplicate.crt", site);
        Files.write(directory.resolve("other.der"), other.certificate.getEncoded());
        write("old.pem.bak", new TestAuthority("CN=Old"));
        Files.writeString(
                directory.resolve("key.pem"),
                TestAuthority.pkcs8(TestAuthority.newKeys("EC", 256).getPrivate()));
        Files.writeString(directory.resolve("README"), "Put CA certificates here.");
        Files.createFile(directory.resolve("empty.crt"));
        Files.createDirectory(directory.resolve("nested.pem"));
        Files.createSymbolicLink(directory.resolve("dangling.pem"), Path.of("missing"));

        assertThat(RemoteTrustManager.read(directory).getAcceptedIssuers())
                .containsExactlyInAnyOrder(site.certificate, other.certificate);
    }

    @Test
    void withHashLinksOnlyLinkedCertificatesAreTrustedEvenAfterTheLastLinkIsDeleted() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("0a1b2c3d.0"), write("site.pem", site));
        write("snakeoil.pem", other);
        ClientTrustManager trusted = ClientTrustManager.read(directory);
        assertThat(trusted.getAcceptedIssuers()).containsExactly(site.certificate);

        Files.delete(link);
        trusted.refresh();
        trusted.refresh();

        assertThat(trusted.getAcceptedIssuers()).containsExactly(site.certificate);
    }

    @Test
    void aKubernetesVolumeIsReloadedWhenItsDataLinkChanges() throws Exception {
        Files.createDirectory(directory.resolve("..first"));
        Files.createDirectory(directory.resolve("..second"));
        write("..first/ca.crt", site);
        write("..second/ca.crt", other);
        Path data = Files.createSymbolicLink(directory.resolve("..data"), Path.of("..first"));
        Files.createSymbolicLink(directory.resolve("ca.crt"), Path.of("..data/ca.crt"));
        ClientTrustManager trusted = ClientTrustManager.read(directory);
        trusted.refresh();
        assertThat(trusted.revision()).isZero();
        assertThat(trusted.getAcceptedIssuers()).containsExactly(site.certificate);

        Path next = Files.createSymbolicLink(directory.resolve("..data_tmp"), Path.of("..second"));
        Files.move(next, data, StandardCopyOption.ATOMIC_MOVE);
        trusted.refresh();

        assertThat(trusted.getAcceptedIssuers()).containsExactly(other.certificate);
        assertThat(trusted.revocation(new X509Certificate[] {site.certificate})).contains("removed");
    }

    @Test
    void anEmptyDirectoryAndADamagedCertificateAreErrors() throws Exception {
        assertThatThrownBy(() -> RemoteTrustManager.read(directory))
                .hasMessageContaining("the directory has no certificate");

        Files.writeString(
                directory.resolve("cut.pem"),
                TestAuthority.pem(site.certificate).substring(0, 200));
        assertThatThrownBy(() -> RemoteTrustManager.read(directory)).hasMessageStartingWith("cut.pem: ");
    }

    @ParameterizedTest
    @CsvSource({"JKS, changeit", "JKS, another password", "PKCS12, changeit", "PKCS12, ''"})
    void aTrustStoreIsReadAndReloaded(String type, String password) throws Exception {
        RemoteTrustManager trusted = RemoteTrustManager.read(store(type, password, site));
        assertThat(trusted.getAcceptedIssuers()).containsExactly(site.certificate);

        store(type, password, other);
        trusted.refresh();

        assertThat(trusted.getAcceptedIssuers()).containsExactly(other.certificate);
    }

    @Test
    void theTrustStoreOfTheJdkIsRead() throws Exception {
        Path cacerts = Path.of(System.getProperty("java.home"), "lib", "security", "cacerts");

        assertThat(RemoteTrustManager.read(cacerts).getAcceptedIssuers()).isNotEmpty();
    }

    @Test
    void anEncryptedTrustStoreIsRejectedWithARemedy() throws Exception {
        Path file = store("PKCS12", "another password", site);

        assertThatThrownBy(() -> RemoteTrustManager.read(file)).hasMessageContaining("keytool -list -rfc");
    }
}
