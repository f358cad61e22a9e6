package io.covey.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands wait for devices that have never connected. */
@NullMarked
@Timeout(240)
@BesideOthers
class PreparedSessionsTest {
    private static final String COMMANDS = "cmd/${clientid}/#";

    private static Wire send(NodeProcess node, String clientId, ConnectBytes connect) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort());
        return new Wire(address, Mqtt.V5, clientId, false).send(connect.bytes());
    }

    private static Wire connect(NodeProcess node, String clientId, ConnectBytes connect) throws IOException {
        Wire wire = send(node, clientId, connect);
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    private static ConnectBytes resuming(String clientId) {
        return new ConnectBytes(Mqtt.V5, clientId).persistent();
    }

    private static ConnectBytes as(String user, ConnectBytes connect) {
        return connect.userName(Bytes.utf8(user)).password(Bytes.utf8("secret"));
    }

    private static String covey(int status, NodeProcess node, String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--management", "http://127.0.0.1:" + node.managementPort()));
        return CoveyCommand.run(status, "", all);
    }

    private static JsonObject explain(NodeProcess node, String query) {
        return new JsonObject(node.get("/api/v1/explain?" + query));
    }

    @Test
    void aTenantsDevicesReceiveOnlyWhatTheyMayRead(@TempDir Path directory) throws Exception {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.start(
                "prepared",
                ports[0],
                ports[1],
                List.of(
                        "listeners.tcp.tenant=acme",
                        "auth.password-file=" + Files.createFile(directory.resolve("passwords")),
                        "auth.bind-sessions=true",
                        "access.rules=allow publish #; deny subscribe cmd/+/secret; allow all"));
        try {
            node.awaitReady();
            List.of("a", "b", "backend")
                    .forEach(user -> node.put("/api/v1/users/" + user, "{\"password\": \"secret\"}"));
            assertThat(covey(
                            0,
                            node,
                            "sessions",
                            "b",
                            "--create",
                            "--user",
                            "b",
                            "--tenant",
                            "acme",
                            "--subscribe",
                            COMMANDS))
                    .contains("created the session of $tenants/acme/b");
            Path file = Files.writeString(directory.resolve("devices.csv"), "Client ID;User\r\na;a\r\nb;b\r\nc+;c\r\n");
            assertThat(covey(
                            1,
                            node,
                            "sessions",
                            "--import",
                            file.toString(),
                            "--tenant",
                            "acme",
                            "--subscribe",
                            COMMANDS))
                    .contains("line 4: rejected 'c+'", "1 created, 1 skipped, 0 differing, 1 rejected");
            try (Wire backend = connect(node, "backend", as("backend", resuming("backend")))) {
                backend.publish("cmd/a/secret", "denied", 1)
                        .publish("cmd/a/run", "allowed", 1)
                        .publish("cmd/b/run", "lost", 1);
            }
            try (Wire impostor = send(node, "a", as("b", resuming("a")))) {
                impostor.connectRefused(0x87);
            }
            try (Wire device = connect(node, "a", as("a", resuming("a")))) {
                device.receive("cmd/a/run", "allowed");
                device.quiet();
            }
            explainsCleanStart(node);
        } finally {
            node.kill();
        }
    }

    private static void explainsCleanStart(NodeProcess node) throws Exception {
        String query = "tenant=acme&client=b";
        assertThat(explain(node, query).encode()).contains("has never had a connection", "Clean Start discards");
        try (Wire device = connect(node, "b", as("b", new ConnectBytes(Mqtt.V5, "b")))) {
            device.quiet().disconnect();
        }
        Waiting.untilDone(
                "the loss is explained",
                () -> assertThat(explain(node, query).getJsonObject("verdict").getString("text"))
                        .contains("connected with Clean Start", "discarded its session and 1 queued messages"));
    }
}
