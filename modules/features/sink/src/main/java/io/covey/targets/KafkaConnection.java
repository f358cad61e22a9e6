package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.config.Configuration;
import io.covey.dns.LookupFailures;
import io.covey.redaction.SecretMask;
import io.covey.redaction.SettingMask;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The validated settings with which a sink or a source connects to Kafka: the servers, TLS, SASL and the operator's
 * client properties. Thread-safe.
 */
public final class KafkaConnection {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaClients.class); // a released name
    private static final String SERVERS = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
    private static final String OAUTH_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final int REQUEST_TIMEOUT_MILLIS = 30_000;

    final KafkaSecurity security;

    private final KafkaKeys keys;
    private final String clientId;
    private final SecretMask secrets;
    private final List<String> servers;
    private final int timeoutMillis;
    private final Map<String, String> passedThrough = new HashMap<>();

    /**
     * The kind of client that the operator's properties are for.
     *
     * @param name {@code producer} or {@code consumer}
     * @param reserved the properties that only Covey may set
     * @param reservedText lists them in an error message
     */
    public record Role(String name, ConfigDef known, Set<String> reserved, String reservedText) {}

    KafkaConnection(SinkSection section, KafkaKeys keys, String clientId, Role role) {
        this.keys = keys;
        this.clientId = clientId;
        secrets = SettingMask.forErrors(section.configuration()
                .section(Configuration.entryOf(
                                keys.servers().named(section.name()).name()) + "."));
        servers = servers(section, keys);
        timeoutMillis = section.configuration().millis(keys.timeout().named(section.name()));
        security = new KafkaSecurity(section, keys);
        readFile(section, role);
        readProperties(section, role);
        passedThrough.forEach((name, value) -> {
            if (name.endsWith("jaas.config")) {
                secrets.addText(value.replaceFirst("\\S+", "")); // the login module is no secret
            } else {
                secrets.addProperty(name, value);
            }
        });
    }

    /**
     * Reads the settings of a source. May read certificate files.
     *
     * @throws io.covey.config.ConfigurationException if a value is missing or invalid
     */
    public static KafkaConnection ofSource(Configuration configuration, String name, Role role) {
        SinkSection section = new SinkSection(configuration, name, "kafka", (key, template) -> template);
        return new KafkaConnection(section, KafkaKeys.OF_SOURCES, "covey-source-" + name, role);
    }

    /** Returns the properties from {@code properties-file} and {@code properties}, which override the defaults. */
    public Map<String, String> passedThrough() {
        return Map.copyOf(passedThrough);
    }

    public int timeoutMillis() {
        return timeoutMillis;
    }

    /** Reloads the certificates and the password, at most every few seconds. Blocks on disk I/O. */
    public void reloadCredentials() {
        security.reload();
    }

    private static List<String> servers(SinkSection section, KafkaKeys keys) {
        section.require(keys.servers(), "one or more Kafka brokers as HOST:PORT");
        List<String> servers = new ArrayList<>();
        for (String server : section.get(keys.servers())) {
            boolean hasPort = server.matches(".*:\\d{1,5}");
            if (!server.matches("([\\w.-]+|\\[[\\w:.%]+])(:[1-9]\\d{0,4})?")
                    || hasPort && Integer.parseInt(server.substring(server.lastIndexOf(':') + 1)) > 0xFFFF) {
                throw section.notAllowed(keys.servers(), server, "HOST or HOST:PORT");
            }
            servers.add(hasPort ? server : server + ":9092");
        }
        return servers;
    }

    private void readFile(SinkSection section, Role role) {
        String file = section.get(keys.propertiesFile());
        if (file.isEmpty()) {
            return;
        }
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(Path.of(file), UTF_8)) {
            properties.load(reader);
        } catch (IOException | IllegalArgumentException unreadable) {
            throw section.notAllowed(keys.propertiesFile(), "a readable properties file: " + unreadable);
        }
        for (String name : properties.stringPropertyNames()) {
            if (role.reserved().contains(name)) {
                throw section.notAllowed(keys.propertiesFile(), "a file without " + name + ", which Covey sets");
            }
            if (!role.known().names().contains(name)) {
                LOG.warn(
                        "not a {} property, ignored unless a plug-in reads it; file={} name={}",
                        role.name(),
                        file,
                        name.matches("[a-z][\\w-]*(\\.[\\w-]+)+")
                                ? name
                                : SecretMask.MASK); // it may be a line of a secret
            }
            if (!name.equals(SERVERS)) { // providers include it in the files that they hand out
                passedThrough.put(name, properties.getProperty(name));
            } else if (!List.of(properties.getProperty(name).strip().split("\\s*,\\s*"))
                    .equals(servers)) {
                LOG.warn(
                        "ignoring {}, because the configured servers differ; file={} key={}",
                        name,
                        file,
                        keys.servers().named(section.name()));
            }
        }
    }

    private void readProperties(SinkSection section, Role role) {
        Map<String, ConfigDef.ConfigKey> known = role.known().configKeys();
        for (String line : section.get(keys.properties())) {
            String[] pair = line.split("\\s*[=:]\\s*", 2);
            ConfigDef.ConfigKey key = known.get(pair[0]);
            if (pair.length < 2 || key == null || role.reserved().contains(pair[0]) || pair[0].equals(SERVERS)) {
                throw section.notAllowed(
                        keys.properties(),
                        line,
                        "NAME=VALUE with the name of a " + role.name() + " property, except " + role.reservedText()
                                + " and" + " bootstrap.servers; put the properties of plug-ins into properties-file");
            }
            if (key.type() == ConfigDef.Type.PASSWORD) {
                throw section.notAllowed(keys.properties(), line, "no secrets; use password or properties-file");
            }
            passedThrough.put(pair[0], pair[1]);
        }
    }

    /** Returns the properties that every client needs, without those that the operator has set. */
    public Map<String, Object> common() {
        Map<String, Object> properties = security.properties();
        properties.put(SERVERS, servers);
        properties.put(CommonClientConfigs.CLIENT_ID_CONFIG, clientId);
        properties.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, Math.min(timeoutMillis, REQUEST_TIMEOUT_MILLIS));
        properties.put(CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG, List.of());
        properties.put(CommonClientConfigs.ENABLE_METRICS_PUSH_CONFIG, false);
        return properties;
    }

    /** Describes the innermost {@link Error} of a failure, such as that of a native library that cannot be loaded. */
    public static Optional<String> internalError(Throwable failure) {
        Optional<String> innermost = Optional.empty();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Error) {
                innermost = Optional.of(Reasons.line("internal error: " + cause));
            }
        }
        return innermost;
    }

    /** Describes an error of a client, including its causes, which Kafka wraps in generic exceptions. May block on DNS. */
    public String reason(Throwable error) {
        return internalError(error).orElseGet(() -> describe(error));
    }

    private String describe(Throwable error) {
        StringBuilder text = new StringBuilder(String.join(",", servers));
        if (mayBeCausedByDns(error)) {
            LookupFailures.check(hosts()).ifPresent(failure -> text.append(": ").append(failure));
        }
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
        return Reasons.line(secrets.maskIn(text.toString()));
    }

    /** The client only logs a failed lookup. Its caller gets a timeout, or an error that names no host. */
    private static boolean mayBeCausedByDns(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof TimeoutException || cause instanceof ConfigException) {
                return true;
            }
        }
        return false;
    }

    /** Returns the host names or IP addresses of the bootstrap servers. */
    List<String> hosts() {
        return servers.stream()
                .map(server -> server.substring(0, server.lastIndexOf(':')))
                .toList();
    }

    /** Creates a client that reads metadata. Unlike a producer, it does not create a missing topic. */
    public Admin admin() {
        Map<String, Object> properties = common();
        properties.putAll(passedThrough);
        properties.put(CommonClientConfigs.CLIENT_ID_CONFIG, clientId + "-check");
        return Admin.create(properties);
    }
}
