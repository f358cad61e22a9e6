package io.covey.tls;

import io.covey.config.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.cert.X509CRLHolder;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.openssl.PEMParser;
import org.jspecify.annotations.Nullable;

/** A set of certificate revocation lists (CRLs). Immutable. */
final class RevocationLists {
    /** The OID of the extension that marks a delta CRL. */
    private static final String DELTA = "2.5.29.27";

    private static final byte SEQUENCE = 0x30;

    /** The lists, newest first. */
    private final List<VerifiedCrl> lists;

    private final Clock clock;

    /** A revocation list, and the cached key that verified its signature. */
    private static final class VerifiedCrl {
        private final X509CRL list;
        private volatile @Nullable PublicKey by;

        VerifiedCrl(X509CRL list) {
            this.list = list;
        }

        boolean isBy(PublicKey key) {
            if (key.equals(by)) {
                return true;
            }
            try {
                list.verify(key);
                by = key;
                return true;
            } catch (GeneralSecurityException other) {
                return false;
            }
        }
    }

    private RevocationLists(List<X509CRL> lists, Clock clock) {
        this.lists = lists.stream()
                .sorted(Comparator.comparing(X509CRL::getThisUpdate).reversed())
                .map(VerifiedCrl::new)
                .toList();
        this.clock = clock;
    }

    /** Parses any number of revocation lists as PEM, or a single one as DER. */
    static RevocationLists read(Path file, byte[] bytes, Clock clock) throws CertificateException {
        try {
            List<X509CRL> lists = new ArrayList<>();
            if (bytes.length > 0 && bytes[0] == SEQUENCE) {
                lists.add(
                        (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(bytes)));
            } else {
                String text = String.join("\n", TextFile.lines(file, new ByteArrayInputStream(bytes), bytes.length));
                PEMParser parser = new PEMParser(new StringReader(text));
                for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
                    if (next instanceof X509CRLHolder list) {
                        lists.add(new JcaX509CRLConverter().getCRL(list));
                    }
                }
            }
            if (lists.isEmpty()) {
                throw new CertificateException(
                        false, "it has no revocation list; expected PEM text with BEGIN X509 CRL, or DER");
            }
            for (X509CRL list : lists) {
                if (list.getExtensionValue(DELTA) != null) {
                    throw new CertificateException(
                            false, "it contains a delta CRL; expected complete revocation lists");
                }
            }
            return new RevocationLists(lists, clock);
        } catch (IOException | CRLException | java.security.cert.CertificateException unreadable) {
            throw new CertificateException(false, "it cannot be parsed: " + unreadable.getMessage());
        }
    }

    /** Returns the earliest nextUpdate date of the lists, or null if none has one. */
    @Nullable
    Date nextUpdate() {
        return lists.stream()
                .map(each -> each.list.getNextUpdate())
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    /**
     * Checks a client's certificate chain, leaf first. The issuer of the leaf must have a revocation list; for the
     * other certificates a list is optional.
     *
     * @param authorities the trusted CAs, one of which may have signed the last certificate
     */
    void check(X509Certificate[] chain, Collection<X509Certificate> authorities)
            throws java.security.cert.CertificateException {
        for (int i = 0; i < chain.length; i++) {
            X500Principal issuer = chain[i].getIssuerX500Principal();
            VerifiedCrl list = listOf(issuer, i + 1 < chain.length ? chain[i + 1] : null, authorities);
            if (list == null && i == 0) {
                throw new java.security.cert.CertificateException("no revocation list found for " + issuer);
            } else if (list != null) {
                Date next = list.list.getNextUpdate();
                if (next != null && next.toInstant().isBefore(clock.instant())) {
                    throw new java.security.cert.CertificateException(
                            "the revocation list of " + issuer + " expired at " + next.toInstant());
                }
                if (list.list.isRevoked(chain[i])) {
                    throw new java.security.cert.CertificateException("certificate revoked");
                }
            }
        }
    }

    /** Returns whether a list, expired or not, names a certificate of the chain. */
    boolean revokes(X509Certificate[] chain, Collection<X509Certificate> authorities) {
        for (int i = 0; i < chain.length; i++) {
            VerifiedCrl list =
                    listOf(chain[i].getIssuerX500Principal(), i + 1 < chain.length ? chain[i + 1] : null, authorities);
            if (list != null && list.list.isRevoked(chain[i])) {
                return true;
            }
        }
        return false;
    }

    private @Nullable VerifiedCrl listOf(
            X500Principal issuer, @Nullable X509Certificate next, Collection<X509Certificate> authorities) {
        for (VerifiedCrl each : lists) {
            if (each.list.getIssuerX500Principal().equals(issuer)
                    && (isBy(each, issuer, next)
                            || authorities.stream().anyMatch(authority -> isBy(each, issuer, authority)))) {
                return each;
            }
        }
        return null;
    }

    private static boolean isBy(VerifiedCrl list, X500Principal issuer, @Nullable X509Certificate authority) {
        return authority != null
                && authority.getSubjectX500Principal().equals(issuer)
                && list.isBy(authority.getPublicKey());
    }
}
