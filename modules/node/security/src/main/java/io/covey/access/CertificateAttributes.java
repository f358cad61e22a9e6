package io.covey.access;

import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/**
 * Extracts client attributes from the subject of a client certificate, under their lower-case short names such as cn
 * and ou.
 */
public final class CertificateAttributes {
    private CertificateAttributes() {}

    /**
     * Returns the attributes of a certificate, or an empty map for null. If a name occurs more than once, the first
     * value wins.
     */
    public static Map<String, String> of(@Nullable X509Certificate certificate) {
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
