package io.covey.wire.tls;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.cert.X509CRLHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v1CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A client certificate, its CAs and their revocation lists, which a test modifies before they are signed. */
final class GeneratedPki {
    static final List<KeyPair> KEYS =
            Stream.generate(GeneratedPki::newKeys).limit(5).toList();
    static final KeyPair UNRELATED_KEYS = KEYS.get(4);

    /** The client first, the root last. */
    final List<Certificate> chain = new ArrayList<>();

    final List<Crl> lists = new ArrayList<>();

    /** @param length the number of certificates, from 1 for a self-signed client to 4 */
    GeneratedPki(int length) {
        for (int level = 0; level < length; level++) {
            chain.add(new Certificate(level));
        }
    }

    static Instant days(int days) {
        return Instant.now().truncatedTo(ChronoUnit.HOURS).plus(Duration.ofDays(days));
    }

    Certificate client() {
        return chain.get(0);
    }

    /** Adds an empty, current revocation list of a CA. */
    Crl addList(Certificate issuer) {
        Crl list = new Crl(issuer);
        lists.add(list);
        return list;
    }

    /** A certificate before it is signed. */
    final class Certificate {
        final int level;
        final KeyPair keys;
        final Map<ASN1ObjectIdentifier, Extension> extensions = new LinkedHashMap<>();
        X500Name subject;
        Instant notBefore = days(-30);
        Instant notAfter = days(30);
        boolean isVersion1;
        boolean hasKeyIdentifiers;
        boolean isForged;

        private Certificate(int level) {
            this.level = level;
            keys = KEYS.get(level);
            subject = new X500Name("O=Plant,CN=" + (level == 0 ? "sensor-7" : "CA " + level));
            set(Extension.basicConstraints, true, new BasicConstraints(level > 0));
        }

        Certificate issuer() {
            return chain.get(Math.min(level + 1, chain.size() - 1));
        }

        BigInteger serial() {
            return BigInteger.valueOf(100L + level);
        }

        void set(ASN1ObjectIdentifier id, boolean critical, ASN1Encodable value) {
            extensions.put(id, extension(id, critical, value));
        }

        X509Certificate sign() throws GeneralSecurityException, IOException, OperatorCreationException {
            ContentSigner signer = signer(isForged ? UNRELATED_KEYS : issuer().keys);
            Date from = Date.from(notBefore);
            Date to = Date.from(notAfter);
            JcaX509CertificateConverter converter = new JcaX509CertificateConverter();
            if (isVersion1) {
                return converter.getCertificate(
                        new JcaX509v1CertificateBuilder(issuer().subject, serial(), from, to, subject, keys.getPublic())
                                .build(signer));
            }
            X509v3CertificateBuilder builder =
                    new JcaX509v3CertificateBuilder(issuer().subject, serial(), from, to, subject, keys.getPublic());
            Map<ASN1ObjectIdentifier, Extension> all = new LinkedHashMap<>();
            if (hasKeyIdentifiers) {
                JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
                for (Extension each : List.of(
                        extension(
                                Extension.subjectKeyIdentifier,
                                false,
                                identifiers.createSubjectKeyIdentifier(keys.getPublic())),
                        extension(
                                Extension.authorityKeyIdentifier,
                                false,
                                identifiers.createAuthorityKeyIdentifier(
                                        issuer().keys.getPublic())))) {
                    all.put(each.getExtnId(), each);
                }
            }
            all.putAll(extensions);
            for (Extension each : all.values()) {
                builder.addExtension(each);
            }
            return converter.getCertificate(builder.build(signer));
        }
    }

    /** A revocation list before it is signed. */
    static final class Crl {
        final Certificate issuer;
        final Map<ASN1ObjectIdentifier, Extension> extensions = new LinkedHashMap<>();
        final Map<BigInteger, @Nullable Extensions> entries = new LinkedHashMap<>();
        Instant thisUpdate = days(-2);

        @Nullable
        Instant nextUpdate = days(2);

        boolean isForged;

        private Crl(Certificate issuer) {
            this.issuer = issuer;
        }

        Crl set(ASN1ObjectIdentifier id, boolean critical, ASN1Encodable value) {
            extensions.put(id, extension(id, critical, value));
            return this;
        }

        Crl revoke(Certificate certificate) {
            entries.put(certificate.serial(), null);
            return this;
        }

        Crl valid(int fromDay, int toDay) {
            thisUpdate = days(fromDay);
            nextUpdate = days(toDay);
            return this;
        }

        X509CRLHolder sign() throws IOException, OperatorCreationException {
            X509v2CRLBuilder builder = new X509v2CRLBuilder(issuer.subject, Date.from(thisUpdate));
            if (nextUpdate != null) {
                builder.setNextUpdate(Date.from(nextUpdate));
            }
            entries.forEach((serial, more) -> builder.addCRLEntry(serial, Date.from(days(-3)), more));
            for (Extension each : extensions.values()) {
                builder.addExtension(each);
            }
            return builder.build(signer(isForged ? UNRELATED_KEYS : issuer.keys));
        }
    }

    static Extension extension(ASN1ObjectIdentifier id, boolean critical, ASN1Encodable value) {
        try {
            return Extension.create(id, critical, value);
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static String pem(List<?> parts) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            for (Object part : parts) {
                writer.writeObject(part);
            }
        }
        return text.toString();
    }

    private static ContentSigner signer(KeyPair keys) throws OperatorCreationException {
        return new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
