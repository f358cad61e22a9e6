package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What one client or one address does too much of costs itself time, and no other client [bounded resources]. */
@Timeout(120)
@BesideOthers
class ClientLimitsTest {
    private static final int CONNECTIONS = 5;
    private static final int PER_SECOND = 100;
    private static final int FLOOD = 8 * PER_SECOND;
    private static final int PUBACK_BYTES = 4;
    private static final byte ACCEPTED = 0;
    private static final byte BAD_PASSWORD = 4;
    private static final String OTHERS = "127.0.0.1";

    @TempDir
    static Path directory;

    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        ExternalTools.require("mosquitto_passwd");
        String users = directory.resolve("users").toString();
        Authority.run(List.of("mosquitto_passwd", "-c", "-b", users, "anna", "secret"));
        int[] ports = LoopbackPorts.free(2);
        node = NodeProcess.start(
                "limited",
                ports[0],
                ports[1],
                List.of(
                        "auth.password-file=" + users,
                        "mqtt.address.connections=" + CONNECTIONS,
                        "mqtt.address.failed-log-ins=3",
                        "mqtt.address.wait=4",
                        "mqtt.client.message-rate=" + PER_SECOND,
                        "mqtt.takeover-rate=5"));
        node.awaitReady();
    }

    @AfterAll
    static void end() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    private static Socket connect(String from) throws IOException {
        Socket socket = new Socket("127.0.0.1", node.mqttPort(), InetAddress.getByName(from), 0);
        socket.setSoTimeout(60_000);
        return socket;
    }

    /** Sends a CONNECT of MQTT 3.1.1; returns the return code, or -1 where the node closes the connection. */
    private static int logIn(Socket socket, String clientId, String password) throws IOException {
        byte[] connect = new ConnectBytes(Mqtt.V311, clientId)
                .userName(Bytes.utf8("anna"))
                .password(Bytes.utf8(password))
                .bytes();
        try {
            socket.getOutputStream().write(connect);
            byte[] answer = socket.getInputStream().readNBytes(4);
            return answer.length < 4 ? -1 : answer[3];
        } catch (IOException reset) {
            return -1;
        }
    }

    private static int logIn(String from, String clientId, String password) throws IOException {
        try (Socket socket = connect(from)) {
            return logIn(socket, clientId, password);
        }
    }

    @Test
    void anAddressWithAllItsConnectionsLeavesOthersTheirs() throws Exception {
        String address = "127.0.0.11";
        List<Socket> open = new ArrayList<>();
        try {
            for (int i = 0; i < CONNECTIONS; i++) {
                Socket socket = connect(address);
                open.add(socket);
                assertThat(logIn(socket, "many-" + i, "secret")).isEqualTo(ACCEPTED);
            }
            assertThat(logIn(address, "one-more", "secret")).isEqualTo(-1);
            assertThat(logIn(OTHERS, "other", "secret")).isEqualTo(ACCEPTED);
            assertThat(node.log())
                    .containsPattern("refused a connection: the client's address has reached its connection limit;"
                            + " address=127\\.0\\.0\\.11:\\d+ listener=tcp\\. Raise mqtt.address.connections");
            assertThat(node.get("/metrics"))
                    .containsPattern("mqtt_connections_refused_total\\{[^}]*reason=\"address_connections\"[^}]*} 1");
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
        Waiting.untilDone(
                "the address has room again",
                () -> assertThat(logIn(address, "one-more", "secret")).isEqualTo(ACCEPTED));
    }

    @Test
    void anAddressThatGuessesPasswordsWaitsAndComesBack() throws Exception {
        String address = "127.0.0.12";
        for (int i = 0; i < 4; i++) {
            assertThat(logIn(address, "guess", "wrong")).isEqualTo(BAD_PASSWORD);
        }

        Waiting.untilDone("the address waits", () -> {
            int code = logIn(address, "guess", "wrong");
            assertThat(code).isEqualTo(-1);
        });
        assertThat(logIn(OTHERS, "no-guess", "secret")).isEqualTo(ACCEPTED);
        Waiting.untilDone(
                "the wait ends",
                () -> assertThat(logIn(address, "right", "secret")).isEqualTo(ACCEPTED));
    }

    /** Publishes messages of QoS 1 without waiting for their acknowledgements. */
    private static void publish(Socket socket, int count) throws IOException {
        ByteArrayOutputStream packets = new ByteArrayOutputStream();
        for (int id = 1; id <= count; id++) {
            packets.writeBytes(new byte[] {0x32, 5, 0, 1, 't', (byte) (id >> Byte.SIZE), (byte) id});
        }
        socket.getOutputStream().write(packets.toByteArray());
    }

    @Test
    void aClientThatPublishesTooFastIsSlowedAndLosesNothingWhileOthersGoOn() throws Exception {
        try (Socket flood = connect("127.0.0.31");
                Socket other = connect(OTHERS)) {
            assertThat(logIn(flood, "flood", "secret")).isEqualTo(ACCEPTED);
            assertThat(logIn(other, "calm", "secret")).isEqualTo(ACCEPTED);

            publish(flood, FLOOD);
            publish(other, 1);

            assertThat(other.getInputStream().readNBytes(PUBACK_BYTES)).hasSize(PUBACK_BYTES);
            assertThat(flood.getInputStream().available())
                    .as("acknowledgements to the fast client by then")
                    .isLessThan(FLOOD * PUBACK_BYTES);
            assertThat(flood.getInputStream().readNBytes(FLOOD * PUBACK_BYTES)).hasSize(FLOOD * PUBACK_BYTES);
            assertThat(node.get("/metrics"))
                    .containsPattern("mqtt_clients_slowed_total\\{[^}]*reason=\"publish_rate\"[^}]*} [1-9]");
        }
    }

    @Test
    void clientsThatFightOverAClientIdWaitAndOthersDoNot() throws Exception {
        List<Socket> open = new ArrayList<>();
        try {
            for (int i = 0; i < 8; i++) {
                Socket socket = connect("127.0.0." + (21 + i % 2));
                open.add(socket);
                assertThat(logIn(socket, "twin", "secret")).isEqualTo(ACCEPTED);
            }
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }

        assertThat(node.get("/metrics"))
                .containsPattern("mqtt_clients_slowed_total\\{[^}]*reason=\"takeovers\"[^}]*} [1-9]");
        assertThat(node.log()).contains("two clients take over one session; clientId='twin'");
    }
}
