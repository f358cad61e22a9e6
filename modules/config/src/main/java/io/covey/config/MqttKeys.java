package io.covey.config;

import java.util.List;

/** Connections, sessions and messages. */
final class MqttKeys {
    private static final long NO_LIMIT_SECONDS = 0xFFFFFFFFL;

    static final List<Setting> ALL = List.of(
            Setting.number(
                            "mqtt.receive-maximum",
                            1024L,
                            1,
                            65535,
                            "",
                            "unacknowledged publishes that one client may have")
                    .knownAs(
                            "mqtt.max_inflight", "mqtt/receive-maximum/server-receive-maximum", "max_inflight_messages")
                    .inVerneMq("receive_max_broker"),
            Setting.number("mqtt.max-inflight", 128L, 1, 65535, "", "unacknowledged messages to a client before MQTT 5")
                    .knownAs("mqtt.max_inflight", "", "max_inflight_messages")
                    .inVerneMq("max_inflight_messages"),
            Setting.number("mqtt.max-packet-size", 1L << 20, 1024, 128L << 20, "bytes", "larger packets are refused")
                    .knownAs("mqtt.max_packet_size", "mqtt/packets/max-packet-size", "max_packet_size")
                    .inVerneMq("max_message_size"),
            Setting.number(
                    "mqtt.max-connect-size",
                    1L << 17,
                    512,
                    128L << 20,
                    "bytes",
                    "larger CONNECT packets are refused; also bounds the bytes kept for a client that is not accepted yet"),
            Setting.number("mqtt.topic-alias-maximum", 64L, 0, 65535, "", "topic aliases a client may use")
                    .knownAs("mqtt.max_topic_alias", "mqtt/topic-alias/max-per-client", "max_topic_alias")
                    .inVerneMq("topic_alias_max_client"),
            Setting.number(
                    "mqtt.topic-alias-length",
                    1L << 16,
                    1,
                    1L << 30,
                    "characters",
                    "length of all topics together for which a connection has aliases, in each direction"),
            Setting.number(
                            "mqtt.topic-aliases-out",
                            0L,
                            0,
                            65535,
                            "",
                            "topic aliases that the broker uses towards a client that accepts them; they save bytes and cost processor time")
                    .inVerneMq("topic_alias_max_broker"),
            Setting.number(
                            "mqtt.keep-alive-max",
                            0L,
                            0,
                            65535,
                            "seconds",
                            "longest keep-alive; also for clients that ask for none, which are closed after 1.5 times this without a"
                                    + " packet; MQTT 3 clients keep a longer one, since the broker cannot tell them; 0: no limit")
                    .knownAs("mqtt.server_keepalive", "mqtt/keep-alive/max-keep-alive", "max_keepalive"),
            Setting.number(
                            "mqtt.session.expiry.max",
                            NO_LIMIT_SECONDS,
                            0,
                            NO_LIMIT_SECONDS,
                            "seconds",
                            "longest session expiry")
                    .knownAs(
                            "mqtt.session_expiry_interval",
                            "mqtt/session-expiry/max-interval",
                            "persistent_client_expiration")
                    .inVerneMq("persistent_client_expiration"),
            Setting.number(
                    "mqtt.session.expiry.default-when-absent",
                    0L,
                    0,
                    NO_LIMIT_SECONDS,
                    "seconds",
                    "session expiry for MQTT 5 clients that continue sessions but ask for no expiry"),
            Setting.number("mqtt.client-id-length", 1024L, 23, 65535, "bytes", "longest client id")
                    .knownAs("mqtt.max_clientid_len", "restrictions/max-client-id-length", "")
                    .inVerneMq("max_client_id_size"),
            Setting.number("mqtt.topic-levels", 128L, 1, 32768, "", "most levels in a topic")
                    .knownAs("mqtt.max_topic_levels", "", ""),
            Setting.number("mqtt.topic-length", 65535L, 1, 65535, "bytes", "longest topic or topic filter")
                    .knownAs("", "restrictions/max-topic-length", ""),
            Setting.number("mqtt.user-properties", 256L, 0, 65535, "", "most user properties in a packet or a will"),
            Setting.number(
                            "mqtt.message-expiry.max",
                            NO_LIMIT_SECONDS,
                            1,
                            NO_LIMIT_SECONDS,
                            "seconds",
                            "longest message expiry, also of messages that ask for none")
                    .knownAs("", "mqtt/message-expiry/max-interval", ""),
            Setting.number(
                            "mqtt.connections",
                            0L,
                            0,
                            10_000_000,
                            "",
                            "connections of this node, over all listeners; 0: no limit")
                    .knownAs("listeners.tcp.*.max_connections", "restrictions/max-connections", "max_connections")
                    .inVerneMq("listener.max_connections, listener.*.max_connections"),
            Setting.number(
                            "mqtt.connection-rate",
                            0L,
                            0,
                            1_000_000,
                            "per second",
                            "new connections of this node; those beyond are closed; 0: no limit")
                    .knownAs("listeners.tcp.*.max_conn_rate", "", ""),
            Setting.number(
                    "mqtt.address.connections",
                    0L,
                    0,
                    10_000_000,
                    "",
                    "open connections from one address, which many clients behind a router share; 0: no limit"),
            Setting.number(
                    "mqtt.address.connection-rate",
                    0L,
                    0,
                    1_000_000,
                    "per second",
                    "new connections from one address; 0: no limit"),
            Setting.number(
                    "mqtt.address.failed-log-ins",
                    0L,
                    0,
                    1_000_000,
                    "",
                    "wrong user names and passwords from one address after which it has to wait: one second, and twice as long after"
                            + " each further one; 0: it never waits"),
            Setting.number(
                    "mqtt.address.wait",
                    300L,
                    1,
                    86_400,
                    "seconds",
                    "the longest wait after failed log-ins; after as long without one all are forgotten"),
            Setting.number(
                            "mqtt.client.message-rate",
                            0L,
                            0,
                            10_000_000,
                            "per second",
                            "messages that one client may publish; 0: no limit")
                    .knownAs("listeners.tcp.*.messages_rate", "", "")
                    .inVerneMq("max_message_rate"),
            Setting.number(
                            "mqtt.client.byte-rate",
                            0L,
                            0,
                            2_000_000_000,
                            "bytes per second",
                            "topics and payloads that one client may publish; 0: no limit")
                    .knownAs("listeners.tcp.*.bytes_rate", "restrictions/incoming-bandwidth-throttling", ""),
            Setting.choice(
                    "mqtt.client.too-fast",
                    "pause",
                    List.of("pause", "refuse", "disconnect"),
                    "what happens to a client that publishes faster; pause: the node reads on when it may; refuse: 0x97 for each message"
                            + " beyond the rate, dropped at QoS 0, and pause for clients before MQTT 5.0; disconnect: 0x96"),
            Setting.number(
                            "mqtt.takeover-rate",
                            600L,
                            0,
                            1_000_000,
                            "per minute",
                            "how often connections of one client id may end each other; clients that fight over it wait up to 10 seconds"
                                    + " then, at each CONNECT; 0: they never wait")
                    .knownAs("flapping_detect", "", ""),
            Setting.number(
                    "mqtt.half-open-connections",
                    10_000L,
                    1,
                    10_000_000,
                    "",
                    "connections of this node that have not sent CONNECT yet"),
            Setting.number(
                    "mqtt.output-bytes",
                    0L,
                    0,
                    1L << 50,
                    "bytes",
                    "bytes that may wait for clients of this node that do not read; beyond, clients are closed that have not read for"
                            + " longest; 0: a quarter of the heap, at most half of the network's buffers"),
            Setting.number(
                    "mqtt.input-bytes",
                    0L,
                    0,
                    1L << 50,
                    "bytes",
                    "bytes of this node's large packets (16 KiB and more) that have not come whole; beyond, clients are disconnected whose"
                            + " packet began first; 0: a quarter of the network's buffers"),
            Setting.number(
                    "mqtt.large-publish-bytes",
                    0L,
                    0,
                    1L << 50,
                    "bytes",
                    "bytes of this node's large publishes (64 KiB and more) that are received but not stored yet; beyond, further large"
                            + " packets wait; 0: a sixteenth of the heap"),
            Setting.number(
                            "mqtt.send-timeout",
                            60L,
                            1,
                            86_400,
                            "seconds",
                            "a client is closed when bytes wait for it and it takes none of them for this time")
                    .knownAs("listeners.tcp.*.tcp_options.send_timeout", "", ""),
            Setting.number(
                    "mqtt.pending-publishes",
                    1024L,
                    1,
                    1_000_000,
                    "",
                    "unfinished publishes of one client at which the node stops reading from it"),
            Setting.number(
                    "mqtt.pending-publish-bytes",
                    4L << 20,
                    1024,
                    1L << 40,
                    "bytes",
                    "size of one client's unfinished publishes at which the node stops reading from it"),
            Setting.number(
                    "mqtt.waiting-bytes",
                    64L << 20,
                    1 << 20,
                    1L << 40,
                    "bytes",
                    "size of publishes, wills and filters waiting in one event loop at which it stops reading from publishers"),
            Setting.number(
                            "mqtt.subscriptions-per-client",
                            0L,
                            0,
                            1_000_000,
                            "",
                            "subscriptions of one client; 0: no limit")
                    .knownAs("mqtt.max_subscriptions", "", "")
                    .inVerneMq("max_subscriptions_per_client"),
            Setting.list(
                            "mqtt.auto-subscribe",
                            "",
                            "topic filters to which the broker subscribes each client when it connects, such as +/p2p/%c; %c stands for"
                                    + " the client id")
                    .knownAs("auto_subscribe.topics", "", ""),
            Setting.list(
                    "mqtt.retain-as-published-clients",
                    "",
                    "client ids, with * for any characters, towards which the RETAIN flag stays as it was published: bridges of MQTT 3.1.1"
                            + " that cannot ask for it"),
            Setting.text(
                            "mqtt.response-information",
                            "",
                            "Response Information for MQTT 5 clients that ask for it, such as a topic prefix")
                    .knownAs("mqtt.response_information", "", ""),
            Setting.text(
                    "mqtt.server-reference",
                    "",
                    "server to which MQTT 5 clients are sent (0x9C, Use another server) when the node stops or drains, such as"
                            + " host:port of the load balancer; empty: clients get 0x8B, Server shutting down"),
            Setting.onOff(
                    "mqtt.check-payload-format",
                    false,
                    "whether payloads that are announced as text are checked to be UTF-8"),
            Setting.number(
                    "mqtt.session.stuck-after",
                    10L,
                    1,
                    3_600,
                    "seconds",
                    "a session counts as stuck when it has messages and room but gets none for this time; the node then asks for them"
                            + " again"),
            Setting.number(
                            "mqtt.sys-topics.interval",
                            10L,
                            0,
                            86_400,
                            "seconds",
                            "how often the broker publishes its changed figures below $SYS; 0: never")
                    .knownAs("sys_topics.sys_msg_interval", "", "sys_interval")
                    .inVerneMq("systree_interval"),
            Setting.number(
                            "mqtt.connect-timeout",
                            10L,
                            1,
                            3600,
                            "seconds",
                            "how long a new connection may take to send CONNECT")
                    .knownAs("mqtt.idle_timeout", "restrictions/no-connect-idle-timeout", "")
                    .inVerneMq("mqtt_connect_timeout"),
            Setting.number("mqtt.queue.messages", 100_000L, 1, 100_000_000, "", "messages queued for one session")
                    .knownAs("mqtt.max_mqueue_len", "mqtt/queued-messages/max-queue-size", "max_queued_messages")
                    .inVerneMq("max_offline_messages, max_online_messages"),
            Setting.number("mqtt.queue.bytes", 64L << 20, 1024, 1L << 40, "bytes", "bytes queued for one session")
                    .knownAs("", "", "max_queued_bytes"),
            Setting.number(
                            "mqtt.queue.transient-messages",
                            10_000L,
                            0,
                            100_000_000,
                            "",
                            "messages queued for a session that ends with its connection")
                    .knownAs("mqtt.max_mqueue_len", "mqtt/queued-messages/max-queue-size", "max_queued_messages")
                    .inVerneMq("max_online_messages"),
            Setting.number(
                            "mqtt.queue.transient-bytes",
                            8L << 20,
                            0,
                            1L << 40,
                            "bytes",
                            "bytes queued for a session that ends with its connection; the default is for each MiB of mqtt.max-packet-size")
                    .knownAs("", "", "max_queued_bytes"),
            Setting.number(
                            "mqtt.queue.unread-bytes",
                            16L << 20,
                            0,
                            1L << 40,
                            "bytes",
                            "bytes of QoS 0 messages that may wait for a client that does not read, beyond 64 KiB on their way to it;"
                                    + " all clients of a node together may use half of mqtt.output-bytes; the default is for each MiB of mqtt.max-packet-size")
                    .knownAs("", "", "max_queued_bytes"),
            Setting.choice(
                            "mqtt.queue.overflow",
                            "drop-newest",
                            List.of("drop-newest", "drop-oldest", "refuse"),
                            "what happens when a session's queue is full; refuse: the publisher gets 0x97")
                    .knownAs("", "mqtt/queued-messages/strategy", "")
                    .inVerneMq("queue_type"),
            Setting.number(
                    "mqtt.sessions",
                    0L,
                    0,
                    1_000_000_000,
                    "",
                    "sessions in the cluster; each partition may have an equal part of them; 0: no limit"),
            Setting.number(
                            "mqtt.retained.messages",
                            0L,
                            0,
                            1_000_000_000,
                            "",
                            "retained messages in the cluster; each partition may have an equal part of them; 0: no limit")
                    .knownAs("retainer.backend.max_retained_messages", "", ""),
            Setting.number(
                    "mqtt.retained.bytes",
                    0L,
                    0,
                    1L << 50,
                    "bytes",
                    "size of the retained messages in the cluster; each partition may have an equal part of it; 0: no limit"),
            Setting.number(
                    "mqtt.bucket.bytes",
                    64L << 20,
                    1 << 20,
                    1L << 40,
                    "bytes",
                    "size of all sessions and messages in one partition"),
            Setting.number(
                            "mqtt.memory-limit",
                            0L,
                            0,
                            1L << 50,
                            "bytes",
                            "size of all sessions and messages on this node; 0: half of the heap")
                    .knownAs("", "", "memory_limit"),
            Setting.choice(
                    "mqtt.memory-overflow",
                    "drop-longest-absent",
                    List.of("drop-longest-absent", "refuse"),
                    "when a partition or a node is nearly full; drop-longest-absent: messages for clients without a connection are dropped,"
                            + " first the oldest of the client that is away for longest; refuse: publishers get 0x97, as always with"
                            + " mqtt.queue.overflow=refuse"));

    private MqttKeys() {}
}
