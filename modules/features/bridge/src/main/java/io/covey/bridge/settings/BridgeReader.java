package io.covey.bridge.settings;

import io.covey.bucket.model.QueueLimits;
import io.covey.config.BridgeKeys;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.MemoryLimits;
import io.covey.config.StorageKeys;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.BridgeStateTopics;
import io.covey.protocol.topic.TopicFilters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads the settings of one bridge from the configuration. */
final class BridgeReader {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    /** The length of the random suffix: enough to distinguish clusters, yet short enough for MQTT 3.1's 23-byte ids. */
    private static final int FORMATION_LENGTH = 8;

    private final Configuration configuration;
    private final String name;
    private final String formation;

    /** @param formation see {@link BridgeSettings#all} */
    BridgeReader(Configuration configuration, String name, String formation) {
        this.configuration = configuration;
        this.name = name;
        this.formation = formation;
    }

    private <T> Key<T> key(Key<T> template) {
        return template.named(name);
    }

    private <T> T get(Key<T> template) {
        return configuration.get(key(template));
    }

    private String text(Key<?> template) {
        return configuration.text(key(template));
    }

    private int seconds(Key<Duration> template) {
        return configuration.seconds(key(template));
    }

    BridgeSettings read() {
        ProtocolVersion version = version();
        int retryMin = seconds(BridgeKeys.RETRY_MIN);
        if (seconds(BridgeKeys.RETRY_MAX) < retryMin) {
            throw configuration.notAllowed(
                    key(BridgeKeys.RETRY_MAX),
                    text(BridgeKeys.RETRY_MAX),
                    "at least the " + retryMin + " seconds of " + key(BridgeKeys.RETRY_MIN));
        }
        BridgeSettings.Session session = session(version);
        return new BridgeSettings(
                name,
                new BridgeSettings.Remote(
                        new AddressReader(configuration, name).read(given()),
                        get(BridgeKeys.ADDRESS_ORDER).equals("round-robin"),
                        version,
                        retryMin,
                        seconds(BridgeKeys.RETRY_MAX)),
                session,
                new TopicRuleReader(configuration, key(BridgeKeys.TOPICS)).read(given()),
                new BridgeSettings.Retained(
                        !get(BridgeKeys.RETAINED_CONFLICT).equals("not-compared"),
                        get(BridgeKeys.RETAINED_CONFLICT).equals("remote"),
                        get(BridgeKeys.SEND_RETAIN)),
                queue(),
                new BridgeSettings.Limits(
                        get(BridgeKeys.MAX_PACKET_SIZE),
                        QoS.of(get(BridgeKeys.MAX_QOS)),
                        get(BridgeKeys.MESSAGE_RATE),
                        get(BridgeKeys.BYTE_RATE),
                        seconds(BridgeKeys.ACK_TIMEOUT)),
                notifications(session.clientId()));
    }

    private StateNotifications notifications(String clientId) {
        String where = get(BridgeKeys.NOTIFICATIONS);
        String configured = get(BridgeKeys.NOTIFICATION_TOPIC);
        if (where.equals("none")) {
            if (!configured.isEmpty()) {
                throw configuration.notAllowed(
                        key(BridgeKeys.NOTIFICATIONS),
                        where,
                        "local or both, since " + key(BridgeKeys.NOTIFICATION_TOPIC) + " is set");
            }
            return StateNotifications.NONE;
        }
        String topic = configured.isEmpty() ? BridgeStateTopics.of(clientId) : configured;
        if (!TopicMapper.isValid(topic)
                || TopicFilters.hasWildcard(topic)
                || (topic.startsWith("$") && !BridgeStateTopics.contains(topic))) {
            throw configuration.notAllowed(
                    key(BridgeKeys.NOTIFICATION_TOPIC),
                    topic,
                    "a topic without + and #; one that starts with $ must be " + BridgeStateTopics.of("ID"));
        }
        return new StateNotifications(topic, where.equals("both"));
    }

    private QueueLimits queue() {
        long bytes = get(BridgeKeys.QUEUE_BYTES);
        long bucketBytes = MemoryLimits.bucketBytes(configuration);
        if (bytes > bucketBytes && !StorageKeys.spills(configuration)) {
            throw configuration.notAllowed(
                    key(BridgeKeys.QUEUE_BYTES),
                    text(BridgeKeys.QUEUE_BYTES),
                    "at most the " + bucketBytes + " bytes of mqtt.bucket.bytes, which includes the queue");
        }
        return new QueueLimits(
                get(BridgeKeys.QUEUE_MESSAGES),
                bytes,
                get(BridgeKeys.QUEUE_EXPIRY).toSeconds());
    }

    private @Nullable ProtocolVersion version() {
        return switch (get(BridgeKeys.PROTOCOL)) {
            case "auto" -> null;
            case "5", "5.0", "mqttv50" -> ProtocolVersion.V5;
            case "3.1.1", "mqttv311" -> ProtocolVersion.V3_1_1;
            case "3.1", "mqttv31" -> ProtocolVersion.V3_1;
            default -> throw new IllegalStateException("unknown protocol version " + get(BridgeKeys.PROTOCOL));
        };
    }

    private BridgeSettings.Session session(@Nullable ProtocolVersion version) {
        if (!text(BridgeKeys.PASSWORD).isEmpty()
                && get(BridgeKeys.USER_NAME).isEmpty()
                && version != ProtocolVersion.V5) {
            throw new ConfigurationException(key(BridgeKeys.PASSWORD) + ": a password (from "
                    + configuration.source(key(BridgeKeys.PASSWORD)) + ") is not allowed without "
                    + key(BridgeKeys.USER_NAME)
                    + " before MQTT 5.0; set that, or " + key(BridgeKeys.PROTOCOL) + " to 5"); // [MQTT311-3.1.2-22]
        }
        String clientId = get(BridgeKeys.CLIENT_ID);
        return new BridgeSettings.Session(
                clientId.isEmpty() ? defaultClientId() : clientId,
                get(BridgeKeys.USER_NAME),
                new Password(get(BridgeKeys.PASSWORD)),
                seconds(BridgeKeys.KEEP_ALIVE),
                get(BridgeKeys.CLEAN_START),
                get(BridgeKeys.SESSION_EXPIRY).toSeconds(),
                get(BridgeKeys.RECEIVE_MAXIMUM),
                get(BridgeKeys.MAX_INFLIGHT));
    }

    /**
     * Returns a client id that is equal on all nodes of this cluster, survives restarts, and differs between clusters.
     * The cluster name alone is not unique, because sites often share one configuration.
     */
    private String defaultClientId() {
        String cluster = configuration.get(ClusterKeys.NAME);
        if (!formation.isEmpty()) {
            return cluster + "-" + name + "-" + formation.substring(0, Math.min(FORMATION_LENGTH, formation.length()));
        }
        return (configuration.get(ClusterKeys.ENABLED) ? cluster : hostName(cluster)) + "-" + name;
    }

    private static String hostName(String otherwise) {
        try {
            return Files.readString(HOST_NAME).strip();
        } catch (IOException notLinux) {
            return otherwise;
        }
    }

    /** Names one configured key of this bridge and its source, for the error about a missing key. */
    private String given() {
        return configuration.keys().stream()
                .filter(key -> key.startsWith("bridges." + name + ".") && !"default".equals(configuration.source(key)))
                .findFirst()
                .map(key -> key + " is from " + configuration.source(key))
                .orElse("");
    }
}
