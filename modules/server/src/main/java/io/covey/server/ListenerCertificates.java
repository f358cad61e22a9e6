package io.covey.server;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.observability.BrokerMetrics;
import io.covey.tls.CertificateException;
import io.covey.tls.CertificateField;
import io.covey.tls.CertificateFiles;
import io.covey.tls.ClientTrustManager;
import io.covey.tls.ServerCertificate;
import io.covey.tls.ServerCertificates;
import io.covey.wire.CertificateIdentity;
import io.covey.wire.ListenerSettings;
import io.covey.wire.TlsSettings;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The certificates of listeners with TLS: reads them at the start, and again while the node runs. */
final class ListenerCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerCertificates.class);

    private static final Set<String> SECURE_TYPES = Set.of("tls", "secure-websocket");

    private ListenerCertificates() {}

    /** How a listener speaks TLS; null for one without TLS. */
    static @Nullable TlsSettings of(Configuration configuration, Configuration.Listener listener) {
        String prefix = "listeners." + listener.name() + ".";
        String certificate = configuration.text(prefix + "certificate-file");
        String key = configuration.text(prefix + "key-file");
        if (!SECURE_TYPES.contains(listener.type())) {
            // Somebody who names a certificate expects TLS, and must not get a listener that anybody can read.
            for (String file : List.of("certificate-file", "key-file", "certificates", "client-ca-file", "crl-file")) {
                refuseWithoutTls(configuration, prefix, file, listener);
            }
            return null;
        }
        if (certificate.isEmpty()) {
            throw new ConfigurationException(prefix + "certificate-file: missing, since " + prefix + "type is "
                    + listener.type() + " (from " + configuration.source(prefix + "type")
                    + "); it takes the path of a certificate, as PEM or PKCS#12");
        }
        ClientTrustManager authorities = authorities(configuration, prefix);
        ServerCertificates certificates = certificates(configuration, prefix, certificate, key);
        boolean javaTls = configuration.text(prefix + "tls-library").equals("java");
        return new TlsSettings(
                certificates,
                authorities,
                configuration.text(prefix + "client-certificates").equals("required"),
                () -> certificates.revision() + (authorities == null ? 0 : authorities.revision()),
                identity(configuration, prefix),
                chain -> authorities == null ? null : authorities.revocation(chain),
                () -> javaTls || (authorities != null && authorities.hasEdDsaOrP521Key()));
    }

    /** What clients are named by their certificates; null if they name themselves. */
    private static @Nullable CertificateIdentity identity(Configuration configuration, String prefix) {
        String named = configuration.text(prefix + "certificate-identity");
        if (named.equals("none")) {
            return null;
        }
        if (configuration.text(prefix + "client-ca-file").isEmpty()) {
            throw new ConfigurationException(prefix + "certificate-identity: '" + named + "' (from "
                    + configuration.source(prefix + "certificate-identity") + ") is not allowed without " + prefix
                    + "client-ca-file, since the listener asks clients for no certificate");
        }
        return identity(configuration, prefix, named);
    }

    private static CertificateIdentity identity(Configuration configuration, String prefix, String named) {
        String field = configuration.text(prefix + "certificate-identity-field");
        CertificateField part = CertificateField.valueOf(field.replace('-', '_').toUpperCase(Locale.ROOT));
        return new CertificateIdentity(
                !named.equals("client-id"),
                !named.equals("user-name"),
                configuration.text(prefix + "client-certificates").equals("required"),
                field.replace('-', ' '),
                part::of);
    }

    /** What clients of a listener without TLS are named by certificates that its proxies have verified; null if they name themselves. */
    static @Nullable CertificateIdentity ofProxies(Configuration configuration, Configuration.Listener listener) {
        String prefix = "listeners." + listener.name() + ".";
        String named = configuration.text(prefix + "certificate-identity");
        if (SECURE_TYPES.contains(listener.type()) || named.equals("none")) {
            return null;
        }
        if (!configuration.isOn(prefix + "proxy-protocol")) {
            LOG.warn(
                    "{}certificate-identity changes nothing: the listener has neither TLS nor {}proxy-protocol, so nobody tells it of certificates",
                    prefix,
                    prefix);
            return null;
        }
        String field = configuration.text(prefix + "certificate-identity-field");
        if (!field.equals("common-name")) {
            throw configuration.notAllowed(
                    prefix + "certificate-identity-field",
                    field,
                    "common-name without TLS, since proxies tell no other");
        }
        return identity(configuration, prefix, named);
    }

    private static ServerCertificates certificates(
            Configuration configuration, String prefix, String certificate, String key) {
        CertificateFiles first = new CertificateFiles(
                Path.of(certificate), key.isEmpty() ? null : Path.of(key), configuration.text(prefix + "key-password"));
        ServerCertificates alone;
        try {
            alone = ServerCertificates.read(first, List.of());
        } catch (CertificateException mistake) {
            throw configuration.unusable(
                    prefix + (mistake.isOfKeyFile() && !key.isEmpty() ? "key-file" : "certificate-file"), mistake);
        }
        List<Path> further = configuration.list(prefix + "certificates").stream()
                .map(Path::of)
                .toList();
        try {
            return further.isEmpty() ? alone : ServerCertificates.read(first, further);
        } catch (CertificateException mistake) {
            throw configuration.unusable(prefix + "certificates", mistake);
        }
    }

    private static @Nullable ClientTrustManager authorities(Configuration configuration, String prefix) {
        String file = configuration.text(prefix + "client-ca-file");
        String lists = configuration.text(prefix + "crl-file");
        if (file.isEmpty()) {
            if (!lists.isEmpty()) {
                throw new ConfigurationException(prefix + "crl-file: '" + lists + "' (from "
                        + configuration.source(prefix + "crl-file") + ") is not allowed without " + prefix
                        + "client-ca-file, since the listener asks clients for no certificate");
            }
            return null;
        }
        ClientTrustManager authorities;
        try {
            authorities = ClientTrustManager.read(Path.of(file));
        } catch (CertificateException mistake) {
            throw configuration.unusable(prefix + "client-ca-file", mistake);
        }
        try {
            return lists.isEmpty() ? authorities : authorities.withRevocationLists(Path.of(lists));
        } catch (CertificateException mistake) {
            throw configuration.unusable(prefix + "crl-file", mistake);
        }
    }

    private static void refuseWithoutTls(
            Configuration configuration, String prefix, String key, Configuration.Listener listener) {
        if (!configuration.text(prefix + key).isEmpty()) {
            throw new ConfigurationException(prefix + key + ": '" + configuration.text(prefix + key) + "' (from "
                    + configuration.source(prefix + key) + ") is not allowed while " + prefix + "type is "
                    + listener.type() + "; set " + prefix + "type to tls or secure-websocket");
        }
    }

    /** The certificates of all listeners with TLS, by the listener's name. */
    private static Map<String, ServerCertificates> certificates(List<ListenerSettings> listeners) {
        Map<String, ServerCertificates> certificates = new LinkedHashMap<>();
        for (ListenerSettings listener : listeners) {
            TlsSettings tls = listener.tls();
            if (tls != null && tls.certificate() instanceof ServerCertificates all) {
                certificates.put(listener.name(), all);
            }
        }
        return certificates;
    }

    /** Has the log warn of certificates that expire soon, or have expired. */
    static void warn(List<ListenerSettings> listeners, CertificateExpiryLog log) {
        certificates(listeners).forEach((listener, certificates) -> {
            for (ServerCertificate each : certificates.each()) {
                log.look("listener " + listener, each.files(), each.expires(), "clients refuse it");
            }
        });
        for (ListenerSettings listener : listeners) {
            if (listener.tls() != null && listener.tls().authorities() instanceof ClientTrustManager authorities) {
                log.look(
                        "a client CA of listener " + listener.name(),
                        "listeners." + listener.name() + ".client-ca-file",
                        authorities.nextExpiry(),
                        "its clients are rejected");
            }
        }
    }

    /** Adds to the metrics when certificates and revocation lists expire. */
    static void show(List<ListenerSettings> listeners, BrokerMetrics metrics) {
        certificates(listeners)
                .forEach((listener, certificates) -> metrics.addCertificate(listener, certificates::expires));
        for (ListenerSettings listener : listeners) {
            if (listener.tls() != null
                    && listener.tls().authorities() instanceof ClientTrustManager authorities
                    && authorities.listsExpire() != null) {
                metrics.addRevocationLists(
                        listener.name(), () -> Objects.requireNonNullElse(authorities.listsExpire(), Instant.MAX));
            }
        }
    }

    /** Returns a number that grows whenever a client certificate may have been revoked. */
    static int revision(List<ListenerSettings> listeners) {
        int revision = 0;
        for (ListenerSettings listener : listeners) {
            if (listener.tls() != null && listener.tls().authorities() instanceof ClientTrustManager authorities) {
                revision += authorities.revision();
            }
        }
        return revision;
    }

    /** Reads the files again, and uses those that have changed. Blocks on the disk. */
    static void refresh(List<ListenerSettings> listeners) {
        certificates(listeners).values().forEach(ServerCertificates::refresh);
        for (ListenerSettings listener : listeners) {
            if (listener.tls() != null && listener.tls().authorities() instanceof ClientTrustManager authorities) {
                authorities.refresh();
            }
        }
    }
}
