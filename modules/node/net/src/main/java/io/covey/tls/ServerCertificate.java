package io.covey.tls;

import java.net.Socket;
import java.nio.file.Path;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server certificate of a listener. {@link #refresh} loads a renewed certificate without affecting existing
 * connections. Thread-safe.
 */
public final class ServerCertificate extends X509ExtendedKeyManager {
    private static final Logger LOG = LoggerFactory.getLogger(ServerCertificate.class);

    private final CertificateFiles files;
    private volatile LoadedVersion loaded;

    /** The content of the last invalid version of the files, so that its error is logged only once. */
    private byte @Nullable [] invalidBytes;

    /**
     * One loaded version of the certificate.
     *
     * @param alias identifies this version; a handshake uses it to look up the key and the chain
     * @param before the previous version, kept for handshakes that are still in progress
     */
    private record LoadedVersion(
            String alias,
            KeyWithChain identity,
            HostNames names,
            byte[] bytes,
            @Nullable LoadedVersion before) {
        LoadedVersion(String alias, KeyWithChain identity, byte[] bytes, @Nullable LoadedVersion before) {
            this(alias, identity, HostNames.of(identity.chain().get(0)), bytes, before);
        }
    }

    private ServerCertificate(CertificateFiles files, LoadedVersion loaded) {
        this.files = files;
        this.loaded = loaded;
    }

    /** Loads the certificate and its private key. */
    public static ServerCertificate read(CertificateFiles files) throws CertificateException {
        byte[] certificate = CertificateReader.bytes(files.certificate(), false);
        byte[] key = keyBytes(files);
        byte[] chain = chainBytes(files);
        return new ServerCertificate(
                files,
                new LoadedVersion(
                        "1", identity(files, certificate, key, chain), joined(joined(certificate, chain), key), null));
    }

    private static byte[] keyBytes(CertificateFiles files) throws CertificateException {
        Path key = files.key();
        return key == null ? new byte[0] : CertificateReader.bytes(key, true);
    }

    private static byte[] chainBytes(CertificateFiles files) throws CertificateException {
        Path chain = files.chain();
        return chain == null ? new byte[0] : CertificateReader.bytes(chain, false);
    }

    private static List<X509Certificate> intermediates(@Nullable Path file, byte[] chain) throws CertificateException {
        if (file == null) {
            return List.of();
        }
        CertificateReader reader = new CertificateReader(false, "");
        reader.read(file, chain);
        if (reader.certificates().isEmpty()) {
            throw new CertificateException(
                    false, "the chain file has no certificate; expected PEM text with BEGIN CERTIFICATE");
        }
        return reader.certificates();
    }

    private static byte[] joined(byte[] certificate, byte[] key) {
        byte[] both = Arrays.copyOf(certificate, certificate.length + key.length);
        System.arraycopy(key, 0, both, certificate.length, key.length);
        return both;
    }

    private static KeyWithChain identity(CertificateFiles files, byte[] certificate, byte[] key, byte[] chain)
            throws CertificateException {
        CertificateReader first = new CertificateReader(false, files.password().text());
        first.read(files.certificate(), certificate);
        if (first.certificates().isEmpty()) {
            throw new CertificateException(
                    false, "it has no certificate; expected PEM text with BEGIN CERTIFICATE, or PKCS#12");
        }
        Path keyFile = files.key();
        PrivateKey found = first.key();
        if (keyFile != null) {
            CertificateReader second =
                    new CertificateReader(true, files.password().text());
            second.read(keyFile, key);
            found = second.key();
        }
        if (found == null) {
            throw new CertificateException(
                    keyFile != null,
                    "it has no private key; expected PEM text with BEGIN PRIVATE KEY, or DER"
                            + (keyFile == null ? ", or a separate key file" : ""));
        }
        return KeyWithChain.of(
                found,
                Stream.concat(first.certificates().stream(), intermediates(files.chain(), chain).stream())
                        .distinct()
                        .toList());
    }

    /**
     * Reloads the files. Changes apply to new connections. Unusable files are logged, and the previous certificate
     * stays active. Blocks on disk I/O.
     *
     * @return whether a new certificate was loaded
     */
    public synchronized boolean refresh() {
        byte[] bytes = null;
        try {
            byte[] certificate = CertificateReader.bytes(files.certificate(), false);
            byte[] key = keyBytes(files);
            byte[] chain = chainBytes(files);
            bytes = joined(joined(certificate, chain), key);
            LoadedVersion present = loaded;
            if (Arrays.equals(bytes, present.bytes)) {
                return false;
            }
            files.password().refresh(); // a renewed key may have a new password
            KeyWithChain identity = identity(files, certificate, key, chain);
            LoadedVersion last = new LoadedVersion(present.alias, present.identity, present.bytes, null);
            loaded = new LoadedVersion(String.valueOf(Long.parseLong(present.alias) + 1), identity, bytes, last);
            LOG.info("reloaded the certificate; files={} expires={}", files, expires());
            return true;
        } catch (CertificateException error) {
            byte[] seen = bytes == null ? new byte[0] : bytes;
            if (!Arrays.equals(seen, invalidBytes)) {
                invalidBytes = seen;
                LOG.warn(
                        "reload failed, keeping the previous certificate; files={} reason={}",
                        files,
                        error.getMessage());
            }
            return false;
        }
    }

    /** Returns when the certificate or its issuer in the chain expires. Clients may have another path above that one. */
    public Instant expires() {
        return loaded.identity.chain().stream()
                .limit(2)
                .filter(each -> each.equals(leaf()) || !CertificateExtensions.isSelfIssued(each))
                .map(each -> each.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Returns the active certificate without its chain. */
    public X509Certificate leaf() {
        return loaded.identity.chain().get(0);
    }

    /** Returns the host names for which the active certificate is valid. */
    public List<String> hostNames() {
        return List.copyOf(loaded.names.names());
    }

    private @Nullable KeyWithChain identity(String alias) {
        for (LoadedVersion each = loaded; each != null; each = each.before) {
            if (each.alias.equals(alias)) {
                return each.identity;
            }
        }
        return null;
    }

    /** Returns the file names, for log messages. */
    public String files() {
        return files.toString();
    }

    /** Returns whether the certificate is valid for this host. */
    boolean isFor(String host) {
        return loaded.names.contain(host);
    }

    /** Returns whether both certificates are valid for the same hosts. */
    boolean hasNamesOf(ServerCertificate other) {
        return loaded.names.equals(other.loaded.names);
    }

    /** Returns the alias of the current version, or null if its key has a different type. */
    @Nullable
    String alias(String keyType) {
        LoadedVersion present = loaded;
        String algorithm = present.identity.key().getAlgorithm();
        return keyType.equals(algorithm) || keyType.startsWith(algorithm + "_") ? present.alias : null;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return alias(keyType);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return alias(keyType);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        String alias = alias(keyType);
        return alias == null ? null : new String[] {alias};
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        KeyWithChain identity = identity(alias);
        return identity == null ? null : identity.chain().toArray(new X509Certificate[0]);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        KeyWithChain identity = identity(alias);
        return identity == null ? null : identity.key();
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return null;
    }
}
