package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.NamedClient;
import io.covey.it.NodeProcess;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Anonymous local listeners, on a port and on a Unix socket, beside a listener with passwords and an ACL. */
@Timeout(120)
@BesideOthers
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ListenerAccessTest {
    private static final int[] PORTS = LoopbackPorts.free(3);
    private static final int LOCAL = PORTS[0];
    private static final int PUBLIC = PORTS[2];
    private static final int ASSIGNED_CLIENT_IDENTIFIER = 0x12;
    private static final int CONNACK = 2;

    @TempDir
    static Path directory;

    private static NodeProcess node;

    private static Path socket() {
        return directory.resolve("mqtt.sock");
    }

    @BeforeAll
    static void start() throws Exception {
        Path passwords = NamedClient.passwords(directory.resolve("passwords"), "ann", "bob", "eve");
        Path acl = Files.writeString(directory.resolve("acl"), "pattern readwrite public/#\n");
        node = NodeProcess.start(
                "listener-access",
                LOCAL,
                PORTS[1],
                List.of(
                        "listeners.socket.type=unix",
                        "listeners.socket.socket-file=" + socket(),
                        "listeners.public.port=" + PUBLIC,
                        "listeners.public.password-file=" + passwords,
                        "listeners.public.access-file=" + acl,
                        "listeners.public.user-name-as-client-id=true"));
        node.awaitReady();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    private static Wire connectToPublic(ConnectBytes connect) throws Exception {
        return new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), PUBLIC), Mqtt.V5, "", false)
                .send(connect.bytes());
    }

    private static ConnectBytes as(String user, String password) {
        return new ConnectBytes(Mqtt.V5, "")
                .userName(user.getBytes(StandardCharsets.UTF_8))
                .password(password.getBytes(StandardCharsets.UTF_8));
    }

    private static String overSocket(String program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(program, "--unix", socket().toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.strip();
    }

    @Test
    void aSessionGetsThePermissionsOfItsCurrentListener() throws Exception {
        try (NamedClient local = NamedClient.connect(LOCAL, "ann", null, true)) {
            assertThat(local.subscribe("#")).isTrue();
        }
        try (NamedClient publisher = NamedClient.connect(LOCAL, "publisher", null, false)) {
            publisher.publish("private/queued", false);
            publisher.publish("public/queued", false);
            try (NamedClient remote = NamedClient.connect(PUBLIC, "replaced", "ann", true)) {
                assertThat(remote.publish("private/own", false)).isFalse();
                publisher.publish("private/live", false);
                publisher.publish("public/end", false);

                assertThat(remote.topicsUntil("public/end")).containsExactly("public/queued");
            }
        }
    }

    @Test
    void onlyThePasswordTakesOverTheClientIdOfAUser() throws Exception {
        try (Wire bob = connectToPublic(as("bob", NamedClient.PASSWORD))) {
            assertThat(bob.next(CONNACK).all(ASSIGNED_CLIENT_IDENTIFIER)).containsExactly("bob"); // [MQTT-3.2.2-16]
            try (Wire wrong = connectToPublic(as("bob", "wrong"));
                    Wire nameless = connectToPublic(new ConnectBytes(Mqtt.V5, "bob"));
                    NamedClient eve = NamedClient.connect(PUBLIC, "bob", "eve", false)) {
                wrong.connectRefused(0x86);
                nameless.connectRefused(0x87);
                assertThat(eve.publish("public/eve", false)).isTrue();
            }
            bob.quiet();

            try (Wire again = connectToPublic(as("bob", NamedClient.PASSWORD))) {
                assertThat(again.next(CONNACK).code()).isZero();
                bob.refused(0x8E);
            }
        }
    }

    @Test
    void theAclTesterNamesAListener() {
        String test = "/api/v1/acl/test?topic=private&user=ann";

        assertThat(node.get(test)).containsPattern("allowed\" ?: ?true");
        assertThat(node.get(test + "&listener=public")).containsPattern("allowed\" ?: ?false");
        assertThat(node.get(test + "&listener=missing")).contains("listener must be");
    }

    @Test
    void mosquittoClientsUseTheUnixSocket() throws Exception {
        ExternalTools.requireMosquittoClients();
        overSocket("mosquitto_pub", "-q", "2", "-r", "-t", "socket/greeting", "-m", "hello");

        assertThat(overSocket("mosquitto_sub", "-V", "5", "-t", "socket/#", "-C", "1", "-W", "30"))
                .isEqualTo("hello");
        assertThat(node.get("/api/v1/listeners")).contains("\"unix\"", "\"" + socket() + "\"");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void stoppingDeletesTheSocket() throws Exception {
        assertThat(socket()).exists();

        assertThat(node.terminate()).isZero();

        assertThat(socket()).doesNotExist();
    }
}
