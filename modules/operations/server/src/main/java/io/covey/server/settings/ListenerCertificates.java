package io.covey.server.settings;

import io.covey.api.health.FindingKind;
import io.covey.api.health.HealthFinding;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.observability.BrokerMetrics;
import io.covey.tls.CertificateException;
import io.covey.tls.CertificateField;
import io.covey.tls.CertificateFiles;
import io.covey.tls.ClientTrustManager;
import io.covey.tls.ServerCertificate;
import io.covey.tls.ServerCertificates;
import io.covey.tls.TrustProblem;
import io.covey.wire.settings.CertificateIdentity;
import io.covey.wire.settings.ListenerSettings;
import io.covey.wire.settings.TlsSettings;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the certificates of TLS listeners at startup, and reloads them while the node runs. */
public final class ListenerCertificates {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.ListenerCertificates");

    private static final Set<String> SECURE_TYPES = Set.of("tls", "secure-websocket");

    private ListenerCertificates() {}

    /** Returns the TLS settings of a listener, or null if it does not use TLS. */
    static @Nullable TlsSettings of(Configuration configuration, Configuration.Listener listener) {
        String name = listener.name();
        String certificate = configuration.get(ListenerKeys.CERTIFICATE_FILE.named(name));
        String key = configuration.get(ListenerKeys.KEY_FILE.named(name));
        if (!SECURE_TYPES.contains(listener.type())) {
            // An operator who configures a certificate expects TLS, and must not silently get a plaintext listener.
            for (Key<?> file : List.<Key<?>>of(
                    ListenerKeys.CERTIFICATE_FILE,
                    ListenerKeys.CHAIN_FILE,
                    ListenerKeys.KEY_FILE,
                    ListenerKeys.CERTIFICATES,
                    ListenerKeys.CLIENT_CA_FILE,
                    ListenerKeys.CRL_FILE,
                    ListenerKeys.CIPHER_SUITES)) {
                rejectWithoutTls(configuration, file.named(name), listener);
            }
            return null;
        }
        if (certificate.isEmpty()) {
            throw new ConfigurationException(ListenerKeys.CERTIFICATE_FILE.named(name) + ": missing, since "
                    + ListenerKeys.TYPE.named(name) + " is "
                    + listener.type() + " (from " + configuration.source(ListenerKeys.TYPE.named(name))
                    + "); expected the path of a certificate, as PEM or PKCS#12");
        }
        ClientTrustManager trustManager = trustManager(configuration, name);
        ServerCertificates certificates = certificates(configuration, name, certificate, key);
        boolean javaTls =
                configuration.get(ListenerKeys.TLS_LIBRARY.named(name)).equals("java");
        return new TlsSettings(
                certificates,
                trustManager,
                configuration.get(ListenerKeys.CLIENT_CERTIFICATES.named(name)).equals("required"),
                () -> certificates.revision() + (trustManager == null ? 0 : trustManager.revision()),
                identity(configuration, name),
                chain -> trustManager == null ? null : trustManager.revocation(chain),
                () -> javaTls || (trustManager != null && trustManager.hasEdDsaOrP521Key()),
                new AtomicReference<>(TlsProfileReader.read(configuration, name)));
    }

    /** Returns how client certificates map to user names and client ids, or null if the values in CONNECT are used. */
    private static @Nullable CertificateIdentity identity(Configuration configuration, String name) {
        String named = configuration.get(ListenerKeys.CERTIFICATE_IDENTITY.named(name));
        if (named.equals("none")) {
            return null;
        }
        if (configuration.get(ListenerKeys.CLIENT_CA_FILE.named(name)).isEmpty()) {
            throw new ConfigurationException(ListenerKeys.CERTIFICATE_IDENTITY.named(name) + ": '" + named + "' (from "
                    + configuration.source(ListenerKeys.CERTIFICATE_IDENTITY.named(name)) + ") is not allowed without "
                    + ListenerKeys.CLIENT_CA_FILE.named(name)
                    + ", because the listener then requests no client certificate");
        }
        return identity(configuration, name, named);
    }

    private static CertificateIdentity identity(Configuration configuration, String name, String named) {
        String field = configuration.get(ListenerKeys.CERTIFICATE_IDENTITY_FIELD.named(name));
        CertificateField part = CertificateField.valueOf(field.replace('-', '_').toUpperCase(Locale.ROOT));
        return new CertificateIdentity(
                !named.equals("client-id"),
                !named.equals("user-name"),
                configuration.get(ListenerKeys.CLIENT_CERTIFICATES.named(name)).equals("required"),
                field.replace('-', ' '),
                part::of);
    }

    /**
     * Returns the identity mapping for certificates that a TLS-terminating proxy has verified, or null if the values in
     * CONNECT are used.
     */
    static @Nullable CertificateIdentity ofProxies(Configuration configuration, Configuration.Listener listener) {
        String name = listener.name();
        String named = configuration.get(ListenerKeys.CERTIFICATE_IDENTITY.named(name));
        if (SECURE_TYPES.contains(listener.type()) || named.equals("none")) {
            return null;
        }
        if (!configuration.get(ListenerKeys.PROXY_PROTOCOL.named(name))) {
            LOG.warn(
                    "{} has no effect, because the listener has neither TLS nor {}",
                    ListenerKeys.CERTIFICATE_IDENTITY.named(name),
                    ListenerKeys.PROXY_PROTOCOL.named(name));
            return null;
        }
        String field = configuration.get(ListenerKeys.CERTIFICATE_IDENTITY_FIELD.named(name));
        if (!field.equals("common-name")) {
            throw configuration.notAllowed(
                    ListenerKeys.CERTIFICATE_IDENTITY_FIELD.named(name),
                    field,
                    "common-name without TLS, because the PROXY protocol carries no other field");
        }
        return identity(configuration, name, named);
    }

    private static ServerCertificates certificates(
            Configuration configuration, String name, String certificate, String key) {
        CertificateFiles first = new CertificateFiles(
                Path.of(certificate),
                key.isEmpty() ? null : Path.of(key),
                configuration.get(ListenerKeys.KEY_PASSWORD.named(name)));
        ServerCertificates alone;
        try {
            alone = ServerCertificates.read(first, List.of());
        } catch (CertificateException error) {
            throw configuration.unusable(
                    (error.isOfKeyFile() && !key.isEmpty() ? ListenerKeys.KEY_FILE : ListenerKeys.CERTIFICATE_FILE)
                            .named(name),
                    error);
        }
        Key<String> chain = ListenerKeys.CHAIN_FILE.named(name);
        if (!configuration.get(chain).isEmpty()) {
            first = new CertificateFiles(
                    first.certificate(), first.key(), first.password(), Path.of(configuration.get(chain)));
            try {
                alone = ServerCertificates.read(first, List.of());
            } catch (CertificateException error) {
                throw configuration.unusable(chain, error);
            }
        }
        List<Path> further = configuration.get(ListenerKeys.CERTIFICATES.named(name)).stream()
                .map(Path::of)
                .toList();
        try {
            return further.isEmpty() ? alone : ServerCertificates.read(first, further);
        } catch (CertificateException error) {
            throw configuration.unusable(ListenerKeys.CERTIFICATES.named(name), error);
        }
    }

    private static @Nullable ClientTrustManager trustManager(Configuration configuration, String name) {
        String file = configuration.get(ListenerKeys.CLIENT_CA_FILE.named(name));
        String lists = configuration.get(ListenerKeys.CRL_FILE.named(name));
        if (file.isEmpty()) {
            if (!lists.isEmpty()) {
                throw new ConfigurationException(ListenerKeys.CRL_FILE.named(name) + ": '" + lists + "' (from "
                        + configuration.source(ListenerKeys.CRL_FILE.named(name)) + ") is not allowed without "
                        + ListenerKeys.CLIENT_CA_FILE.named(name)
                        + ", because the listener then requests no client certificate");
            }
            return null;
        }
        ClientTrustManager trustManager;
        try {
            trustManager = ClientTrustManager.read(Path.of(file));
        } catch (CertificateException error) {
            throw configuration.unusable(ListenerKeys.CLIENT_CA_FILE.named(name), error);
        }
        try {
            return lists.isEmpty() ? trustManager : trustManager.withRevocationLists(Path.of(lists));
        } catch (CertificateException error) {
            throw configuration.unusable(ListenerKeys.CRL_FILE.named(name), error);
        }
    }

    private static void rejectWithoutTls(Configuration configuration, Key<?> key, Configuration.Listener listener) {
        if (!configuration.text(key).isEmpty()) {
            Key<String> type = ListenerKeys.TYPE.named(listener.name());
            throw new ConfigurationException(key + ": '" + configuration.text(key) + "' (from "
                    + configuration.source(key) + ") is not allowed while " + type + " is " + listener.type() + "; set "
                    + type + " to tls or secure-websocket");
        }
    }

    /** Returns the certificates of all TLS listeners by listener name. */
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

    private static @Nullable ClientTrustManager authorities(ListenerSettings listener) {
        TlsSettings tls = listener.tls();
        return tls == null ? null : tls.authorities();
    }

    /** Logs a warning for each certificate that has expired or expires soon. */
    public static void warn(List<ListenerSettings> listeners, CertificateExpiryLog log) {
        certificates(listeners).forEach((listener, certificates) -> {
            for (ServerCertificate each : certificates.each()) {
                log.check("listener " + listener, each.files(), each.expires(), "clients reject it");
            }
        });
        for (ListenerSettings listener : listeners) {
            ClientTrustManager trustManager = authorities(listener);
            if (trustManager != null) {
                log.check(
                        "a client CA of listener " + listener.name(),
                        ListenerKeys.CLIENT_CA_FILE.named(listener.name()).name(),
                        trustManager.nextExpiry(),
                        "its clients are rejected");
            }
        }
    }

    /** Returns the findings for the CA files and revocation lists that refuse groups of clients, or soon will. */
    public static List<HealthFinding> findings(List<ListenerSettings> listeners) {
        List<HealthFinding> found = new ArrayList<>();
        for (ListenerSettings listener : listeners) {
            ClientTrustManager trustManager = authorities(listener);
            if (trustManager != null) {
                trustManager.problems().forEach(problem -> found.add(finding(listener.name(), problem)));
            }
        }
        return found;
    }

    private static HealthFinding finding(String listener, TrustProblem problem) {
        String subject = "listener " + listener;
        HealthFinding finding = problem.locksOut()
                ? FindingKind.CLIENTS_LOCKED_OUT.of(subject, subject + " locks clients out: " + problem.message())
                : FindingKind.LOCKOUT_RISK.of(subject, subject + " may lock clients out: " + problem.message());
        String remedy = switch (problem.cause()) {
            case CA ->
                "Renew the CA's certificate in " + ListenerKeys.CLIENT_CA_FILE.named(listener)
                        + ", or in the clients that send it. ";
            case REVOCATION_LIST ->
                "Put the current list of each CA that issues client certificates into "
                        + ListenerKeys.CRL_FILE.named(listener) + ". ";
            case CLIENT_CERTIFICATES -> "Renew their certificates, and check the node's clock. ";
        };
        return finding.withCause(problem.cause().name().toLowerCase(Locale.ROOT))
                .withRemedy(remedy + finding.remedy());
    }

    /** Registers the metrics for the expiry of certificates and revocation lists. */
    public static void registerMetrics(List<ListenerSettings> listeners, BrokerMetrics metrics) {
        certificates(listeners)
                .forEach((listener, certificates) -> metrics.addCertificate(listener, certificates::expires));
        for (ListenerSettings listener : listeners) {
            ClientTrustManager trustManager = authorities(listener);
            if (trustManager != null && trustManager.listsExpire() != null) {
                metrics.addRevocationLists(
                        listener.name(), () -> Objects.requireNonNullElse(trustManager.listsExpire(), Instant.MAX));
            }
        }
    }

    /** Returns a number that grows whenever a client certificate may have been revoked. */
    public static int revision(List<ListenerSettings> listeners) {
        int revision = 0;
        for (ListenerSettings listener : listeners) {
            ClientTrustManager trustManager = authorities(listener);
            if (trustManager != null) {
                revision += trustManager.revision();
            }
        }
        return revision;
    }

    /** Reloads the certificate files that have changed. Blocks on disk I/O. */
    public static void refresh(List<ListenerSettings> listeners) {
        certificates(listeners).values().forEach(ServerCertificates::refresh);
        for (ListenerSettings listener : listeners) {
            ClientTrustManager trustManager = authorities(listener);
            if (trustManager != null) {
                trustManager.refresh();
            }
        }
    }
}
