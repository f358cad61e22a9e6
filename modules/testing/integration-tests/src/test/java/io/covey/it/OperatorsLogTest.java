package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who runs one node reads in its log what it found, whom it refuses and why it ends; and tells it by signals to read its files again. */
@Timeout(180)
@BesideOthers
class OperatorsLogTest {
    /** Of "secret", by crypt(3) of libxcrypt. */
    private static final String HASH = "$2y$05$eRgrOkpD2kDrgzl67BGJzutBPk.PNUUtqMGCFFK8b0Y.vHR6jxQ4S";

    @TempDir
    Path directory;

    private int[] ports;
    private Path data;
    private Path passwords;
    private NodeProcess node;

    @BeforeEach
    void startNode() throws Exception {
        ports = LoopbackPorts.free(2);
        data = Files.createDirectory(directory.resolve("data"));
        // As in a container's volume: a directory that is there, and holds the users already, is new for the node.
        passwords = Files.writeString(data.resolve("passwords"), "anna:" + HASH + "\n");
        start();
    }

    @AfterEach
    void stopNode() throws Exception {
        node.kill();
    }

    private void start(String... more) throws IOException, InterruptedException {
        List<String> settings = new ArrayList<>(List.of(more));
        settings.addAll(List.of("auth.password-file=" + passwords, "auth.allow-anonymous=true"));
        node = NodeProcess.start("logs", ports[0], ports[1], data, settings);
        node.awaitReady();
    }

    private Wire connect(ConnectBytes connect) throws IOException {
        return new Wire(new InetSocketAddress("127.0.0.1", ports[0]), Mqtt.V311, connect.clientId, false)
                .send(connect.bytes());
    }

    private static ConnectBytes as(String clientId, String user) {
        return new ConnectBytes(Mqtt.V311, clientId).userName(Bytes.utf8(user)).password(Bytes.utf8("secret"));
    }

    private void awaitLog(String text) throws InterruptedException {
        Waiting.untilDone(text, () -> assertThat(node.log()).contains(text));
    }

    @Test
    void theStartTellsWhatWasFoundAndTheEndWhy() throws Exception {
        assertThat(node.log())
                .contains("starting; version=")
                .contains("limits; mqtt.connections=")
                .contains("data directory created; path=" + data + " sessions=0");
        try (Wire reader = connect(new ConnectBytes(Mqtt.V311, "reader").resume())) {
            reader.next(Packet.CONNACK);
            reader.subscribe("a", 1).disconnect();
        }

        assertThat(node.terminate()).isZero();
        assertThat(node.log()).contains("received SIGTERM, shutting down");
        start();

        assertThat(node.log()).contains("data directory found; path=" + data + " sessions=1");
    }

    @Test
    void whoIsRefusedIsNamedAndSoAreTwoDevicesWithOneClientId() throws Exception {
        try (Wire wrong = connect(as("lamp", "ben"))) {
            assertThat(wrong.next(Packet.CONNACK).code()).isEqualTo(4);
        }
        awaitLog("clientId='lamp' user='ben' address=127.0.0.1:");
        awaitLog("wrong user name or password");

        for (int i = 0; i < 10; i++) {
            try (Wire one = connect(new ConnectBytes(Mqtt.V311, "twin"))) {
                assertThat(one.next(Packet.CONNACK).code()).isZero();
                try (Wire other = connect(new ConnectBytes(Mqtt.V311, "twin"))) {
                    assertThat(other.next(Packet.CONNACK).code()).isZero();
                    one.closed();
                }
            }
        }
        awaitLog("two clients take over one session; clientId='twin' oldAddress=127.0.0.1:");
        assertThat(node.log().lines().filter(line -> line.contains("'twin'"))).hasSize(1);
    }

    @Test
    void aHangUpHasFilesReadAgain() throws Exception {
        Files.writeString(passwords, "ben:" + HASH + "\n");

        node.hangUp();

        awaitLog("SIGHUP: reloading users and reloadable settings");
        assertThat(node.log()).doesNotContain("reload on SIGHUP is disabled");
        awaitLog("reloaded password file " + passwords + "; users=1");
        try (Wire ben = connect(as("lamp", "ben"));
                Wire anna = connect(as("phone", "anna"))) {
            assertThat(ben.next(Packet.CONNACK).code()).isZero();
            assertThat(anna.next(Packet.CONNACK).code()).isEqualTo(4);
        }
        assertThat(node.isAlive()).isTrue();
    }

    @Test
    void aNodeThatStandsAloneIsNotDrainedAndServesOn() throws Exception {
        node.terminate();
        try (ServerSocket remote = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            start("bridges.plant.address=127.0.0.1:" + remote.getLocalPort(), "bridges.plant.topics=a out 1");
            node.post("/api/v1/node/drain");
            Waiting.until("it refuses", () -> node.get("/api/v1/node/drain").contains("\"failed\""));

            assertThat(node.get("/api/v1/node/drain")).contains("a standalone node cannot be drained");
            assertThat(node.get("/health/ready")).contains("\"ready\" : true");
            assertThat(node.log()).doesNotContain("bridge stopped on this node");
            try (Wire client = connect(new ConnectBytes(Mqtt.V311, "still-served"))) {
                assertThat(client.next(Packet.CONNACK).code()).isZero();
            }
        }
    }
}
