package io.covey.it.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NamedClient;
import io.covey.it.NodeProcess;
import io.covey.it.Probe;
import io.covey.it.ProbeTarget;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Copies the administrative state from one standalone node to another with the command line. */
@Timeout(120)
@BesideOthers
class ExportImportTest {
    private static final int NOT_AUTHORIZED = 0x87;
    private static final String ZEROS = "0".repeat(64);

    private final List<NodeProcess> nodes = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws InterruptedException {
        for (NodeProcess node : nodes) {
            node.kill();
        }
    }

    private NodeProcess start(String name, String setting) throws IOException {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.start(name, ports[0], ports[1], List.of(setting));
        nodes.add(node);
        return node;
    }

    private static String covey(NodeProcess node, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of("--management", "http://127.0.0.1:" + node.managementPort()));
        return CoveyCommand.run(0, "", command);
    }

    @Test
    void anExportRecreatesTheStateElsewhere() throws Exception {
        Path passwords = NamedClient.passwords(directory.resolve("passwords"), "leaver");
        NodeProcess source = start("source", "auth.password-file=" + passwords);
        NodeProcess target = start("target", "auth.password-file=" + passwords);
        source.awaitReady();
        target.awaitReady();
        String hash = Files.readString(passwords).strip().replaceFirst("(?s).*leaver:", "");
        source.post("/api/v1/import", """
                {"roles": {"meter": ["allow subscribe commands/%u"]}, "passwordFile": "m7:HASH",
                 "users": [{"name": "m7", "roles": ["meter"], "rules": ["allow publish m/7"]}]}
                """.replace("HASH", hash));
        source.delete("/api/v1/users/leaver");
        source.patch("/api/v1/configuration", "{\"mqtt.connections\": \"5000\"}");
        source.post("/api/v1/bans", "{\"type\": \"address\", \"value\": \"203.0.113.0/24\", \"reason\": \"floods\"}");
        source.post("/api/v1/bans", "{\"type\": \"client\", \"value\": \"loop\", \"seconds\": 3600}");
        String secret = new JsonObject(source.post("/api/v1/tokens", "{\"name\": \"deploy\"}")).getString("token");
        assertInvalidImportsChangeNothing(target);

        Path file = Files.writeString(directory.resolve("export.yaml"), covey(source, "export", "--all"));
        assertThat(covey(target, "configuration", "--import", file.toString()))
                .contains("imported settings: 1, roles: 1, users: 2, bans: 2, tokens: 1");

        JsonObject before = new JsonObject(source.get("/api/v1/export"));
        JsonObject after = new JsonObject(target.get("/api/v1/export"));
        assertThat(takeBanTimes(after)).isCloseTo(takeBanTimes(before), within(5, ChronoUnit.SECONDS));
        assertThat(after).isEqualTo(before);
        assertThatTheUserIsRestricted(target);
        assertThat(file).content().doesNotContain(secret);
        assertThat(target.get("/api/v1/audit"))
                .contains("imports settings=1 roles=1 users=2 bans=2 tokens=1")
                .doesNotContain("$2", "sha256");
        assertThat(target.post("/api/v1/import", before.encode())).contains("\"stored\" : true");
        String renamed = before.encode().replace("deploy", "other");
        assertThat(target.post("/api/v1/import", renamed)).contains("have the same secret");
    }

    private static void assertThatTheUserIsRestricted(NodeProcess node) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort());
        try (Probe probe = new Probe(new ProbeTarget(address, address, false), Mqtt.V5)) {
            Wire meter = probe.accepted(
                    probe.connect("meter").userName(Bytes.utf8("m7")).password(Bytes.utf8(NamedClient.PASSWORD)));
            assertThat(meter.subscribeFor("commands/m7", 0)).isZero();
            assertThat(meter.subscribeFor("commands/m8", 0)).isEqualTo(NOT_AUTHORIZED);
        }
    }

    /** Removes the times of the bans, which the import changes or rounds, and returns the expiry of the first. */
    private static Instant takeBanTimes(JsonObject export) {
        export.getJsonArray("bans").forEach(ban -> ((JsonObject) ban).remove("at"));
        return Instant.parse(
                (String) export.getJsonArray("bans").getJsonObject(0).remove("until"));
    }

    private static void assertInvalidImportsChangeNothing(NodeProcess node) {
        String empty = node.get("/api/v1/export");
        Map<String, String> errors = Map.of(
                "'settings': {'mqtt.connections': 'many'}",
                "expected a whole number",
                "'settings': {'log.level': 'warn'}, 'users': [{'name': 'leaver', 'roles': ['x']}]",
                "no role 'x'",
                "'users': [{'name': 'leaver', 'rule': ['deny all #']}]",
                "unknown field 'users[0].rule' in the body; valid fields: name",
                "'users': [{'name': 'unknown', 'roles': ['valid']}]",
                "has no password",
                "'users': [{'name': 'leaver'}, {'name': 'leaver'}]",
                "listed twice",
                "'bans': [{'type': 'user', 'value': 'u', 'until': 'soon'}]",
                "until must be a time",
                "'tokens': [{'name': 't', 'sha256': 'short'}]",
                "64 lowercase",
                "'tokens': [{'name': 't', 'sha256': '" + ZEROS + "', 'role': 'root'}]",
                "one of read, operate",
                "'passwordFile': 'anna:plain'",
                "unsupported password hash");
        errors.forEach((fields, error) -> {
            String body = ("{'roles': {'valid': []}, " + fields + "}").replace('\'', '"');
            assertThat(node.post("/api/v1/import", body)).contains(error);
        });
        String expired = "{\"bans\": [{\"type\": \"user\", \"value\": \"u\", \"until\": \"2020-01-01T00:00:00Z\"}]}";
        assertThat(node.post("/api/v1/import", expired)).contains("\"bans\" : 0");
        assertThat(node.post("/api/v1/import", " ".repeat((32 << 20) + 1))).contains("at most 33554432 bytes");
        assertThat(node.get("/api/v1/export")).isEqualTo(empty);
    }
}
