package io.covey.tls;

import io.covey.config.Secret;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The files of a certificate and its private key.
 *
 * @param certificate a PEM or PKCS#12 file with the certificate and its intermediates, in any order
 * @param key a PEM file, or null if the private key is in the certificate file
 * @param password the password of an encrypted key or a PKCS#12 file; empty for none
 * @param chain a file with further intermediates of a server certificate, or null
 */
public record CertificateFiles(
        Path certificate,
        @Nullable Path key,
        Secret password,
        @Nullable Path chain) {
    public CertificateFiles(Path certificate, @Nullable Path key, Secret password) {
        this(certificate, key, password, null);
    }

    public CertificateFiles(Path certificate, @Nullable Path key, String password) {
        this(certificate, key, Secret.of(password));
    }

    /**
     * Pairs each private key with its certificate.
     *
     * @param files the files in any order; one file may contain both
     */
    static List<CertificateFiles> pairs(List<Path> files, Secret password) throws CertificateException {
        Map<Path, CertificateReader> read = new LinkedHashMap<>();
        for (Path file : files) {
            CertificateReader reader = new CertificateReader(false, password.text());
            reader.read(file, CertificateReader.bytes(file, false));
            read.put(file, reader);
        }
        List<CertificateFiles> pairs = new ArrayList<>();
        Set<Path> alone = new LinkedHashSet<>(files);
        read.forEach((file, reader) -> {
            PrivateKey key = reader.key();
            Path certificate = key == null ? null : certificateOf(key, read);
            if (certificate != null) {
                pairs.add(new CertificateFiles(certificate, certificate.equals(file) ? null : file, password));
                alone.remove(file);
                alone.remove(certificate);
            }
        });
        if (!alone.isEmpty()) {
            throw new CertificateException(
                    false,
                    "no matching certificate and private key in "
                            + alone.stream().map(Path::toString).collect(Collectors.joining(", ")));
        }
        return pairs;
    }

    private static @Nullable Path certificateOf(PrivateKey key, Map<Path, CertificateReader> files) {
        for (Map.Entry<Path, CertificateReader> each : files.entrySet()) {
            if (KeyWithChain.hasCertificateOf(key, each.getValue().certificates())) {
                return each.getKey();
            }
        }
        return null;
    }

    /** Returns the file names, without the password. */
    @Override
    public String toString() {
        return key == null ? certificate.toString() : certificate + " and " + key;
    }
}
