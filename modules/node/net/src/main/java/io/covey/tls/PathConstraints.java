package io.covey.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.misc.MiscObjectIdentifiers;
import org.bouncycastle.asn1.misc.NetscapeCertType;
import org.bouncycastle.asn1.ocsp.OCSPObjectIdentifiers;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;

/**
 * The checks of {@code openssl verify -purpose sslclient} that Java's trust manager omits. Java treats a certificate in
 * the CA file as a bare name and key, and ignores the extended key usage of every CA. Checks no signatures.
 */
final class PathConstraints {
    private static final Set<ASN1ObjectIdentifier> MAY_BE_CRITICAL = Set.of(
            Extension.basicConstraints,
            Extension.keyUsage,
            Extension.extendedKeyUsage,
            Extension.subjectAlternativeName,
            Extension.nameConstraints,
            Extension.cRLDistributionPoints,
            Extension.certificatePolicies,
            Extension.policyConstraints,
            Extension.policyMappings,
            Extension.inhibitAnyPolicy,
            MiscObjectIdentifiers.netscapeCertType,
            OCSPObjectIdentifiers.id_pkix_ocsp_nocheck);

    /** Proxy certificates (RFC 3820) and resource certificates (RFC 3779) have validation rules of their own. */
    private static final List<String> UNSUPPORTED =
            List.of("1.3.6.1.5.5.7.1.14", "1.3.6.1.5.5.7.1.7", "1.3.6.1.5.5.7.1.8");

    private PathConstraints() {}

    /**
     * Checks a certification path that starts with the client's certificate.
     *
     * @param isTrusted whether a certificate is in the CA file
     */
    static void check(List<X509Certificate> path, Instant now, Predicate<X509Certificate> isTrusted)
            throws CertificateException {
        int intermediates = 0;
        for (int i = 0; i < path.size(); i++) {
            X509Certificate link = path.get(i);
            if (now.isAfter(link.getNotAfter().toInstant()) && isTrusted.test(link)) {
                throw new CertificateExpiredException("the CA or pinned certificate has expired");
            }
            if (!PathBuilder.isValidAt(link, now)) {
                throw invalid(
                        link,
                        "is outside its validity period, " + link.getNotBefore().toInstant() + " to "
                                + link.getNotAfter().toInstant());
            }
            checkExtensions(link);
            if (i == 0) {
                checkClient(link);
            } else {
                checkCa(link, i == path.size() - 1, intermediates);
                NameConstraintCheck.check(link, path.subList(0, i));
                intermediates += CertificateExtensions.isSelfIssued(link) ? 0 : 1;
            }
        }
    }

    private static void checkExtensions(X509Certificate link) throws CertificateException {
        Set<String> critical = link.getCriticalExtensionOIDs();
        for (String id : critical == null ? Set.<String>of() : critical) {
            if (!MAY_BE_CRITICAL.contains(new ASN1ObjectIdentifier(id))) {
                throw invalid(link, "has the unknown critical extension " + id);
            }
        }
        for (String id : UNSUPPORTED) {
            if (link.getExtensionValue(id) != null) {
                throw invalid(link, "has the unsupported extension " + id);
            }
        }
        // These are read only to reject a malformed one.
        CertificateExtensions.read(link, Extension.basicConstraints, BasicConstraints::getInstance);
        CertificateExtensions.read(link, Extension.nameConstraints, NameConstraints::getInstance);
        CertificateExtensions.read(link, MiscObjectIdentifiers.netscapeCertType, ASN1BitString::getInstance);
        CertificateExtensions.read(link, Extension.authorityKeyIdentifier, AuthorityKeyIdentifier::getInstance);
        CertificateExtensions.read(link, Extension.subjectKeyIdentifier, SubjectKeyIdentifier::getInstance);
        CertificateExtensions.read(link, Extension.subjectAlternativeName, GeneralNames::getInstance);
        CertificateExtensions.read(
                link,
                Extension.cRLDistributionPoints,
                value -> CRLDistPoint.getInstance(value).getDistributionPoints());
        ExtendedKeyUsage purposes =
                CertificateExtensions.read(link, Extension.extendedKeyUsage, ExtendedKeyUsage::getInstance);
        if (purposes != null && !purposes.hasKeyPurposeId(KeyPurposeId.id_kp_clientAuth)) {
            throw invalid(link, "has an extended key usage without clientAuth");
        }
    }

    private static void checkClient(X509Certificate client) throws CertificateException {
        KeyUsage usage = CertificateExtensions.read(client, Extension.keyUsage, KeyUsage::getInstance);
        if (usage != null && !usage.hasUsages(KeyUsage.digitalSignature) && !usage.hasUsages(KeyUsage.keyAgreement)) {
            throw invalid(client, "has a key usage without digitalSignature");
        }
        ASN1BitString type =
                CertificateExtensions.read(client, MiscObjectIdentifiers.netscapeCertType, ASN1BitString::getInstance);
        if (type != null && (type.intValue() & NetscapeCertType.sslClient) == 0) {
            throw invalid(client, "has a Netscape certificate type without client");
        }
    }

    private static void checkCa(X509Certificate ca, boolean isLast, int intermediates) throws CertificateException {
        KeyUsage usage = CertificateExtensions.read(ca, Extension.keyUsage, KeyUsage::getInstance);
        if (usage != null && !usage.hasUsages(KeyUsage.keyCertSign)) {
            throw invalid(ca, "has a key usage without keyCertSign");
        }
        boolean isOldRoot = isLast
                && ca.getExtensionValue(Extension.basicConstraints.getId()) == null
                && (usage != null || (ca.getVersion() == 1 && CertificateExtensions.isSelfSigned(ca)));
        if (!isOldRoot && ca.getBasicConstraints() < 0) {
            throw invalid(ca, "is not a CA certificate");
        }
        if (!isOldRoot && ca.getBasicConstraints() < intermediates) {
            throw invalid(ca, "allows only " + ca.getBasicConstraints() + " intermediate CAs (pathlen)");
        }
    }

    static CertificateException invalid(X509Certificate link, String why) {
        return new CertificateException(ClientTrustManager.INVALID_CHAIN
                + link.getSubjectX500Principal().getName() + " " + why);
    }
}
