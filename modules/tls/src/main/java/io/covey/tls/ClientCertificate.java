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
 * The certificate that this node shows the servers that it connects to, where they ask for one. {@link #refresh} reads the files again; connections that exist
 * go on. Two of them are equal if they have the same files. From any thread.
 */
public final class ClientCertificate extends X509ExtendedKeyManager {
    private final CertificateFiles files;
    private final ServerCertificate certificate;

    private ClientCertificate(CertificateFiles files, ServerCertificate certificate) {
        this.files = files;
        this.certificate = certificate;
    }

    /** Reads the files. */
    public static ClientCertificate read(CertificateFiles files) throws CertificateException {
        return new ClientCertificate(files, ServerCertificate.read(files));
    }

    /** Reads the files again, and uses what has changed for new connections. Blocks on the disk. */
    public void refresh() {
        certificate.refresh();
    }

    /** When the certificate expires. */
    public Instant expires() {
        return certificate.expires();
    }

    /** The files, for the log. */
    public String files() {
        return files.toString();
    }

    /** The server's list of issuers makes no difference: the operator has chosen the certificate for this server. */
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
