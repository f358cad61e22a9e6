package io.covey.cli.rest;

import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ManagementKeys;
import io.covey.tls.ServerCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Creates the TLS contexts with which commands verify the management port of a node. */
final class ManagementTrust {
    private static final Key<String> CERTIFICATE = ManagementKeys.CERTIFICATE_FILE;

    private ManagementTrust() {}

    /**
     * Trusts exactly the configured node's certificate, without host name verification. Local commands connect to a
     * loopback address, which the certificate does not list.
     */
    static SSLContext trusting(ServerCertificate own) {
        String[] aliases = own.getServerAliases("EC", new Principal[0]);
        String[] others = aliases == null ? own.getServerAliases("RSA", new Principal[0]) : aliases;
        X509Certificate[] chain = others == null ? null : own.getCertificateChain(others[0]);
        if (chain == null) {
            throw new ConfigurationException(CERTIFICATE + ": unsupported key type; expected EC or RSA");
        }
        return context(new PinnedTrustManager(chain[0]));
    }

    /** Trusts the CA certificates in a file. */
    static SSLContext trusting(Path caFile) {
        try (InputStream in = Files.newInputStream(caFile)) {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                trusted.setCertificateEntry(Integer.toString(trusted.size()), authority);
            }
            TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init(trusted);
            return context(managers.getTrustManagers());
        } catch (IOException | GeneralSecurityException e) {
            throw new ConfigurationException("--ca-file: '" + caFile + "' cannot be used: " + e.getMessage());
        }
    }

    private static SSLContext context(TrustManager... managers) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support TLS", e);
        }
    }

    /** A trust manager that accepts a single pinned certificate. */
    private static final class PinnedTrustManager extends X509ExtendedTrustManager {
        private final X509Certificate trusted;

        PinnedTrustManager(X509Certificate trusted) {
            this.trusted = trusted;
        }

        private void check(X509Certificate[] chain) throws java.security.cert.CertificateException {
            if (chain.length == 0 || !chain[0].equals(trusted)) {
                throw new java.security.cert.CertificateException("the node's certificate differs from " + CERTIFICATE);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws java.security.cert.CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws java.security.cert.CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws java.security.cert.CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws java.security.cert.CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws java.security.cert.CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws java.security.cert.CertificateException {
            check(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
