package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command line against a node that runs under nohup and does not trust local requests. */
@Timeout(240)
@BesideOthers
class LocalManagementTest {
    private static final String JWT = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhIn0.a25vd24tc2lnbmF0dXJl";

    @TempDir
    static Path directory;

    private static Path tokens;
    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        tokens = Files.writeString(directory.resolve("tokens"), "");
        // After a QoS 0 publish, Wire sends one at QoS 1, whose denial would close an MQTT 3 connection.
        List<String> settings = List.of(
                "management.trust-local=false", "management.tokens-file=" + tokens, "access.refused-publish=drop");
        node = NodeProcess.startBy(List.of("nohup"), "local", ports[0], ports[1], directory.resolve("data"), settings);
        node.awaitReady();
    }

    @AfterAll
    static void stop() throws Exception {
        node.terminate();
        assertThat(directory.resolve("data")).isDirectoryNotContaining("glob:**.token");
    }

    private static String covey(int status, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of("--config", "/dev/null", "--set", "management.port=" + node.managementPort()));
        command.addAll(List.of("--set", "storage.directory=" + directory.resolve("data")));
        return CoveyCommand.run(status, "", command);
    }

    @Test
    void commandsAuthenticateWithTheTokenFileAndOtherRequestsAreDenied() throws Exception {
        assertThat(node.getWithoutCredentials("/api/v1/backup").body()).contains("management.trust-local is false");
        assertThat(node.isReady()).isTrue();
        assertThat(covey(0, "backup", "--to", directory.resolve("backup").toString()))
                .contains("wrote");
    }

    @Test
    void reloadReplacesTheIgnoredSighupAndReportsAnInvalidFile() throws Exception {
        assertThat(node.log()).contains("reload on SIGHUP is disabled");
        assertThat(covey(0, "reload")).contains("local: reloaded");

        Files.writeString(tokens, "nonsense");
        assertThat(covey(2, "reload")).contains("line 1", "the previous version stays in effect");
    }

    @Test
    void theFirstAclRuleAppliesToAConnectedClientWhoseJwtIsNeverShown() throws Exception {
        ConnectBytes connect = new ConnectBytes(Mqtt.V311, "lamp").userName(Bytes.utf8(JWT));
        try (Wire lamp = new Wire(new InetSocketAddress("127.0.0.1", node.mqttPort()), Mqtt.V311, "lamp", false)) {
            assertThat(lamp.send(connect.bytes()).next(Packet.CONNACK).code()).isZero();
            lamp.subscribe("#", 0);
            assertThat(covey(0, "client", "lamp", "--json"))
                    .contains("[redacted]")
                    .doesNotContain("eyJ");

            covey(0, "configuration", "access.rules=allow all public");

            lamp.publish("private", "denied", 0).publish("public", "allowed", 0);
            lamp.receive("public", "allowed");
        }
        assertThat(node.log()).doesNotContain("eyJ");
    }
}
