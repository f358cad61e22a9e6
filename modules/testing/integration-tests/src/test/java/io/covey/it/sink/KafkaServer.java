package io.covey.it.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.NullMarked;

/** A real KRaft broker in its own JVM, which creates topics on demand. */
@NullMarked
public final class KafkaServer implements AutoCloseable {
    private static final String CONFIGURATION = """
            process.roles=broker,controller
            node.id=1
            log.dirs=%1$s/data
            controller.quorum.voters=1@127.0.0.1:%2$d
            controller.listener.names=CONTROLLER
            listeners=CONTROLLER://127.0.0.1:%2$d,PLAINTEXT://127.0.0.1:%3$d
            num.partitions=3
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=1
            transaction.state.log.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            log.cleaner.dedupe.buffer.size=2000000
            group.initial.rebalance.delay.ms=0
            broker.heartbeat.interval.ms=500
            broker.session.timeout.ms=5000
            """;

    private final int[] ports = LoopbackPorts.free(2);
    private final Path file;
    private final String clusterId;
    private Process process;

    /** @param properties lines that are added to the broker's configuration, or override it */
    public KafkaServer(Path directory, String... properties) throws IOException, InterruptedException {
        this(Uuid.randomUuid().toString(), directory, String.join("\n", properties));
    }

    private KafkaServer(String clusterId, Path directory, String properties) throws IOException, InterruptedException {
        this.clusterId = clusterId;
        file = Files.writeString(
                directory.resolve("kafka.properties"),
                (CONFIGURATION + properties).formatted(directory, ports[0], ports[1]));
        process = java("kafka.tools.StorageTool", "format", "-t", clusterId, "-c", file.toString());
        if (process.waitFor() != 0) {
            throw new IOException("cannot format Kafka's directory: " + Files.readString(log()));
        }
        start();
    }

    /** Starts the broker with id 2 of this cluster. */
    public KafkaServer secondBroker(Path directory) throws IOException, InterruptedException {
        return new KafkaServer(
                clusterId,
                directory,
                "process.roles=broker\nnode.id=2\nlisteners=PLAINTEXT://127.0.0.1:%3$d\n"
                        + "controller.quorum.voters=1@127.0.0.1:" + ports[0]);
    }

    private Path log() {
        return file.resolveSibling("kafka.log");
    }

    private Process java(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    public String address() {
        return "127.0.0.1:" + ports[1];
    }

    /** Starts the broker, without waiting until it serves. */
    public void start() throws IOException {
        process = java("kafka.Kafka", file.toString());
    }

    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Returns the committed values of a topic. Those of one partition are in order. */
    public List<String> read(String topic) {
        try (Consumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address(), "isolation.level", "read_committed", "fetch.max.wait.ms", 10),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            List<String> values = new ArrayList<>();
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(new String(record.value(), UTF_8)));
            }
            return values;
        }
    }

    @Override
    public void close() {
        kill();
    }
}
