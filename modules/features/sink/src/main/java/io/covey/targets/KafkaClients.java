package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.config.KafkaSinkKeys;
import io.covey.config.Key;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the Kafka clients of one sink. In increasing order of precedence, their properties come from Covey's
 * defaults, the keys for TLS and SASL, {@code properties-file} and {@code properties}. Thread-safe.
 */
final class KafkaClients {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaClients.class);

    private static final String SERVERS = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
    private static final String OAUTH_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final Set<String> RESERVED = Set.of(
            ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG,
            ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG,
            ProducerConfig.TRANSACTIONAL_ID_CONFIG);

    /** The producer's own retries create no duplicates, so they continue long after the sink has reported an outage. */
    private static final int DELIVERY_TIMEOUT_MILLIS = 3_600_000;

    /** A send that waits for a missing topic occupies a thread that other queues need. */
    private static final int SHARED_BLOCK_MILLIS = 5_000;

    private static final int REQUEST_TIMEOUT_MILLIS = 30_000;
    private static final int TRANSACTION_TIMEOUT_MILLIS = 60_000;
    private static final int SHARED_BATCH_BYTES = 64 << 10;
    private static final long SHARED_BUFFER_BYTES = 32 << 20;

    /** With transactions, each queue has a producer. */
    private static final long QUEUE_BUFFER_BYTES = 4 << 20;

    final KafkaSecurity security;
    private final String sink;
    private final List<String> servers;
    private final int timeoutMillis;
    private final Map<String, String> passedThrough = new HashMap<>();

    KafkaClients(SinkSection section) {
        sink = section.name();
        servers = servers(section);
        timeoutMillis = section.timeoutMillis();
        security = new KafkaSecurity(section);
        readFile(section);
        readProperties(section);
        Key<?> source = section.text(KafkaSinkKeys.PROPERTIES).isEmpty()
                ? KafkaSinkKeys.PROPERTIES_FILE
                : KafkaSinkKeys.PROPERTIES;
        try {
            boolean transactions = section.get(KafkaSinkKeys.TRANSACTIONS);
            ProducerConfig config =
                    new ProducerConfig(transactions ? transactionalProperties("id") : sharedProperties());
            if (config.getString(ProducerConfig.ACKS_CONFIG).equals("0")) {
                throw section.notAllowed(
                        source,
                        "acks=1 or acks=all; with acks=0 the sink would discard rows that Kafka has not accepted");
            }
        } catch (ConfigException | NumberFormatException invalid) {
            throw section.notAllowed(source, "valid producer properties: " + invalid.getMessage());
        }
    }

    private static List<String> servers(SinkSection section) {
        section.require(KafkaSinkKeys.SERVERS, "one or more Kafka brokers as HOST:PORT");
        List<String> servers = new ArrayList<>();
        for (String server : section.get(KafkaSinkKeys.SERVERS)) {
            boolean hasPort = server.matches(".*:\\d{1,5}");
            if (!server.matches("([\\w.-]+|\\[[\\w:.%]+])(:[1-9]\\d{0,4})?")
                    || hasPort && Integer.parseInt(server.substring(server.lastIndexOf(':') + 1)) > 0xFFFF) {
                throw section.notAllowed(KafkaSinkKeys.SERVERS, server, "HOST or HOST:PORT");
            }
            servers.add(hasPort ? server : server + ":9092");
        }
        return servers;
    }

    private void readFile(SinkSection section) {
        String file = section.get(KafkaSinkKeys.PROPERTIES_FILE);
        if (file.isEmpty()) {
            return;
        }
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(Path.of(file), UTF_8)) {
            properties.load(reader);
        } catch (IOException | IllegalArgumentException unreadable) {
            throw section.notAllowed(KafkaSinkKeys.PROPERTIES_FILE, "a readable properties file: " + unreadable);
        }
        for (String name : properties.stringPropertyNames()) {
            if (RESERVED.contains(name)) {
                throw section.notAllowed(
                        KafkaSinkKeys.PROPERTIES_FILE, "a file without " + name + ", which Covey sets");
            }
            if (!ProducerConfig.configNames().contains(name)) {
                LOG.warn("not a producer property, ignored unless a plug-in reads it; file={} name={}", file, name);
            }
            if (!name.equals(SERVERS)) { // providers include it in the files that they hand out
                passedThrough.put(name, properties.getProperty(name));
            } else if (!List.of(properties.getProperty(name).strip().split("\\s*,\\s*"))
                    .equals(servers)) {
                LOG.warn("ignoring {}, because the sink's servers differ; file={} sink={}", name, file, sink);
            }
        }
    }

    private void readProperties(SinkSection section) {
        Map<String, ConfigDef.ConfigKey> known = ProducerConfig.configDef().configKeys();
        for (String line : section.get(KafkaSinkKeys.PROPERTIES)) {
            String[] pair = line.split("\\s*[=:]\\s*", 2);
            ConfigDef.ConfigKey key = known.get(pair[0]);
            if (pair.length < 2 || key == null || RESERVED.contains(pair[0]) || pair[0].equals(SERVERS)) {
                throw section.notAllowed(
                        KafkaSinkKeys.PROPERTIES,
                        pair[0],
                        "NAME=VALUE with the name of a producer property, except serializers, transactional.id and"
                                + " bootstrap.servers; put the properties of plug-ins into properties-file");
            }
            if (key.type() == ConfigDef.Type.PASSWORD) {
                throw section.notAllowed(
                        KafkaSinkKeys.PROPERTIES,
                        pair[0],
                        "no secrets, because this key is not masked; use password or properties-file");
            }
            passedThrough.put(pair[0], pair[1]);
        }
    }

    /** Creates the idempotent producer that all queues share. Resolves host names, but does not wait to connect. */
    Producer<byte[], byte[]> sharedProducer() {
        return new KafkaProducer<>(sharedProperties());
    }

    Producer<byte[], byte[]> transactionalProducer(String id) {
        return new KafkaProducer<>(transactionalProperties(id));
    }

    /** Creates a consumer that only reads the committed offsets of a group, without joining it. */
    Consumer<byte[], byte[]> offsetReader(String group) {
        Map<String, Object> properties = common();
        properties.putAll(passedThrough);
        properties.remove(ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG);
        properties.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        properties.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        properties.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        return new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Creates a client that reads metadata. Unlike a producer, it does not create a missing topic. */
    Admin admin() {
        Map<String, Object> properties = common();
        properties.putAll(passedThrough);
        properties.put(CommonClientConfigs.CLIENT_ID_CONFIG, "covey-" + sink + "-check");
        return Admin.create(properties);
    }

    private Map<String, Object> sharedProperties() {
        Map<String, Object> properties = producerDefaults(SHARED_BUFFER_BYTES);
        properties.put(ProducerConfig.BATCH_SIZE_CONFIG, SHARED_BATCH_BYTES);
        properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, Math.min(timeoutMillis, SHARED_BLOCK_MILLIS));
        properties.putAll(passedThrough);
        return properties;
    }

    private Map<String, Object> transactionalProperties(String id) {
        Map<String, Object> properties = producerDefaults(QUEUE_BUFFER_BYTES);
        properties.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, id);
        properties.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, Math.max(timeoutMillis, TRANSACTION_TIMEOUT_MILLIS));
        properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, timeoutMillis);
        properties.putAll(passedThrough);
        return properties;
    }

    private Map<String, Object> producerDefaults(long bufferBytes) {
        long requestBytes = Long.parseLong(passedThrough
                .getOrDefault(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, "0")
                .strip());
        Map<String, Object> properties = common();
        properties.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        properties.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        // If it were only the default, acks=1 would silently disable it.
        properties.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
        // A new partition may reject a producer's first request and accept its second. The first is then out of
        // sequence for good, which stalls the sink until the delivery timeout (KAFKA-15591).
        properties.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
        properties.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, DELIVERY_TIMEOUT_MILLIS);
        properties.put(ProducerConfig.BUFFER_MEMORY_CONFIG, Math.max(bufferBytes, 2 * requestBytes));
        return properties;
    }

    private Map<String, Object> common() {
        Map<String, Object> properties = security.properties();
        properties.put(SERVERS, servers);
        properties.put(CommonClientConfigs.CLIENT_ID_CONFIG, "covey-" + sink);
        properties.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, Math.min(timeoutMillis, REQUEST_TIMEOUT_MILLIS));
        properties.put(CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG, List.of());
        properties.put(CommonClientConfigs.ENABLE_METRICS_PUSH_CONFIG, false);
        return properties;
    }

    /** Describes an error of a client, including its causes, which Kafka wraps in generic exceptions. */
    String reason(Throwable error) {
        StringBuilder text = new StringBuilder(String.join(",", servers));
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            String message = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
            if (text.indexOf(message) < 0) {
                text.append(": ").append(message);
            }
        }
        if (text.indexOf(OAUTH_URLS) >= 0) { // the client's own remedy comes too late for one line
            return "Kafka's client does not allow the OAUTHBEARER URL; add -D" + OAUTH_URLS + "=URL to COVEY_JAVA_OPTS";
        }
        if (text.indexOf("not present in metadata") >= 0) { // the client reports both problems with these words
            text.append(" Check that the servers are reachable and that the topic exists.");
        }
        return Reasons.line(text.toString());
    }
}
