package io.covey.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERIA5String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.OtherName;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.jspecify.annotations.Nullable;

/** Applies the name constraints of a CA (RFC 5280, 4.2.1.10) to the names that OpenSSL applies them to. */
final class NameConstraintCheck {
    private static final Pattern URI_WITH_HOST = Pattern.compile("[^:]+://[\\w.-]*\\w([:/].*)?");

    /** An IPv4-mapped IPv6 address, as Bouncy Castle prints it. */
    private static final Pattern MAPPED_ADDRESS = Pattern.compile("#0{20}f{4}.{8}");

    /** An internationalized email address (RFC 9598), to which the constraints for email addresses apply. */
    private static final ASN1ObjectIdentifier UTF8_MAILBOX = new ASN1ObjectIdentifier("1.3.6.1.5.5.7.8.9");

    /** A common name of this form counts as a DNS name. A device name without a dot does not. */
    private static final Pattern HOST_NAME = Pattern.compile("(?!.*(\\.[.-]|-\\.))\\w[\\w-]*+\\.[\\w.-]*\\w");

    private NameConstraintCheck() {}

    /** Checks the certificates below a CA, starting with the client's. */
    static void check(X509Certificate ca, List<X509Certificate> below) throws CertificateException {
        NameConstraints constraints =
                CertificateExtensions.read(ca, Extension.nameConstraints, NameConstraints::getInstance);
        if (constraints == null) {
            return;
        }
        GeneralSubtree[] permitted = constraints.getPermittedSubtrees();
        GeneralSubtree[] excluded = constraints.getExcludedSubtrees();
        List<GeneralSubtree> all = Stream.of(permitted, excluded)
                .filter(Objects::nonNull)
                .flatMap(Arrays::stream)
                .toList();
        for (int i = 0; i < below.size(); i++) {
            X509Certificate link = below.get(i);
            if (i > 0 && CertificateExtensions.isSelfIssued(link)) {
                continue;
            }
            for (GeneralName name : names(link, i == 0)) {
                if (all.stream().anyMatch(each -> cannotCompare(each, name)) || !allows(permitted, excluded, name)) {
                    throw PathConstraints.invalid(
                            link,
                            "has the name " + name.getName() + ", which violates the name constraints of "
                                    + ca.getSubjectX500Principal());
                }
            }
        }
    }

    private static boolean allows(
            GeneralSubtree @Nullable [] permitted, GeneralSubtree @Nullable [] excluded, GeneralName name) {
        PKIXNameConstraintValidator validator = new PKIXNameConstraintValidator();
        try {
            if (permitted != null) {
                validator.intersectPermittedSubtree(permitted);
            }
            if (excluded != null) {
                Arrays.stream(excluded).forEach(validator::addExcludedSubtree);
            }
            validator.checkPermitted(name);
            validator.checkExcluded(name);
            return true;
        } catch (NameConstraintValidatorException | IllegalArgumentException | IllegalStateException violation) {
            return false;
        }
    }

    private static boolean cannotCompare(GeneralSubtree subtree, GeneralName name) {
        GeneralName base = subtree.getBase();
        if (name.getTagNo() == GeneralName.otherName) {
            return base.getTagNo() == GeneralName.otherName
                    ? typeOf(base).equals(typeOf(name))
                    : base.getTagNo() == GeneralName.rfc822Name && typeOf(name).equals(UTF8_MAILBOX);
        }
        return base.getTagNo() == name.getTagNo()
                && (!isPlain(name, base) || subtree.getMinimum().signum() != 0 || subtree.getMaximum() != null);
    }

    /** Returns false for the types and spellings of names that Bouncy Castle matches more loosely than OpenSSL. */
    private static boolean isPlain(GeneralName name, GeneralName base) {
        String text = name.getName().toString();
        return switch (name.getTagNo()) {
            case GeneralName.directoryName -> true;
            case GeneralName.dNSName -> !text.endsWith(".");
            case GeneralName.iPAddress -> !MAPPED_ADDRESS.matcher(text).matches();
            case GeneralName.uniformResourceIdentifier ->
                URI_WITH_HOST.matcher(text).matches();
            case GeneralName.rfc822Name -> {
                String mailbox = base.getName().toString();
                int at = text.lastIndexOf('@');
                yield at > 0
                        && !text.endsWith(".")
                        && (!text.equalsIgnoreCase(mailbox) || text.regionMatches(0, mailbox, 0, at));
            }
            default -> false;
        };
    }

    private static ASN1ObjectIdentifier typeOf(GeneralName otherName) {
        return OtherName.getInstance(otherName.getName()).getTypeID();
    }

    private static List<GeneralName> names(X509Certificate certificate, boolean isClient) {
        List<GeneralName> names = new ArrayList<>();
        GeneralNames alternatives =
                CertificateExtensions.read(certificate, Extension.subjectAlternativeName, GeneralNames::getInstance);
        if (alternatives != null) {
            names.addAll(List.of(alternatives.getNames()));
        }
        X500Name subject =
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        if (isClient && names.stream().noneMatch(name -> name.getTagNo() == GeneralName.dNSName)) {
            values(subject, BCStyle.CN)
                    .filter(HOST_NAME.asMatchPredicate())
                    .forEach(host -> names.add(new GeneralName(GeneralName.dNSName, host)));
        }
        values(subject, BCStyle.EmailAddress)
                .forEach(email -> names.add(new GeneralName(GeneralName.rfc822Name, new DERIA5String(email))));
        if (subject.size() > 0) {
            names.add(new GeneralName(subject));
        }
        return names;
    }

    private static Stream<String> values(X500Name subject, ASN1ObjectIdentifier type) {
        return Arrays.stream(subject.getRDNs(type))
                .flatMap(part -> Arrays.stream(part.getTypesAndValues()))
                .filter(each -> each.getType().equals(type))
                .map(each -> each.getValue().toString());
    }
}
