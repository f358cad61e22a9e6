package io.covey.it.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.covey.it.Authority;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.tls.Credential;
import io.covey.testkit.LoopbackPorts;
import io.covey.tls.CertificateFiles;
import io.covey.tls.ClientCertificate;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the live heap of idle connections with what the memory account charges for them. */
@NullMarked
@Tag("memory")
@Timeout(120)
class ConnectionHeapTest {
    private static final int WARM_UP = 200;
    private static final int CLIENTS = 1_500;
    private static final String UPGRADE = """
            GET /mqtt HTTP/1.1\r
            Host: localhost\r
            Upgrade: websocket\r
            Connection: Upgrade\r
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Protocol: mqtt\r
            \r
            """;

    private final List<Socket> sockets = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"tcp, false", "websocket, false", "tls, false", "tls, true", "mutual, false"})
    void theAccountChargesWhatAConnectionTakes(String type, boolean javaTls, @TempDir Path directory) throws Exception {
        Authority authority = new Authority(directory);
        authority.sign("server", "/CN=localhost", "DNS:localhost");
        int[] ports = LoopbackPorts.free(3);
        List<String> settings = new ArrayList<>(
                List.of("listeners.a.type=" + type.replace("mutual", "tls"), "listeners.a.port=" + ports[2]));
        Credential devices = Credential.root("O=Plant,CN=Devices", "P-256");
        boolean isMutual = type.equals("mutual");
        if (isMutual) {
            settings.add("listeners.a.client-ca-file=" + devices.write(directory, "devices") + ".crt");
        }
        if (isMutual || type.equals("tls")) {
            settings.add("listeners.a.certificate-file=" + authority.file("server.crt"));
            settings.add("listeners.a.key-file=" + authority.file("server.key"));
        }
        // A slow run would otherwise clear Java's soft caches between the measurements, and count too little.
        List<String> program = List.of(
                "env", "_JAVA_OPTIONS=-XX:SoftRefLRUPolicyMSPerMB=0 -Dio.netty.handler.ssl.noOpenSsl=" + javaTls);
        NodeProcess node =
                NodeProcess.startBy(program, "heap", ports[0], ports[1], NodeProcess.newData("heap"), settings);
        try {
            node.awaitReady();
            SocketFactory shared = type.equals("tls") ? trusting(authority) : SocketFactory.getDefault();
            // Java shares the objects of equal certificates, so each client needs its own.
            Callable<SocketFactory> factory = !isMutual
                    ? () -> shared
                    : () -> {
                        String files = devices.sign("O=Plant,OU=Sensors,CN=sensor-" + sockets.size(), Credential.YEAR)
                                .write(directory, "device");
                        return trusting(
                                authority,
                                ClientCertificate.read(
                                        new CertificateFiles(Path.of(files + ".crt"), Path.of(files + ".key"), "")));
                    };
            connect(WARM_UP, factory, ports[2], type.equals("websocket"));
            double live = -liveBytes(node);
            double charged = -NodeMetrics.of(node).sum("covey_memory_bytes");

            connect(CLIENTS, factory, ports[2], type.equals("websocket"));

            live = (live + liveBytes(node)) / CLIENTS;
            charged = (charged + NodeMetrics.of(node).sum("covey_memory_bytes")) / CLIENTS;
            System.out.printf("%s, Java TLS %s: live %.0f bytes, charged %.0f%n", type, javaTls, live, charged);
            assertThat(charged).isCloseTo(live, withinPercentage(15));
        } finally {
            node.kill();
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private void connect(int clients, Callable<SocketFactory> factory, int port, boolean webSocket) throws Exception {
        for (int i = 0; i < clients; i++) {
            Socket socket = factory.call().createSocket(InetAddress.getLoopbackAddress(), port);
            sockets.add(socket);
            socket.setTcpNoDelay(true);
            byte[] connect = new ConnectBytes(Mqtt.V311, "client-" + sockets.size())
                    .keepAlive(600)
                    .bytes();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            if (webSocket) {
                upgrade(socket);
                out.writeBytes(new byte[] {(byte) 0x82, (byte) (0x80 | connect.length), 0, 0, 0, 0});
            }
            out.writeBytes(connect);
            out.writeTo(socket.getOutputStream());
            assertThat(socket.getInputStream().readNBytes(webSocket ? 6 : 4)).endsWith(0x20, 2, 0, 0);
        }
    }

    private static void upgrade(Socket socket) throws IOException {
        socket.getOutputStream().write(UPGRADE.getBytes(StandardCharsets.US_ASCII));
        String response = "";
        while (!response.endsWith("\r\n\r\n")) {
            byte[] part = new byte[1_024];
            response += new String(part, 0, socket.getInputStream().read(part), StandardCharsets.US_ASCII);
        }
        assertThat(response).startsWith("HTTP/1.1 101 ");
    }

    /** Returns the total of a class histogram, which follows a full collection. */
    private static double liveBytes(NodeProcess node) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String histogram = Authority.run(List.of(jcmd, Long.toString(node.pid()), "GC.class_histogram"))
                .strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    private static SocketFactory trusting(Authority authority, KeyManager... keys) throws Exception {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream file = Files.newInputStream(Path.of(authority.file("ca.crt")))) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(file));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }
}
