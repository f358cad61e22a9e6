package io.covey.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedBacklog;
import io.covey.it.ReleasedDataTest;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Queues that are several times larger than the memory limit, with real processes. */
@Timeout(240)
@BesideOthers
@Tag("faults")
class QueuesOnDiskTest {
    private static final String MEMORY_LIMIT = "mqtt.memory-limit=8MB";
    private static final int MEGABYTES = 25;

    private final List<NodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void stopNodes() throws InterruptedException {
        for (NodeProcess node : nodes) {
            node.kill();
        }
    }

    private NodeProcess start(Path data, String... settings) throws IOException, InterruptedException {
        int[] ports = LoopbackPorts.free(2);
        List<String> all = new ArrayList<>(List.of(settings));
        all.add(MEMORY_LIMIT);
        NodeProcess node = NodeProcess.start("spilling", ports[0], ports[1], data, all);
        nodes.add(node);
        node.awaitReady();
        return node;
    }

    @Test
    void queuesSurviveAKillAndARestoreAndCanBeInspectedMovedAndPurged() throws Exception {
        Path data = NodeProcess.newData("spilling");
        NodeProcess node = start(data);
        NumberedBacklog plain = NumberedBacklog.create(node, "plain");
        NumberedBacklog shared = NumberedBacklog.createShared(node, "worker");
        NumberedBacklog.create(node, "purged").publish(node, 5);
        NumberedBacklog.create(node, "successor");
        plain.publish(node, MEGABYTES);
        shared.publish(node, MEGABYTES);
        node.kill();

        assertThat(ReleasedDataTest.covey("doctor", "--data", data.toString()))
                .containsPattern("queues +[1-9]\\d{3} messages on disk");
        node = start(data);
        assertThat(node.get("/api/v1/clients/plain/queue?limit=2")).contains("0:aaa", "1:bbb");
        plain.consume(node, 700);
        Path file = NodeProcess.newData("backup").resolve("covey.backup");
        backUp(node, file);
        node.kill();

        Path restored = NodeProcess.newData("restored");
        ReleasedDataTest.covey(
                "restore", "--from", file.toString(), "--data", restored.toString(), "--node", "spilling");
        node = start(restored);
        plain.consumeAll(node);
        shared.consumeAll(node);
        String purge = "/api/v1/clients/actions?clientId=purged&";
        JsonObject preview =
                new JsonObject(node.post(purge + "dryRun=true", "{\"action\":\"purge\"}")).getJsonObject("effect");
        JsonObject purged = new JsonObject(
                        node.post(purge + "confirm=" + preview.getString("confirm"), "{\"action\":\"purge\"}"))
                .getJsonObject("effect");
        assertThat(purged.getJsonObject("counts")).isEqualTo(preview.getJsonObject("counts"));
        assertThat(node.get("/api/v1/sessions/purged").replace(" ", "")).contains("\"messages\":0,");
        Waiting.until("the space is free again", () -> queueFileBytes(restored) == 0);
    }

    @Test
    void aQueueOnDiskMovesToAnotherSession() throws Exception {
        NodeProcess node = start(NodeProcess.newData("spilling"));
        NumberedBacklog backlog = NumberedBacklog.create(node, "old");
        NumberedBacklog.create(node, "new");
        backlog.publish(node, 10);

        node.post("/api/v1/clients/actions?clientId=old", "{\"action\":\"move\",\"to\":\"new\"}");

        backlog.consumeAs(node, "new", backlog.published());
        assertThat(node.get("/api/v1/sessions/old").replace(" ", "")).contains("\"messages\":0,");
    }

    @Test
    void atTheDiskLimitAHugeQueueLosesItsOldestMessagesAndOthersKeepTheirs() throws Exception {
        NodeProcess node = start(
                NodeProcess.newData("spilling"), "storage.max-size=20MB", "mqtt.memory-overflow=drop-longest-absent");
        NumberedBacklog small = NumberedBacklog.create(node, "small");
        small.publish(node, 5);
        NumberedBacklog huge = NumberedBacklog.create(node, "huge");

        huge.publish(node, MEGABYTES);

        Waiting.untilDone(
                "the eviction is logged",
                () -> assertThat(node.log())
                        .containsPattern("WARN.*queues on disk are near their limit;.*largest='huge'")
                        .containsPattern("clientId='huge' count=\\d+ reason=evicted limit=storage.max-size"));
        small.consumeAll(node);
        assertThatThrownBy(() -> huge.consume(node, 1)).hasMessageContaining("expected message 0");
    }

    @Test
    void atTheDiskLimitPublishersAreRejectedByDefault() throws Exception {
        NodeProcess node = start(NodeProcess.newData("spilling"), "storage.max-size=10MB");
        NumberedBacklog backlog = NumberedBacklog.create(node, "kept");

        assertThatThrownBy(() -> backlog.publish(node, MEGABYTES))
                .isInstanceOfAny(AssertionError.class, IOException.class);

        assertThat(backlog.published()).isBetween(750, 2_000);
        Waiting.until(
                "the queue blocks its topic",
                () -> node.get("/metrics").contains("covey_queue_until_blocked_seconds 0.0"));
        assertThat(node.get("/metrics")).contains("covey_storage_full 0.0");

        backlog.consume(node, backlog.published() - 1);
        Waiting.until(
                "publishes are accepted",
                () -> node.get("/metrics").contains("covey_queue_until_blocked_seconds -1.0"));
    }

    @Test
    void aClusterRepairsAnEmptyDiskAndDamagedFilesFromTheOtherReplicas() throws Exception {
        try (ClusterProcesses cluster =
                ClusterProcesses.start(3, List.of("mqtt.memory-limit=16MB", "cluster.partitions=7"))) {
            List<NumberedBacklog> backlogs = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                backlogs.add(NumberedBacklog.create(cluster.node(i % 3), "consumer-" + i));
                backlogs.get(i).publish(cluster.node(i % 3), 7);
            }
            cluster.node(0).kill();
            cluster.replaceDisk(0);
            cluster.restart(0);
            cluster.awaitCopied();

            damageQueueFiles(cluster.data(2));
            Path file = NodeProcess.newData("backup").resolve("covey.backup");
            backUp(cluster.node(2), file); // reads every replica of that node
            assertThat(cluster.node(2).log()).contains("queue files are damaged");
            cluster.awaitCopied();

            cluster.node(1).kill();
            for (NumberedBacklog backlog : backlogs) {
                backlog.consumeAll(cluster.node(0));
            }
        }
    }

    @Test
    void theScrubRepairsEveryKindOfFileInACluster() throws Exception {
        List<String> settings = List.of("mqtt.memory-limit=16MB", "cluster.partitions=7", "storage.scrub-interval=1s");
        try (ClusterProcesses cluster = ClusterProcesses.start(2, settings)) {
            NumberedBacklog backlog = NumberedBacklog.create(cluster.node(0), "consumer");
            backlog.publish(cluster.node(0), 10);
            NodeProcess damaged = cluster.node(1);
            Waiting.until("the queue is on disk", () -> queueFileBytes(cluster.data(1)) > 5 << 20);

            damageQueueFiles(cluster.data(1));
            damageFirst(cluster.data(1), ".snap");
            Waiting.untilDone(
                    "the snapshot is found", () -> assertThat(damaged.log()).contains(".snap cause="));
            File segment = damageFirst(cluster.data(1), ".seg");

            Waiting.untilDone("all files are replaced", () -> {
                assertThat(segment).doesNotExist();
                assertThat(damaged.log()).contains("deleted damaged queue files that are no longer needed");
                assertThat(damaged.get("/metrics")).contains("covey_storage_unrepaired_partitions 0.0");
            });
            assertThat(damaged.get("/api/v1/nodes")).contains("lastScrubMillis");
            damaged.kill();
            assertThat(ReleasedDataTest.covey(
                            "doctor", "--data", cluster.data(1).toString()))
                    .contains("no faults");
            cluster.restart(1);
            backlog.consumeAll(cluster.node(1));
        }
    }

    @Test
    void theScrubOfAStandaloneNodeNamesThePartitionThatItCannotRepair() throws Exception {
        Path data = NodeProcess.newData("spilling");
        NodeProcess node = start(data, "storage.scrub-interval=1s");
        NumberedBacklog.create(node, "plain").publish(node, 10);
        Waiting.until("the queue is on disk", () -> queueFileBytes(data) > 5 << 20);
        String database = filesIn(data.resolve("queues").toFile())
                .map(File::getName)
                .filter(name -> name.matches("p[0-9]+"))
                .findFirst()
                .orElseThrow();

        damageQueueFiles(data);

        Waiting.untilDone(
                "the finding is shown",
                () -> assertThat(node.get("/api/v1/nodes"))
                        .contains("files_damaged", "not repaired yet: partition " + database.substring(1)));
    }

    private static File damageFirst(Path data, String suffix) throws IOException {
        File file = filesIn(data.toFile())
                .filter(each -> each.getName().endsWith(suffix))
                .sorted()
                .findFirst()
                .orElseThrow();
        try (FileChannel channel = FileChannel.open(file.toPath(), StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4}), 20);
        }
        return file;
    }

    private static long queueFileBytes(Path data) {
        return queueFiles(data).mapToLong(File::length).sum();
    }

    /** Lists with {@link File}, which does not fail on files that the node deletes meanwhile. */
    private static Stream<File> queueFiles(Path data) {
        return filesIn(data.resolve("queues").toFile()).flatMap(QueuesOnDiskTest::filesIn);
    }

    private static Stream<File> filesIn(File directory) {
        File[] files = directory.listFiles();
        return files == null ? Stream.empty() : Stream.of(files);
    }

    private static void damageQueueFiles(Path data) throws IOException {
        for (File file : queueFiles(data)
                .filter(each -> each.getName().endsWith(".blob"))
                .toList()) {
            try (FileChannel channel = FileChannel.open(file.toPath(), StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.allocate(64), channel.size() / 2);
            } catch (NoSuchFileException stale) {
                assertThat(file).as("deleted with a partition that has moved").doesNotExist();
            }
        }
    }

    private static void backUp(NodeProcess node, Path file) throws IOException, InterruptedException {
        ReleasedDataTest.covey(
                "backup", "--management", "http://127.0.0.1:" + node.managementPort(), "--to", file.toString());
    }
}
