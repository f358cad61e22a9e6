package io.covey.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * The client certificate that this node presents to servers for mutual TLS. {@link #refresh} reloads the files without
 * affecting existing connections. Two instances are equal if they use the same files. Thread-safe.
 */
public final class ClientCertificate extends X509ExtendedKeyManager {
    private final CertificateFiles files;
    private final ServerCertificate certificate;

    private ClientCertificate(CertificateFiles files, ServerCertificate certificate) {
        this.files = files;
        this.certificate = certificate;
    }

    /** Loads the certificate and its private key. */
    public static ClientCertificate read(CertificateFiles files) throws CertificateException {
        return new ClientCertificate(files, ServerCertificate.read(files));
    }

    /** Reloads the files. Changes apply to new connections. Blocks on disk I/O. */
    public void refresh() {
        certificate.refresh();
    }

    /** Returns when the certificate expires. */
    public Instant expires() {
        return certificate.expires();
    }

    /** Returns the file names, for log messages. */
    public String files() {
        return files.toString();
    }

    /** Ignores the server's list of issuers, because the certificate was configured for this specific server. */
    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        for (String keyType : keyTypes) {
            String alias = certificate.alias(keyType);
            if (alias != null) {
                return alias;
            }
        }
        return null;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return chooseClientAlias(keyTypes, issuers, null);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        String alias = certificate.alias(keyType);
        return alias == null ? null : new String[] {alias};
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return certificate.getCertificateChain(alias);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return certificate.getPrivateKey(alias);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClientCertificate own && files.equals(own.files);
    }

    @Override
    public int hashCode() {
        return files.hashCode();
    }
}
