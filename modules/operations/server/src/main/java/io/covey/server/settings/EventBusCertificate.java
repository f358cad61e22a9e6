package io.covey.server.settings;

import io.covey.cluster.ClusterSettings;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.Secret;
import io.covey.observability.BrokerMetrics;
import io.covey.tls.CertificateException;
import io.covey.tls.CertificateFiles;
import io.covey.tls.ClientTrustManager;
import io.covey.tls.ServerCertificate;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Loads the certificate that authenticates this node on the event bus. */
public final class EventBusCertificate {
    /** The value of the metric's listener label. It cannot collide with a listener name, which never contains a dot. */
    private static final String METRIC_LABEL = "cluster.event-bus";

    private static final Key<String> CERTIFICATE = ClusterKeys.EVENT_BUS_CERTIFICATE_FILE;
    private static final Key<String> CA_FILE = ClusterKeys.EVENT_BUS_CA_FILE;

    /** The OID of the serverAuth extended key usage. Every node acts as both TLS client and TLS server. */
    private static final String SERVER_AUTHENTICATION = "1.3.6.1.5.5.7.3.1";

    private EventBusCertificate() {}

    /** Returns the TLS settings of the event bus, or null if no certificate is configured. */
    static ClusterSettings.@Nullable EventBusTls of(Configuration configuration) {
        if (configuration.text(CERTIFICATE).isEmpty()) {
            for (Key<String> key : List.of(ClusterKeys.EVENT_BUS_KEY_FILE, CA_FILE)) {
                if (!configuration.text(key).isEmpty()) {
                    throw missing(configuration, CERTIFICATE, key, "the path of a certificate");
                }
            }
            return null;
        }
        if (configuration.text(CA_FILE).isEmpty()) {
            throw missing(configuration, CA_FILE, CERTIFICATE, "the path of a CA file");
        }
        ServerCertificate certificate = certificate(configuration);
        ClientTrustManager trustManager = trustManager(configuration);
        String alias = Objects.requireNonNull(alias(certificate));
        X509Certificate[] chain = Objects.requireNonNull(certificate.getCertificateChain(alias));
        check(configuration, chain, trustManager);
        return stores(Objects.requireNonNull(certificate.getPrivateKey(alias)), chain, trustManager);
    }

    /** Registers the metric for the certificate's expiry. */
    public static void registerMetrics(Supplier<@Nullable ClusterSettings> active, BrokerMetrics metrics) {
        if (tlsOf(active.get()) != null) {
            metrics.addCertificate(
                    METRIC_LABEL,
                    () -> Objects.requireNonNull(tlsOf(active.get())).expires());
        }
    }

    private static ClusterSettings.@Nullable EventBusTls tlsOf(@Nullable ClusterSettings cluster) {
        return cluster == null ? null : cluster.tls();
    }

    /** Logs a warning if the certificate has expired or expires soon. */
    public static void warn(@Nullable ClusterSettings cluster, Configuration configuration, CertificateExpiryLog log) {
        ClusterSettings.EventBusTls tls = tlsOf(cluster);
        if (tls != null) {
            String files = configuration.text(CERTIFICATE);
            log.check("the event bus", files, tls.expires(), "the other nodes reject it");
        }
    }

    private static ConfigurationException missing(
            Configuration configuration, Key<?> key, Key<?> because, String expected) {
        return new ConfigurationException(key + ": missing, since " + because + " is set (from "
                + configuration.source(because) + "); expected " + expected);
    }

    private static ServerCertificate certificate(Configuration configuration) {
        String key = configuration.get(ClusterKeys.EVENT_BUS_KEY_FILE);
        Secret password = configuration.get(ClusterKeys.EVENT_BUS_KEY_PASSWORD);
        password.refresh(); // a key that was renewed without a reload may have a new password
        try {
            return ServerCertificate.read(new CertificateFiles(
                    Path.of(configuration.text(CERTIFICATE)), key.isEmpty() ? null : Path.of(key), password));
        } catch (CertificateException error) {
            throw configuration.unusable(
                    error.isOfKeyFile() && !key.isEmpty() ? ClusterKeys.EVENT_BUS_KEY_FILE : CERTIFICATE, error);
        }
    }

    private static ClientTrustManager trustManager(Configuration configuration) {
        try {
            return ClientTrustManager.read(Path.of(configuration.text(CA_FILE)));
        } catch (CertificateException error) {
            throw configuration.unusable(CA_FILE, error);
        }
    }

    private static @Nullable String alias(ServerCertificate certificate) {
        for (String type : List.of("EC", "RSA", "EdDSA", "RSASSA-PSS")) {
            String[] aliases = certificate.getServerAliases(type, new Principal[0]);
            if (aliases != null) {
                return aliases[0];
            }
        }
        return null;
    }

    /** Fails at startup if the other nodes would reject this certificate on every connection. */
    private static void check(Configuration configuration, X509Certificate[] chain, ClientTrustManager trustManager) {
        String why;
        try {
            trustManager.checkWithJavaTrustStore(chain, chain[0].getPublicKey().getAlgorithm());
            List<String> purposes = chain[0].getExtendedKeyUsage();
            if (purposes == null || purposes.contains(SERVER_AUTHENTICATION)) {
                return;
            }
            why = "its extended key usage lacks serverAuth";
        } catch (java.security.cert.CertificateException refused) {
            why = String.valueOf(refused.getMessage());
        }
        throw new ConfigurationException(CERTIFICATE + ": '" + configuration.text(CERTIFICATE) + "' (from "
                + configuration.source(CERTIFICATE) + ") would be rejected by the other nodes: " + why
                + "; expected a currently valid certificate issued by a CA in " + CA_FILE
                + "; an extended key usage must include serverAuth and clientAuth");
    }

    private static ClusterSettings.EventBusTls stores(
            PrivateKey key, X509Certificate[] chain, ClientTrustManager trustManager) {
        String password = UUID.randomUUID().toString();
        try {
            KeyStore identity = empty();
            identity.setKeyEntry("node", key, password.toCharArray(), chain);
            KeyStore trusted = empty();
            X509Certificate[] issuers = trustManager.certificates().toArray(X509Certificate[]::new);
            for (int i = 0; i < issuers.length; i++) {
                trusted.setCertificateEntry("authority-" + i, issuers[i]);
            }
            return new ClusterSettings.EventBusTls(
                    bytes(identity, password),
                    bytes(trusted, password),
                    password,
                    chain[0].getNotAfter().toInstant());
        } catch (GeneralSecurityException | IOException impossible) {
            throw new IllegalStateException("cannot create an in-memory key store", impossible);
        }
    }

    private static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static Buffer bytes(KeyStore store, String password) throws GeneralSecurityException, IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        store.store(bytes, password.toCharArray());
        return Buffer.buffer(bytes.toByteArray());
    }
}
