package io.covey.config;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The configuration keys that several types of sink share. Bind them to a sink with {@link Key#named}. */
public final class TargetKeys {
    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<String> PLUGIN = KEYS.define("sinks.*.plugin")
            .describe("plugin: the plugin and its sink type, as PLUGIN/TYPE; the type's own keys go into the section"
                    + " options beside this key")
            .reloadable()
            .text("");

    public static final Key<String> URL = KEYS.define("sinks.*.url")
            .describe("http: the URL, whose path and query may contain placeholders; sql: the JDBC URL, such as"
                    + " jdbc:postgresql://HOST/DATABASE")
            .reloadable()
            .text("");

    public static final Key<String> TOPIC = KEYS.define("sinks.*.topic")
            .describe("kafka, republish: the destination topic, which may contain placeholders")
            .reloadable()
            .text("");

    public static final Key<String> BODY = KEYS.define("sinks.*.body")
            .describe("http, kafka: template for each record; empty: the rule's output as JSON, or the unchanged"
                    + " payload if the sink has no rule")
            .reloadable()
            .text("");

    public static final Key<String> USER_NAME = KEYS.define("sinks.*.user-name")
            .describe("user name for HTTP Basic authentication, the database or Kafka's SASL")
            .reloadable()
            .text("");

    public static final Key<Secret> PASSWORD = KEYS.define("sinks.*.password")
            .describe("password for HTTP Basic authentication, the database or Kafka's SASL")
            .reloadable()
            .secret();

    public static final Key<String> CA_FILE = KEYS.define("sinks.*.ca-file")
            .describe("http, kafka: CA certificates (PEM file, directory or Java trust store) that verify"
                    + " the server; reloaded when it changes;"
                    + " empty: the JVM's trust store")
            .reloadable()
            .path("");

    public static final Key<String> CERTIFICATE_FILE = KEYS.define("sinks.*.certificate-file")
            .describe("http, kafka: client certificate for mutual TLS, as PEM or PKCS#12; reloaded when it changes")
            .reloadable()
            .path("");

    public static final Key<String> KEY_FILE = KEYS.define("sinks.*.key-file")
            .describe("http, kafka: private key of the client certificate, as PEM; empty: the key is in"
                    + " certificate-file")
            .reloadable()
            .path("");

    public static final Key<Secret> KEY_PASSWORD = KEYS.define("sinks.*.key-password")
            .describe("http, kafka: password of an encrypted private key or a PKCS#12 file")
            .reloadable()
            .secret();

    public static final Key<Duration> TIMEOUT = KEYS.define("sinks.*.timeout")
            .describe("time limit for one HTTP request, database transaction, Kafka batch or call of a plugin,"
                    + " which is then retried")
            .tuning()
            .reloadable()
            .duration(Unit.MILLISECONDS, 30_000, 100, 600_000);

    public static final Key<Integer> BATCH_SIZE = KEYS.define("sinks.*.batch-size")
            .describe("maximum number of records in one HTTP request, database transaction, Kafka batch or call of a"
                    + " plugin")
            .tuning()
            .reloadable()
            .integer(1000, 1, 50_000);

    public static final Key<Integer> BATCH_BYTES = KEYS.define("sinks.*.batch-bytes")
            .describe("maximum size of the records in one batch; a larger record is sent on its own")
            .tuning()
            .reloadable()
            .integer(Unit.BYTES, 512 << 10, 1 << 10, 16 << 20);

    private TargetKeys() {}

    /**
     * Checks that a sink sets no key of another type of sink, because that key would have no effect.
     *
     * @param allowed the keys of this class and of the HTTP, SQL and Kafka key classes that the type reads
     * @throws ConfigurationException for the first other key that is set
     */
    public static void allowOnly(Configuration configuration, String sink, String type, Collection<Key<?>> allowed) {
        if (!allowed.contains(PLUGIN)) {
            new OptionSection(configuration, SinkKeys.TYPE.named(sink)).rejectUnread();
        }
        List<String> names = allowed.stream().map(Key::name).toList();
        Stream.of(KEYS, HttpSinkKeys.KEYS, SqlSinkKeys.KEYS, KafkaSinkKeys.KEYS)
                .flatMap(group -> group.settings().stream())
                .filter(setting -> !names.contains(setting.key()))
                .forEach(setting -> {
                    String key = setting.key().replace("*", sink);
                    if (!configuration.text(key).equals(setting.defaultValue())) {
                        throw new ConfigurationException(key + " (from " + configuration.source(key)
                                + ") does not apply to a sink of type " + type + "; remove it");
                    }
                });
    }
}
