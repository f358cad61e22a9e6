package io.covey.targets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A self-signed certificate for localhost, which both ends of a connection present and trust. */
record TestCertificate(Path keyStore, Path pem) {
    static final String PASSWORD = "key-store-password";

    static TestCertificate create(Path directory) throws IOException, InterruptedException, GeneralSecurityException {
        TestCertificate files = new TestCertificate(directory.resolve("tls.p12"), directory.resolve("tls.pem"));
        Programs.run(List.of(TestSink.concat(
                List.of(Programs.javaTool("keytool"), "-keystore", files.keyStore.toString(), "-storepass", PASSWORD),
                "-genkeypair -alias test -keyalg EC -dname CN=localhost -ext SAN=dns:localhost".split(" "))));
        String encoded = Base64.getMimeEncoder()
                .encodeToString(files.load().getCertificate("test").getEncoded());
        Files.writeString(files.pem, "-----BEGIN CERTIFICATE-----\n" + encoded + "\n-----END CERTIFICATE-----\n");
        return files;
    }

    private KeyStore load() throws IOException, GeneralSecurityException {
        return KeyStore.getInstance(keyStore.toFile(), PASSWORD.toCharArray());
    }

    /** Returns the keys of a sink that uses mutual TLS. */
    List<String> keys() {
        return List.of("ca-file=" + pem, "certificate-file=" + keyStore, "key-password=" + PASSWORD);
    }

    SSLContext context() throws IOException, GeneralSecurityException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(load(), PASSWORD.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(load());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }
}
