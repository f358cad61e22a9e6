package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Authority;
import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ClientBytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Probe;
import io.covey.it.ProbeTarget;
import io.covey.it.WebSocketWire;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Packets that take longer than the Keep Alive, and WebSocket clients behind an HTTP proxy. */
@Timeout(120)
@BesideOthers
class SlowAndProxiedLinksTest {
    private static final ClientBytes MAKE = new ClientBytes(Mqtt.V311);
    private static final int[] PORTS = LoopbackPorts.free(5);
    private static final int FAILURE = 0x80;

    @TempDir
    static Path directory;

    private static Authority authority;
    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        authority = new Authority(directory);
        authority.sign("server", "/CN=localhost", "DNS:localhost");
        node = NodeProcess.start(
                "links",
                PORTS[0],
                PORTS[1],
                List.of(
                        "access.rules=allow address 127.0.0.1 subscribe local/#\nallow publish uploads",
                        "mqtt.address.connections=3",
                        "listeners.secure.type=tls",
                        "listeners.secure.port=" + PORTS[2],
                        "listeners.secure.certificate-file=" + authority.file("server.crt"),
                        "listeners.secure.key-file=" + authority.file("server.key"),
                        "listeners.trusting.type=websocket",
                        "listeners.trusting.port=" + PORTS[3],
                        "listeners.trusting.forwarded-header=x-forwarded-for",
                        "listeners.trusting.proxy-addresses=127.0.0.1",
                        "listeners.other.type=websocket",
                        "listeners.other.port=" + PORTS[4],
                        "listeners.other.forwarded-header=x-forwarded-for",
                        "listeners.other.proxy-addresses=192.0.2.1"));
        node.awaitReady();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    /** Writes 200 bytes every 100 ms, below TLS. */
    private static final class SlowSocket extends Socket {
        private static final int STEP_BYTES = 200;
        private volatile boolean slow;

        SlowSocket(int port) throws IOException {
            super(InetAddress.getLoopbackAddress(), port);
            setTcpNoDelay(true);
            setSoTimeout(Wire.PATIENCE_MILLIS);
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            OutputStream out = super.getOutputStream();
            return new OutputStream() {
                @Override
                public void write(int value) throws IOException {
                    out.write(value);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    for (int sent = 0; sent < length; sent += STEP_BYTES) {
                        out.write(bytes, offset + sent, Math.min(STEP_BYTES, length - sent));
                        LockSupport.parkNanos(slow ? 100_000_000 : 0);
                    }
                }
            };
        }
    }

    private static Socket secure(Socket plain) throws Exception {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (var pem = Files.newInputStream(Path.of(authority.file("ca.crt")))) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory().createSocket(plain, "localhost", plain.getPort(), true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPacketMayTakeLongerThanTheKeepAlive(boolean tls) throws Exception {
        SlowSocket link = new SlowSocket(PORTS[tls ? 2 : 0]);
        try (Socket socket = tls ? secure(link) : link) {
            socket.getOutputStream()
                    .write(new ConnectBytes(Mqtt.V311, "slow").keepAlive(1).bytes());
            assertThat(socket.getInputStream().readNBytes(4)).containsExactly(0x20, 2, 0, 0);

            link.slow = true;
            socket.getOutputStream().write(MAKE.publish("uploads", "x".repeat(5_000), 1, 7)); // takes 2.5 s

            assertThat(socket.getInputStream().readNBytes(4)).containsExactly(0x40, 2, 0, 7);
        }
    }

    private static Probe at(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return new Probe(new ProbeTarget(address, address, false), Mqtt.V311);
    }

    /** Returns the return code for a filter that only local clients may subscribe to. */
    private static int subscribeAsLocal(Probe probe, String forwardedFor) throws IOException {
        WebSocketWire wire = probe.keep(WebSocketWire.connect(probe));
        assertThat(wire.upgrade("mqtt\r\nX-Forwarded-For: " + forwardedFor)).startsWith("HTTP/1.1 101 ");
        wire.binary(Bytes.join(new ConnectBytes(Mqtt.V311, "").bytes(), MAKE.subscribe(1, "local/#", 0)));
        return Byte.toUnsignedInt(wire.packets(2).get(1)[4]);
    }

    @Test
    void rulesAndLimitsUseTheAddressThatATrustedProxyForwards() throws Exception {
        try (Probe probe = at(PORTS[3])) {
            assertThat(subscribeAsLocal(probe, "127.0.0.1")).isZero();
            for (int i = 0; i < 3; i++) {
                assertThat(subscribeAsLocal(probe, "127.0.0.1, 203.0.113.7")).isEqualTo(FAILURE);
            }

            assertThat(probe.keep(WebSocketWire.connect(probe)).upgrade("mqtt\r\nX-Forwarded-For: 203.0.113.7"))
                    .as("the fourth connection from one address")
                    .isEmpty();
            assertThat(probe.keep(WebSocketWire.connect(probe)).upgrade("mqtt"))
                    .as("without the header")
                    .startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    void theHeaderOfAnyOtherPeerIsIgnored() throws Exception {
        try (Probe probe = at(PORTS[4])) {
            assertThat(subscribeAsLocal(probe, "203.0.113.7")).isZero();
        }
    }
}
