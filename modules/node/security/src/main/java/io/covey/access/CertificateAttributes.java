package io.covey.access;

import io.covey.bucket.model.seen.ConnectionOrigin;
import io.covey.tls.Fingerprints;
import io.covey.tls.OpenSslNames;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/**
 * Extracts client attributes from a client certificate: its {@link #details}, and the parts of its subject under their
 * lower-case short names, such as cn and ou.
 */
public final class CertificateAttributes {
    public static final String SERIAL = ConnectionOrigin.Certificate.SERIAL;
    public static final String FINGERPRINT = "cert_fingerprint";
    public static final String ISSUER = ConnectionOrigin.Certificate.ISSUER;

    /** Its value is a time in ISO 8601. */
    public static final String EXPIRES = ConnectionOrigin.Certificate.EXPIRES;

    private static final Set<String> DETAILS = Set.of(SERIAL, FINGERPRINT, ISSUER, EXPIRES);

    private CertificateAttributes() {}

    /** Returns the serial number, fingerprint, issuer and expiry of a certificate, or an empty map for null. */
    public static Map<String, String> details(@Nullable X509Certificate certificate) {
        if (certificate == null) {
            return Map.of();
        }
        return Map.of(
                SERIAL, OpenSslNames.serial(certificate),
                FINGERPRINT, Fingerprints.of(certificate),
                ISSUER,
                        OpenSslNames.format(certificate.getIssuerX500Principal())
                                .intern(), // a fleet has few issuers
                EXPIRES, certificate.getNotAfter().toInstant().toString());
    }

    /** Adds attributes from another source. They do not replace the details of a certificate. */
    public static void addOthers(Map<String, String> attributes, Map<String, String> others) {
        boolean hasCertificate = attributes.containsKey(FINGERPRINT);
        others.forEach((name, value) -> {
            if (!DETAILS.contains(name) || !hasCertificate) {
                attributes.put(name, value);
            }
        });
    }

    /** Returns all attributes of a certificate, or an empty map for null. */
    public static Map<String, String> of(@Nullable X509Certificate certificate) {
        if (certificate == null) {
            return Map.of();
        }
        Map<String, String> all = new HashMap<>(ofSubject(certificate));
        all.putAll(details(certificate));
        return all;
    }

    /** Returns the parts of the subject, or an empty map for null. Of several with one name, the most specific wins. */
    public static Map<String, String> ofSubject(@Nullable X509Certificate certificate) {
        if (certificate == null) {
            return Map.of();
        }
        Map<String, String> attributes = new HashMap<>();
        List<Rdn> parts;
        try {
            parts = new LdapName(certificate.getSubjectX500Principal().getName()).getRdns();
        } catch (InvalidNameException unreadable) {
            return Map.of(); // the client is then treated as having no attributes
        }
        for (Rdn part : parts) { // getRdns() lists them from last to first
            if (part.getValue() instanceof String value) {
                attributes.put(part.getType().toLowerCase(Locale.ROOT), value);
            }
        }
        return Map.copyOf(attributes);
    }
}
