package io.covey.server.settings;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ManagementKeys;
import io.covey.tls.CertificateException;
import io.covey.tls.CertificateFiles;
import io.covey.tls.ServerCertificate;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Describes how a program on the same host reaches the management port of the configured node. */
public final class ManagementEndpoint {
    private static final Key<String> CERTIFICATE = ManagementKeys.CERTIFICATE_FILE;
    private static final Key<String> KEY = ManagementKeys.KEY_FILE;

    private ManagementEndpoint() {}

    /** Reads the certificate of the management port. Returns null if the port uses plain HTTP. */
    public static @Nullable ServerCertificate certificate(Configuration configuration) {
        String certificate = configuration.text(CERTIFICATE);
        String key = configuration.text(KEY);
        if (certificate.isEmpty() && key.isEmpty()) {
            return null;
        }
        if (certificate.isEmpty()) {
            throw new ConfigurationException(KEY + ": '" + key + "' (from " + configuration.source(KEY)
                    + ") is not allowed without " + CERTIFICATE);
        }
        try {
            return ServerCertificate.read(new CertificateFiles(
                    Path.of(certificate),
                    key.isEmpty() ? null : Path.of(key),
                    configuration.get(ManagementKeys.KEY_PASSWORD)));
        } catch (CertificateException error) {
            Key<String> named = error.isOfKeyFile() && !key.isEmpty() ? KEY : CERTIFICATE;
            throw configuration.unusable(named, error);
        }
    }

    /** Returns the address to connect to: the loopback address if the port listens on all addresses. */
    public static String host(Configuration configuration) {
        return ListenAddresses.connectAddress(configuration.get(ManagementKeys.HOST));
    }

    /** Returns the readable token file of the local node with this management port, or null if there is none. */
    public static @Nullable Path tokenFile(Configuration configuration, int port) {
        return LocalToken.find(configuration, port);
    }
}
