package io.covey.targets;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A real KRaft broker in its own JVM. Its listeners are plain, behind a proxy, SASL with TLS, and mutual TLS. */
final class TestKafka {
    static final String PASSWORD = "s3cret\"\\;";

    private static final String CONFIGURATION = """
            process.roles=broker,controller
            node.id=1
            log.dirs=%1$s/data
            controller.quorum.voters=1@127.0.0.1:%2$d
            controller.listener.names=CONTROLLER
            inter.broker.listener.name=PLAIN
            listeners=CONTROLLER://127.0.0.1:%2$d,PLAIN://127.0.0.1:%3$d,SASL://127.0.0.1:%4$d,\
            MUTUAL://127.0.0.1:%5$d,PROXIED://127.0.0.1:%6$d
            advertised.listeners=PLAIN://127.0.0.1:%3$d,SASL://localhost:%4$d,MUTUAL://localhost:%5$d,\
            PROXIED://127.0.0.1:%7$d
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAIN:PLAINTEXT,SASL:SASL_SSL,MUTUAL:SSL,\
            PROXIED:PLAINTEXT
            ssl.keystore.type=PKCS12
            ssl.keystore.location=%8$s
            ssl.keystore.password=%9$s
            ssl.truststore.type=PEM
            ssl.truststore.location=%10$s
            listener.name.mutual.ssl.client.auth=required
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512
            listener.name.sasl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule \
            required user_covey="s3cret\\\\"\\\\\\\\;";
            listener.name.sasl.scram-sha-512.sasl.jaas.config=\
            org.apache.kafka.common.security.scram.ScramLoginModule required;
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            allow.everyone.if.no.acl.found=true
            auto.create.topics.enable=false
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=1
            transaction.state.log.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            log.cleaner.dedupe.buffer.size=2000000
            broker.heartbeat.interval.ms=500
            broker.session.timeout.ms=5000
            quota.window.num=2
            """;

    private final int[] ports = LoopbackPorts.free(5);
    private final Path directory;
    private final Path file;
    private Process process;

    final String plain = "127.0.0.1:" + ports[1];
    final int saslPort = ports[2];
    final int mutualTlsPort = ports[3];
    final FaultyProxy proxy = new FaultyProxy(ports[4]);
    final TestCertificate certificate;
    final Admin admin;

    TestKafka(Path directory) throws Exception {
        this.directory = directory;
        certificate = TestCertificate.create(directory);
        String configuration = CONFIGURATION.formatted(
                directory,
                ports[0],
                ports[1],
                ports[2],
                ports[3],
                ports[4],
                proxy.port(),
                certificate.keyStore(),
                TestCertificate.PASSWORD,
                certificate.pem());
        file = Files.writeString(directory.resolve("server.properties"), configuration);
        Programs.run(java("kafka.tools.StorageTool", "format", "-t", "" + Uuid.randomUuid(), "-c", file.toString()));
        admin = Admin.create(Map.of("bootstrap.servers", plain));
        start();
    }

    private static List<String> java(String... arguments) {
        List<String> jvm = List.of(
                Programs.javaTool("java"),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"));
        return List.of(TestSink.concat(jvm, arguments));
    }

    void start() throws IOException {
        process = Programs.start(java("kafka.Kafka", file.toString()), directory.resolve("log"));
    }

    void kill() throws InterruptedException {
        Programs.kill(process);
    }

    void createTopic(String name, int partitions, Map<String, String> configuration)
            throws InterruptedException, ExecutionException {
        admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(configuration)))
                .all()
                .get();
    }

    /** Returns the committed records of a topic. Waits until no transaction on it is open. */
    List<ConsumerRecord<byte[], byte[]>> read(String topic) {
        try (Consumer<byte[], byte[]> consumer = consumer("read_committed");
                Consumer<byte[], byte[]> uncommitted = consumer("read_uncommitted")) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            Map<TopicPartition, Long> ends = uncommitted.endOffsets(partitions);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
            long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError("a transaction on " + topic + " is still open");
                }
                consumer.poll(Duration.ofMillis(20)).forEach(records::add);
            }
            return records;
        }
    }

    private Consumer<byte[], byte[]> consumer(String isolation) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", plain, "isolation.level", isolation, "fetch.max.wait.ms", 10),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    void close() throws IOException, InterruptedException {
        admin.close(Duration.ZERO);
        proxy.close();
        kill();
    }
}
