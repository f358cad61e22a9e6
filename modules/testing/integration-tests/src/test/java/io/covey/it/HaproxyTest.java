package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The configuration in deploy/haproxy, before a broker that this test plays; its times are shorter. */
@Timeout(60)
@BesideOthers
@Tag("packaging")
class HaproxyTest {
    private static final int END = -1;

    @TempDir
    Path directory;

    /** The file's own defaults, with one broker in place of the three of docker-compose.yml. */
    private Process start(int port, int broker) throws Exception {
        String file = Files.readString(NodeImage.root().resolve("deploy/haproxy/haproxy.cfg"));
        String defaults = file.substring(file.indexOf("\ndefaults"), file.indexOf("\nfrontend mqtt"));
        String shorter = defaults.replace("timeout client-fin 30s", "timeout client-fin 1s")
                .replace("timeout server-fin 30s", "timeout server-fin 1s")
                .replace("timeout client 30s", "timeout client 1s")
                .replace("timeout server 30s", "timeout server 1s");
        assertThat(shorter).contains("client-fin 1s", "server-fin 1s", "client 1s", "server 1s", "timeout tunnel 24h");
        Path configuration = Files.writeString(
                directory.resolve("haproxy.cfg"),
                shorter + "\nlisten mqtt\n  bind 127.0.0.1:" + port + "\n  server broker 127.0.0.1:" + broker + "\n");
        return new ProcessBuilder("haproxy", "-db", "-f", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("haproxy.log").toFile())
                .start();
    }

    @Test
    void silentConnectionsStayAndHalfClosedOnesEnd() throws Exception {
        ExternalTools.require("haproxy");
        int port = LoopbackPorts.free(1)[0];
        try (ServerSocket broker = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            Process proxy = start(port, broker.getLocalPort());
            try {
                Socket[] clients = new Socket[2];
                Socket[] behind = new Socket[2];
                for (int i = 0; i < clients.length; i++) {
                    Socket[] connected = new Socket[1];
                    Waiting.untilDone("HAProxy listens", () -> connected[0] = connect(port));
                    clients[i] = connected[0];
                    behind[i] = broker.accept();
                    behind[i].setSoTimeout(10_000);
                }

                // HAProxy gives up a client that closes before it knows that the broker has accepted.
                clients[0].getOutputStream().write(7);
                assertThat(behind[0].getInputStream().read()).isEqualTo(7);
                clients[0].shutdownOutput();
                assertThat(behind[0].getInputStream().read())
                        .as("the broker hears of it")
                        .isEqualTo(END);
                assertThat(clients[0].getInputStream().read())
                        .as("the broker never closes, and HAProxy does")
                        .isEqualTo(END);

                TimeUnit.SECONDS.sleep(2); // twice what a silent connection would have without "tunnel"
                clients[1].getOutputStream().write(7);
                assertThat(behind[1].getInputStream().read()).isEqualTo(7);
            } finally {
                proxy.destroyForcibly().waitFor();
            }
        }
    }

    private static Socket connect(int port) throws Exception {
        Socket client = new Socket();
        client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
        client.setSoTimeout(10_000);
        return client;
    }
}
