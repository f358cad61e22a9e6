package io.covey.config;

import java.time.Duration;
import java.util.List;

/** The configuration keys of one bridge to another broker. Bind them to a bridge with {@link Key#named}. */
public final class BridgeKeys {
    /** The largest interval that MQTT can encode, in seconds. It means "never expires". */
    private static final long MAX_INTERVAL = 0xFFFFFFFFL;

    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<Boolean> ENABLED = KEYS.define("bridges.*.enabled")
            .describe("whether this bridge runs")
            .knownAs("connectors.mqtt.*.enable", "", "")
            .reloadable()
            .bool(true);

    public static final Key<List<String>> ADDRESS = KEYS.define("bridges.*.address")
            .describe("host:port of the remote broker, or of several of its nodes; the prefix mqtts:// enables"
                    + " TLS; the default port is 1883, or 8883 with TLS")
            .knownAs("connectors.mqtt.*.server", "", "address")
            .inVerneMq("vmq_bridge.tcp.br0, vmq_bridge.ssl.br0")
            .reloadable()
            .list("");

    public static final Key<String> ADDRESS_ORDER = KEYS.define("bridges.*.address-order")
            .describe("failover: use the first reachable address; round-robin: use the next address for each"
                    + " new connection")
            .knownAs("", "", "round_robin")
            .reloadable()
            .choice("failover", List.of("failover", "round-robin"));

    public static final Key<String> PROTOCOL = KEYS.define("bridges.*.protocol")
            .describe("MQTT version; auto: try 5.0 and fall back to 3.1.1; mqttv50, mqttv311 and mqttv31 are"
                    + " Mosquitto's names")
            .knownAs("connectors.mqtt.*.proto_ver", "", "bridge_protocol_version")
            .reloadable()
            .choice("auto", List.of("auto", "5", "5.0", "3.1.1", "3.1", "mqttv50", "mqttv311", "mqttv31"));

    public static final Key<List<String>> TOPICS = KEYS.define("bridges.*.topics")
            .describe(
                    "topics to forward, as in mosquitto.conf: pattern, direction (out, in, both), maximum QoS (default 2), local"
                            + " prefix, remote prefix, such as sensors/# both 1 local/ remote/; see docs/guides/integrate/bridges.md")
            .knownAs("actions.mqtt, sources.mqtt", "", "topic")
            .inVerneMq("vmq_bridge.*.topic.*")
            .reloadable()
            .lines("pattern", "direction", "qos", "local-prefix", "remote-prefix");

    public static final Key<String> RETAINED_CONFLICT = KEYS.define("bridges.*.retained-conflict")
            .describe("which retained message wins if both sides changed it while the bridge was disconnected;"
                    + " not-compared: do not synchronize retained messages on connect")
            .reloadable()
            .choice("remote", List.of("remote", "local", "not-compared"));

    public static final Key<Boolean> SEND_RETAIN = KEYS.define("bridges.*.send-retain")
            .describe("whether messages keep their RETAIN flag when forwarded to the remote broker; some cloud"
                    + " services disconnect clients that set it")
            .knownAs("", "", "bridge_outgoing_retain")
            .reloadable()
            .bool(true);

    public static final Key<String> NOTIFICATIONS = KEYS.define("bridges.*.notifications")
            .describe("where the bridge's state is retained, as 1 or 0; local: in this cluster; both: also at the"
                    + " remote broker, with a will")
            .knownAs("", "", "notifications, notifications_local_only")
            .reloadable()
            .choice("none", List.of("none", "local", "both"));

    public static final Key<String> NOTIFICATION_TOPIC = KEYS.define("bridges.*.notification-topic")
            .describe("topic of the bridge's state; empty: $SYS/broker/connection/CLIENT-ID/state")
            .knownAs("", "", "notification_topic")
            .reloadable()
            .text("");

    public static final Key<Boolean> TLS = KEYS.define("bridges.*.tls")
            .describe("whether addresses without mqtt:// or mqtts:// use TLS")
            .knownAs("connectors.mqtt.*.ssl.enable", "", "bridge_cafile")
            .reloadable()
            .bool(false);

    public static final Key<String> CA_FILE = KEYS.define("bridges.*.ca-file")
            .describe("CA certificates (PEM file, directory or Java trust store) that verify"
                    + " the remote broker; reloaded when it changes;"
                    + " empty: the JVM's trust store")
            .knownAs("connectors.mqtt.*.ssl.cacertfile", "", "bridge_cafile")
            .inVerneMq("vmq_bridge.*.cafile")
            .reloadable()
            .path("");

    public static final Key<String> CERTIFICATE_FILE = KEYS.define("bridges.*.certificate-file")
            .describe("client certificate for mutual TLS with the remote broker, as PEM or PKCS#12; reloaded"
                    + " when it changes")
            .knownAs("connectors.mqtt.*.ssl.certfile", "", "bridge_certfile")
            .inVerneMq("vmq_bridge.*.certfile")
            .reloadable()
            .path("");

    public static final Key<String> KEY_FILE = KEYS.define("bridges.*.key-file")
            .describe("private key of the client certificate, as PEM; empty: the key is in certificate-file")
            .knownAs("connectors.mqtt.*.ssl.keyfile", "", "bridge_keyfile")
            .inVerneMq("vmq_bridge.*.keyfile")
            .reloadable()
            .path("");

    public static final Key<Secret> KEY_PASSWORD = KEYS.define("bridges.*.key-password")
            .describe("password of an encrypted private key or a PKCS#12 file")
            .knownAs("connectors.mqtt.*.ssl.password", "", "")
            .reloadable()
            .secret();

    public static final Key<Boolean> VERIFY_HOST = KEYS.define("bridges.*.verify-host")
            .describe("whether the remote broker's certificate must match the host in address; with false, any"
                    + " certificate issued by a trusted CA is accepted")
            .knownAs("connectors.mqtt.*.ssl.server_name_indication", "", "bridge_insecure")
            .inVerneMq("vmq_bridge.*.insecure")
            .reloadable()
            .bool(true);

    public static final Key<String> USER_NAME = KEYS.define("bridges.*.user-name")
            .describe("user name for the remote broker; empty: none")
            .knownAs("connectors.mqtt.*.username", "", "remote_username")
            .inVerneMq("vmq_bridge.*.username")
            .reloadable()
            .text("");

    public static final Key<Secret> PASSWORD = KEYS.define("bridges.*.password")
            .describe("password for the remote broker; empty: none")
            .knownAs("connectors.mqtt.*.password", "", "remote_password")
            .inVerneMq("vmq_bridge.*.password")
            .reloadable()
            .secret();

    public static final Key<String> CLIENT_ID = KEYS.define("bridges.*.client-id")
            .describe("client id at the remote broker; must be equal on all nodes of this cluster and unique"
                    + " at that broker; empty: derived from the cluster name, the bridge name and a random id"
                    + " stored on disk")
            .knownAs("connectors.mqtt.*.clientid_prefix", "", "remote_clientid")
            .inVerneMq("vmq_bridge.*.client_id")
            .reloadable()
            .text("");

    public static final Key<Duration> KEEP_ALIVE = KEYS.define("bridges.*.keep-alive")
            .describe("Keep Alive: the bridge sends PINGREQ after this long without a packet")
            .knownAs("connectors.mqtt.*.keepalive", "", "keepalive_interval")
            .inVerneMq("vmq_bridge.*.keepalive_interval")
            .reloadable()
            .duration(Unit.SECONDS, 60, 1, 65_535);

    public static final Key<Boolean> CLEAN_START = KEYS.define("bridges.*.clean-start")
            .describe("whether the remote broker discards the bridge's session and its queued messages on"
                    + " every connect")
            .knownAs("connectors.mqtt.*.clean_start", "", "cleansession")
            .inVerneMq("vmq_bridge.*.cleansession")
            .reloadable()
            .bool(false);

    public static final Key<Duration> SESSION_EXPIRY = KEYS.define("bridges.*.session-expiry")
            .describe("how long the remote broker keeps the session while the bridge is disconnected; the"
                    + " maximum value means forever")
            .knownAs("", "", "bridge_session_expiry_interval")
            .reloadable()
            .duration(Unit.SECONDS, MAX_INTERVAL, 0, MAX_INTERVAL);

    public static final Key<Integer> RECEIVE_MAXIMUM = KEYS.define("bridges.*.receive-maximum")
            .describe("maximum number of unacknowledged messages in each direction; the remote broker may set"
                    + " a lower limit")
            .knownAs("connectors.mqtt.*.max_inflight", "", "bridge_receive_maximum")
            .tuning()
            .reloadable()
            .integer(1024, 1, 65_535);

    public static final Key<Integer> MAX_INFLIGHT = KEYS.define("bridges.*.max-inflight")
            .describe("maximum number of unacknowledged messages sent to an MQTT 3 broker, which cannot"
                    + " announce its limit; Mosquitto closes the connection above its max_inflight_messages")
            .knownAs("connectors.mqtt.*.max_inflight", "", "max_inflight_messages")
            .tuning()
            .reloadable()
            .integer(20, 1, 65_535);

    public static final Key<Integer> MAX_PACKET_SIZE = KEYS.define("bridges.*.max-packet-size")
            .describe("largest packet that is sent to the remote broker; larger messages go to the dead-letter"
                    + " queue; 0: only the limit that an MQTT 5 broker announces")
            .reloadable()
            .integer(Unit.BYTES, 0, 0, 268_435_455);

    public static final Key<Integer> MAX_QOS = KEYS.define("bridges.*.max-qos")
            .describe("highest QoS of publishes and subscriptions at the remote broker; an MQTT 5 broker may"
                    + " announce a lower one")
            .reloadable()
            .integer(2, 0, 2);

    public static final Key<Integer> MESSAGE_RATE = KEYS.define("bridges.*.message-rate")
            .describe("rate limit: messages per second that are sent to the remote broker; also limits"
                    + " subscription requests to four per second; 0: no limit")
            .reloadable()
            .integer(0, 0, 1_000_000);

    public static final Key<Integer> BYTE_RATE = KEYS.define("bridges.*.byte-rate")
            .describe("rate limit: bytes of PUBLISH packets per second that are sent to the remote broker; 0: no limit")
            .reloadable()
            .integer(Unit.BYTES_PER_SECOND, 0, 0, 2_000_000_000);

    public static final Key<Duration> ACK_TIMEOUT = KEYS.define("bridges.*.ack-timeout")
            .describe("the bridge reconnects and resends if the remote broker has not acknowledged a packet"
                    + " within this time")
            .tuning()
            .reloadable()
            .duration(Unit.SECONDS, 30, 1, 86_400);

    public static final Key<Integer> QUEUE_MESSAGES = KEYS.define("bridges.*.queue-messages")
            .describe("maximum number of messages queued in this cluster for the remote broker; 0: use"
                    + " mqtt.queue.messages")
            .knownAs("", "", "max_queued_messages")
            .inVerneMq("vmq_bridge.*.max_outgoing_buffered_messages")
            .reloadable()
            .integer(0, 0, 100_000_000);

    public static final Key<Long> QUEUE_BYTES = KEYS.define("bridges.*.queue-bytes")
            .describe("maximum size of the messages queued for the remote broker, at most mqtt.bucket.bytes"
                    + " if queues cannot spill to disk; 0: use mqtt.queue.bytes")
            .knownAs("actions.mqtt.*.resource_opts.max_buffer_bytes", "", "max_queued_bytes")
            .reloadable()
            .size(0, 0, 1L << 40);

    public static final Key<Duration> QUEUE_EXPIRY = KEYS.define("bridges.*.queue-expiry")
            .describe("how long a message may be queued for the remote broker before it is dropped; 0: until"
                    + " the message itself expires")
            .knownAs("actions.mqtt.*.resource_opts.request_ttl", "", "")
            .reloadable()
            .duration(Unit.SECONDS, 0, 0, MAX_INTERVAL);

    public static final Key<Duration> RETRY_MIN = KEYS.define("bridges.*.retry-min")
            .describe("initial delay before the bridge reconnects; doubles after each failure")
            .knownAs("", "", "restart_timeout")
            .inVerneMq("vmq_bridge.*.restart_timeout")
            .tuning()
            .reloadable()
            .duration(Unit.SECONDS, 1, 1, 3600);

    public static final Key<Duration> RETRY_MAX = KEYS.define("bridges.*.retry-max")
            .describe("maximum delay before the bridge reconnects")
            .knownAs("", "", "restart_timeout")
            .tuning()
            .reloadable()
            .duration(Unit.SECONDS, 30, 1, 86_400);

    private BridgeKeys() {}
}
