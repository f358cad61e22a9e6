package io.covey.config;

import java.time.Duration;
import java.util.List;

/** The configuration keys for the limits of connections, sessions and messages. */
public final class MqttKeys {
    /** The largest interval that MQTT can encode, in seconds. It means "never expires". */
    private static final long MAX_INTERVAL = 0xFFFFFFFFL;

    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<Integer> RECEIVE_MAXIMUM = KEYS.define("mqtt.receive-maximum")
            .describe("maximum number of unacknowledged QoS 1 and 2 publishes from one client")
            .knownAs("mqtt.max_inflight", "mqtt/receive-maximum/server-receive-maximum", "max_inflight_messages")
            .inVerneMq("receive_max_broker")
            .reloadable()
            .integer(1024, 1, 65_535);

    public static final Key<Integer> MAX_INFLIGHT = KEYS.define("mqtt.max-inflight")
            .describe(
                    "maximum number of unacknowledged messages sent to one MQTT 3 client; unless it is set, it grows to 16,384"
                            + " while the client acknowledges promptly")
            .knownAs("mqtt.max_inflight", "", "max_inflight_messages")
            .inVerneMq("max_inflight_messages")
            .reloadable()
            .integer(128, 1, 65_535);

    public static final Key<Integer> MAX_PACKET_SIZE = KEYS.define("mqtt.max-packet-size")
            .describe("maximum packet size; larger packets are rejected")
            .knownAs("mqtt.max_packet_size", "mqtt/packets/max-packet-size", "max_packet_size")
            .inVerneMq("max_message_size")
            .reloadable()
            .integer(Unit.BYTES, 1 << 20, 1 << 10, 128 << 20);

    public static final Key<Integer> MAX_CONNECT_SIZE = KEYS.define("mqtt.max-connect-size")
            .describe("maximum size of a CONNECT packet; also limits the bytes buffered for a client that is"
                    + " not accepted yet")
            .tuning()
            .integer(Unit.BYTES, 128 << 10, 512, 128 << 20);

    public static final Key<Integer> TOPIC_ALIAS_MAXIMUM = KEYS.define("mqtt.topic-alias-maximum")
            .describe("maximum number of topic aliases that a client may use")
            .knownAs("mqtt.max_topic_alias", "mqtt/topic-alias/max-per-client", "max_topic_alias")
            .inVerneMq("topic_alias_max_client")
            .integer(64, 0, 65_535);

    public static final Key<Integer> TOPIC_ALIAS_LENGTH = KEYS.define("mqtt.topic-alias-length")
            .describe("maximum total length of the aliased topics of one connection, in each direction")
            .tuning()
            .integer(Unit.CHARACTERS, 64 << 10, 1, 1 << 30);

    public static final Key<Integer> TOPIC_ALIASES_OUT = KEYS.define("mqtt.topic-aliases-out")
            .describe("maximum number of topic aliases that the broker uses when sending to a client that"
                    + " accepts them; aliases save bandwidth and cost CPU time")
            .inVerneMq("topic_alias_max_broker")
            .tuning()
            .integer(0, 0, 65_535);

    public static final Key<Duration> KEEP_ALIVE_MAX = KEYS.define("mqtt.keep-alive-max")
            .describe("maximum Keep Alive; also applies to clients that request none, which are disconnected"
                    + " after 1.5 times this interval without a packet; MQTT 3 clients keep a longer interval,"
                    + " because the broker cannot notify them; 0: no limit")
            .knownAs("mqtt.server_keepalive", "mqtt/keep-alive/max-keep-alive", "max_keepalive")
            .reloadable()
            .duration(Unit.SECONDS, 0, 0, 65_535);

    public static final Key<Duration> SESSION_EXPIRY_MAX = KEYS.define("mqtt.session.expiry.max")
            .describe("maximum Session Expiry Interval")
            .knownAs("mqtt.session_expiry_interval", "mqtt/session-expiry/max-interval", "persistent_client_expiration")
            .inVerneMq("persistent_client_expiration")
            .reloadable()
            .duration(Unit.SECONDS, MAX_INTERVAL, 0, MAX_INTERVAL);

    public static final Key<Duration> SESSION_EXPIRY_DEFAULT_WHEN_ABSENT = KEYS.define(
                    "mqtt.session.expiry.default-when-absent")
            .describe("session expiry for MQTT 5 clients that connect with Clean Start 0 but send no Session"
                    + " Expiry Interval")
            .duration(Unit.SECONDS, 0, 0, MAX_INTERVAL);

    public static final Key<Integer> CLIENT_ID_LENGTH = KEYS.define("mqtt.client-id-length")
            .describe("maximum length of a client id")
            .knownAs("mqtt.max_clientid_len", "restrictions/max-client-id-length", "")
            .inVerneMq("max_client_id_size")
            .integer(Unit.BYTES, 1 << 10, 23, 65_535);

    public static final Key<Integer> TOPIC_LEVELS = KEYS.define("mqtt.topic-levels")
            .describe("maximum number of levels in a topic")
            .knownAs("mqtt.max_topic_levels", "", "")
            .reloadable()
            .integer(128, 1, 32_768);

    public static final Key<Integer> TOPIC_LENGTH = KEYS.define("mqtt.topic-length")
            .describe("maximum length of a topic name or topic filter")
            .knownAs("", "restrictions/max-topic-length", "")
            .reloadable()
            .integer(Unit.BYTES, 65_535, 1, 65_535);

    public static final Key<Integer> USER_PROPERTIES = KEYS.define("mqtt.user-properties")
            .describe("maximum number of user properties in a packet or a will")
            .tuning()
            .integer(256, 0, 65_535);

    public static final Key<Duration> MESSAGE_EXPIRY_MAX = KEYS.define("mqtt.message-expiry.max")
            .describe("maximum Message Expiry Interval; also applies to messages that set none")
            .knownAs("", "mqtt/message-expiry/max-interval", "")
            .reloadable()
            .duration(Unit.SECONDS, MAX_INTERVAL, 1, MAX_INTERVAL);

    public static final Key<Integer> CONNECTIONS = KEYS.define("mqtt.connections")
            .describe("maximum number of connections to this node, across all listeners; 0: no limit")
            .knownAs("listeners.tcp.*.max_connections", "restrictions/max-connections", "max_connections")
            .inVerneMq("listener.max_connections, listener.*.max_connections")
            .reloadable()
            .integer(0, 0, 10_000_000);

    public static final Key<Integer> CONNECTION_RATE = KEYS.define("mqtt.connection-rate")
            .describe("rate limit for new connections to this node; excess connections are closed; 0: no limit")
            .knownAs("listeners.tcp.*.max_conn_rate", "", "")
            .reloadable()
            .integer(Unit.PER_SECOND, 0, 0, 1_000_000);

    public static final Key<Integer> ADDRESS_CONNECTIONS = KEYS.define("mqtt.address.connections")
            .describe("maximum number of open connections from one IP address; clients behind NAT share an"
                    + " address; 0: no limit")
            .integer(0, 0, 10_000_000);

    public static final Key<Integer> ADDRESS_CONNECTION_RATE = KEYS.define("mqtt.address.connection-rate")
            .describe("rate limit for new connections from one IP address; 0: no limit")
            .integer(Unit.PER_SECOND, 0, 0, 1_000_000);

    public static final Key<Integer> ADDRESS_FAILED_AUTHENTICATIONS = KEYS.define("mqtt.address.failed-log-ins")
            .describe("number of failed authentications after which an IP address is blocked; the block lasts"
                    + " one second and doubles with each further failure; 0: never block")
            .integer(0, 0, 1_000_000);

    public static final Key<Duration> ADDRESS_WAIT = KEYS.define("mqtt.address.wait")
            .describe("maximum duration of a block after failed authentications; the failure count is reset"
                    + " after this time without a failure")
            .duration(Unit.SECONDS, 300, 1, 86_400);

    public static final Key<Integer> CLIENT_MESSAGE_RATE = KEYS.define("mqtt.client.message-rate")
            .describe("rate limit for the messages that one client publishes; 0: no limit")
            .knownAs("listeners.tcp.*.messages_rate", "", "")
            .inVerneMq("max_message_rate")
            .reloadable()
            .integer(Unit.PER_SECOND, 0, 0, 10_000_000);

    public static final Key<Integer> CLIENT_BYTE_RATE = KEYS.define("mqtt.client.byte-rate")
            .describe("rate limit for the topic and payload bytes that one client publishes; 0: no limit")
            .knownAs("listeners.tcp.*.bytes_rate", "restrictions/incoming-bandwidth-throttling", "")
            .reloadable()
            .integer(Unit.BYTES_PER_SECOND, 0, 0, 2_000_000_000);

    public static final Key<String> CLIENT_TOO_FAST = KEYS.define("mqtt.client.too-fast")
            .describe("action when a client exceeds its rate limit; pause: stop reading from it until it is"
                    + " within the limit; refuse: reject each excess message with 0x97 (QoS 0 is dropped, MQTT"
                    + " 3 clients are paused); disconnect: close the connection with 0x96")
            .reloadable()
            .choice("pause", List.of("pause", "refuse", "disconnect"));

    public static final Key<Integer> TAKEOVER_RATE = KEYS.define("mqtt.takeover-rate")
            .describe("rate limit for session takeovers of one client id (flapping detection); above it, each"
                    + " CONNECT with that id is delayed by up to 10 seconds; 0: no limit")
            .knownAs("flapping_detect", "", "")
            .tuning()
            .integer(Unit.PER_MINUTE, 600, 0, 1_000_000);

    public static final Key<Integer> HALF_OPEN_CONNECTIONS = KEYS.define("mqtt.half-open-connections")
            .describe("maximum number of connections to this node that have not sent CONNECT yet")
            .tuning()
            .reloadable()
            .integer(10_000, 1, 10_000_000);

    public static final Key<Duration> ADMISSION_TIMEOUT = KEYS.define("mqtt.admission-timeout")
            .describe("how long a new connection may wait in a reconnect storm before it is refused with Server"
                    + " Busy; keep it below the clients' connect timeout")
            .tuning()
            .reloadable()
            .duration(Unit.SECONDS, 8, 1, 3600);

    public static final Key<Long> SUBSCRIPTION_BYTES = KEYS.define("mqtt.subscription-bytes")
            .describe("memory for the subscriptions of transient sessions on this node; above it, further ones are"
                    + " rejected; 0: whatever memory is free")
            .tuning()
            .size(0, 0, 1L << 50);

    public static final Key<Long> OUTPUT_BYTES = KEYS.define("mqtt.output-bytes")
            .describe("maximum size of all output buffered on this node for slow consumers; above it, the"
                    + " clients that have been stalled longest are disconnected; 0: a quarter of the heap, at"
                    + " most half of the direct memory")
            .tuning()
            .size(0, 0, 1L << 50);

    public static final Key<Long> INPUT_BYTES = KEYS.define("mqtt.input-bytes")
            .describe("maximum size of all partially received large packets (16 KiB or more) on this node;"
                    + " above it, the clients with the oldest incomplete packets are disconnected; 0: a"
                    + " quarter of the direct memory")
            .tuning()
            .size(0, 0, 1L << 50);

    public static final Key<Long> LARGE_PUBLISH_BYTES = KEYS.define("mqtt.large-publish-bytes")
            .describe("maximum size of all large publishes (64 KiB or more) that this node has received but"
                    + " not yet stored; above it, further large packets wait; 0: a sixteenth of the heap")
            .tuning()
            .size(0, 0, 1L << 50);

    public static final Key<Duration> SEND_TIMEOUT = KEYS.define("mqtt.send-timeout")
            .describe("a client is disconnected if it has pending output and reads none of it for this long")
            .knownAs("listeners.tcp.*.tcp_options.send_timeout", "", "")
            .tuning()
            .duration(Unit.SECONDS, 60, 1, 86_400);

    public static final Key<Integer> PENDING_PUBLISHES = KEYS.define("mqtt.pending-publishes")
            .describe("back-pressure threshold: the node stops reading from a client that has this many"
                    + " publishes in progress")
            .tuning()
            .integer(1024, 1, 1_000_000);

    public static final Key<Long> PENDING_PUBLISH_BYTES = KEYS.define("mqtt.pending-publish-bytes")
            .describe("back-pressure threshold: the node stops reading from a client whose publishes in"
                    + " progress reach this size")
            .tuning()
            .size(4L << 20, 1L << 10, 1L << 40);

    public static final Key<Long> WAITING_BYTES = KEYS.define("mqtt.waiting-bytes")
            .describe("back-pressure threshold: an event loop stops reading from publishers when its pending"
                    + " publishes, wills and filters reach this size")
            .tuning()
            .size(64L << 20, 1L << 20, 1L << 40);

    public static final Key<Integer> SUBSCRIPTIONS_PER_CLIENT = KEYS.define("mqtt.subscriptions-per-client")
            .describe("maximum number of subscriptions of one client; 0: no limit")
            .knownAs("mqtt.max_subscriptions", "", "")
            .inVerneMq("max_subscriptions_per_client")
            .reloadable()
            .integer(0, 0, 1_000_000);

    public static final Key<List<String>> AUTO_SUBSCRIBE = KEYS.define("mqtt.auto-subscribe")
            .describe("topic filters that every client is subscribed to when it connects, such as +/p2p/%c; %c"
                    + " is the client id")
            .knownAs("auto_subscribe.topics", "", "")
            .reloadable()
            .list("");

    public static final Key<List<String>> RETAIN_AS_PUBLISHED_CLIENTS = KEYS.define("mqtt.retain-as-published-clients")
            .describe("client ids (* matches any characters) that receive the RETAIN flag as it was published;"
                    + " intended for MQTT 3.1.1 bridges, which cannot request that option")
            .list("");

    public static final Key<List<String>> COPY_PER_SUBSCRIPTION_CLIENTS = KEYS.define(
                    "mqtt.copy-per-subscription-clients")
            .describe("ids of MQTT 5 clients (* matches any characters) that receive one copy of a message for each"
                    + " matching subscription, as Node-RED needs; other clients receive one copy in total")
            .reloadable()
            .list("nodered*");

    public static final Key<String> RESPONSE_INFORMATION = KEYS.define("mqtt.response-information")
            .describe("Response Information for MQTT 5 clients that request it, such as a topic prefix")
            .knownAs("mqtt.response_information", "", "")
            .text("");

    public static final Key<String> SERVER_REFERENCE = KEYS.define("mqtt.server-reference")
            .describe("server that MQTT 5 clients are redirected to (0x9C, Use another server) when the node"
                    + " stops or drains, such as host:port of the load balancer; empty: no redirect")
            .text("");

    public static final Key<String> TEMPORARY_ERRORS = KEYS.define("mqtt.temporary-errors")
            .describe("what clients get while a node stops, is overloaded or is unavailable; close: only a closed"
                    + " connection, after which client libraries reconnect; reason-code: CONNACK or DISCONNECT"
                    + " with 0x88, 0x89, 0x8B or 0x9C, after which some give up")
            .choice("close", List.of("close", "reason-code"));

    public static final Key<Boolean> CHECK_PAYLOAD_FORMAT = KEYS.define("mqtt.check-payload-format")
            .describe("whether payloads that are marked as UTF-8 by the Payload Format Indicator are validated")
            .bool(false);

    public static final Key<Boolean> SPARKPLUG_AWARE = KEYS.define("mqtt.sparkplug-aware")
            .describe("whether the latest Sparkplug NBIRTH and DBIRTH messages are retained under"
                    + " $sparkplug/certificates/; see docs/guides/integrate/sparkplug.md")
            .bool(false);

    public static final Key<List<String>> RECEIPT_TOPICS = KEYS.define("mqtt.receipt-topics")
            .describe("Topic Filters whose QoS 1 and 2 messages get delivery receipts; see"
                    + " docs/guides/integrate/receipts.md")
            .reloadableFromFile()
            .list("");

    public static final Key<List<String>> SENDER_PROPERTY_TOPICS = KEYS.define("mqtt.sender-property-topics")
            .describe("Topic Filters whose messages get their sender and arrival time as User Properties")
            .reloadableFromFile()
            .list("");

    public static final Key<Boolean> LAST_SEEN = KEYS.define("mqtt.last-seen.enabled")
            .describe("whether each client's last connection is stored; see docs/guides/operate/last-seen.md")
            .bool(true);

    public static final Key<Duration> LAST_SEEN_RETENTION = KEYS.define("mqtt.last-seen.retention")
            .describe(
                    "how long the last connection of a client without a session is kept; 0: only as long as the session")
            .duration(Unit.SECONDS, 7 * 86_400, 0, 3_650 * 86_400);

    public static final Key<Long> LAST_SEEN_BYTES = KEYS.define("mqtt.last-seen.bytes")
            .describe("maximum memory for the last connections of clients without a session; the oldest are evicted;"
                    + " 0: 1/32 of the heap")
            .tuning()
            .size(0, 0, 1L << 40);

    public static final Key<Duration> SESSION_STUCK_AFTER = KEYS.define("mqtt.session.stuck-after")
            .describe("a session counts as stuck if it has queued messages and a free in-flight window but"
                    + " receives nothing for this long; the node then logs what it waits for")
            .tuning()
            .duration(Unit.SECONDS, 10, 1, 3600);

    public static final Key<Duration> SYS_TOPICS_INTERVAL = KEYS.define("mqtt.sys-topics.interval")
            .describe("interval at which changed statistics are published under $SYS; 0: never")
            .knownAs("sys_topics.sys_msg_interval", "", "sys_interval")
            .inVerneMq("systree_interval")
            .duration(Unit.SECONDS, 10, 0, 86_400);

    public static final Key<Duration> CONNECT_TIMEOUT = KEYS.define("mqtt.connect-timeout")
            .describe(
                    "how long a new connection may take to send CONNECT, including its PROXY protocol header, TLS handshake and WebSocket upgrade")
            .knownAs("mqtt.idle_timeout", "restrictions/no-connect-idle-timeout", "")
            .inVerneMq("mqtt_connect_timeout")
            .duration(Unit.SECONDS, 90, 1, 3600);

    public static final Key<Integer> QUEUE_MESSAGES = KEYS.define("mqtt.queue.messages")
            .describe("maximum number of messages queued for one session; 0: no limit, or 100000 if queues cannot"
                    + " spill to disk")
            .knownAs("mqtt.max_mqueue_len", "mqtt/queued-messages/max-queue-size", "max_queued_messages")
            .inVerneMq("max_offline_messages, max_online_messages")
            .reloadable()
            .integer(0, 0, 2_000_000_000);

    public static final Key<Long> QUEUE_BYTES = KEYS.define("mqtt.queue.bytes")
            .describe("maximum size of the messages queued for one session; 0: no limit, or 64 MiB if queues cannot"
                    + " spill to disk")
            .knownAs("", "", "max_queued_bytes")
            .reloadable()
            .size(0, 0, 1L << 50);

    public static final Key<Integer> QUEUE_TRANSIENT_MESSAGES = KEYS.define("mqtt.queue.transient-messages")
            .describe("maximum number of messages queued for a session that ends with its connection; 0: whatever"
                    + " memory is free, or 10000 if mqtt.queue.overflow is set to drop messages")
            .knownAs("mqtt.max_mqueue_len", "mqtt/queued-messages/max-queue-size", "max_queued_messages")
            .inVerneMq("max_online_messages")
            .reloadable()
            .integer(0, 0, 100_000_000);

    public static final Key<Long> QUEUE_TRANSIENT_BYTES = KEYS.define("mqtt.queue.transient-bytes")
            .describe("maximum size of the messages queued for a session that ends with its connection; 0:"
                    + " whatever memory is free, or 8 MiB per MiB of mqtt.max-packet-size if mqtt.queue.overflow is set"
                    + " to drop messages")
            .knownAs("", "", "max_queued_bytes")
            .reloadable()
            .size(0, 0, 1L << 40);

    public static final Key<Long> QUEUE_UNREAD_BYTES = KEYS.define("mqtt.queue.unread-bytes")
            .describe("maximum size of the QoS 0 messages queued for one slow consumer, in addition to 64 KiB"
                    + " being sent; all clients of a node together may use half of mqtt.output-bytes if that is set; the"
                    + " default is per MiB of mqtt.max-packet-size")
            .knownAs("", "", "max_queued_bytes")
            .tuning()
            .reloadable()
            .size(16L << 20, 0, 1L << 40);

    public static final Key<String> QUEUE_OVERFLOW = KEYS.define("mqtt.queue.overflow")
            .describe(
                    "action when a session's queue is full; refuse: reject the publish with 0x97, or disconnect a transient"
                            + " session; drop-newest and drop-oldest: drop acknowledged messages")
            .knownAs("", "mqtt/queued-messages/strategy", "")
            .inVerneMq("queue_type")
            .reloadable()
            .choice("refuse", List.of("drop-newest", "drop-oldest", "refuse"));

    public static final Key<Boolean> QUEUE_QOS0 = KEYS.define("mqtt.queue.qos0")
            .describe("whether QoS 0 messages are also queued for persistent sessions, which costs as much as QoS 1;"
                    + " applies to new subscriptions")
            .knownAs("mqtt.mqueue_store_qos0", "", "queue_qos0_messages")
            .reloadable()
            .bool(false);

    public static final Key<Integer> SESSIONS = KEYS.define("mqtt.sessions")
            .describe(
                    "maximum number of sessions in the cluster, divided equally among the partitions; 0: no" + " limit")
            .integer(0, 0, 1_000_000_000);

    public static final Key<Integer> RETAINED_MESSAGES = KEYS.define("mqtt.retained.messages")
            .describe("maximum number of retained messages in the cluster, divided equally among the"
                    + " partitions; 0: no limit")
            .knownAs("retainer.backend.max_retained_messages", "", "")
            .integer(0, 0, 1_000_000_000);

    public static final Key<Long> RETAINED_BYTES = KEYS.define("mqtt.retained.bytes")
            .describe("maximum size of the retained messages in the cluster, divided equally among the"
                    + " partitions; 0: whatever memory is free")
            .size(0, 0, 1L << 50);

    public static final Key<Long> BUCKET_BYTES = KEYS.define("mqtt.bucket.bytes")
            .describe("maximum memory for all sessions and messages in one partition, at most 1 GiB; 0: an eighth of"
                    + " mqtt.memory-limit, and at least 64 MiB")
            .tuning()
            .size(0, 0, 1L << 40);

    public static final Key<Long> MEMORY_LIMIT = KEYS.define("mqtt.memory-limit")
            .describe("maximum memory for all sessions and messages on this node; if long-lived data fills it,"
                    + " messages may take a quarter more; 0: half of the heap")
            .knownAs("", "", "memory_limit")
            .size(0, 0, 1L << 50);

    public static final Key<String> MEMORY_OVERFLOW = KEYS.define("mqtt.memory-overflow")
            .describe("action when storage.max-size, or the memory of a node that cannot spill, is nearly full; refuse:"
                    + " reject the publishes for the largest queues with 0x97; drop-longest-absent: evict acknowledged"
                    + " messages, starting with the client that has been offline longest, unless"
                    + " mqtt.queue.overflow is set to refuse")
            .choice("refuse", List.of("drop-longest-absent", "refuse"));

    private MqttKeys() {}
}
