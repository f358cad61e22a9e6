package io.covey.tls;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.security.cert.X509Extension;
import java.util.Arrays;
import java.util.function.Function;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.jspecify.annotations.Nullable;

/** Reads the extensions of certificates and revocation lists that Java's API returns only as bytes. */
final class CertificateExtensions {
    private CertificateExtensions() {}

    /** An extension cannot be parsed. Java ignores such an extension unless it is critical; OpenSSL does not. */
    static final class MalformedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        MalformedException(ASN1ObjectIdentifier extension, Exception cause) {
            super("the extension " + extension + " is malformed", cause);
        }
    }

    /** Returns an extension, or null if it is absent. Throws a {@link MalformedException}. */
    static <T> @Nullable T read(X509Extension holder, ASN1ObjectIdentifier extension, Function<Object, T> parser) {
        byte[] value = holder.getExtensionValue(extension.getId());
        try {
            return value == null ? null : parser.apply(JcaX509ExtensionUtils.parseExtensionValue(value));
        } catch (IOException | RuntimeException invalid) { // Bouncy Castle throws several unchecked exceptions
            throw new MalformedException(extension, invalid);
        }
    }

    /** Returns whether a certificate names itself as its issuer. Like OpenSSL, it does not check the signature. */
    static boolean isSelfSigned(X509Certificate certificate) {
        return isSelfIssued(certificate) && namesAsAuthority(certificate, certificate);
    }

    /** Returns whether subject and issuer are equal, as they also are when a CA certifies its own new key. */
    static boolean isSelfIssued(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    /** Returns whether the Authority Key Identifier of a certificate or list is absent or matches an issuer. */
    static boolean namesAsAuthority(X509Extension signed, X509Certificate issuer) {
        AuthorityKeyIdentifier authority =
                read(signed, Extension.authorityKeyIdentifier, AuthorityKeyIdentifier::getInstance);
        if (authority == null) {
            return true;
        }
        SubjectKeyIdentifier key = read(issuer, Extension.subjectKeyIdentifier, SubjectKeyIdentifier::getInstance);
        byte[] keyId = authority.getKeyIdentifierOctets();
        return (key == null || keyId == null || Arrays.equals(keyId, key.getKeyIdentifier()))
                && (authority.getAuthorityCertSerialNumber() == null
                        || authority.getAuthorityCertSerialNumber().equals(issuer.getSerialNumber()))
                && (authority.getAuthorityCertIssuer() == null
                        || contains(authority.getAuthorityCertIssuer(), issuer.getIssuerX500Principal()));
    }

    static boolean contains(GeneralNames names, X500Principal name) {
        X500Name wanted = X500Name.getInstance(name.getEncoded());
        return Arrays.stream(names.getNames())
                .anyMatch(each -> each.getTagNo() == GeneralName.directoryName && wanted.equals(each.getName()));
    }
}
