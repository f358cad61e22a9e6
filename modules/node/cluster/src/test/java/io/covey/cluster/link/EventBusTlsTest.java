package io.covey.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.broker.link.ShardMessage;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterSettings.EventBusTls;
import io.covey.cluster.TestMember;
import io.covey.routing.ShardAddress;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** With TLS only nodes with a certificate of the cluster's authorities reach the event bus. */
@Timeout(180)
@Tag("slow")
class EventBusTlsTest {
    private static final String PASSWORD = "password";

    /** The server has closed the connection, or has sent nothing that can be read. */
    private static final int END = -1;

    @TempDir
    static Path directory;

    private static EventBusTls own;
    private static EventBusTls other;

    @BeforeAll
    static void makeCertificates() throws Exception {
        own = tls("own");
        other = tls("other");
    }

    private static EventBusTls tls(String name) throws Exception {
        Path file = directory.resolve(name);
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=" + name,
                        "-alias",
                        "node",
                        "-storetype",
                        "PKCS12",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(said).isZero();
        byte[] identity = Files.readAllBytes(file);
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", store(identity).getCertificate("node"));
        ByteArrayOutputStream authorities = new ByteArrayOutputStream();
        trusted.store(authorities, PASSWORD.toCharArray());
        return new EventBusTls(
                Buffer.buffer(identity), Buffer.buffer(authorities.toByteArray()), PASSWORD, Instant.MAX);
    }

    private static KeyStore store(byte[] bytes) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(new ByteArrayInputStream(bytes), PASSWORD.toCharArray());
        return store;
    }

    /** What a client with this certificate hears from the event bus. It trusts the nodes. */
    private static int heard(int port, @Nullable EventBusTls shown) throws Exception {
        KeyManager[] keys = null;
        if (shown != null) {
            KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
            factory.init(store(shown.identity().getBytes()), PASSWORD.toCharArray());
            keys = factory.getKeyManagers();
        }
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(store(own.authorities().getBytes()));
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys, trusted.getTrustManagers(), null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
            return ask(socket);
        }
    }

    /** Sends a ping of the event bus, as Vert.x's own nodes do, and waits for the answer. */
    private static int ask(Socket socket) {
        byte[] address = "__vertx_ping".getBytes(StandardCharsets.UTF_8);
        Buffer ping = Buffer.buffer()
                .appendByte((byte) 1) // version of the protocol
                .appendByte((byte) 1) // codec of the ping
                .appendByte((byte) 0) // to one receiver
                .appendInt(address.length)
                .appendBytes(address)
                .appendInt(0) // no reply address
                .appendInt(0) // no sender
                .appendInt(Integer.BYTES); // no headers
        try {
            socket.setSoTimeout(10_000);
            socket.getOutputStream()
                    .write(Buffer.buffer()
                            .appendInt(ping.length())
                            .appendBuffer(ping)
                            .getBytes());
            return socket.getInputStream().read();
        } catch (IOException refused) {
            return END;
        }
    }

    @Test
    void nodesWithCertificatesHearEachOtherAndNobodyElseIsHeard() throws Exception {
        List<ClusterSettings> settings = TestMember.settings(2, 2, 1).stream()
                .map(each -> each.withTls(own))
                .toList();
        List<TestMember> members = TestMember.startAll(settings);
        try {
            TestMember from = members.get(0);
            TestMember to = members.get(1);
            to.await(() -> {
                // The link drops a message if the connection is not established in time.
                from.node
                        .link()
                        .send(new ShardAddress(to.incarnation, 0), new ShardMessage.TakeoverResponse("client", 1, 0));
                return !to.received.isEmpty();
            });

            int port = settings.get(0).address().eventBusPort();
            assertThat(heard(port, own)).as("with a certificate").isNotEqualTo(END);
            assertThat(heard(port, null)).as("without a certificate").isEqualTo(END);
            assertThat(heard(port, other)).as("with one of another authority").isEqualTo(END);
            try (Socket plain = new Socket("127.0.0.1", port)) {
                // TLS answers with an alert, and then closes.
                assertThat(ask(plain)).as("without TLS").isIn(END, 0x15);
            }
        } finally {
            members.forEach(TestMember::close);
        }
    }

    @Test
    void aRunningNodeTakesANewCertificate() throws Exception {
        ClusterSettings settings = TestMember.settings(1, 1, 0).get(0);
        try (TestMember member = new TestMember(settings.withTls(other))) {
            member.awaitFormed();
            int port = settings.address().eventBusPort();
            assertThat(heard(port, own)).isEqualTo(END);

            member.node.reconfigure(settings.withTls(own));

            assertThat(heard(port, own)).isNotEqualTo(END);
            assertThat(heard(port, other)).isEqualTo(END);
        }
    }

    @Test
    void aNodeWithoutTlsDoesNotStartBesideThoseWithIt() {
        List<ClusterSettings> settings = TestMember.settings(2, 1, 0);
        TestMember first = new TestMember(settings.get(0).withTls(own));
        try {
            first.awaitFormed();
            assertThatThrownBy(() -> new TestMember(settings.get(1)))
                    .hasStackTraceContaining("cluster.event-bus.certificate-file is missing here and set on node");
        } finally {
            first.close();
        }
    }
}
