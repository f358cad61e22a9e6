package io.covey.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This node as the client: whom it accepts as a server, and what it shows there. */
class RemoteAuthoritiesTest {
    private static final int TURNS_MAX = 100;
    private static final String HOST = "far.example";

    @TempDir
    Path directory;

    private final TestAuthority site = new TestAuthority("CN=Site");
    private final TestAuthority other = new TestAuthority("CN=Other");
    private Path authoritiesFile;
    private Path ownFile;

    RemoteAuthoritiesTest() throws Exception {}

    @BeforeEach
    void writeFiles() throws Exception {
        authoritiesFile = Files.writeString(directory.resolve("ca.pem"), TestAuthority.pem(site.certificate));
        ownFile = Files.writeString(directory.resolve("own.pem"), identity(site, "CN=bridge one"));
    }

    private static String identity(TestAuthority by, String subject) throws Exception {
        KeyPair keys = TestAuthority.newKeys("EC", 256);
        X509Certificate certificate = by.sign(subject, keys, new GeneralName(GeneralName.dNSName, HOST));
        return TestAuthority.pkcs8(keys.getPrivate()) + TestAuthority.pem(certificate);
    }

    private SSLEngine server(TestAuthority by) throws Exception {
        Path file = Files.writeString(directory.resolve("server.pem"), identity(by, "CN=server"));
        SSLEngine engine = context(
                        ServerCertificate.read(new CertificateFiles(file, null, "")),
                        ClientTrustManager.read(authoritiesFile))
                .createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(true);
        return engine;
    }

    private static SSLContext context(KeyManager own, TrustManager accepted) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {own}, new TrustManager[] {accepted}, null);
        return context;
    }

    private static SSLEngine client(ClientCertificate own, RemoteTrustManager accepted, String host) throws Exception {
        SSLEngine engine = context(own, accepted).createSSLEngine(host, 8883);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Lets both sides talk until they agree. Returns the subject of the client's certificate as the server sees it. */
    private static String shakeHands(SSLEngine client, SSLEngine server) throws SSLException {
        ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
        ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
        client.beginHandshake();
        for (int turn = 0; turn < TURNS_MAX; turn++) {
            step(client, toClient, toServer);
            step(server, toServer, toClient);
            boolean agreed = client.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING
                    && server.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
            if (agreed && toServer.position() == 0) {
                X509Certificate seen = (X509Certificate) server.getSession().getPeerCertificates()[0];
                return seen.getSubjectX500Principal().getName();
            }
        }
        throw new AssertionError("no end after " + TURNS_MAX + " turns");
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        ByteBuffer plain = ByteBuffer.allocate(1 << 16);
        in.flip();
        while (in.hasRemaining() && engine.unwrap(in, plain).bytesConsumed() > 0) {
            runTasks(engine);
        }
        in.compact();
        runTasks(engine);
        while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
            engine.wrap(ByteBuffer.allocate(0), out);
            runTasks(engine);
        }
    }

    private static void runTasks(SSLEngine engine) {
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
    }

    @Test
    void bothSidesShowTheirCertificates() throws Exception {
        ClientCertificate own = ClientCertificate.read(new CertificateFiles(ownFile, null, ""));
        RemoteTrustManager accepted = RemoteTrustManager.read(authoritiesFile);

        assertThat(shakeHands(client(own, accepted, HOST), server(site))).isEqualTo("CN=bridge one");
        assertThatThrownBy(() -> shakeHands(client(own, accepted, HOST), server(other)))
                .isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> shakeHands(client(own, accepted, "elsewhere.example"), server(site)))
                .as("the certificate is for another host")
                .isInstanceOf(SSLException.class);
    }

    @Test
    void theNextConnectionUsesRenewedFiles() throws Exception {
        ClientCertificate own = ClientCertificate.read(new CertificateFiles(ownFile, null, ""));
        RemoteTrustManager accepted = RemoteTrustManager.read(authoritiesFile);

        Files.writeString(ownFile, identity(site, "CN=bridge two"));
        own.refresh();
        assertThat(shakeHands(client(own, accepted, HOST), server(site))).isEqualTo("CN=bridge two");

        Files.writeString(authoritiesFile, TestAuthority.pem(site.certificate, other.certificate));
        accepted.refresh();
        assertThat(shakeHands(client(own, accepted, HOST), server(other))).isEqualTo("CN=bridge two");

        Files.writeString(authoritiesFile, "nonsense");
        Files.writeString(ownFile, "nonsense");
        accepted.refresh();
        own.refresh();
        Files.writeString(authoritiesFile, TestAuthority.pem(site.certificate));
        assertThat(shakeHands(client(own, accepted, HOST), server(other)))
                .as("what was read before stays in use")
                .isEqualTo("CN=bridge two");
    }

    @Test
    void thoseWithTheSameFilesAreEqual() throws Exception {
        CertificateFiles files = new CertificateFiles(ownFile, null, "");

        assertThat(ClientCertificate.read(files))
                .isEqualTo(ClientCertificate.read(files))
                .hasSameHashCodeAs(ClientCertificate.read(files))
                .isNotEqualTo(ClientCertificate.read(new CertificateFiles(ownFile, null, "x")));
        assertThat(RemoteTrustManager.read(authoritiesFile))
                .isEqualTo(RemoteTrustManager.read(authoritiesFile))
                .isNotEqualTo(RemoteTrustManager.read(ownFile));
    }
}
