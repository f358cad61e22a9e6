package io.covey.tls;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Signs certificates for tests. */
final class TestAuthority {
    private final String name;
    private final KeyPair keys;
    final X509Certificate certificate;
    private int serial = 1;

    /** @param name as in a certificate, such as {@code CN=Authority} */
    TestAuthority(String name) throws GeneralSecurityException, OperatorCreationException, IOException {
        this.name = name;
        keys = newKeys("EC", 256);
        certificate = sign(name, keys);
    }

    static KeyPair newKeys(String algorithm, int bits) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    X509Certificate sign(String subject, KeyPair of, GeneralName... alternativeNames)
            throws GeneralSecurityException, OperatorCreationException, IOException {
        return sign(subject, of, Duration.ofDays(30), alternativeNames);
    }

    /** Returns another certificate for this CA's name and key. */
    X509Certificate reissue(Duration validity) throws GeneralSecurityException, OperatorCreationException, IOException {
        return sign(name, keys, validity);
    }

    X509Certificate sign(String subject, KeyPair of, Duration validity, GeneralName... alternativeNames)
            throws GeneralSecurityException, OperatorCreationException, IOException {
        Instant now = Instant.now();
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                        new X500Principal(name),
                        BigInteger.valueOf(serial++),
                        Date.from(now.minus(Duration.ofDays(1))),
                        Date.from(now.plus(validity)),
                        new X500Principal(subject),
                        of.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(subject.equals(name)));
        if (alternativeNames.length > 0) {
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(alternativeNames));
        }
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    }

    /** A list of revoked certificates. */
    X509CRL revoke(Instant nextUpdate, X509Certificate... certificates)
            throws GeneralSecurityException, OperatorCreationException {
        X509v2CRLBuilder builder =
                new JcaX509v2CRLBuilder(new X500Principal(name), Date.from(nextUpdate.minus(Duration.ofDays(1))));
        builder.setNextUpdate(Date.from(nextUpdate));
        for (X509Certificate each : certificates) {
            builder.addCRLEntry(each.getSerialNumber(), new Date(), CRLReason.keyCompromise);
        }
        return new JcaX509CRLConverter()
                .getCRL(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    }

    /** PEM text of certificates and keys, as OpenSSL writes them. */
    static String pem(Object... parts) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            for (Object part : parts) {
                writer.writeObject(part);
            }
        }
        return text.toString();
    }

    /** The form with BEGIN PRIVATE KEY. */
    static String pkcs8(PrivateKey key) throws IOException {
        return pem(new org.bouncycastle.openssl.jcajce.JcaPKCS8Generator(key, null));
    }
}
