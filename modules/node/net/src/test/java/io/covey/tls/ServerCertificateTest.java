package io.covey.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.covey.config.ConfigurationLoader;
import io.covey.config.ManagementKeys;
import io.covey.config.Secret;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Objects;
import org.bouncycastle.openssl.jcajce.JcePEMEncryptorBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ServerCertificateTest {
    private static KeyPair keys;
    private static KeyPair otherKeys;

    @TempDir
    Path directory;

    private TestAuthority authority;
    private X509Certificate own;

    /** Generates the RSA keys once, because each takes seconds without the optimising compiler. */
    @BeforeAll
    static void generateKeys() throws Exception {
        keys = TestAuthority.newKeys("RSA", 2048);
        otherKeys = TestAuthority.newKeys("RSA", 2048);
    }

    @BeforeEach
    void sign() throws Exception {
        authority = new TestAuthority("CN=Authority");
        own = authority.sign("CN=broker", keys);
    }

    private Path file(String name, String text) throws Exception {
        return Files.writeString(directory.resolve(name), text);
    }

    private static ServerCertificate read(Path certificate, @Nullable Path key, String password)
            throws CertificateException {
        return ServerCertificate.read(new CertificateFiles(certificate, key, password));
    }

    private static X509Certificate[] chain(ServerCertificate certificate, String keyType) {
        String alias = Objects.requireNonNull(certificate.chooseEngineServerAlias(keyType, null, null));
        assertThat(certificate.getPrivateKey(alias)).isNotNull();
        return Objects.requireNonNull(certificate.getCertificateChain(alias));
    }

    @Test
    void chainBeginsWithTheKeysOwnCertificateInWhateverOrderTheFileHasThem() throws Exception {
        Path certificates = file("chain.pem", TestAuthority.pem(authority.certificate, own));
        Path key = file("key.pem", TestAuthority.pkcs8(keys.getPrivate()));

        ServerCertificate certificate = read(certificates, key, "");

        assertThat(chain(certificate, "RSA")).containsExactly(own, authority.certificate);
        assertThat(certificate.chooseEngineServerAlias("EC", null, null)).isNull();
        assertThat(certificate.expires()).isEqualTo(own.getNotAfter().toInstant());
    }

    @Test
    void keyMayStandInTheFileOfTheCertificateAndTheFileMayComeFromWindows() throws Exception {
        String text = TestAuthority.pem(keys.getPrivate(), own).replace("\n", "  \r\n");
        Path windows = directory.resolve("windows.pem");
        Files.write(windows, text.getBytes(StandardCharsets.UTF_8));

        assertThat(chain(read(file("both.pem", "\uFEFF" + text), null, ""), "RSA"))
                .containsExactly(own);
        assertThat(chain(read(windows, null, ""), "RSA")).containsExactly(own);
    }

    @Test
    void keysOfEllipticCurvesWork() throws Exception {
        KeyPair curve = TestAuthority.newKeys("EC", 256);
        X509Certificate ofCurve = authority.sign("CN=broker", curve);

        ServerCertificate certificate =
                read(file("ec.pem", TestAuthority.pem(ofCurve) + TestAuthority.pkcs8(curve.getPrivate())), null, "");

        assertThat(chain(certificate, "EC")).containsExactly(ofCurve);
    }

    @Test
    void encryptedKeyTakesItsPassword() throws Exception {
        Path certificates = file("cert.pem", TestAuthority.pem(own));
        Path key = directory.resolve("key.pem");
        try (var writer = new org.bouncycastle.openssl.jcajce.JcaPEMWriter(Files.newBufferedWriter(key))) {
            writer.writeObject(
                    keys.getPrivate(),
                    new JcePEMEncryptorBuilder("AES-128-CBC")
                            .setProvider(new org.bouncycastle.jce.provider.BouncyCastleProvider())
                            .build("secret".toCharArray()));
        }

        assertThat(chain(read(certificates, key, "secret"), "RSA")).containsExactly(own);
        assertRefused(certificates, key, "", true, "a password is required");
        assertRefused(certificates, key, "wrong", true, "the password of the private key is wrong");
    }

    private Path keyStore(X509Certificate certificate, KeyPair pair, String password) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("broker", pair.getPrivate(), password.toCharArray(), new Certificate[] {certificate});
        try (OutputStream out = Files.newOutputStream(directory.resolve("broker.p12"))) {
            store.store(out, password.toCharArray());
        }
        return directory.resolve("broker.p12");
    }

    @Test
    void aRenewedKeyMayHaveANewPassword() throws Exception {
        Secret password = ConfigurationLoader.load(
                        Map.of(
                                "management.key-password-file",
                                file("password", "first").toString()),
                        "the test")
                .get(ManagementKeys.KEY_PASSWORD);
        ServerCertificate served =
                ServerCertificate.read(new CertificateFiles(keyStore(own, keys, "first"), null, password));
        X509Certificate renewed = authority.sign("CN=broker", otherKeys);

        keyStore(renewed, otherKeys, "second");
        assertThat(served.refresh()).as("before the password has changed").isFalse();
        file("password", "second");

        assertThat(served.refresh()).isTrue();
        assertThat(served.leaf()).isEqualTo(renewed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PKCS12", "JKS"})
    void keyStoresWork(String type) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry(
                "broker", keys.getPrivate(), "secret".toCharArray(), new Certificate[] {own, authority.certificate});
        Path file = directory.resolve("broker.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "secret".toCharArray());
        }

        assertThat(chain(read(file, null, "secret"), "RSA")).containsExactly(own, authority.certificate);
        assertRefused(file, null, "wrong", false, "password");
    }

    @Test
    void mistakesAreToldOfTheFileThatHasThem() throws Exception {
        Path certificates = file("cert.pem", TestAuthority.pem(own));

        assertRefused(directory.resolve("none.pem"), null, "", false, "no such file");
        assertRefused(certificates, null, "", false, "no private key");
        assertRefused(certificates, directory.resolve("none.key"), "", true, "no such file");
        assertRefused(certificates, certificates, "", true, "no private key");
        assertRefused(
                certificates, file("other.pem", TestAuthority.pkcs8(otherKeys.getPrivate())), "", true, "matches none");
        assertRefused(file("text.pem", "hello\n"), null, "", false, "no certificate");
        assertRefused(file("cut.pem", TestAuthority.pem(own).substring(0, 300)), null, "", false, "cannot be parsed");
    }

    private static void assertRefused(
            Path certificate, @Nullable Path key, String password, boolean ofKey, String message) {
        assertThatExceptionOfType(CertificateException.class)
                .isThrownBy(() -> read(certificate, key, password))
                .withMessageContaining(message)
                .satisfies(mistake -> assertThat(mistake.isOfKeyFile()).isEqualTo(ofKey));
    }

    @Test
    void renewedFilesAreUsedForNewHandshakesAndHalfAChangeIsNot() throws Exception {
        Path certificates = file("cert.pem", TestAuthority.pem(own));
        Path key = file("key.pem", TestAuthority.pkcs8(keys.getPrivate()));
        ServerCertificate certificate = read(certificates, key, "");
        String begun = Objects.requireNonNull(certificate.chooseEngineServerAlias("RSA", null, null));
        assertThat(certificate.refresh()).isFalse();
        X509Certificate renewed = authority.sign("CN=broker", otherKeys);

        Files.writeString(key, TestAuthority.pkcs8(otherKeys.getPrivate()));
        assertThat(certificate.refresh()).isFalse();
        assertThat(chain(certificate, "RSA")).containsExactly(own);

        Files.writeString(certificates, TestAuthority.pem(renewed));
        assertThat(certificate.refresh()).isTrue();
        assertThat(chain(certificate, "RSA")).containsExactly(renewed);
        assertThat(certificate.getCertificateChain(begun)).containsExactly(own);
    }

    @Test
    void aChainFileSuppliesTheIssuerAlsoAfterARenewal() throws Exception {
        TestAuthority next = new TestAuthority("CN=Next");
        ServerCertificate served = ServerCertificate.read(new CertificateFiles(
                file("cert.pem", TestAuthority.pem(own)),
                file("privkey.pem", TestAuthority.pkcs8(keys.getPrivate())),
                Secret.of(""),
                file(
                        "chain.pem",
                        TestAuthority.pem(new TestAuthority("CN=Unrelated").certificate, authority.certificate))));
        assertThat(chain(served, "RSA")).containsExactly(own, authority.certificate);

        X509Certificate renewed = next.sign("CN=broker", keys);
        file("cert.pem", TestAuthority.pem(renewed));
        served.refresh();
        file("chain.pem", TestAuthority.pem(next.certificate));

        assertThat(served.refresh()).isTrue();
        assertThat(chain(served, "RSA")).containsExactly(renewed, next.certificate);
    }
}
