package io.covey.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Builds the certification path of a client's certificate as OpenSSL does. It prefers issuers from the CA file to those
 * that the client sends, and continues up to the last issuer in that file. Java's trust manager stops at the first, and
 * does not return its path. Immutable.
 */
final class PathBuilder {
    /** Java's limit for a TLS handshake. It bounds the signature checks that an unknown client can cause. */
    private static final int SENT_CERTIFICATES_MAX = 10;

    private final Map<X500Principal, List<X509Certificate>> trusted;

    PathBuilder(List<X509Certificate> certificates) {
        trusted = certificates.stream().collect(Collectors.groupingBy(X509Certificate::getSubjectX500Principal));
    }

    /**
     * Returns the path, starting with the client's certificate, or an empty list if it reaches no trusted certificate.
     *
     * @param wasVerified whether the chain was accepted before and none of its CAs was removed since. Signatures are
     *     then checked only to choose among several issuers
     */
    List<X509Certificate> build(X509Certificate[] chain, Instant now, boolean wasVerified) {
        List<X509Certificate> sent = Arrays.asList(chain).subList(0, Math.min(chain.length, SENT_CERTIFICATES_MAX));
        List<X509Certificate> path = new ArrayList<>();
        boolean isTrusted = false;
        boolean hasTrustedCa = false;
        X509Certificate link = sent.isEmpty() ? null : sent.get(0);
        while (link != null) {
            List<X509Certificate> namesakes = named(link.getSubjectX500Principal());
            int index = namesakes.indexOf(link);
            if (index >= 0) {
                isTrusted = true;
                hasTrustedCa |= !path.isEmpty();
                link = namesakes.get(index); // this instance caches the result of its signature check
            }
            path.add(link);
            List<X509Certificate> candidates = CertificateExtensions.isSelfSigned(link)
                    ? List.of()
                    : possibleIssuers(path, hasTrustedCa ? List.of() : sent, now);
            link = wasVerified && !isTrusted && candidates.size() == 1 ? candidates.get(0) : signer(candidates, link);
            if (link == null && !candidates.isEmpty()) {
                return List.of();
            }
        }
        return isTrusted ? path : List.of();
    }

    /** Returns whether a certificate is in the CA file. */
    boolean isTrusted(X509Certificate certificate) {
        return named(certificate.getSubjectX500Principal()).contains(certificate);
    }

    private List<X509Certificate> named(X500Principal subject) {
        return trusted.getOrDefault(subject, List.of());
    }

    /** Returns the certificates that the last one of a path names as its issuer, the preferred one first. */
    private List<X509Certificate> possibleIssuers(List<X509Certificate> path, List<X509Certificate> sent, Instant now) {
        X509Certificate child = path.get(path.size() - 1);
        Predicate<X509Certificate> isNamed =
                each -> each.getSubjectX500Principal().equals(child.getIssuerX500Principal())
                        && !path.contains(each)
                        && CertificateExtensions.namesAsAuthority(child, each);
        List<X509Certificate> inFile = named(child.getIssuerX500Principal());
        return (inFile.stream().anyMatch(isNamed) ? inFile : sent)
                .stream()
                        .filter(isNamed)
                        .sorted(Comparator.<X509Certificate, Boolean>comparing(each -> !isValidAt(each, now))
                                .thenComparing(each -> !CertificateExtensions.isSelfSigned(each)))
                        .toList();
    }

    private static @Nullable X509Certificate signer(List<X509Certificate> candidates, X509Certificate child) {
        for (X509Certificate candidate : candidates) {
            if (hasSigned(candidate, child)) {
                return candidate;
            }
        }
        return null;
    }

    static boolean isValidAt(X509Certificate certificate, Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }
}
