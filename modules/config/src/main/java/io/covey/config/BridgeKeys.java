package io.covey.config;

import java.util.List;

/** Bridges: connections to other brokers, to and from which topics are copied. */
final class BridgeKeys {
    private static final long NEVER = 0xFFFFFFFFL;

    static final List<Setting> ALL = List.of(
            Setting.onOff("bridges.*.enabled", true, "whether this bridge copies anything")
                    .knownAs("connectors.mqtt.*.enable", "", ""),
            Setting.list(
                            "bridges.*.address",
                            "",
                            "host:port of the remote broker, or of several nodes of it; a URL that begins with mqtts:// means TLS;"
                                    + " without a port it is 1883, or 8883 with TLS")
                    .knownAs("connectors.mqtt.*.server", "", "address")
                    .inVerneMq("vmq_bridge.tcp.br0, vmq_bridge.ssl.br0"),
            Setting.choice(
                            "bridges.*.address-order",
                            "failover",
                            List.of("failover", "round-robin"),
                            "failover: the first address that answers is taken; round-robin: each new connection goes to the next one")
                    .knownAs("", "", "round_robin"),
            Setting.choice(
                            "bridges.*.protocol",
                            "auto",
                            List.of("auto", "5", "5.0", "3.1.1", "3.1", "mqttv50", "mqttv311", "mqttv31"),
                            "version of MQTT; auto: 5.0, or 3.1.1 where the remote broker refuses that; mqttv50 and the like are"
                                    + " Mosquitto's names")
                    .knownAs("connectors.mqtt.*.proto_ver", "", "bridge_protocol_version"),
            Setting.lines(
                            "bridges.*.topics",
                            List.of("pattern", "direction", "qos", "local-prefix", "remote-prefix"),
                            "what is copied, as in mosquitto.conf: pattern, direction (out, in, both), QoS, local prefix, remote"
                                    + " prefix, such as sensors/# both 1 local/ remote/; see docs/bridges.md")
                    .knownAs("actions.mqtt, sources.mqtt", "", "topic")
                    .inVerneMq("vmq_bridge.*.topic.*"),
            Setting.choice(
                    "bridges.*.retained-conflict",
                    "remote",
                    List.of("remote", "local", "not-compared"),
                    "whose retained message stays where both sides have changed one while the bridge was not connected; not-compared: the"
                            + " bridge does not compare the retained messages of both sides when it connects"),
            Setting.onOff(
                            "bridges.*.send-retain",
                            true,
                            "whether messages keep their RETAIN flag on the way to the remote broker; some cloud services disconnect"
                                    + " clients that send it")
                    .knownAs("", "", "bridge_outgoing_retain"),
            Setting.onOff("bridges.*.tls", false, "whether addresses without mqtt:// or mqtts:// mean TLS")
                    .knownAs("connectors.mqtt.*.ssl.enable", "", "bridge_cafile"),
            Setting.path(
                            "bridges.*.ca-file",
                            "",
                            "authorities whose certificates the bridge accepts from the remote broker, as PEM; read again when it"
                                    + " changes; empty: those that the Java runtime trusts")
                    .knownAs("connectors.mqtt.*.ssl.cacertfile", "", "bridge_cafile")
                    .inVerneMq("vmq_bridge.*.cafile"),
            Setting.path(
                            "bridges.*.certificate-file",
                            "",
                            "certificate that the bridge shows the remote broker: PEM or PKCS#12; read again when it changes")
                    .knownAs("connectors.mqtt.*.ssl.certfile", "", "bridge_certfile")
                    .inVerneMq("vmq_bridge.*.certfile"),
            Setting.path(
                            "bridges.*.key-file",
                            "",
                            "private key for that certificate, as PEM; empty: the key is in the file of the certificate")
                    .knownAs("connectors.mqtt.*.ssl.keyfile", "", "bridge_keyfile")
                    .inVerneMq("vmq_bridge.*.keyfile"),
            Setting.secret("bridges.*.key-password", "", "password of that key or PKCS#12 file")
                    .knownAs("connectors.mqtt.*.ssl.password", "", ""),
            Setting.onOff(
                            "bridges.*.verify-host",
                            true,
                            "whether the remote broker's certificate must be for the host in address; false only where it has another"
                                    + " name, since then each certificate of the same authorities is accepted")
                    .knownAs("connectors.mqtt.*.ssl.server_name_indication", "", "bridge_insecure")
                    .inVerneMq("vmq_bridge.*.insecure"),
            Setting.text("bridges.*.user-name", "", "user name for the remote broker; empty: none")
                    .knownAs("connectors.mqtt.*.username", "", "remote_username")
                    .inVerneMq("vmq_bridge.*.username"),
            Setting.secret("bridges.*.password", "", "password for the remote broker; empty: none")
                    .knownAs("connectors.mqtt.*.password", "", "remote_password")
                    .inVerneMq("vmq_bridge.*.password"),
            Setting.text(
                            "bridges.*.client-id",
                            "",
                            "client id at the remote broker, the same on all nodes of this cluster and used by nobody else; empty:"
                                    + " made of the names of cluster and bridge and of a random name that is kept on disk")
                    .knownAs("connectors.mqtt.*.clientid_prefix", "", "remote_clientid")
                    .inVerneMq("vmq_bridge.*.client_id"),
            Setting.number(
                            "bridges.*.keep-alive",
                            60L,
                            1,
                            65535,
                            "seconds",
                            "after this time without a packet the bridge asks the remote broker for a sign of life")
                    .knownAs("connectors.mqtt.*.keepalive", "", "keepalive_interval")
                    .inVerneMq("vmq_bridge.*.keepalive_interval"),
            Setting.onOff(
                            "bridges.*.clean-start",
                            false,
                            "whether the remote broker forgets the bridge's session, and what waits in it, whenever the bridge connects")
                    .knownAs("connectors.mqtt.*.clean_start", "", "cleansession")
                    .inVerneMq("vmq_bridge.*.cleansession"),
            Setting.number(
                            "bridges.*.session-expiry",
                            NEVER,
                            0,
                            NEVER,
                            "seconds",
                            "how long the remote broker keeps the bridge's session while the bridge is away; the greatest number: always")
                    .knownAs("", "", "bridge_session_expiry_interval"),
            Setting.number(
                            "bridges.*.receive-maximum",
                            1024L,
                            1,
                            65535,
                            "",
                            "unacknowledged messages in each direction; the remote broker may allow fewer")
                    .knownAs("connectors.mqtt.*.max_inflight", "", "bridge_receive_maximum"),
            Setting.number(
                            "bridges.*.max-inflight",
                            20L,
                            1,
                            65535,
                            "",
                            "unacknowledged messages to a remote broker before MQTT 5, which cannot tell how many it takes; Mosquitto"
                                    + " closes the connection beyond its max_inflight_messages")
                    .knownAs("connectors.mqtt.*.max_inflight", "", "max_inflight_messages"),
            Setting.number(
                    "bridges.*.max-packet-size",
                    0L,
                    0,
                    268_435_455,
                    "bytes",
                    "largest packet that is sent to the remote broker; larger messages go to the dead-letter queue; 0: only the"
                            + " limit that an MQTT 5 broker announces"),
            Setting.number(
                    "bridges.*.max-qos",
                    2L,
                    0,
                    2,
                    "",
                    "highest QoS of publishes and subscriptions at the remote broker; an MQTT 5 broker may announce a lower one"),
            Setting.number(
                    "bridges.*.message-rate",
                    0L,
                    0,
                    1_000_000,
                    "",
                    "rate limit: messages per second that are sent to the remote broker; also limits subscription requests to"
                            + " four per second; 0: no limit"),
            Setting.number(
                    "bridges.*.ack-timeout",
                    30L,
                    1,
                    86_400,
                    "seconds",
                    "the bridge reconnects and resends if the remote broker has not acknowledged a packet within this time"),
            Setting.number(
                            "bridges.*.queue-messages",
                            0L,
                            0,
                            100_000_000,
                            "",
                            "messages that wait in this cluster for the remote broker; 0: as mqtt.queue.messages says")
                    .knownAs("", "", "max_queued_messages")
                    .inVerneMq("vmq_bridge.*.max_outgoing_buffered_messages"),
            Setting.number(
                            "bridges.*.queue-bytes",
                            0L,
                            0,
                            1L << 40,
                            "bytes",
                            "bytes of those messages, at most mqtt.bucket.bytes; 0: as mqtt.queue.bytes says")
                    .knownAs("actions.mqtt.*.resource_opts.max_buffer_bytes", "", "max_queued_bytes"),
            Setting.number(
                            "bridges.*.queue-expiry",
                            0L,
                            0,
                            NEVER,
                            "seconds",
                            "how long a message may wait there before it is dropped; 0: as long as the message itself allows")
                    .knownAs("actions.mqtt.*.resource_opts.request_ttl", "", ""),
            Setting.number(
                            "bridges.*.retry-min",
                            1L,
                            1,
                            3600,
                            "seconds",
                            "pause before the bridge connects again; doubles with each failure")
                    .knownAs("", "", "restart_timeout")
                    .inVerneMq("vmq_bridge.*.restart_timeout"),
            Setting.number("bridges.*.retry-max", 30L, 1, 86_400, "seconds", "longest such pause")
                    .knownAs("", "", "restart_timeout"));

    private BridgeKeys() {}
}
