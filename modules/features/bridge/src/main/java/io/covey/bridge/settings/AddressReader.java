package io.covey.bridge.settings;

import io.covey.config.BridgeKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.tls.CertificateException;
import io.covey.tls.CertificateFiles;
import io.covey.tls.ClientCertificate;
import io.covey.tls.RemoteTrustManager;
import io.covey.wire.remote.RemoteAddress;
import io.covey.wire.remote.RemoteTls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the addresses and TLS settings of a bridge's remote broker. */
final class AddressReader {
    private static final String ALLOWED =
            "host:port of each node of the remote broker, separated by commas, an IPv6 address as"
                    + " [address]:port; mqtt:// or mqtts:// is an optional prefix";

    private static final Pattern ADDRESS = Pattern.compile("(?:(?<scheme>[A-Za-z+-]+)://)?"
            + "(?<host>[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+(?:%[A-Za-z0-9._-]+)?])(?::(?<port>[0-9]{1,5}))?/?");

    /** The URL schemes without TLS. The hyphenated scheme is NanoMQ's. */
    private static final Set<String> PLAIN = Set.of("mqtt", "tcp", "mqtt-tcp");

    private static final Set<String> SECURE = Set.of("mqtts", "ssl", "tls", "tls+mqtt-tcp");

    private static final int PORT_MAX = 65_535;
    private static final int PLAIN_PORT = 1883;
    private static final int SECURE_PORT = 8883;

    private final Configuration configuration;
    private final String name;

    /** @param name the name of the bridge */
    AddressReader(Configuration configuration, String name) {
        this.configuration = configuration;
        this.name = name;
    }

    /** @param given names a configured key of this bridge, for the error about a missing address */
    List<RemoteAddress> read(String given) {
        Key<List<String>> key = BridgeKeys.ADDRESS.named(name);
        List<String> written = Pattern.compile("[,;\\s]+")
                .splitAsStream(configuration.text(key))
                .filter(address -> !address.isEmpty())
                .toList();
        if (written.isEmpty()) {
            throw new ConfigurationException(key + ": missing (" + given + "); expected " + ALLOWED);
        }
        boolean anySecure = written.stream().anyMatch(this::isSecure);
        RemoteTls tls = anySecure ? tls() : null;
        if (!anySecure) {
            rejectFilesWithoutTls();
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
        return scheme.isEmpty() ? configuration.get(BridgeKeys.TLS.named(name)) : SECURE.contains(scheme);
    }

    private RemoteAddress address(Key<?> key, String written, @Nullable RemoteTls tls) {
        int at = written.lastIndexOf('@');
        if (at >= 0) {
            throw configuration.notAllowed(
                    key,
                    "****" + written.substring(at),
                    "an address without credentials; use " + BridgeKeys.USER_NAME.named(name) + " and "
                            + BridgeKeys.PASSWORD.named(name) + " for them");
        }
        Matcher parts = ADDRESS.matcher(written);
        String scheme = scheme(written);
        if (!parts.matches() || !scheme.isEmpty() && !PLAIN.contains(scheme) && !SECURE.contains(scheme)) {
            throw configuration.notAllowed(key, written, ALLOWED);
        }
        if (PLAIN.contains(scheme) && configuration.get(BridgeKeys.TLS.named(name))) {
            // An operator who enables TLS must not silently get a plaintext connection.
            throw configuration.notAllowed(
                    key,
                    written,
                    "mqtts:// or no scheme while " + BridgeKeys.TLS.named(name) + " is true (from "
                            + configuration.source(BridgeKeys.TLS.named(name)) + ")");
        }
        String digits = parts.group("port");
        int port = digits != null ? Integer.parseInt(digits) : tls != null ? SECURE_PORT : PLAIN_PORT;
        if (port == 0 || port > PORT_MAX) {
            throw configuration.notAllowed(key, written, "ports from 1 to " + PORT_MAX);
        }
        String host = parts.group("host");
        return new RemoteAddress(host.startsWith("[") ? host.substring(1, host.length() - 1) : host, port, tls);
    }

    private void rejectFilesWithoutTls() {
        for (Key<String> template : List.of(BridgeKeys.CA_FILE, BridgeKeys.CERTIFICATE_FILE, BridgeKeys.KEY_FILE)) {
            Key<String> key = template.named(name);
            String file = configuration.get(key);
            if (!file.isEmpty()) {
                throw new ConfigurationException(key + ": '" + file + "' (from " + configuration.source(key)
                        + ") is not allowed without TLS; set " + BridgeKeys.TLS.named(name) + " to true");
            }
        }
    }

    private RemoteTls tls() {
        return new RemoteTls(trustManager(), certificate(), configuration.get(BridgeKeys.VERIFY_HOST.named(name)));
    }

    private @Nullable RemoteTrustManager trustManager() {
        String file = configuration.get(BridgeKeys.CA_FILE.named(name));
        try {
            return file.isEmpty() ? null : RemoteTrustManager.read(Path.of(file));
        } catch (CertificateException error) {
            throw configuration.unusable(BridgeKeys.CA_FILE.named(name), error);
        }
    }

    private @Nullable ClientCertificate certificate() {
        String certificate = configuration.get(BridgeKeys.CERTIFICATE_FILE.named(name));
        String key = configuration.get(BridgeKeys.KEY_FILE.named(name));
        if (certificate.isEmpty()) {
            if (!key.isEmpty()) {
                throw new ConfigurationException(BridgeKeys.KEY_FILE.named(name) + ": '" + key + "' (from "
                        + configuration.source(BridgeKeys.KEY_FILE.named(name)) + ") is not allowed without "
                        + BridgeKeys.CERTIFICATE_FILE.named(name));
            }
            return null;
        }
        try {
            return ClientCertificate.read(new CertificateFiles(
                    Path.of(certificate),
                    key.isEmpty() ? null : Path.of(key),
                    configuration.get(BridgeKeys.KEY_PASSWORD.named(name))));
        } catch (CertificateException error) {
            boolean ofKey = error.isOfKeyFile() && !key.isEmpty();
            throw configuration.unusable(
                    (ofKey ? BridgeKeys.KEY_FILE : BridgeKeys.CERTIFICATE_FILE).named(name), error);
        }
    }
}
