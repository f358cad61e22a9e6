package io.covey.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.FormatVersion;
import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.sink.KafkaServer;
import io.covey.it.source.SourceTopic;
import io.covey.storage.backup.BackupRestore;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a node with a sink, a source and a bridge to object storage, and restores copies beside it. */
@NullMarked
@Tag("integrations")
@BesideOthers
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class RestoreDrillTest {
    private static final Deque<AutoCloseable> opened = new ArrayDeque<>();

    private static ObjectStore store;
    private static KafkaServer kafka;
    private static SourceTopic commands;
    private static NodeProcess production;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        ExternalTools.require("rclone", "weed");
        store = new ObjectStore(Files.createDirectory(directory.resolve("s3")));
        opened.push(store);
        kafka = new KafkaServer(directory);
        opened.push(kafka);
        commands = new SourceTopic(kafka, "commands", 4);
        opened.push(commands);
        production = startNode("node", directory.resolve("production"), commands.settings());
        production.awaitReady();
        store.createBucket();
        assertThat(covey(0, production, "status")).contains("Last backup: none");
        assertThat(production.patch(
                        "/api/v1/configuration",
                        JsonObject.of(
                                        "sinks.archive.type",
                                        "kafka",
                                        "sinks.archive.servers",
                                        kafka.address(),
                                        "sinks.archive.topic",
                                        "archive",
                                        "sinks.archive.topics",
                                        "plant/#",
                                        "sinks.archive.paused",
                                        "false",
                                        "bridges.hub.address",
                                        "127.0.0.1:" + production.mqttPort(),
                                        "bridges.hub.topics",
                                        "up/# out 1")
                                .encode()))
                .doesNotContain("\"error\"");
        assertThat(production.put("/api/v1/users/ann", "{\"password\": \"a long password\"}"))
                .doesNotContain("\"error\"");
        covey(0, production, "publish", "-r", "-t", "large", "-m", "x".repeat(100_000));
    }

    @AfterAll
    static void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private static NodeProcess startNode(String name, Path data, List<String> settings) throws IOException {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.start(name, ports[0], ports[1], data, settings);
        opened.push(node::kill);
        return node;
    }

    private static String addressOf(NodeProcess node) {
        return "--management=127.0.0.1:" + node.managementPort();
    }

    private static String covey(int status, NodeProcess node, String... arguments) {
        return CoveyCommand.run(
                status,
                "",
                Stream.concat(Stream.of(arguments), Stream.of(addressOf(node))).toList());
    }

    private static ProcessBuilder withStore(String... arguments) {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("covey.dist") + "/*",
                "io.covey.cli.Main"));
        words.addAll(List.of(arguments));
        words.add("--store=" + ObjectStore.LOCATION);
        return store.command(words);
    }

    private static Wire device(NodeProcess node) throws IOException {
        Wire wire = new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), Mqtt.V5, "device", false);
        assertThat(wire.send(new ConnectBytes(Mqtt.V5, "device").persistent().bytes())
                        .next(Packet.CONNACK)
                        .code())
                .isZero();
        return wire;
    }

    private static long queued(NodeProcess node) {
        return new JsonObject(node.get("/api/v1/sessions/device"))
                .getJsonObject("queue")
                .getLong("messages");
    }

    private static void sendCommands(int count) throws Exception {
        long expected = queued(production) + count;
        for (int i = 0; i < count; i++) {
            commands.sendLater("key" + i, new byte[] {'c'}).get();
        }
        Waiting.untilDone(
                "production has all commands",
                () -> assertThat(queued(production)).isEqualTo(expected));
    }

    @Test
    void productionDoesNotNoticeADrill(@TempDir Path data) throws Exception {
        device(production).subscribe("commands/#", 1).close();
        sendCommands(10);
        assertThat(ObjectStore.run(0, withStore("backup", addressOf(production))))
                .contains(", 1 stored users");
        assertThat(covey(0, production, "status")).contains("Last backup: 0 h");

        ObjectStore.run(0, withStore("restore", "--from=latest", "--drill", "--node=node", "--data=" + data));
        NodeProcess copy = startNode("node", data, commands.settings());
        copy.awaitReady();
        covey(0, copy, "reload");
        covey(0, copy, "publish", "-t", "plant/1", "-m", "from the copy");
        assertThat(List.of(
                        covey(0, copy, "status"),
                        copy.post("/api/v1/sinks/archive/resume"),
                        copy.post("/api/v1/sources/commands/test"),
                        copy.patch("/api/v1/configuration", "{\"bridges.hub.enabled\": \"true\"}"),
                        ObjectStore.run(2, withStore("backup", addressOf(copy)))))
                .allSatisfy(response -> assertThat(response).containsIgnoringCase("restore drill"));
        sendCommands(100);
        covey(0, production, "publish", "-t", "plant/1", "-m", "from production");

        Waiting.untilDone(
                "the sink has delivered",
                () -> assertThat(kafka.read("archive")).containsExactly("from production"));
        assertThat(queued(copy)).isEqualTo(10);
        assertThat(copy.get("/api/v1/bridges")).doesNotContain("hub");
        copy.kill();
    }

    @Test
    void anInterruptedUploadStoresNothingAndDeletesNothing(@TempDir Path staging) throws Exception {
        ProcessBuilder backup = withStore("backup", addressOf(production), "--keep=1", "--staging=" + staging);
        ObjectStore.run(0, backup);
        List<String> before = store.list();
        long confirmed = confirmedBackups();

        store.stallAfter(50_000);
        Process interrupted = backup.start();
        Waiting.untilDone(
                "half of the file is uploaded",
                () -> assertThat(store.isStalled()).isTrue());
        interrupted.children().forEach(ProcessHandle::destroyForcibly);
        assertThat(interrupted.waitFor()).isEqualTo(2);
        store.stallAfter(Long.MAX_VALUE);

        assertThat(store.list()).hasSize(1).isEqualTo(before);
        assertThat(confirmedBackups()).isPositive().isEqualTo(confirmed);
        assertThat(staging).isEmptyDirectory();
        assertThat(ObjectStore.run(0, backup)).contains("deleted " + before.get(0));
        assertThat(store.list()).hasSize(1).isNotEqualTo(before);
    }

    private static long confirmedBackups() throws IOException {
        return production
                .log()
                .lines()
                .filter(line -> line.contains("records a complete backup"))
                .count();
    }

    private static String restore(Path backups, Path data, String... options) {
        return CoveyCommand.run(
                0,
                "",
                Stream.concat(
                                Stream.of(
                                        "restore",
                                        "--from=latest",
                                        "--store=" + backups,
                                        "--node=node",
                                        "--data=" + data),
                                Stream.of(options))
                        .toList());
    }

    @Test
    void aCopyWithoutTheDrillIsAnnouncedAndLeavesTheOriginalsFiles(@TempDir Path backups, @TempDir Path data)
            throws Exception {
        covey(0, production, "backup", "--store=" + backups);

        assertThat(restore(
                        backups,
                        data,
                        "--set=sinks.db.url=http://ann:hidden@127.0.0.1:1",
                        "--set=sources.off.servers=127.0.0.1:1",
                        "--set=sources.off.enabled=false"))
                .contains("sinks.archive: " + kafka.address(), "bridges.hub: ", "sinks.db: ")
                .doesNotContain("hidden", "sources.off");
        NodeProcess copy = startNode(
                "node",
                data,
                List.of(
                        "bridges.hub.enabled=false",
                        "bridges.hub.address=127.0.0.1:1",
                        "bridges.hub.topics=up/# out 1"));
        copy.awaitReady();
        covey(0, copy, "backup", "--store=" + backups, "--keep=1");
        copy.kill();

        assertThat(backups.toFile().list())
                .filteredOn(name -> name.endsWith(".backup"))
                .hasSize(2);
    }

    @Test
    void latestFollowsAPromotedDrillUntilTheOriginalReturns(@TempDir Path backups, @TempDir Path data)
            throws Exception {
        covey(0, production, "backup", "--store=" + backups);
        restore(backups, data.resolve("copy"), "--drill");
        List<String> settings = List.of(
                "sinks.promoted.type=kafka",
                "sinks.promoted.servers=" + kafka.address(),
                "sinks.promoted.topic=promoted",
                "sinks.promoted.topics=standby/#",
                "bridges.hub.enabled=false",
                "bridges.hub.address=127.0.0.1:1",
                "bridges.hub.topics=up/# out 1");
        NodeProcess drill = startNode("node", data.resolve("copy"), settings);
        drill.awaitReady();
        covey(0, drill, "publish", "-t", "standby/1", "-m", "during the drill");
        assertThat(drill.get("/metrics")).containsPattern("covey_format_version " + FormatVersion.NEWEST + "\\b");
        drill.kill();

        Files.delete(data.resolve("copy").resolve(BackupRestore.DRILL_FILE));
        NodeProcess promoted = startNode("node", data.resolve("copy"), settings);
        promoted.awaitReady();
        Waiting.untilDone(
                "the sink has delivered",
                () -> assertThat(kafka.read("promoted")).contains("during the drill"));
        String written = covey(0, promoted, "backup", "--store=" + backups);
        promoted.kill();

        assertThat(written)
                .contains(restore(backups, data.resolve("next"))
                        .lines()
                        .findFirst()
                        .orElseThrow()
                        .replace("restoring", "to"));
        Waiting.untilDone("the original has a newer file", () -> {
            covey(0, production, "backup", "--store=" + backups);
            assertThat(CoveyCommand.run(
                            2,
                            "",
                            List.of(
                                    "restore",
                                    "--from=latest",
                                    "--store=" + backups,
                                    "--node=node",
                                    "--data=" + data.resolve("next"))))
                    .contains("'latest' is ambiguous");
        });
    }

    private static ProcessBuilder encrypted(String password, String... arguments) throws Exception {
        ProcessBuilder command = withStore(arguments);
        command.command().set(command.command().size() - 1, "--store=:crypt:");
        command.environment()
                .putAll(Map.of(
                        "RCLONE_CRYPT_REMOTE", ":s3:backups/encrypted",
                        "RCLONE_CRYPT_FILENAME_ENCRYPTION", "off",
                        "RCLONE_CRYPT_PASSWORD",
                                ObjectStore.run(0, store.command(List.of("rclone", "obscure", password)))
                                        .strip()));
        return command;
    }

    @Test
    void anEncryptedFileNeedsItsPassword(@TempDir Path directory) throws Exception {
        ObjectStore.run(0, encrypted("right", "backup", addressOf(production)));
        Path data = directory.resolve("data");
        String[] restore = {"restore", "--from=latest", "--node=node", "--data=" + data};

        assertThat(ObjectStore.run(0, store.command(List.of("rclone", "cat", ":s3:backups/encrypted"))))
                .startsWith("RCLONE")
                .doesNotContain("x".repeat(100));
        assertThat(ObjectStore.run(2, encrypted("wrong", restore)))
                .contains("bad password", "rclone cat exited with status");
        assertThat(data).doesNotExist();
        assertThat(ObjectStore.run(0, encrypted("right", restore))).contains(", 1 stored users");
    }

    @Test
    void aNodeWithoutTheSettingCannotJoinADrill(@TempDir Path backups, @TempDir Path data) throws Exception {
        covey(0, production, "backup", "--store=" + backups);
        restore(backups, data.resolve("first"), "--drill", "--cluster=covey");
        int[] ports = LoopbackPorts.free(4);
        IntFunction<List<String>> member = index -> List.of(
                "cluster.enabled=true",
                "cluster.host=127.0.0.1",
                "cluster.port=" + ports[index],
                "cluster.event-bus-port=" + ports[index + 2],
                "cluster.members=127.0.0.1:" + ports[0] + ",127.0.0.1:" + ports[1]);
        NodeProcess first = startNode("node", data.resolve("first"), member.apply(0));
        Waiting.untilDone(
                "the restored node waits", () -> assertThat(first.log()).contains("the cluster is not formed yet"));

        NodeProcess second = startNode("second", data.resolve("second"), member.apply(1));

        assertThat(second.awaitEnd()).isNotZero();
        assertThat(second.log()).contains("node.drill is false here and true");
        first.kill();
    }
}
