package io.covey.bridge;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.tls.CertificateException;
import io.covey.tls.CertificateFiles;
import io.covey.tls.ClientCertificate;
import io.covey.tls.RemoteTrustManager;
import io.covey.wire.RemoteAddress;
import io.covey.wire.RemoteTls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads where a remote broker listens, and how the bridge speaks TLS to it. */
final class AddressReader {
    private static final String ALLOWED =
            "host:port of each node of the remote broker, separated by commas, an IPv6 address as"
                    + " [address]:port; mqtt:// or mqtts:// may stand before it";

    private static final Pattern ADDRESS = Pattern.compile("(?:(?<scheme>[A-Za-z+-]+)://)?"
            + "(?<host>[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+(?:%[A-Za-z0-9._-]+)?])(?::(?<port>[0-9]{1,5}))?/?");

    /** The first ones are common; NanoMQ has those with a hyphen. */
    private static final Set<String> PLAIN = Set.of("mqtt", "tcp", "mqtt-tcp");

    private static final Set<String> SECURE = Set.of("mqtts", "ssl", "tls", "tls+mqtt-tcp");

    private static final int PORT_MAX = 65_535;
    private static final int PLAIN_PORT = 1883;
    private static final int SECURE_PORT = 8883;

    private final Configuration configuration;
    private final String prefix;

    /** @param prefix of the bridge's keys, with a dot at its end */
    AddressReader(Configuration configuration, String prefix) {
        this.configuration = configuration;
        this.prefix = prefix;
    }

    /** @param given a key that the operator has set */
    List<RemoteAddress> read(String given) {
        String key = prefix + "address";
        List<String> written = Pattern.compile("[,;\\s]+")
                .splitAsStream(configuration.text(key))
                .filter(address -> !address.isEmpty())
                .toList();
        if (written.isEmpty()) {
            throw new ConfigurationException(key + ": missing (" + given + "); it takes " + ALLOWED);
        }
        boolean anySecure = written.stream().anyMatch(this::isSecure);
        RemoteTls tls = anySecure ? tls() : null;
        if (!anySecure) {
            refuseFilesWithoutTls();
        }
        List<RemoteAddress> addresses = new ArrayList<>();
        for (String each : written) {
            addresses.add(address(key, each, isSecure(each) ? tls : null));
        }
        return addresses;
    }

    private static String scheme(String address) {
        int end = address.indexOf("://");
        return end < 0 ? "" : address.substring(0, end).toLowerCase(Locale.ROOT);
    }

    private boolean isSecure(String address) {
        String scheme = scheme(address);
        return scheme.isEmpty() ? configuration.isOn(prefix + "tls") : SECURE.contains(scheme);
    }

    private RemoteAddress address(String key, String written, @Nullable RemoteTls tls) {
        int at = written.lastIndexOf('@');
        if (at >= 0) {
            throw configuration.notAllowed(
                    key,
                    "****" + written.substring(at),
                    "it without user and password; " + prefix + "user-name and " + prefix + "password take those");
        }
        Matcher parts = ADDRESS.matcher(written);
        String scheme = scheme(written);
        if (!parts.matches() || !scheme.isEmpty() && !PLAIN.contains(scheme) && !SECURE.contains(scheme)) {
            throw configuration.notAllowed(key, written, ALLOWED);
        }
        if (PLAIN.contains(scheme) && configuration.isOn(prefix + "tls")) {
            // Somebody who turns TLS on must not get a connection that anybody can read.
            throw configuration.notAllowed(
                    key,
                    written,
                    "mqtts:// or no scheme while " + prefix + "tls is true (from "
                            + configuration.source(prefix + "tls") + ")");
        }
        String digits = parts.group("port");
        int port = digits != null ? Integer.parseInt(digits) : tls != null ? SECURE_PORT : PLAIN_PORT;
        if (port == 0 || port > PORT_MAX) {
            throw configuration.notAllowed(key, written, "ports from 1 to " + PORT_MAX);
        }
        String host = parts.group("host");
        return new RemoteAddress(host.startsWith("[") ? host.substring(1, host.length() - 1) : host, port, tls);
    }

    private void refuseFilesWithoutTls() {
        for (String property : List.of("ca-file", "certificate-file", "key-file")) {
            String file = configuration.text(prefix + property);
            if (!file.isEmpty()) {
                throw new ConfigurationException(prefix + property + ": '" + file + "' (from "
                        + configuration.source(prefix + property) + ") is not allowed without TLS; set " + prefix
                        + "tls to true");
            }
        }
    }

    private RemoteTls tls() {
        return new RemoteTls(authorities(), certificate(), configuration.isOn(prefix + "verify-host"));
    }

    private @Nullable RemoteTrustManager authorities() {
        String file = configuration.text(prefix + "ca-file");
        try {
            return file.isEmpty() ? null : RemoteTrustManager.read(Path.of(file));
        } catch (CertificateException mistake) {
            throw configuration.unusable(prefix + "ca-file", mistake);
        }
    }

    private @Nullable ClientCertificate certificate() {
        String certificate = configuration.text(prefix + "certificate-file");
        String key = configuration.text(prefix + "key-file");
        if (certificate.isEmpty()) {
            if (!key.isEmpty()) {
                throw new ConfigurationException(
                        prefix + "key-file: '" + key + "' (from " + configuration.source(prefix + "key-file")
                                + ") is not allowed without " + prefix + "certificate-file");
            }
            return null;
        }
        try {
            return ClientCertificate.read(new CertificateFiles(
                    Path.of(certificate),
                    key.isEmpty() ? null : Path.of(key),
                    configuration.text(prefix + "key-password")));
        } catch (CertificateException mistake) {
            boolean ofKey = mistake.isOfKeyFile() && !key.isEmpty();
            throw configuration.unusable(prefix + (ofKey ? "key-file" : "certificate-file"), mistake);
        }
    }
}
