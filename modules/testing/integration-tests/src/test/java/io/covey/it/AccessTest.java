package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Access rules hold for real clients on two nodes, and a changed file for clients that are connected and for those that are away. */
@Timeout(180)
@BesideOthers
class AccessTest {
    private static final String RULES = """
            user ann
            topic read news/#
            topic deny news/secret
            user editor
            topic readwrite #
            pattern read end/%u
            """;

    @TempDir
    static Path directory;

    private static Path file;
    private static ClusterProcesses nodes;

    @BeforeAll
    static void start() throws Exception {
        file = Files.writeString(directory.resolve("acl"), RULES);
        Path passwords = NamedClient.passwords(directory.resolve("passwords"), "ann", "editor", "leaver");
        nodes = ClusterProcesses.start(
                2, List.of("access.file=" + file, "auth.password-file=" + passwords, "auth.bind-sessions=true"));
    }

    @AfterAll
    static void end() {
        if (nodes != null) {
            nodes.close();
        }
    }

    private static NamedClient connect(int node, String clientId, String user, boolean persistent) {
        return NamedClient.connect(nodes.node(node).mqttPort(), clientId, user, persistent);
    }

    /** Gives all nodes other rules, and waits until these are in force. */
    private static void change(String rules) throws Exception {
        long changes = changes(0);
        Path next = Files.writeString(directory.resolve("next"), rules);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        for (int i = 0; i < nodes.size(); i++) {
            int node = i;
            Waiting.untilDone(
                    "the rules are in force", () -> assertThat(changes(node)).isGreaterThan(changes));
        }
    }

    private static long changes(int node) throws Exception {
        return nodes.node(node)
                .log()
                .lines()
                .filter(line -> line.contains("reloaded ACL file"))
                .count();
    }

    @Test
    void clientsGetWhatTheyMayHaveAndAreToldWhatNot() throws Exception {
        try (NamedClient editor = connect(0, "editor", "editor", false);
                NamedClient ann = connect(1, "ann-1", "ann", false)) {
            editor.publish("news/secret", true);
            editor.publish("news/old", true);

            assertThat(ann.subscribe("news/#")).isTrue();
            assertThat(ann.subscribe("other/#")).isFalse();
            assertThat(ann.subscribe("$share/group/news/#")).isFalse();
            assertThat(ann.subscribe("end/ann")).isTrue();
            assertThat(ann.publish("news/mine", false)).isFalse();
            assertThat(editor.publish("news/secret", false)).isTrue();
            assertThat(editor.publish("news/new", false)).isTrue();
            assertThat(editor.publish("end/ann", false)).isTrue();

            assertThat(ann.topicsUntil("end/ann")).containsExactly("news/old", "news/new");
        }
    }

    /** MQTT 3 has no reason code for a denied publish, so the message becomes a dead letter. */
    @Test
    void olderClientsAreServedToo() throws Exception {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setUserName("ann");
        options.setPassword(NamedClient.PASSWORD.toCharArray());
        MqttClient old = new MqttClient(nodes.node(0).uri(), "old", new MemoryPersistence());
        old.setTimeToWait(60_000);
        try (NamedClient editor = connect(1, "editor-2", "editor", false)) {
            editor.subscribe("old/#");
            old.connect(options);
            int refused = 0x80;

            int granted = old.subscribeWithResponse("news/#").getGrantedQos()[0];
            int denied = grantedOrRefused(old, "old/#");
            old.publish("old/1", new byte[1], 1, false);
            editor.publish("old/end", false);

            assertThat(granted).isEqualTo(1);
            assertThat(denied).isEqualTo(refused);
            assertThat(editor.topicsUntil("old/end")).isEmpty();
            assertThat(nodes.node(1).get("/api/v1/dead-letters/denied.ann"))
                    .contains("old/1", "the ACL denies the topic");
            old.disconnect();
        } finally {
            old.close();
        }
    }

    private static int grantedOrRefused(MqttClient client, String filter) throws MqttException {
        try {
            return client.subscribeWithResponse(filter).getGrantedQos()[0];
        } catch (MqttException refused) {
            return refused.getReasonCode();
        }
    }

    @Test
    void aChangeHoldsForSubscriptionsAndQueuesThatAreThere() throws Exception {
        try (NamedClient editor = connect(0, "editor-3", "editor", false);
                NamedClient present = connect(1, "ann-present", "ann", false)) {
            try (NamedClient away = connect(0, "ann-away", "ann", true)) {
                away.subscribe("news/#");
                away.subscribe("end/ann");
            }
            present.subscribe("news/#");
            present.subscribe("end/ann");
            editor.publish("news/a", false);
            editor.publish("news/b", false);
            editor.publish("end/ann", false);
            assertThat(present.topicsUntil("end/ann")).containsExactly("news/a", "news/b");

            change(RULES.replace("deny news/secret", "deny news/a"));

            editor.publish("news/a", false);
            editor.publish("news/secret", false);
            editor.publish("end/ann", false);
            assertThat(present.topicsUntil("end/ann")).containsExactly("news/secret");
            try (NamedClient back = connect(1, "ann-away", "ann", true)) {
                assertThat(back.topicsUntil("end/ann")).containsExactly("news/b");
                assertThat(back.topicsUntil("end/ann")).containsExactly("news/secret");
            }
        } finally {
            change(RULES);
        }
    }

    private static ConnectBytes as(Probe clients, String role, String user) {
        return clients.connect(role).userName(Bytes.utf8(user)).password(Bytes.utf8(NamedClient.PASSWORD));
    }

    @Test
    void aDeletedUserIsDisconnectedAtEveryNode() throws Exception {
        try (Probe first = nodes.probe(0, Mqtt.V5);
                Probe second = nodes.probe(1, Mqtt.V5)) {
            Wire here = first.accepted(as(first, "here", "leaver"));
            Wire there = second.accepted(as(second, "there", "leaver"));
            Wire other = second.accepted(as(second, "other", "ann"));

            nodes.node(0).delete("/api/v1/users/leaver");

            here.refused(0x87);
            there.refused(0x87);
            other.quiet();
            Waiting.untilDone(
                    "the log has the reason",
                    () -> assertThat(nodes.node(1).log()).contains("the user was deleted"));
        }
    }

    @Test
    void anotherUserCannotTakeOverABoundSession() throws Exception {
        try (Probe first = nodes.probe(0, Mqtt.V5);
                Probe second = nodes.probe(1, Mqtt.V5)) {
            byte[] clientId = Bytes.utf8("bound");
            Wire owner =
                    first.accepted(as(first, "", "ann").clientIdBytes(clientId).persistent());

            second.send(as(second, "", "editor").clientIdBytes(clientId)).connectRefused(0x87);

            owner.quiet();
            second.accepted(as(second, "", "ann").clientIdBytes(clientId).persistent(), true);
            Waiting.untilDone(
                    "the log has the reason",
                    () -> assertThat(nodes.node(1).log()).contains("belongs to another user"));
        }
    }

    @Test
    void withAMosquittoFileAClientConnectsWithoutItsDeniedWill() throws Exception {
        try (Probe clients = nodes.probe(0, Mqtt.V5)) {
            Wire editor = clients.accepted(as(clients, "editor", "editor")).subscribe("wills/#", 1);

            clients.accepted(as(clients, "device", "ann").will("wills/ann", "denied", 1, false))
                    .drop();
            clients.accepted(as(clients, "device", "editor")
                            .clientIdBytes(Bytes.utf8("will-editor"))
                            .will("wills/editor", "allowed", 1, false))
                    .drop();

            editor.receive("wills/editor", "allowed");
            editor.quiet();
            Waiting.untilDone(
                    "the log names the will",
                    () -> assertThat(nodes.node(0).log()).contains("wills/ann"));
        }
    }
}
