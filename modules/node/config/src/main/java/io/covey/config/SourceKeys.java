package io.covey.config;

import java.time.Duration;
import java.util.List;

/** The configuration keys of sources. Bind them with {@link Key#named}. */
public final class SourceKeys {

    /** The section that contains the sources by name. */
    public static final String SECTION = "sources";

    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<String> TYPE = KEYS.define("sources.*.type")
            .describe("where the source reads from; see docs/guides/integrate/kafka-source.md")
            .reloadable()
            .choice("kafka", List.of("kafka"));

    public static final Key<List<String>> SERVERS = KEYS.define("sources.*.servers")
            .describe("the bootstrap servers as HOST:PORT; the default port is 9092")
            .reloadable()
            .list("");

    public static final Key<List<String>> TOPICS = KEYS.define("sources.*.topics")
            .describe("the Kafka topics whose records are published unchanged; set either sql or topics")
            .reloadable()
            .list("");

    public static final Key<String> SQL = KEYS.define("sources.*.sql")
            .describe("the rule that selects and transforms records, with Kafka topics after FROM; set either"
                    + " sql or topics")
            .reloadable()
            .text("");

    public static final Key<String> TOPIC = KEYS.define("sources.*.topic")
            .describe("template of the MQTT topic, such as devices/${key}/commands")
            .reloadable()
            .text("");

    public static final Key<String> PAYLOAD = KEYS.define("sources.*.payload")
            .describe(
                    "template of the payload; empty: the rule's output as JSON, or with topics the record's" + " value")
            .reloadable()
            .text("");

    public static final Key<String> TENANT = KEYS.define("sources.*.tenant")
            .describe("the tenant in whose namespace the source publishes, which may contain placeholders;"
                    + " empty: none")
            .reloadable()
            .text("");

    public static final Key<Integer> QOS = KEYS.define("sources.*.qos")
            .describe("QoS of the messages; offline sessions get none at QoS 0 unless mqtt.queue.qos0 is set")
            .reloadable()
            .integer(1, 0, 2);

    public static final Key<Boolean> RETAIN = KEYS.define("sources.*.retain")
            .describe("whether the messages are retained; a tombstone then deletes the retained message")
            .reloadable()
            .bool(false);

    public static final Key<Duration> EXPIRY = KEYS.define("sources.*.expiry")
            .describe("lifetime of a message, counted from its record's timestamp; 0: unlimited")
            .reloadable()
            .duration(Unit.SECONDS, 0, 0, Integer.MAX_VALUE);

    public static final Key<String> GROUP = KEYS.define("sources.*.group")
            .describe("the consumer group, which nothing else may use; empty: covey-source- and the source's" + " name")
            .reloadable()
            .text("");

    public static final Key<String> START = KEYS.define("sources.*.start")
            .describe("where a source begins a topic that it has never read")
            .reloadable()
            .choice("earliest", List.of("earliest", "latest"));

    public static final Key<Boolean> ENABLED = KEYS.define("sources.*.enabled")
            .describe("whether the source connects to Kafka")
            .reloadable()
            .bool(true);

    public static final Key<Boolean> PAUSED = KEYS.define("sources.*.paused")
            .describe("whether reading is paused; a paused source leaves its consumer group, and still measures"
                    + " its lag")
            .reloadable()
            .bool(false);

    public static final Key<Integer> MAX_ATTEMPTS = KEYS.define("sources.*.max-attempts")
            .describe("number of attempts after which a message that a quota rejects becomes a dead letter; 0:"
                    + " retry forever")
            .reloadable()
            .integer(0, 0, 1_000_000);

    public static final Key<Long> DEAD_LETTER_BYTES = KEYS.define("sources.*.dead-letter-bytes")
            .describe("size of the dead letters above which overflow applies; 0: an equal share of an eighth"
                    + " of storage.max-size")
            .reloadable()
            .size(0, 0, 1L << 50);

    public static final Key<String> OVERFLOW = KEYS.define("sources.*.overflow")
            .describe(
                    "above dead-letter-bytes: block a partition at its next failing record, or drop such" + " records")
            .reloadable()
            .choice("block", List.of("block", "drop-dead-letters"));

    public static final Key<String> USER_NAME = KEYS.define("sources.*.user-name")
            .describe("user name for Kafka's SASL")
            .reloadable()
            .text("");

    public static final Key<Secret> PASSWORD = KEYS.define("sources.*.password")
            .describe("password for Kafka's SASL")
            .reloadable()
            .secret();

    public static final Key<String> SASL_MECHANISM = KEYS.define("sources.*.sasl-mechanism")
            .describe("how user-name and password are sent")
            .reloadable()
            .choice("plain", List.of("plain", "scram-sha-256", "scram-sha-512"));

    public static final Key<Boolean> TLS = KEYS.define("sources.*.tls")
            .describe("whether connections use TLS; ca-file and certificate-file also enable it")
            .reloadable()
            .bool(false);

    public static final Key<String> CA_FILE = KEYS.define("sources.*.ca-file")
            .describe("CA certificates (PEM file, directory or Java trust store) that verify the server;"
                    + " reloaded when it changes; empty: the JVM's trust store")
            .reloadable()
            .path("");

    public static final Key<String> CERTIFICATE_FILE = KEYS.define("sources.*.certificate-file")
            .describe("client certificate for mutual TLS, as PEM or PKCS#12; reloaded when it changes")
            .reloadable()
            .path("");

    public static final Key<String> KEY_FILE = KEYS.define("sources.*.key-file")
            .describe("private key of the client certificate, as PEM; empty: the key is in certificate-file")
            .reloadable()
            .path("");

    public static final Key<Secret> KEY_PASSWORD = KEYS.define("sources.*.key-password")
            .describe("password of an encrypted private key or a PKCS#12 file")
            .reloadable()
            .secret();

    public static final Key<List<String>> PROPERTIES = KEYS.define("sources.*.properties")
            .describe("consumer properties as NAME=VALUE, such as client.rack=zone-a")
            .reloadable()
            .lines();

    public static final Key<String> PROPERTIES_FILE = KEYS.define("sources.*.properties-file")
            .describe("a Java properties file with consumer properties, which may contain secrets")
            .reloadable()
            .path("");

    public static final Key<Duration> TIMEOUT = KEYS.define("sources.*.timeout")
            .describe("time limit for one request to Kafka, after which the source reconnects")
            .reloadable()
            .tuning()
            .duration(Unit.MILLISECONDS, 10_000, 1_000, 600_000);

    public static final Key<Long> BUFFER_BYTES = KEYS.define("sources.*.buffer-bytes")
            .describe("size of the unpublished records on one node above which the source stops fetching")
            .reloadable()
            .tuning()
            .size(8 << 20, 1 << 10, 1 << 30);

    private SourceKeys() {}
}
