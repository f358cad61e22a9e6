package io.covey.cli.mosquitto;

import io.covey.config.ConfigurationException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates Mosquitto's bridges. It writes out Mosquitto's defaults where they differ from Covey's. */
final class BridgeImport {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    /** The index of the first prefix among the words of a {@code topic} option. */
    private static final int FIRST_PREFIX = 3;

    /** Matches a rule that ends after its pattern or its direction, which is group 1. */
    private static final Pattern WITHOUT_QOS = Pattern.compile("(?i)(?:\"[^\"]*\"|\\S+)( (?:out|in|both))?");

    private final ImportResult result;
    private final Set<String> names = new HashSet<>();

    BridgeImport(ImportResult result) {
        this.result = result;
    }

    void translate(List<MosquittoSection> bridges) {
        for (MosquittoSection bridge : bridges) {
            MosquittoOption connection = bridge.take("connection").orElseThrow();
            String prefix = "bridges." + name(connection) + ".";
            connection(bridge, connection, prefix);
            session(bridge, connection, prefix);
            tls(bridge, prefix);
            notifications(bridge, prefix);
            result.set(
                    prefix + "topics",
                    bridge.takeAll("topic").stream().map(this::rule).toList());
            UntranslatedOptions.report(bridge, result);
        }
    }

    /** Returns a unique name of lowercase letters, digits and hyphens. */
    private String name(MosquittoOption connection) {
        String base = connection
                .text()
                .split("\\s", 2)[0]
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9]+", "-")
                .replaceAll("^-|-$", "");
        String name = base.isEmpty() ? "bridge" : base;
        while (!names.add(name)) {
            name += "-" + (names.size() + 1);
        }
        return name;
    }

    private void connection(MosquittoSection bridge, MosquittoOption connection, String prefix) {
        MosquittoOption address =
                bridge.take("address", "addresses").orElseThrow(() -> connection.invalid("an 'address' after it"));
        result.set(
                prefix + "address",
                address.words().stream()
                        .takeWhile(word -> !word.startsWith("#"))
                        .map(BridgeImport::withPort)
                        .toList());
        bridge.takeIfTrue("round_robin").ifPresent(option -> result.set(prefix + "address-order", "round-robin"));
        result.set(
                prefix + "protocol",
                bridge.take("bridge_protocol_version")
                        .map(MosquittoOption::word)
                        .orElse("mqttv311"));
        bridge.take("keepalive_interval")
                .ifPresent(option -> result.set(prefix + "keep-alive", Math.max(5, option.number())));
        bridge.take("restart_timeout").ifPresent(option -> {
            List<String> words = option.words();
            boolean hasCap = words.size() > 1 && !words.get(1).startsWith("#");
            result.set(prefix + "retry-min", Math.max(1, option.number()));
            result.set(prefix + "retry-max", Math.max(1, option.number(words.get(hasCap ? 1 : 0))));
        });
        bridge.take("start_type")
                .filter(option -> !option.word().equals("automatic"))
                .ifPresent(option -> result.warn(option, "the bridge is always connected, and always reconnects"));
    }

    /** Adds Mosquitto's default port, which is 1883 even with TLS, and puts an IPv6 address in brackets. */
    private static String withPort(String address) {
        int colon = address.lastIndexOf(':');
        if (colon < 0) {
            return address + ":1883";
        }
        String host = address.substring(0, colon);
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" + address.substring(colon) : address;
    }

    private void session(MosquittoSection bridge, MosquittoOption connection, String prefix) {
        result.set(
                prefix + "client-id",
                bridge.take("remote_clientid", "clientid")
                        .map(MosquittoOption::text)
                        .orElseGet(() -> hostName(connection) + "." + connection.word()));
        bridge.take("remote_username", "username").ifPresent(option -> result.set(prefix + "user-name", option.text()));
        bridge.take("remote_password", "password").ifPresent(option -> {
            result.set(prefix + "password", option.text());
            result.warn(option, "the output contains this password; restrict who can read the file");
        });
        bridge.takeIfTrue("cleansession").ifPresent(option -> result.set(prefix + "clean-start", true));
        bridge.takeIfFalse("bridge_outgoing_retain").ifPresent(option -> result.set(prefix + "send-retain", false));
        bridge.take("bridge_session_expiry_interval")
                .ifPresent(option -> result.set(prefix + "session-expiry", option.number()));
        bridge.take("bridge_receive_maximum")
                .ifPresent(option -> result.set(prefix + "receive-maximum", option.number()));
        bridge.take("bridge_max_packet_size")
                .ifPresent(option -> result.set(prefix + "max-packet-size", Math.max(0, option.number())));
    }

    private static String hostName(MosquittoOption connection) {
        try {
            return Files.exists(HOST_NAME)
                    ? Files.readString(HOST_NAME).strip()
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            throw new ConfigurationException(
                    connection.location() + ": cannot determine the host name for the client id: " + e.getMessage()
                            + "; set remote_clientid");
        }
    }

    private void tls(MosquittoSection bridge, String prefix) {
        Optional<MosquittoOption> file = bridge.take("bridge_cafile");
        Optional<MosquittoOption> directory = bridge.take("bridge_capath");
        Optional<MosquittoOption> system = bridge.takeIfTrue("bridge_tls_use_os_certs");
        Optional<MosquittoOption> authorities = file.or(() -> directory);
        if (authorities.isEmpty() && system.isEmpty()) {
            bridge.takeAll(
                            "bridge_certfile",
                            "bridge_keyfile",
                            "bridge_insecure",
                            "bridge_tls_version",
                            "bridge_require_ocsp")
                    .forEach(option ->
                            result.warn(option, "has no effect, because the bridge has no CA, and so no TLS"));
            return;
        }
        result.set(prefix + "tls", true);
        authorities.ifPresent(used -> {
            result.set(prefix + "ca-file", used.path());
            directory
                    .filter(option -> file.isPresent())
                    .or(() -> system)
                    .ifPresent(option -> result.warn(option, "only the CAs in " + used.name() + " are trusted"));
        });
        bridge.take("bridge_certfile").ifPresent(option -> result.set(prefix + "certificate-file", option.path()));
        bridge.take("bridge_keyfile").ifPresent(option -> result.set(prefix + "key-file", option.path()));
        bridge.takeIfTrue("bridge_insecure").ifPresent(option -> result.set(prefix + "verify-host", false));
        bridge.takeIfTrue("bridge_require_ocsp")
                .ifPresent(option -> result.reject(option, "the bridge would accept a revoked certificate"));
        bridge.take("bridge_tls_version")
                .filter(option -> option.word().equals("tlsv1.3"))
                .ifPresent(option -> result.reject(option, "the bridge would also accept TLS 1.2"));
    }

    private void notifications(MosquittoSection bridge, String prefix) {
        boolean localOnly = bridge.takeIfTrue("notifications_local_only").isPresent();
        Optional<MosquittoOption> topic = bridge.take("notification_topic");
        if (bridge.takeIfFalse("notifications").isEmpty()) {
            result.set(prefix + "notifications", localOnly ? "local" : "both");
            topic.ifPresent(option -> result.set(prefix + "notification-topic", option.text()));
        }
    }

    /** Returns a topic rule without the comment that may follow its QoS, and with Mosquitto's default QoS of 0. */
    private String rule(MosquittoOption option) {
        List<String> words = new ArrayList<>();
        for (String word : option.words()) {
            if (words.size() >= FIRST_PREFIX && word.startsWith("#")) {
                break;
            }
            words.add(word);
        }
        String rule = String.join(" ", words);
        if (rule.contains(";")) {
            result.reject(option, "Covey would read the semicolon as the start of another rule");
        }
        Matcher withoutQos = WITHOUT_QOS.matcher(rule);
        if (!withoutQos.matches()) {
            return rule;
        }
        return rule + (withoutQos.group(1) == null ? " out 0" : " 0");
    }
}
