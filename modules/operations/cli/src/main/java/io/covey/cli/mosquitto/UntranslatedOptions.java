package io.covey.cli.mosquitto;

import java.util.HashMap;
import java.util.Map;

/** Reports the options of mosquitto.conf that have no counterpart. An unknown option fails the import. */
final class UntranslatedOptions {
    private static final Map<String, String> HARMLESS = byName(
            "pid_file", "Covey writes no PID file; run it with a service manager",
            "user", "Covey runs as the user that starts it, who must be able to read the imported files",
            "autosave_interval autosave_on_changes", "not needed; Covey writes every change to disk immediately",
            "persistence_file", "load this file with `covey import` once Covey runs",
            "store_clean_interval retry_interval", "obsolete; Mosquitto 2 ignores it too",
            "allow_duplicate_messages", "MQTT 5 clients get a copy per matching subscription, others one copy",
            "auto_id_prefix listener_auto_id_prefix", "assigned client ids have Covey's own prefix",
            "auth_plugin_deny_special_chars", "ACL placeholders never match a name with + or #",
            "check_retain_source", "a retained message stays available after its publisher has lost access",
            "retain_expiry_interval", "not needed; expired retained messages are removed automatically",
            "max_inflight_bytes", "messages in flight are limited by number only",
            "max_topic_alias_broker bridge_max_topic_alias", "no topic aliases are sent",
            "set_tcp_nodelay", "TCP_NODELAY is always set",
            "upgrade_outgoing_qos", "a message is never delivered at a higher QoS than it was published with",
            "log_timestamp log_timestamp_format", "log lines always have an ISO 8601 timestamp",
            "log_facility", "Covey does not log to syslog",
            "websockets_log_level websockets_headers_size packet_buffer_size", "not needed",
            "http_dir", "Covey serves no static files; use a web server",
            "dhparamfile", "not needed; Covey uses ECDHE",
            "try_private", "the bridge tries the bridge protocol first, and falls back automatically",
            "local_clientid local_username local_password", "the bridge needs no local user, and no ACL restricts it",
            "local_cleansession", "the bridge's local queue is always kept",
            "idle_timeout threshold", "the bridge is always connected",
            "bridge_attempt_unsubscribe", "the bridge does not unsubscribe; it drops messages that match no rule",
            "bridge_reload_type", "changes to a bridge always apply immediately",
            "bridge_tcp_keepalive bridge_tcp_user_timeout", "the bridge detects a dead connection by Keep Alive");

    private static final Map<String, String> UNSUPPORTED = byName(
            "psk_hint psk_file bridge_psk bridge_identity", "Covey does not support TLS-PSK; use certificates",
            "clientid_prefixes", "Covey would accept every client id; use rules with 'client matching' in access.rules",
            "tls_engine tls_engine_kpass_sha1", "Covey cannot use OpenSSL engines; supply the key as a file",
            "enable_proxy_protocol", "Covey needs the proxies' addresses; set proxy-protocol and proxy-addresses",
            "bridge_alpn", "the bridge does not support ALPN; use the remote broker's MQTT port",
            "bridge_bind_address", "the bridge would connect from any local address",
            "bridge_ciphers bridge_ciphers_tls1.3", "the bridge would offer Java's default cipher suites");

    private UntranslatedOptions() {}

    /** Indexes pairs of space-separated option names and their consequence. */
    private static Map<String, String> byName(String... pairs) {
        Map<String, String> consequences = new HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            for (String name : pairs[i].split(" ", -1)) {
                consequences.put(name, pairs[i + 1]);
            }
        }
        return Map.copyOf(consequences);
    }

    /** Reports the options that remain in a translated section. */
    static void report(MosquittoSection section, ImportResult result) {
        for (MosquittoOption option : section.takeRest()) {
            String consequence = HARMLESS.get(option.name());
            if (consequence != null) {
                result.warn(option, consequence);
            } else if (option.name().startsWith("plugin_opt_") || option.name().startsWith("auth_opt_")) {
                result.warn(option, "the options of plugins are not imported");
            } else {
                result.reject(
                        option, UNSUPPORTED.getOrDefault(option.name(), "unknown option, which may restrict clients"));
            }
        }
    }
}
