package io.covey.it.source;

import static io.covey.it.group.GroupClients.covey;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.group.GroupClients;
import io.covey.it.sink.KafkaServer;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A source neither resends nor skips records when Kafka or Covey is operated, and its status names each wait. */
@NullMarked
@Tag("integrations")
@BesideOthers
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KafkaOperationsTest {
    private static final String SETTINGS = "/api/v1/configuration";
    private static final Duration BEYOND_RETENTION = Duration.ofSeconds(65);

    private static KafkaServer kafka;
    private static NodeProcess node;
    /** Has had no record since the start, so that the other tests run while its offset ages. */
    private static SourceTopic quiet;

    private static Instant quietSince;

    private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        kafka = new KafkaServer(directory, "offsets.retention.minutes=1", "offsets.retention.check.interval.ms=500");
        node = startNode(NodeProcess.newData("operations"), List.of());
        quiet = new SourceTopic(kafka, "quiet", 1);
        quiet.send("a", "old");
        configure(quiet.settings("properties=group.protocol=consumer"));
        quiet.awaitCommitted(1);
        quietSince = Instant.now();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (quiet != null) {
            quiet.close();
        }
        if (node != null) {
            node.kill();
        }
        if (kafka != null) {
            kafka.close();
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    private static NodeProcess startNode(Path data, List<String> settings) throws Exception {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess started = NodeProcess.start("operations", ports[0], ports[1], data, settings);
        started.awaitReady();
        return started;
    }

    private SourceTopic topic(String name) throws Exception {
        opened.push(() -> node.delete(SETTINGS + "?key=sources." + name));
        return keep(new SourceTopic(kafka, name, 1));
    }

    private static void configure(List<String> assignments) {
        JsonObject changes = new JsonObject();
        assignments.forEach(each -> changes.put(each.split("=", 2)[0], each.split("=", 2)[1]));
        assertThat(node.patch(SETTINGS, changes.encode())).doesNotContain("\"error\"");
    }

    private Wire connect(NodeProcess to, SourceTopic topic) throws IOException {
        return keep(GroupClients.connect(
                to, Mqtt.V5, new ConnectBytes(Mqtt.V5, topic.name).persistent().keepAlive(0)));
    }

    private Wire subscriber(NodeProcess to, SourceTopic topic) throws IOException {
        return connect(to, topic).subscribe(topic.name + "/#", 1);
    }

    private static JsonObject status(NodeProcess of, SourceTopic topic) {
        return new JsonObject(of.get("/api/v1/sources/" + topic.name));
    }

    private static void await(NodeProcess of, SourceTopic topic, String state, String problem)
            throws InterruptedException {
        Waiting.untilDone("the source is " + state, () -> {
            JsonObject status = status(of, topic);
            assertThat(status.getString("state") + " " + status.getString("problem"))
                    .startsWith(state)
                    .contains(problem);
        });
    }

    private static void pause(NodeProcess of, SourceTopic topic) throws InterruptedException {
        of.post("/api/v1/sources/" + topic.name + "/pause");
        topic.awaitEmptyGroup();
    }

    private static void resume(NodeProcess of, SourceTopic topic) {
        of.post("/api/v1/sources/" + topic.name + "/resume");
    }

    @Test
    void aMirroredTopicWaitsForTheOperator(@TempDir Path directory) throws Exception {
        KafkaServer other = keep(new KafkaServer(directory));
        SourceTopic topic = topic("mirrored");
        topic.send("a", "old");
        configure(topic.settings());
        topic.awaitCommitted(1);
        Wire device = subscriber(node, topic);
        SourceTopic mirror = keep(new SourceTopic(other, topic.name, 1));
        mirror.send("a", "old");
        mirror.send("a", "new");

        configure(mirror.settings());
        await(node, topic, "stopped", "Kafka has no offset");
        pause(node, mirror);
        mirror.reset(Objects.requireNonNull(topic.committed())); // MirrorMaker 2 copies the metadata too
        resume(node, mirror);

        await(node, topic, "stopped", "--continue-from committed");
        assertThat(NodeMetrics.of(node).sum("covey_source_failing{source=\"mirrored\""))
                .isEqualTo(1);
        assertThat(covey(0, node, "sources mirrored --continue-from committed")).contains("1 partitions");
        device.receive("mirrored/a", "new");
        await(node, topic, "running", "");
    }

    @Test
    void aChoiceForLostOffsetsAppliesOnce() throws Exception {
        SourceTopic topic = topic("lost");
        topic.send("a", "old");
        configure(topic.settings());
        topic.awaitCommitted(1);
        Wire device = subscriber(node, topic);
        String path = "/api/v1/sources/lost/continue?from=";
        assertThat(node.post(path + "earliest")).contains("no partition waits");

        for (String choice : List.of("latest", "earliest")) {
            pause(node, topic);
            topic.deleteGroup();
            resume(node, topic);
            await(node, topic, "stopped", "Kafka has no offset");
            assertThat(node.post(path + "committed")).contains("error");
            assertThat(node.post(path + choice)).contains("lost-0").doesNotContain("error");
            topic.send("a", "new");
            device.receive("lost/a", choice.equals("latest") ? "new" : "old");
        }
        pause(node, topic);
        topic.reset(new OffsetAndMetadata(100));
        resume(node, topic);
        await(node, topic, "stopped", "beyond the end");
    }

    @Test
    void latestIgnoresTimestampsAndReadsAnAddedPartitionCompletely() throws Exception {
        SourceTopic topic = topic("latest");
        Wire device = subscriber(node, topic);
        topic.send(topic.record(System.currentTimeMillis() + 1_800_000, "a", "from the future"));
        topic.send("a", "old");
        configure(topic.settings("start=latest"));
        topic.awaitCommitted(2);

        pause(node, topic);
        topic.addPartition(1);
        topic.sendTo(1, "during the pause");
        resume(node, topic);

        device.receive("latest/a", "during the pause");
    }

    @Test
    void anOpenTransactionShowsAsLag() throws Exception {
        SourceTopic topic = topic("open");
        configure(topic.settings());
        Producer<String, byte[]> producer = keep(topic.producer(Map.of("transactional.id", "backend")));
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(topic.record(System.currentTimeMillis(), "a", "open")).get();
        topic.send("a", "behind it");

        await(node, topic, "waiting", "open transaction in partition open-0");
        assertThat(status(node, topic).getLong("lag")).isEqualTo(2);
        producer.abortTransaction();
        await(node, topic, "running", "");
    }

    @Test
    void smallRecordsDoNotOvertakeARejectedOne() throws Exception { // [message ordering]
        SourceTopic topic = topic("ordered");
        node.put("/api/v1/groups/ordered", "{\"filter\":\"ordered/a\",\"max-bytes\":\"20KB\",\"overflow\":\"refuse\"}");
        Wire worker = connect(node, topic);
        List<String> values = IntStream.range(0, 100)
                .mapToObj(i -> i + " ".repeat(i % 5 == 0 ? 7_000 : 0))
                .toList();
        for (String value : values) {
            topic.send("a", value);
            topic.send("c", "for a group with capacity");
        }
        node.put("/api/v1/groups/free", "{\"filter\":\"ordered/c\"}");
        configure(topic.settings());
        await(node, topic, "retrying", "quota");

        GroupClients.join(worker, "$share/ordered/ordered/a");

        assertThat(GroupClients.work(worker, values.size()))
                .map(String::strip)
                .isEqualTo(values.stream().map(String::strip).toList());
        topic.awaitCommitted(200);
        assertThat(status(node, topic).getLong("unmatched")).isZero();
    }

    private NodeProcess restore(Path file, SourceTopic topic) throws Exception {
        Path data = NodeProcess.newData("copy");
        CoveyCommand.run(
                0,
                "",
                List.of("restore", "--from", file.toString(), "--data", data.toString(), "--node", "operations"));
        NodeProcess restored = startNode(data, topic.settings());
        opened.push(restored::kill);
        return restored;
    }

    @Test
    void aRestoredCopyTakesOverOnlyFromADeadCluster(@TempDir Path directory) throws Exception {
        SourceTopic topic = topic("copied");
        NodeProcess original = startNode(NodeProcess.newData("original"), topic.settings());
        opened.push(original::kill);
        Wire device = subscriber(original, topic);
        topic.awaitCommitted(0);
        Path file = directory.resolve("covey.backup");
        covey(0, original, "backup --to " + file);
        String takeOver = "/api/v1/sources/copied/continue?from=committed";

        NodeProcess copy = restore(file, topic);
        await(copy, topic, "stopped", "another Covey cluster");
        assertThat(copy.post(takeOver)).contains("still has members");
        pause(original, topic);
        topic.send("a", "for the original");
        Waiting.until("the copy sees the record", () -> status(copy, topic).getLong("lag") == 1);
        resume(original, topic);
        device.receive("copied/a", "for the original");
        topic.awaitCommitted(1);

        original.kill();
        topic.send("a", "after the disaster");
        NodeProcess successor = restore(file, topic);
        connect(successor, topic).receive("copied/a", "after the disaster");
        assertThat(status(copy, topic).getLong("received")).isZero();

        successor.terminate();
        topic.awaitEmptyGroup();
        topic.send("a", "after the decision");
        assertThat(copy.post(takeOver)).contains("copied-0");
        connect(copy, topic).receive("copied/a", "after the decision");
    }

    /** Runs late, because new topics could be placed on the dead broker. */
    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aPartitionWithoutALeaderDoesNotBlockTheOthers(@TempDir Path directory) throws Exception {
        SourceTopic topic = topic("leaderless");
        Wire device = subscriber(node, topic);
        KafkaServer second = keep(kafka.secondBroker(directory));
        topic.addPartition(2);
        topic.sendTo(1, "later");
        topic.sendTo(0, "now");
        second.kill();

        configure(topic.settings());

        device.receive("leaderless/a", "now");
        await(node, topic, "waiting", "no leader responds for partition leaderless-1");
        second.start();
        await(node, topic, "running", "");
        device.receive("leaderless/a", "later");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void theOffsetOfAQuietTopicSurvivesAPause() throws Exception {
        Waiting.atMost(BEYOND_RETENTION.multipliedBy(2))
                .until(() -> Instant.now().isAfter(quietSince.plus(BEYOND_RETENTION)));
        Wire device = subscriber(node, quiet);

        pause(node, quiet);
        Waiting.atMost(Duration.ofSeconds(20)).during(Duration.ofSeconds(2)).until(() -> quiet.committed() != null);
        resume(node, quiet);

        quiet.send("a", "new");
        device.receive("quiet/a", "new");
    }
}
