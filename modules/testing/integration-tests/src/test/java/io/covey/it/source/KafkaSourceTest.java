package io.covey.it.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.sink.KafkaServer;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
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

/**
 * Sources against one real Kafka broker. Most tests add a source to one shared node. Each ends with a record that must
 * be the next to arrive, which proves that nothing before it was duplicated [exactly once, message ordering].
 */
@NullMarked
@Tag("integrations")
@BesideOthers
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KafkaSourceTest {

    private static final String SETTINGS = "/api/v1/configuration";
    private static final int MESSAGE_EXPIRY = 0x02;
    private static final int RESPONSE_TOPIC = 0x08;
    private static final int USER_PROPERTY = 0x26;

    private static KafkaServer kafka;
    private static NodeProcess node;

    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        kafka = new KafkaServer(directory);
        node = startNode(NodeProcess.newData("sources"), List.of("mqtt.queue.overflow=refuse"));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
        if (kafka != null) {
            kafka.close();
        }
    }

    @AfterEach
    void close() throws Exception {
        Collections.reverse(opened);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private static NodeProcess startNode(Path data, List<String> settings) throws Exception {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess started = NodeProcess.start("sources", ports[0], ports[1], data, settings);
        started.awaitReady();
        return started;
    }

    private SourceTopic topic(String name, int partitions) throws Exception {
        SourceTopic topic = new SourceTopic(kafka, name, partitions);
        opened.add(topic);
        opened.add(() -> node.delete(SETTINGS + "?key=sources." + name));
        return topic;
    }

    private static void configure(List<String> assignments) {
        JsonObject changes = new JsonObject();
        assignments.forEach(each -> changes.put(each.split("=", 2)[0], each.split("=", 2)[1]));
        assertThat(node.patch(SETTINGS, changes.encode())).doesNotContain("\"error\"");
    }

    private Wire connect(int port, ConnectBytes connect) throws IOException {
        Wire wire = new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), Mqtt.V5, "device", false);
        opened.add(wire);
        assertThat(wire.send(connect.keepAlive(0).bytes()).next(Packet.CONNACK).code())
                .isZero();
        return wire;
    }

    private Wire device(NodeProcess to, String clientId) throws IOException {
        return connect(to.mqttPort(), new ConnectBytes(Mqtt.V5, clientId).persistent());
    }

    private Wire subscriber(SourceTopic topic) throws IOException {
        return device(node, topic.name).subscribe(topic.name + "/#", 1);
    }

    private static JsonObject status(NodeProcess of, SourceTopic topic) {
        return new JsonObject(of.get("/api/v1/sources/" + topic.name));
    }

    private static void awaitStatus(SourceTopic topic, String field, Object value) throws InterruptedException {
        Waiting.untilDone(field + " is " + value, () -> {
            JsonObject status = status(node, topic);
            JsonObject fields = status.getJsonObject("skipped").copy().mergeIn(status);
            assertThat(String.valueOf(fields.getValue(field))).as("%s", status).contains(value.toString());
            assertThat(value instanceof String || fields.getValue(field).equals(value))
                    .as("%s", status)
                    .isTrue();
        });
    }

    private static String covey(int status, String... arguments) throws Exception {
        return CoveyCommand.run(
                status,
                "",
                Stream.concat(
                                Stream.of(arguments),
                                Stream.of("--management", "http://127.0.0.1:" + node.managementPort()))
                        .toList());
    }

    private static void pause(SourceTopic topic) throws InterruptedException {
        node.post("/api/v1/sources/" + topic.name + "/pause");
        topic.awaitEmptyGroup();
    }

    private static void resume(SourceTopic topic) {
        node.post("/api/v1/sources/" + topic.name + "/resume");
    }

    @Test
    void aRuleAndHeadersShapeTheMessageWhichExpiresFromTheRecordsTimestamp() throws Exception {
        SourceTopic topic = topic("shaped", 1);
        Wire device = subscriber(topic);
        long now = System.currentTimeMillis();
        topic.send(topic.record(now - 3_700_000, "a", "{\"speed\":1}"));
        topic.send("a", "{\"speed\":0}");
        topic.send(topic.record(now - 3_000_000, "a", "{\"speed\":2}", "mqtt.response-topic", "replies", "trace", "7"));
        configure(topic.settings(
                "topics=",
                "sql=SELECT payload.speed AS speed FROM \"shaped\" WHERE speed > 0",
                "payload=${speed}@${offset}",
                "expiry=1h"));

        Packet message = device.receive("shaped/a", "2@2", 1);

        assertThat(message.number(MESSAGE_EXPIRY, -1)).isBetween(400L, 600L);
        assertThat(message.all(RESPONSE_TOPIC)).containsExactly("replies");
        assertThat(message.all(USER_PROPERTY)).singleElement().asString().contains("trace", "7");
        awaitStatus(topic, "expired", 1);
        awaitStatus(topic, "filtered", 1);
        awaitStatus(topic, "lag", 0);
        assertThat(covey(0, "sources", "shaped")).contains("running", "covey-source-shaped", "1 expired");
        assertThat(covey(0, "sources", "shaped", "--test")).contains("connected");
        assertThat(NodeMetrics.of(node).sum("covey_source_published_total{source=\"shaped\""))
                .isEqualTo(1);
        assertThat(node.get("/metrics")).contains("covey_source_lag_offsets{source=\"shaped\"");
        assertThat(NodeMetrics.of(node).sum("covey_source_lag_offsets{source=\"shaped\""))
                .isZero();
    }

    @Test
    void abortedAndOpenTransactionsAreNotPublished() throws Exception {
        SourceTopic topic = topic("transactions", 1);
        Wire device = subscriber(topic);
        configure(topic.settings());
        try (Producer<String, byte[]> producer = topic.producer(Map.of("transactional.id", "backend"))) {
            producer.initTransactions();
            for (String value : List.of("aborted", "committed", "aborted last")) {
                producer.beginTransaction();
                producer.send(topic.record(System.currentTimeMillis(), "a", value))
                        .get();
                device.quiet();
                if (value.equals("committed")) {
                    producer.commitTransaction();
                    device.receive("transactions/a", value);
                } else {
                    producer.abortTransaction();
                }
            }
        }

        topic.awaitCommitted(6); // past the markers, or the lag would never reach 0
        topic.send("a", "last");
        device.receive("transactions/a", "last");
    }

    @Test
    void aTombstoneIsSkippedOrDeletesTheRetainedMessage() throws Exception {
        SourceTopic topic = topic("tombstones", 1);
        Wire device = subscriber(topic);
        configure(topic.settings());
        topic.send("a", null);
        topic.send("a", "");
        device.receive("tombstones/a", "");
        awaitStatus(topic, "tombstone", 1);
        pause(topic);

        configure(topic.settings("retain=true", "paused=false", "payload=<${payload}>"));
        topic.send("a", "1");
        topic.send("b", "2");
        topic.send("a", null);

        device.receive("tombstones/a", "<1>");
        device.receive("tombstones/b", "<2>");
        device.receive("tombstones/a", "");
        Wire late = device(node, "late").subscribe("tombstones/#", 1);
        late.receive("tombstones/b", "<2>");
        late.quiet();
    }

    @Test
    void aRewindIsDeliveredAgainButALostCommitIsNot() throws Exception {
        SourceTopic topic = topic("rewound", 1);
        Wire device = subscriber(topic);
        configure(topic.settings());
        for (String value : List.of("0", "1", "2")) {
            topic.send("a", value);
            device.receive("rewound/a", value);
        }
        pause(topic);
        String metadata = Objects.requireNonNull(topic.committed()).metadata();

        // What Kafka would have if the node had crashed before its commits.
        topic.reset(new OffsetAndMetadata(0, metadata.replace("covey1 3 ", "covey1 0 ")));
        topic.send("a", "3");
        awaitStatus(topic, "lag", 4);
        resume(topic);
        device.receive("rewound/a", "3");

        pause(topic);
        topic.reset(new OffsetAndMetadata(2));
        resume(topic);
        device.receive("rewound/a", "2");
        device.receive("rewound/a", "3");
    }

    @Test
    void aRecreatedTopicIsReadFromItsBeginning() throws Exception {
        SourceTopic topic = topic("recreated", 1);
        Wire device = subscriber(topic);
        topic.send("a", "before the start");
        configure(topic.settings("start=latest"));
        topic.awaitCommitted(1);
        topic.send("a", "old");
        device.receive("recreated/a", "old");

        topic.delete();
        topic.create(1);
        // More records than the old position, at which a plain consumer would continue.
        try (Producer<String, byte[]> producer = topic.producer(Map.of())) {
            for (int i = 0; i < 5; i++) {
                var unused = producer.send(topic.record(System.currentTimeMillis(), "a", "new " + i));
            }
        }

        for (int i = 0; i < 5; i++) {
            device.receive("recreated/a", "new " + i);
        }
        topic.delete();
        awaitStatus(topic, "problem", "no such topic in Kafka: recreated");
    }

    @Test
    void recordsThatKafkaDeletedUnreadAreCounted() throws Exception {
        SourceTopic topic = topic("retention", 1);
        configure(topic.settings());
        topic.send("a", "nobody subscribes");
        awaitStatus(topic, "unmatched", 1);
        pause(topic);
        Wire device = subscriber(topic);
        for (String value : List.of("1", "2", "3")) {
            topic.send("a", value);
        }
        topic.deleteRecordsBefore(3);

        resume(topic);

        device.receive("retention/a", "3");
        awaitStatus(topic, "lost", 2);
    }

    @Test
    void failedRecordsBecomeDeadLettersThatPassTheRepairedTemplate() throws Exception {
        SourceTopic topic = topic("letters", 1);
        Wire device = subscriber(topic);
        configure(topic.settings("topic=letters/${payload.to}"));
        topic.send("a", "not JSON");
        topic.send("#", "{\"to\":\"#\"}");
        topic.send("c", "{\"to\":\"c\"}");
        device.receive("letters/c", "{\"to\":\"c\"}");
        assertThat(covey(0, "sources", "letters", "--dead-letters"))
                .contains("not JSON", "partition 0, offset 0", "offset 1: cannot publish to 'letters/#'");

        configure(topic.settings());

        assertThat(covey(1, "sources", "letters", "--replay")).contains("2 dead letters replayed: 1 failed again");
        device.receive("letters/a", "not JSON");
        awaitStatus(topic, "deadLetters", 1);
        node.delete(SETTINGS + "?key=sources.letters");
        Waiting.untilDone(
                "the letter is reported",
                () -> assertThat(new JsonObject(node.get("/api/v1/sources"))
                                .getJsonArray("removed")
                                .encode())
                        .isEqualTo("[{\"name\":\"letters\",\"deadLetters\":1}]"));
    }

    @Test
    void fullDeadLettersBlockThePartitionOrAreDropped() throws Exception {
        SourceTopic topic = topic("full", 1);
        Wire device = subscriber(topic);
        configure(topic.settings("dead-letter-bytes=1"));
        topic.send(null, "first");
        awaitStatus(topic, "deadLettersFull", true);
        topic.send(null, "second");
        topic.send("a", "blocked");
        awaitStatus(topic, "problem", "offset 1: the dead letters exceed their limit");
        device.quiet();

        assertThat(node.delete("/api/v1/sources/full/dead-letters")).contains("purged");
        device.receive("full/a", "blocked");

        awaitStatus(topic, "deadLettersFull", true);
        configure(topic.settings("overflow=drop-dead-letters"));
        topic.send(null, "third");
        awaitStatus(topic, "dropped", 1);
    }

    @Test
    void aFullQueueAppliesBackPressureUntilMaxAttempts() throws Exception {
        SourceTopic topic = topic("pressure", 1);
        configure(List.of("mqtt.queue.messages=10"));
        opened.add(() -> node.delete(SETTINGS + "?key=mqtt.queue.messages"));
        subscriber(topic).disconnect();
        configure(topic.settings("buffer-bytes=1KiB", "properties=max.poll.records=5"));
        for (int i = 0; i < 60; i++) {
            topic.send("a", "" + i);
        }
        awaitStatus(topic, "problem", "offset 10: a receiver of pressure/a has exceeded a quota: queue");
        topic.awaitCommitted(10);
        assertThat(NodeMetrics.of(node).sum("covey_source_buffered_bytes{source=\"pressure\""))
                .isBetween(1.0, 2_048.0);

        Wire device = device(node, topic.name);
        for (int i = 0; i < 60; i++) {
            device.receive("pressure/a", "" + i);
        }

        device.disconnect();
        configure(topic.settings("max-attempts=2"));
        for (int i = 0; i < 11; i++) {
            topic.send("a", "more");
        }
        awaitStatus(topic, "deadLetters", 1);
    }

    @Test
    void aSinkAndASourceOnOneTopicDoNotLoop() throws Exception {
        SourceTopic topic = topic("loop", 1);
        Wire device = subscriber(topic);
        // The source knows that the first sink writes to its topic. It learns of the second only from a header.
        for (String sink : List.of("direct", "indirect")) {
            String prefix = "sinks." + sink + ".";
            configure(List.of(
                    prefix + "type=kafka",
                    prefix + "servers=" + kafka.address(),
                    prefix + "topics=loop/" + sink,
                    prefix + "topic=" + (sink.equals("direct") ? "loop" : "${payload}"),
                    prefix + "key=" + sink));
            opened.add(() -> node.delete(SETTINGS + "?key=sinks." + sink));
        }
        configure(topic.settings());

        topic.send("direct", "loop");
        topic.send("indirect", "loop");

        device.receive("loop/direct", "loop");
        device.receive("loop/indirect", "loop");
        awaitStatus(topic, "loop", 1);
        topic.send("a", "last");
        device.receive("loop/a", "last");
        assertThat(kafka.read("loop")).containsExactly("loop", "loop", "loop", "last");
    }

    @Test
    void recordsGoToTheirTenantAndAFullTenantDelaysNoOther() throws Exception {
        SourceTopic topic = topic("tenants", 1);
        int[] ports = LoopbackPorts.free(4);
        List<String> settings = new ArrayList<>(topic.settings("tenant=${headers.org}", "topic=${key/#}"));
        settings.addAll(List.of(
                "listeners.acme.port=" + ports[2],
                "listeners.acme.tenant=acme",
                "listeners.small.port=" + ports[3],
                "listeners.small.tenant=small",
                "tenants.small.queued-bytes=1KB"));
        NodeProcess hosting = NodeProcess.start("tenants", ports[0], ports[1], settings);
        opened.add(hosting::kill);
        hosting.awaitReady();
        Wire global = device(hosting, "device").subscribe("#", 1);
        Wire acme = connect(ports[2], new ConnectBytes(Mqtt.V5, "device").persistent())
                .subscribe("#", 1);
        connect(ports[3], new ConnectBytes(Mqtt.V5, "device").persistent())
                .subscribe("#", 1)
                .disconnect();

        topic.send("commands", "without a tenant");
        topic.send("$tenants/acme/commands", "forged", "org", "small");
        topic.send("commands", "forged", "org", "acme/x");
        topic.send("commands", "1", "org", "acme", "mqtt.response-topic", "replies");
        assertThat(acme.receive("commands", "1").all(RESPONSE_TOPIC)).containsExactly("replies");
        Waiting.untilDone("the small tenant is full", () -> {
            topic.send("commands", "x".repeat(2_000), "org", "small");
            assertThat(hosting.get("/api/v1/sources/tenants/dead-letters")).contains("has exceeded a quota: tenant");
        });

        topic.send("commands", "2", "org", "acme");
        acme.receive("commands", "2");
        global.quiet();
    }

    @Test
    void aRestoreKeepsQueuesAndDeadLettersAndContinuesAtTheCommittedOffsets() throws Exception {
        SourceTopic topic = topic("restored", 1);
        NodeProcess before = startNode(NodeProcess.newData("before"), topic.settings());
        opened.add(before::kill);
        device(before, "device").subscribe("restored/#", 1).disconnect();
        topic.send("a", "in the backup");
        topic.send(null, "a dead letter");
        topic.awaitCommitted(2);
        Path file = NodeProcess.newData("backup").resolve("covey.backup");
        CoveyCommand.run(
                0,
                "",
                List.of(
                        "backup",
                        "--management",
                        "http://127.0.0.1:" + before.managementPort(),
                        "--to",
                        file.toString()));
        topic.send("a", "after the backup");
        topic.awaitCommitted(3);
        before.terminate();
        topic.send("a", "during the outage");

        Path data = NodeProcess.newData("after");
        CoveyCommand.run(
                0, "", List.of("restore", "--from", file.toString(), "--data", data.toString(), "--node", "sources"));
        NodeProcess after = startNode(data, topic.settings());
        opened.add(after::kill);

        Wire device = device(after, "device");
        device.receive("restored/a", "in the backup");
        device.receive("restored/a", "during the outage");
        assertThat(after.get("/api/v1/sources/restored/dead-letters")).contains("a dead letter");
        after.post("/api/v1/sources/restored/pause");
        topic.reset(new OffsetAndMetadata(2));
        after.post("/api/v1/sources/restored/resume");
        device.receive("restored/a", "after the backup");
        device.receive("restored/a", "during the outage");
    }

    @Test
    void theDashboardAddsASourceAndReplaysItsDeadLetters() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        SourceTopic topic = topic("form", 1);
        topic.send(null, "without a key");
        try (DashboardBrowser browser = DashboardBrowser.open(node, "en-US")) {
            browser.go("sources");
            browser.named("Add a source").click();
            browser.type("Name", "form");
            browser.type("Bootstrap servers", kafka.address());
            browser.type("Kafka topics", "form");
            browser.type("MQTT topic", "form/${key}");
            browser.named("Test connection").click();
            browser.awaitText("The test passed");
            browser.named("Save").click();
            browser.named("Close").click();
            awaitStatus(topic, "deadLetters", 1);
            browser.named("form").click();
            browser.awaitText("no value for ${key}");
            browser.awaitText("covey-source-form");
            configure(topic.settings("topic=form/all"));
            browser.named("Replay").click();
            browser.awaitText("There are no dead letters");
            assertThat(browser.complaints()).isEmpty();
        }
    }

    /** Runs last, because Kafka's coordinators take a while to recover. */
    @Test
    @Order(Integer.MAX_VALUE)
    void anUnreachableKafkaIsReportedAndResumedWithoutDuplicates() throws Exception {
        SourceTopic topic = topic("outage", 1);
        Wire device = subscriber(topic);
        configure(topic.settings("timeout=2s"));
        topic.send("a", "before");
        device.receive("outage/a", "before");

        kafka.kill();
        awaitStatus(topic, "problem", kafka.address());
        assertThat(covey(1, "sources", "outage", "--test")).contains("no broker responded within 2000 ms");
        assertThat(NodeMetrics.of(node).sum("covey_source_failing{source=\"outage\""))
                .isEqualTo(1);
        assertThat(node.isReady()).isTrue();
        kafka.start();

        topic.send("a", "after");
        topic.awaitCommitted(2);
        device.receive("outage/a", "after");
        awaitStatus(topic, "state", "running");
    }

    @Test
    void aCompressedBacklogWaitsInKafkaWhileItsGroupIsFull() throws Exception { // [bounded resources]
        SourceTopic topic = topic("compressed", 64);
        int count = 64 * 100; // 186 MB
        try (Producer<String, byte[]> producer =
                topic.producer(Map.of("compression.type", "zstd", "batch.size", 1 << 20, "linger.ms", 100))) {
            for (int i = 0; i < count; i++) {
                byte[] value = ByteBuffer.allocate(29_000).putInt(i / 64).array();
                var unused = producer.send(new ProducerRecord<>(topic.name, i % 64, "d" + i % 64, value));
            }
        }
        List<String> settings = new ArrayList<>(topic.settings());
        settings.addAll(List.of(
                "groups.jobs.filter=compressed/#", "groups.jobs.max-messages=100", "groups.jobs.overflow=refuse"));
        int[] ports = LoopbackPorts.free(2);
        NodeProcess small = NodeProcess.startBy(
                List.of("env", "_JAVA_OPTIONS=-Xmx128m -XX:+ExitOnOutOfMemoryError"),
                "small",
                ports[0],
                ports[1],
                NodeProcess.newData("small"),
                settings);
        opened.add(small::kill);
        small.awaitReady();

        Waiting.until("all partitions retry", () -> NodeMetrics.of(small).sum("covey_source_retries_total") > 4 * 64);
        assertThat(NodeMetrics.of(small).sum("covey_source_buffered_bytes")).isBetween(1.0, 33.0 * (1 << 20));

        Wire worker = device(small, "worker").subscribe("$share/jobs/compressed/#", 1);
        small.patch(SETTINGS, "{\"groups.jobs.max-messages\": 100000}");
        Set<String> received = new HashSet<>();
        while (received.size() < count) {
            Packet job = worker.next(Packet.PUBLISH);
            assertThat(received.add(
                            job.topic() + " " + ByteBuffer.wrap(job.payload()).getInt()))
                    .isTrue();
            worker.accept(job);
        }
    }
}
