package io.covey.source.kafka;

import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.SourceKeys;
import io.covey.source.log.RecordLog;
import io.covey.source.log.RecordLog.ContinueFrom;
import io.covey.source.log.SourceStore;
import io.covey.targets.KafkaConnection;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * The validated Kafka settings of a source, which create its clients. In increasing order of precedence, their
 * properties come from Covey's defaults, the keys for TLS and SASL, {@code properties-file} and {@code properties}.
 */
public final class KafkaLog implements RecordLog {

    /** With one {@code group.instance.id} for all nodes, each would fence the others. */
    private static final Set<String> RESERVED = Set.of(
            ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG,
            ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG,
            ConsumerConfig.GROUP_ID_CONFIG,
            ConsumerConfig.GROUP_INSTANCE_ID_CONFIG,
            ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
            ConsumerConfig.AUTO_OFFSET_RESET_CONFIG);

    /** The partitions of a killed node wait this long. Kafka's own default is 45 s. */
    private static final int SESSION_TIMEOUT_MILLIS = 10_000;

    /** A rebalance waits for the next heartbeat of each member. */
    private static final int HEARTBEAT_MILLIS = 1_000;

    /** A partition that resumes after back-pressure waits for the pending fetch of the others. */
    private static final int FETCH_WAIT_MILLIS = 100;

    private static final int FETCH_BYTES = 4 << 20;
    private static final int PARTITION_FETCH_BYTES_MIN = 32 << 10;

    /** The fetch sizes count compressed bytes, so only this number bounds what a poll allocates. */
    private static final int POLL_RECORDS = 16;

    /** New partitions are found within this time. */
    private static final int METADATA_AGE_MILLIS = 30_000;

    final String name;
    final KafkaConnection connection;
    final List<String> topics;
    final String group;
    final boolean startsAtLatest;

    private KafkaLog(Configuration configuration, String name, List<String> topics, String group) {
        this.name = name;
        this.topics = topics;
        this.group = group;
        this.startsAtLatest = configuration.get(SourceKeys.START.named(name)).equals("latest");
        this.connection = KafkaConnection.ofSource(
                configuration,
                name,
                new KafkaConnection.Role(
                        "consumer",
                        ConsumerConfig.configDef(),
                        RESERVED,
                        "deserializers, group.id, group.instance.id, enable.auto.commit, auto.offset.reset"));
    }

    /**
     * Reads and validates the Kafka keys of a source. May read certificate files.
     *
     * @throws io.covey.config.ConfigurationException if a value is missing or invalid
     */
    public static RecordLog read(Configuration configuration, String name, List<String> topics, String group) {
        KafkaLog log = new KafkaLog(configuration, name, topics, group);
        try {
            var unused = new ConsumerConfig(log.consumerProperties());
        } catch (KafkaException invalid) {
            Key<?> key = configuration.isSet(SourceKeys.PROPERTIES.named(name))
                    ? SourceKeys.PROPERTIES.named(name)
                    : SourceKeys.PROPERTIES_FILE.named(name);
            throw configuration.notAllowed(
                    key, configuration.text(key), "valid consumer properties: " + invalid.getMessage());
        }
        return log;
    }

    Map<String, Object> consumerProperties() {
        Map<String, String> own = connection.passedThrough();
        Map<String, Object> properties = connection.common();
        properties.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        properties.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        properties.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        properties.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        properties.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none"); // a silent reset would keep the generation
        properties.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        properties.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        properties.put(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, connection.timeoutMillis());
        properties.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, FETCH_WAIT_MILLIS);
        properties.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, FETCH_BYTES);
        properties.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, POLL_RECORDS);
        properties.put(ConsumerConfig.METADATA_MAX_AGE_CONFIG, METADATA_AGE_MILLIS);
        // With the protocol of Kafka 4, the broker decides these.
        if (!own.getOrDefault(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "").strip().equalsIgnoreCase("consumer")) {
            properties.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, SESSION_TIMEOUT_MILLIS);
            properties.put(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, HEARTBEAT_MILLIS);
            properties.put(
                    ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, CooperativeStickyAssignor.class.getName());
        }
        properties.putAll(own);
        return properties;
    }

    /** Creates a consumer. It keeps one fetch of each paused partition, so their size falls with their number. */
    Consumer<byte[], byte[]> consumer(int partitions) {
        Map<String, Object> properties = consumerProperties();
        int share = Math.max(PARTITION_FETCH_BYTES_MIN, 2 * FETCH_BYTES / Math.max(1, partitions));
        properties.putIfAbsent(
                ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG,
                Math.min(ConsumerConfig.DEFAULT_MAX_PARTITION_FETCH_BYTES, share));
        return new KafkaConsumer<>(properties);
    }

    /** Returns the level at which the consumer reads, and therefore at which a partition ends. */
    IsolationLevel isolation() {
        String level = connection.passedThrough().getOrDefault(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "");
        return level.strip().equals("read_uncommitted")
                ? IsolationLevel.READ_UNCOMMITTED
                : IsolationLevel.READ_COMMITTED;
    }

    @Override
    public Reader open(Listener listener, SourceStore store, boolean paused) {
        KafkaReader reader = new KafkaReader(this, listener, store, paused);
        reader.start();
        return reader;
    }

    @Override
    public List<String> continueFrom(ContinueFrom choice, SourceStore store) {
        connection.reloadCredentials();
        try (KafkaMetadata metadata = new KafkaMetadata(this, new CompletableFuture<>())) {
            Map<String, TopicDescription> found = metadata.describeTopics();
            metadata.await(store.refresh());
            Collection<TopicPartition> partitions = new GroupOwnership(this, metadata, store, found).release(choice)
                    ? KafkaMetadata.partitionsOf(found)
                    : new StartOffsets(this, metadata, store).choose(choice, found);
            return partitions.stream().map(TopicPartition::toString).sorted().toList();
        } catch (KafkaException failed) {
            throw new IllegalStateException(connection.reason(failed), failed);
        }
    }

    /** Returns the key of this source and group in the {@link SourceStore}. A group's name may have any character. */
    String storeKey() {
        return name + "/" + UUID.nameUUIDFromBytes(group.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String test() {
        connection.reloadCredentials();
        try (KafkaMetadata metadata = new KafkaMetadata(this, new CompletableFuture<>())) {
            Map<String, TopicDescription> found = metadata.describeTopics();
            String problem = metadata.problemOf(found);
            if (problem.isEmpty()) {
                metadata.committed();
                problem = KafkaMetadata.unreachable(found, metadata.await(metadata.ranges(found)));
            }
            return problem;
        } catch (KafkaException failed) {
            return connection.reason(failed);
        }
    }
}
