package io.covey.bridge;

import io.covey.bucket.QueueLimits;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads the settings of one bridge from the configuration. */
final class BridgeReader {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    /** So many characters of a random name tell clusters apart, and leave room where a remote broker of MQTT 3.1 takes 23. */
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

    private String key(String property) {
        return "bridges." + name + "." + property;
    }

    private String text(String property) {
        return configuration.text(key(property));
    }

    private int integer(String property) {
        return configuration.integer(key(property));
    }

    BridgeSettings read() {
        ProtocolVersion version = version();
        int retryMin = integer("retry-min");
        if (integer("retry-max") < retryMin) {
            throw configuration.notAllowed(
                    key("retry-max"),
                    text("retry-max"),
                    "at least the " + retryMin + " seconds of " + key("retry-min"));
        }
        return new BridgeSettings(
                name,
                new BridgeSettings.Remote(
                        new AddressReader(configuration, "bridges." + name + ".").read(given()),
                        text("address-order").equals("round-robin"),
                        version,
                        retryMin,
                        integer("retry-max")),
                session(version),
                new TopicRuleReader(configuration, key("topics")).read(given()),
                new BridgeSettings.Retained(
                        !text("retained-conflict").equals("not-compared"),
                        text("retained-conflict").equals("remote"),
                        configuration.isOn(key("send-retain"))),
                queue(),
                new BridgeSettings.Limits(
                        integer("max-packet-size"),
                        QoS.of(integer("max-qos")),
                        integer("message-rate"),
                        integer("ack-timeout")));
    }

    private QueueLimits queue() {
        long bytes = configuration.number(key("queue-bytes"));
        long bucketBytes = configuration.number("mqtt.bucket.bytes");
        if (bytes > bucketBytes) {
            throw configuration.notAllowed(
                    key("queue-bytes"),
                    text("queue-bytes"),
                    "at most the " + bucketBytes + " bytes of mqtt.bucket.bytes, of which the queue is a part");
        }
        return new QueueLimits(integer("queue-messages"), bytes, configuration.number(key("queue-expiry")));
    }

    private @Nullable ProtocolVersion version() {
        return switch (text("protocol")) {
            case "auto" -> null;
            case "5", "5.0", "mqttv50" -> ProtocolVersion.V5;
            case "3.1.1", "mqttv311" -> ProtocolVersion.V3_1_1;
            case "3.1", "mqttv31" -> ProtocolVersion.V3_1;
            default -> throw new IllegalStateException("no version is known as " + text("protocol"));
        };
    }

    private BridgeSettings.Session session(@Nullable ProtocolVersion version) {
        if (!text("password").isEmpty() && text("user-name").isEmpty() && version != ProtocolVersion.V5) {
            throw new ConfigurationException(key("password") + ": a password (from "
                    + configuration.source(key("password")) + ") is not allowed without " + key("user-name")
                    + " before MQTT 5.0; set that, or " + key("protocol") + " to 5"); // [MQTT311-3.1.2-22]
        }
        String clientId = text("client-id");
        return new BridgeSettings.Session(
                clientId.isEmpty() ? defaultClientId() : clientId,
                text("user-name"),
                new Password(configuration.secret(key("password"))),
                integer("keep-alive"),
                configuration.isOn(key("clean-start")),
                configuration.number(key("session-expiry")),
                integer("receive-maximum"),
                integer("max-inflight"));
    }

    /**
     * The same on all nodes of this cluster, also after a restart, and another one in each other cluster. The cluster's name alone would not do, since most
     * operators with several sites have the same configuration everywhere.
     */
    private String defaultClientId() {
        String cluster = configuration.text("cluster.name");
        if (!formation.isEmpty()) {
            return cluster + "-" + name + "-" + formation.substring(0, Math.min(FORMATION_LENGTH, formation.length()));
        }
        return (configuration.isOn("cluster.enabled") ? cluster : hostName(cluster)) + "-" + name;
    }

    private static String hostName(String otherwise) {
        try {
            return Files.readString(HOST_NAME).strip();
        } catch (IOException notLinux) {
            return otherwise;
        }
    }

    /** One of the keys that the operator has set, for the message that another one is missing. */
    private String given() {
        return configuration.keys().stream()
                .filter(key -> key.startsWith("bridges." + name + ".") && !"default".equals(configuration.source(key)))
                .findFirst()
                .map(key -> key + " is from " + configuration.source(key))
                .orElse("");
    }
}
