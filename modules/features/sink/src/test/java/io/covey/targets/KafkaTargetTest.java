package io.covey.targets;

import static io.covey.targets.TestSink.deliver;
import static io.covey.targets.TestSink.message;
import static io.covey.targets.TestSink.numbered;
import static io.covey.targets.TestSink.record;
import static io.covey.targets.WriteResult.DELIVERED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.ConfigurationLoader;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.rules.expression.FunctionTable;
import io.covey.source.SourceSettings;
import io.covey.targets.FaultyProxy.Fault;
import io.covey.targets.WriteResult.Fenced;
import io.covey.targets.WriteResult.Retry;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integrations")
class KafkaTargetTest {
    private static final String TRANSACTIONS = "transactions=true";

    private static TestKafka kafka;

    private final String topic = "t" + UUID.randomUUID();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        kafka = new TestKafka(directory);
    }

    @AfterAll
    static void stop() throws Exception {
        if (kafka != null) {
            kafka.close();
        }
    }

    private TestSink sink(String... keys) {
        return new TestSink("kafka", TestSink.concat(List.of("servers=" + kafka.plain, "topic=" + topic), keys));
    }

    private static String throughProxy() {
        return "servers=127.0.0.1:" + kafka.proxy.port();
    }

    private static Predicate<byte[]> request(ApiKeys api) {
        return bytes -> bytes.length >= 6 && ByteBuffer.wrap(bytes).getShort(4) == api.id;
    }

    private static List<String> values(String topic) {
        return kafka.read(topic).stream().map(r -> new String(r.value(), UTF_8)).toList();
    }

    private void assertNumbered(int last) {
        assertThat(values(topic))
                .isEqualTo(IntStream.rangeClosed(1, last)
                        .mapToObj(n -> "{\"n\":" + n + "}")
                        .toList());
    }

    private static void awaitRetry(TestSink sink, List<SinkRecord> records, String reason) {
        Programs.eventually(() -> assertThat(sink.write(records))
                .isInstanceOfSatisfying(
                        Retry.class,
                        retry -> assertThat(retry.reason())
                                .containsIgnoringCase(reason)
                                .doesNotContain("s3cret")));
    }

    /** On a busy machine, an attempt may time out before it reaches the planned fault. */
    private static void writeUntilTheFault(TestSink sink, List<SinkRecord> records) {
        Programs.eventually(() -> {
            assertThat(sink.write(records)).isInstanceOf(Retry.class);
            assertThat(kafka.proxy.hasInjected()).isTrue();
        });
    }

    @Test
    void writesThePayloadWithKeyTimestampAndHeaders() throws Exception {
        kafka.createTopic(topic, 1, Map.of());
        Properties properties = Properties.builder()
                .add(Property.CONTENT_TYPE, "image/png")
                .addUserProperty("traceparent", "00-1-2-01")
                .addUserProperty("site", "a")
                .addUserProperty("site", "b")
                .addUserProperty("mqtt.topic", "forged")
                .build();
        try (TestSink sink = sink()) {
            assertThat(deliver(sink.writer, List.of(message(1, "pump-7", TestSink.everyByte(), properties))))
                    .isEmpty();
        }
        ConsumerRecord<byte[], byte[]> record = kafka.read(topic).get(0);
        assertThat(record.key()).asString(UTF_8).isEqualTo("pump-7");
        assertThat(record.value()).isEqualTo(TestSink.everyByte());
        assertThat(record.timestamp()).isEqualTo(TestSink.TIMESTAMP);
        assertThat(record.headers())
                .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
                .containsExactly(
                        "mqtt.topic=plant/1",
                        "mqtt.content-type=image/png",
                        "traceparent=00-1-2-01",
                        "site=a",
                        "site=b",
                        "user.mqtt.topic=forged");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rendersTheTopicKeyAndValue(boolean transactions) throws Exception {
        kafka.createTopic(topic + ".a", 1, Map.of());
        List<SinkRecord> records = List.of(
                record(1, "{'site':'a','v':'\\''}"),
                record(2, "{'site':'a/b'}"),
                record(3, "{}"),
                record(4, "{'site':'a'}"));
        try (TestSink sink = sink(
                "topic=" + topic + ".${site}",
                "key=k${v}",
                "body={\"v\": ${v}}",
                "transactions=" + transactions,
                "position-topic=" + (transactions ? topic + ".a" : ""))) {
            assertThat(deliver(sink.writer, records)).containsExactly(2L, 3L);
        }
        assertThat(values(topic + ".a")).containsExactly("{\"v\": \"\\\"\"}", "{\"v\": null}");
        assertThat(kafka.read(topic + ".a")).map(ConsumerRecord::key).containsExactly("k\"".getBytes(UTF_8), null);
    }

    @Test
    void supportsEveryCompressionType() throws Exception {
        kafka.createTopic(topic, 3, Map.of());
        int next = 1;
        for (String type : List.of("gzip", "snappy", "lz4", "zstd")) {
            try (TestSink sink = sink("properties=compression.type=" + type + "\nlinger.ms: 1")) {
                assertThat(deliver(sink.writer, numbered(next, next + 999))).isEmpty();
                next += 1000;
            }
        }
        assertNumbered(4000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheInvalidRecordsAreRejected(boolean transactions) throws Exception {
        kafka.createTopic(topic, 1, Map.of("max.message.bytes", "5000", "cleanup.policy", "compact"));
        List<SinkRecord> records = List.of(
                record(1, "{'n':1}"),
                record(2, "{'n':'" + "x".repeat(6_000) + "'}"),
                record(3, "{'n':2}"),
                record(4, "{'n':'" + "x".repeat(600_000) + "'}"),
                record(5, "{'n':3}"));
        try (TestSink sink = sink("key=${n}", "transactions=" + transactions)) {
            assertThat(deliver(sink.writer, records)).containsExactly(2L, 4L);
            assertThat(deliver(sink.writer, List.of(record(6, "{'n':4}"), record(7, "{}"), record(8, "{'n':5}"))))
                    .containsExactly(7L);
        }
        assertNumbered(5);
    }

    @Test
    void aCompactedTopicWithoutAConfiguredKeyIsTheOperatorsError() throws Exception {
        kafka.createTopic(topic, 1, Map.of("cleanup.policy", "compact"));
        try (TestSink sink = sink("key=")) {
            awaitRetry(sink, numbered(1, 2), "without key");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMissingTopicAndADeniedWriteAreRetried(boolean transactions) throws Exception {
        AclBinding deny = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.DENY));
        try (TestSink sink = sink("timeout=1s", "transactions=" + transactions)) {
            awaitRetry(sink, numbered(1, 50), topic + " not present");
            kafka.admin.createAcls(List.of(deny)).all().get();
            awaitRetry(sink, numbered(1, 50), "not authorized");
            kafka.admin.deleteAcls(List.of(deny.toFilter())).all().get();
            Programs.eventually(() -> kafka.createTopic(topic, 1, Map.of()));
            assertThat(deliver(sink.writer, numbered(1, 50))).isEmpty();
        }
        assertNumbered(50);
    }

    @Test
    void aTransactionWithAMissingTopicCommitsNothing() throws Exception {
        kafka.createTopic(topic + "1", 1, Map.of());
        try (TestSink sink =
                sink("topic=" + topic + "${n}", "position-topic=" + topic + "1", TRANSACTIONS, "timeout=1s")) {
            awaitRetry(sink, numbered(1, 2), topic + "2 not present");
            kafka.createTopic(topic + "2", 1, Map.of());
            assertThat(deliver(sink.writer, numbered(1, 2))).isEmpty();
        }
        assertThat(values(topic + "1")).containsExactly("{\"n\":1}");
        assertThat(values(topic + "2")).containsExactly("{\"n\":2}");
    }

    @Test
    void aRetryDoesNotResendWhatIsAcknowledgedOrPending() throws Exception {
        kafka.createTopic(topic, 1, Map.of());
        try (TestSink sink = sink(throughProxy(), "timeout=500ms", "properties=request.timeout.ms=2500")) {
            assertThat(deliver(sink.writer, numbered(1, 2))).isEmpty();
            kafka.proxy.inject(Fault.WITHHOLD_RESPONSE, request(ApiKeys.PRODUCE));
            assertThat(((Retry) sink.write(numbered(3, 5))).reason())
                    .contains("no acknowledgement within 500 ms", "leaders=127.0.0.1:" + kafka.proxy.port());
            assertThat(deliver(sink.writer, numbered(3, 6))).isEmpty();
        }
        assertNumbered(6);
    }

    @Test
    void aQuotaDelaysRecordsWithoutDuplicatingThem() throws Exception {
        kafka.createTopic(topic, 1, Map.of());
        ClientQuotaEntity client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, topic));
        List<ClientQuotaAlteration.Op> rate = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 10_000.0));
        kafka.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(client, rate)))
                .all()
                .get();
        int last = 0;
        try (TestSink sink = sink("timeout=500ms", "properties=client.id=" + topic)) {
            assertThat(deliver(sink.writer, numbered(1, ++last))).isEmpty();
            WriteResult result = sink.write(numbered(last + 1, last + 500));
            while (result.equals(DELIVERED)) {
                last += 500;
                assertThat(last).as("records before the first throttling").isLessThan(500_000);
                result = sink.write(numbered(last + 1, last + 500));
            }
            // Like a worker, retry only the records that the throttled write has not delivered.
            int first = last + 1 + ((Retry) result).delivered();
            assertThat(deliver(sink.writer, numbered(first, last + 500))).isEmpty();
        }
        assertNumbered(last + 500);
    }

    @Test
    void aLostCommitResponseCausesNoDuplicate() throws Exception {
        kafka.createTopic(topic, 1, Map.of());
        try (TestSink sink = sink(throughProxy(), TRANSACTIONS, "timeout=2s", "properties=request.timeout.ms=30000")) {
            assertThat(deliver(sink.writer, numbered(1, 2))).isEmpty();
            kafka.proxy.inject(Fault.WITHHOLD_RESPONSE, request(ApiKeys.END_TXN));
            writeUntilTheFault(sink, numbered(3, 5));
            assertNumbered(5);
            assertThat(deliver(sink.writer, numbered(3, 6))).isEmpty();
        }
        assertNumbered(6);
    }

    @Test
    void aSuccessorAbortsTheOpenTransactionAndFencesItsWriter() throws Exception {
        kafka.createTopic(topic, 1, Map.of());
        try (TestSink first = sink(throughProxy(), TRANSACTIONS, "timeout=2s", "properties=request.timeout.ms=30000");
                TestSink second = sink(TRANSACTIONS)) {
            assertThat(deliver(first.writer, numbered(1, 2))).isEmpty();
            kafka.proxy.inject(Fault.GO_SILENT, request(ApiKeys.END_TXN));
            writeUntilTheFault(first, numbered(3, 4));

            SinkWriter successor = second.open(0, first.queueId, 2);
            assertThat(deliver(successor, numbered(2, 5))).isEmpty();
            Programs.eventually(() -> assertThat(first.write(numbered(3, 9))).isInstanceOf(Fenced.class));
            assertThat(deliver(successor, numbered(5, 6))).isEmpty();
        }
        assertNumbered(6);
    }

    @Test
    void aRecreatedQueueSkipsNothing() throws Exception {
        kafka.createTopic(topic, 1, Map.of());
        try (TestSink sink = sink(TRANSACTIONS)) {
            assertThat(deliver(sink.open(0, sink.queueId, 9), List.of(record(100, "{'n':1}"))))
                    .isEmpty();
            assertThat(deliver(sink.open(0, "recreated", 1), numbered(2, 3))).isEmpty();
        }
        assertNumbered(3);
    }

    @Test
    void continuesWithoutDuplicatesAfterTheBrokerWasKilled() throws Exception {
        kafka.createTopic(topic, 1, Map.of());
        kafka.createTopic(topic + "-tx", 1, Map.of());
        try (TestSink idempotent = sink("timeout=1s");
                TestSink transactional = sink("topic=" + topic + "-tx", "timeout=2s", TRANSACTIONS)) {
            assertThat(deliver(idempotent.writer, numbered(1, 2))).isEmpty();
            assertThat(deliver(transactional.writer, numbered(1, 2))).isEmpty();
            // A single broker that is killed during a commit may leave it hanging: see
            // docs/guides/integrate/sink-kafka.md.
            Programs.eventually(
                    () -> assertThat(kafka.admin.listTransactions().all().get())
                            .noneMatch(transaction -> transaction.state() == TransactionState.PREPARE_COMMIT));
            kafka.kill();
            try {
                assertThat(idempotent.write(numbered(3, 4))).isInstanceOf(Retry.class);
                assertThat(transactional.write(numbered(3, 4))).isInstanceOf(Retry.class);
            } finally {
                kafka.start();
            }
            assertThat(deliver(idempotent.writer, numbered(3, 5))).isEmpty();
            assertThat(deliver(transactional.writer, numbered(1, 5))).isEmpty();
        }
        assertNumbered(5);
        assertThat(values(topic + "-tx")).isEqualTo(values(topic));
    }

    @Test
    void aSourceConnectsWithTheSameSettings() throws Exception {
        kafka.createTopic(topic, 1, Map.of());

        assertThat(testSource("wrong")).containsIgnoringCase("authentication failed");
        assertThat(testSource(TestKafka.PASSWORD)).isEmpty();
    }

    private String testSource(String password) {
        List<String> keys = Stream.of(
                        "servers=localhost:" + kafka.saslPort,
                        "topics=" + topic,
                        "topic=out",
                        "ca-file=" + kafka.certificate.pem(),
                        "user-name=covey",
                        "password=" + password)
                .map(key -> "sources.test." + key)
                .toList();
        return SourceSettings.all(ConfigurationLoader.load(null, Map.of(), keys), FunctionTable.BUILT_IN)
                .get(0)
                .test()
                .join();
    }

    @Test
    void authenticatesWithSaslAndPicksUpANewPassword(@TempDir Path directory) throws Exception {
        kafka.createTopic(topic, 1, Map.of());
        ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        kafka.admin
                .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("covey", scram, "scram-s3cret")))
                .all()
                .get();
        Path file = Files.writeString(directory.resolve("password"), "wrong-s3cret");
        List<String> keys = List.of(
                "servers=localhost:" + kafka.saslPort,
                "topic=" + topic,
                "ca-file=" + kafka.certificate.pem(),
                "user-name=covey");
        Map<String, String> environment = Map.of("COVEY_SINKS__TEST__PASSWORD_FILE", file.toString());
        try (TestSink plain = new TestSink(TestSink.read("kafka", environment, TestSink.concat(keys)));
                TestSink hashed = sink(
                        TestSink.concat(keys, "sasl-mechanism=SCRAM-SHA-512", "password=scram-s3cret", TRANSACTIONS))) {
            awaitRetry(plain, numbered(2, 2), "authentication failed");
            Files.writeString(file, TestKafka.PASSWORD);
            assertThat(deliver(hashed.writer, numbered(1, 1))).isEmpty();
            assertThat(deliver(plain.writer, numbered(2, 2))).isEmpty();
        }
        assertNumbered(2);
    }

    @Test
    void usesMutualTlsAndVerifiesTheServer(@TempDir Path directory) throws Exception {
        kafka.createTopic(topic, 1, Map.of());
        String server = "servers=localhost:" + kafka.mutualTlsPort;
        Path file = Files.write(
                directory.resolve("client.properties"),
                List.of(
                        "security.protocol=SSL",
                        "ssl.truststore.type=PEM",
                        "ssl.truststore.location=" + kafka.certificate.pem(),
                        "ssl.keystore.location=" + kafka.certificate.keyStore(),
                        "ssl.keystore.password=" + TestCertificate.PASSWORD));
        List<String> keys = kafka.certificate.keys();
        try (TestSink untrusting = sink(server, "tls=true");
                TestSink otherName = sink(TestSink.concat(keys, "servers=127.0.0.1:" + kafka.mutualTlsPort));
                TestSink withKeys = sink(TestSink.concat(keys, server));
                TestSink withFile = sink(server, "properties-file=" + file)) {
            awaitRetry(untrusting, numbered(1, 1), "certification path");
            awaitRetry(otherName, numbered(1, 1), "subject alternative names");
            assertThat(deliver(withKeys.writer, numbered(1, 1))).isEmpty();
            assertThat(deliver(withFile.writer, numbered(2, 2))).isEmpty();
        }
        assertNumbered(2);
    }

    @Test
    void aCheckReportsAMissingTopic() throws Exception {
        kafka.createTopic(topic + "-other", 1, Map.of()); // waits until the broker has started
        try (TestSink sink = sink()) {
            assertThat(((WriteResult.Retry) sink.check()).reason()).contains("does not exist");
            kafka.createTopic(topic, 1, Map.of());
            Programs.eventually(() -> assertThat(sink.check()).isEqualTo(WriteResult.DELIVERED));
        }
    }
}
