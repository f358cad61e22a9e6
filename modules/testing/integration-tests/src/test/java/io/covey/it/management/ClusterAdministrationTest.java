package io.covey.it.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.ConfigurationLoader;
import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NamedClient;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Users, bans, tokens and overrides in a cluster of real processes, changed with the command line. */
@Timeout(300)
@BesideOthers
class ClusterAdministrationTest {
    private static final int BAD_CREDENTIALS = 0x86;
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int BANNED = 0x8A;

    @TempDir
    static Path directory;

    private static Path passwords;
    private static ClusterProcesses cluster;

    @BeforeAll
    static void start() throws Exception {
        passwords = NamedClient.passwords(directory.resolve("passwords"), "ann", "leaver");
        cluster = ClusterProcesses.start(
                3, List.of("auth.password-file=" + passwords, "access.allow-without-rules=true"));
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static String covey(int status, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(
                List.of("--management", "http://127.0.0.1:" + cluster.node(0).managementPort()));
        return CoveyCommand.run(status, NamedClient.PASSWORD + "\n", command);
    }

    private static ConnectBytes as(Probe clients, String role, String user) {
        return clients.connect(role).userName(Bytes.utf8(user)).password(Bytes.utf8(NamedClient.PASSWORD));
    }

    @Test
    @Tag("faults")
    void aNodeThatWasDownAppliesAllChangesBeforeItAcceptsAClient() throws Exception {
        String file = Files.readString(passwords);
        cluster.node(2).kill();
        Waiting.until(
                "the dead node is removed",
                () -> cluster.node(0).get("/api/v1/nodes").contains("\"gone\""));
        Waiting.until(
                "the state is available",
                () -> cluster.node(0).get("/api/v1/bans").contains("\"bans\""));

        covey(0, "roles", "set", "meter", "--rule", "allow subscribe commands/%u");
        assertThat(covey(0, "users", "add", "m7", "--password-stdin", "--role", "meter", "--rule", "allow publish m/7"))
                .contains("node3: down or not responding; it applies the change when it returns");
        covey(0, "users", "delete", "leaver");
        covey(0, "ban", "user", "ann", "--for", "1h", "--reason", "floods");
        covey(0, "configuration", "mqtt.subscriptions-per-client=1");
        assertThat(covey(1, "status")).contains("2 of 3 nodes ready");

        cluster.restart(2);
        assertApplied(2);
        cluster.killAll();
        cluster.restartAll(new int[] {2, 1, 0}, 0);
        cluster.awaitReady();
        assertApplied(1);

        assertThat(Files.readString(passwords)).isEqualTo(file);
        assertThat(new JsonObject(cluster.node(2).get("/api/v1/audit")).encode())
                .contains(
                        "{\"name\":\"rules\",\"old\":\"\",\"new\":\"allow publish m/7\",\"diff\":[\"+1 allow publish m/7\"]}",
                        "bans the user ann")
                .doesNotContain(NamedClient.PASSWORD, "$2");
        Path exported = Files.writeString(directory.resolve("export.yaml"), covey(0, "export"));
        assertThat(ConfigurationLoader.load(exported, Map.of(), List.of()).text("mqtt.subscriptions-per-client"))
                .isEqualTo("1");

        covey(0, "users", "reset", "leaver");
        covey(0, "ban", "user", "ann", "--lift");
        covey(0, "configuration", "--reset", "mqtt.subscriptions-per-client");
        try (Probe probe = cluster.probe(2, Mqtt.V5)) {
            probe.accepted(as(probe, "back", "leaver")).subscribe("a", 0).subscribe("b", 0);
        }
    }

    private static void assertApplied(int node) throws IOException {
        try (Probe probe = cluster.probe(node, Mqtt.V5)) {
            probe.send(as(probe, "deleted", "leaver")).connectRefused(BAD_CREDENTIALS);
            probe.send(as(probe, "banned", "ann")).connectRefused(BANNED);
            Wire meter = probe.accepted(as(probe, "meter", "m7"));
            assertThat(meter.subscribeFor("commands/m8", 0)).isEqualTo(NOT_AUTHORIZED);
            meter.subscribe("commands/m7", 0).publish("m/7", "allowed", 1);
        }
        assertThat(cluster.node(node).get("/api/v1/configuration"))
                .containsPattern("subscriptions-per-client\",\\s+\"value\" : \"1\"");
    }

    @Test
    void aBanDisconnectsTheClientOnAnotherNode() throws Exception {
        try (Probe probe = cluster.probe(1, Mqtt.V5)) {
            Wire flooder = probe.accepted(as(probe, "flooder", "ann"));
            Wire other = probe.accepted(as(probe, "other", "ann"));

            covey(0, "ban", "client", probe.id("flooder"), "--reason", "publishes in a loop");

            flooder.refused(NOT_AUTHORIZED);
            probe.send(as(probe, "flooder", "ann")).connectRefused(BANNED);
            other.quiet();
            assertThat(covey(1, "acl", "publish", "t", "--client", probe.id("flooder")))
                    .contains("the client id is banned: publishes in a loop");

            covey(0, "ban", "address", "127.0.0.0/8");
            other.refused(NOT_AUTHORIZED);
            covey(0, "ban", "address", "127.1.2.3/8", "--lift");
            probe.accepted(as(probe, "later", "ann"));
        }
    }

    @Test
    @Tag("integrations")
    void aHundredThousandUsersAreImportedByOneCommand() throws Exception {
        String hash = Files.readAllLines(passwords).get(0).split(":", 2)[1];
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 100_000; i++) {
            lines.append("device-").append(i).append(':').append(hash).append("\r\n");
        }
        Path file = Files.writeString(directory.resolve("devices"), lines);

        assertThat(covey(0, "users", "import", file.toString())).contains("imported 100000 users");

        Waiting.until(
                "the last user has arrived",
                () -> cluster.node(2).get("/api/v1/users?contains=device-99999").contains("\"total\" : 1"));
        try (Probe probe = cluster.probe(2, Mqtt.V5)) {
            probe.accepted(as(probe, "device", "device-99999"));
        }
        assertThat(cluster.node(1).get("/api/v1/retained")).doesNotContain("device-");
    }

    @Test
    void aNamedTokenWorksOnEveryNodeAndAppearsInTheAuditLog() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), covey(0, "tokens", "create", "deploy", "--operate"));
        covey(0, "configuration", "mqtt.topic-levels=77", "--credentials", token.toString());

        assertThat(cluster.node(1).get("/api/v1/audit"))
                .contains("the token deploy")
                .doesNotContain(Files.readString(token).strip());
        covey(0, "tokens", "create", "other");
        covey(0, "tokens", "delete", "deploy");
        assertThat(covey(2, "status", "--credentials", token.toString())).contains("wrong token");
    }

    @Test
    void anOverrideThatOneNodeCannotApplyIsReverted() throws Exception {
        // Only the first node finds this file, because the path leads through its own process.
        Path rules = Files.writeString(directory.resolve("rules"), "allow all\n");
        String path = "/proc/self/task/" + cluster.node(0).pid() + "/root" + rules;

        assertThat(covey(2, "configuration", "access.file=" + path)).contains("the change was reverted on all nodes");

        for (int node = 0; node < cluster.size(); node++) {
            assertThat(cluster.node(node).get("/api/v1/acl")).contains("\"file\" : \"\"");
            assertThat(cluster.node(node).conditions().get("administration").detail())
                    .isEqualTo("applied");
        }
    }

    @Test
    void concurrentCommandsOnDifferentNodesLoseNoRule() throws Exception {
        List<Callable<String>> commands = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            List<String> command = List.of(
                    "acl",
                    "add",
                    "allow rule/" + i,
                    "--management",
                    "http://127.0.0.1:" + cluster.node(i % 3).managementPort());
            commands.add(() -> CoveyCommand.run(0, "", command));
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<String> output : threads.invokeAll(commands)) {
                assertThat(output.get()).contains("saved access.rules");
            }
            assertThat(cluster.node(1).get("/api/v1/acl")).contains("rule/0", "rule/1", "rule/2", "rule/3");
        } finally {
            threads.shutdown();
            covey(0, "acl", "reset");
        }
    }

    @Test
    void publishTakesTheOptionsOfMosquitto() throws Exception {
        covey(0, "publish", "-t", "typed", "-m", "by hand", "-q", "2", "-r");

        assertThat(cluster.node(1).get("/api/v1/retained?filter=typed")).contains("by hand");
    }
}
