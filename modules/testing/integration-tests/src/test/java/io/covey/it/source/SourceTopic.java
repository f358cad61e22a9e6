package io.covey.it.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Waiting;
import io.covey.it.sink.KafkaServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A Kafka topic with its own producer, and the consumer group of the source that has its name. */
@NullMarked
public final class SourceTopic implements AutoCloseable {

    final String name;

    private final String servers;
    private final Admin admin;
    private final Producer<String, byte[]> producer;

    public SourceTopic(KafkaServer kafka, String name, int partitions) throws Exception {
        this.name = name;
        this.servers = kafka.address();
        this.admin = Admin.create(Map.of("bootstrap.servers", servers));
        this.producer = producer(Map.of());
        create(partitions);
    }

    /** Creates a producer. With one request in flight, a new partition cannot reorder its first batches. */
    Producer<String, byte[]> producer(Map<String, Object> more) {
        Map<String, Object> properties = new HashMap<>(more);
        properties.putAll(Map.of("bootstrap.servers", servers, "max.in.flight.requests.per.connection", 1));
        return new KafkaProducer<>(properties, new StringSerializer(), new ByteArraySerializer());
    }

    void create(int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1)))
                .all()
                .get();
    }

    /** Adds a second partition on this broker. */
    void addPartition(int broker) throws InterruptedException {
        Waiting.untilDone(
                "the broker has registered",
                () -> assertThat(admin.describeCluster().nodes().get()).anyMatch(node -> node.id() == broker));
        admin.createPartitions(Map.of(name, NewPartitions.increaseTo(2, List.of(List.of(broker)))))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    void sendTo(int partition, String value) throws Exception {
        send(new ProducerRecord<>(name, partition, "a", value.getBytes(UTF_8)));
    }

    void deleteGroup() throws Exception {
        admin.deleteConsumerGroups(List.of(group())).all().get();
    }

    void delete() throws Exception {
        admin.deleteTopics(List.of(name)).all().get();
    }

    void deleteRecordsBefore(long offset) throws Exception {
        admin.deleteRecords(Map.of(first(), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    private TopicPartition first() {
        return new TopicPartition(name, 0);
    }

    /** Returns a record; {@code headers} are names and values in turn. */
    ProducerRecord<String, byte[]> record(
            long timestamp, @Nullable String key, @Nullable String value, String... headers) {
        List<Header> pairs = new ArrayList<>();
        for (int i = 0; i < headers.length; i += 2) {
            pairs.add(new RecordHeader(headers[i], headers[i + 1].getBytes(UTF_8)));
        }
        return new ProducerRecord<>(name, null, timestamp, key, value == null ? null : value.getBytes(UTF_8), pairs);
    }

    /** Produces a record, and waits until Kafka has it. */
    void send(@Nullable String key, @Nullable String value, String... headers) throws Exception {
        send(record(System.currentTimeMillis(), key, value, headers));
    }

    void send(ProducerRecord<String, byte[]> record) throws Exception {
        producer.send(record).get();
    }

    /** Produces a record without waiting for Kafka. */
    public Future<?> sendLater(String key, byte[] value) {
        return producer.send(new ProducerRecord<>(name, key, value));
    }

    private String group() {
        return "covey-source-" + name;
    }

    /** Returns the committed offset of the first partition. */
    @Nullable
    OffsetAndMetadata committed() throws Exception {
        return admin.listConsumerGroupOffsets(group())
                .partitionsToOffsetAndMetadata()
                .get()
                .get(first());
    }

    /** Returns whether the group has committed the end of every partition. */
    public boolean isCommitted() {
        Map<TopicPartition, OffsetAndMetadata> committed = admin.listConsumerGroupOffsets(group())
                .partitionsToOffsetAndMetadata()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        committed.keySet().forEach(partition -> latest.put(partition, OffsetSpec.latest()));
        var ends = admin.listOffsets(latest)
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        return committed.size() == producer.partitionsFor(name).size()
                && committed.entrySet().stream()
                        .allMatch(each -> each.getValue().offset()
                                == Objects.requireNonNull(ends.get(each.getKey()))
                                        .offset());
    }

    void awaitCommitted(long offset) throws InterruptedException {
        Waiting.untilDone(
                "offset " + offset + " is committed",
                () -> assertThat(committed())
                        .isNotNull()
                        .extracting(OffsetAndMetadata::offset)
                        .isEqualTo(offset));
    }

    void awaitEmptyGroup() throws InterruptedException {
        Waiting.untilDone(
                "the group is empty",
                () -> assertThat(admin.describeConsumerGroups(List.of(group()))
                                .all()
                                .get()
                                .values())
                        .allMatch(group -> group.members().isEmpty()));
    }

    /** Sets the offset of the first partition like {@code kafka-consumer-groups}, as soon as the group is empty. */
    void reset(OffsetAndMetadata offset) throws InterruptedException {
        awaitEmptyGroup();
        admin.alterConsumerGroupOffsets(group(), Map.of(first(), offset))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    /** Returns the settings of a source that publishes each record to {@code NAME/KEY}, and more keys of that source. */
    public List<String> settings(String... more) {
        Map<String, String> keys =
                new LinkedHashMap<>(Map.of("servers", servers, "topics", name, "topic", name + "/${key}"));
        for (String assignment : more) {
            keys.put(assignment.split("=", 2)[0], assignment.split("=", 2)[1]);
        }
        return keys.entrySet().stream()
                .map(key -> "sources." + name + "." + key.getKey() + "=" + key.getValue())
                .toList();
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
    }
}
