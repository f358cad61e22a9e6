package io.covey.it.tls;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.atomic.AtomicLong;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A key with its certificate and the issuer of that. Unlike {@code openssl}, it can have any subject and validity. */
public record Credential(
        KeyPair keys,
        X509CertificateHolder certificate,
        @Nullable Credential issuer) {
    public static final Duration YEAR = Duration.ofDays(365);

    private static final AtomicLong SERIALS = new AtomicLong(0x100);

    /** Generates a key: RSA, Ed25519, or P-256, P-384 or P-521. */
    static KeyPair newKeys(String type) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(type.startsWith("P-") ? "EC" : type);
        if (!type.equals("Ed25519")) {
            generator.initialize(type.equals("RSA") ? 2_048 : Integer.parseInt(type.substring(2)));
        }
        return generator.generateKeyPair();
    }

    public static Credential root(String name, String keyType) throws Exception {
        return create(null, new X500Name(name), newKeys(keyType), YEAR, asCa());
    }

    Credential intermediate(String name, String keyType) throws Exception {
        return sign(new X500Name(name), newKeys(keyType), YEAR, asCa());
    }

    public Credential sign(String name, Duration validity) throws Exception {
        return sign(new X500Name(name), newKeys("P-256"), validity);
    }

    /** Issues a certificate that is valid from ten days ago until this time from now. */
    Credential sign(X500Name name, KeyPair of, Duration validity, Extension... extensions) throws Exception {
        return create(this, name, of, validity, extensions);
    }

    private static Extension asCa() throws IOException {
        return Extension.create(Extension.basicConstraints, true, new BasicConstraints(true));
    }

    private static Credential create(
            @Nullable Credential issuer, X500Name name, KeyPair keys, Duration validity, Extension... extensions)
            throws Exception {
        X509v3CertificateBuilder builder = new X509v3CertificateBuilder(
                issuer == null ? name : issuer.certificate.getSubject(),
                BigInteger.valueOf(SERIALS.incrementAndGet()),
                in(Duration.ofDays(-10)),
                in(validity),
                name,
                SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()));
        for (Extension extension : extensions) {
            builder.addExtension(extension);
        }
        return new Credential(keys, builder.build(signer(issuer == null ? keys : issuer.keys)), issuer);
    }

    private static Date in(Duration time) {
        return Date.from(Instant.now().plus(time));
    }

    private static ContentSigner signer(KeyPair keys) throws Exception {
        return new JcaContentSignerBuilder(
                        keys.getPublic().getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA")
                .build(keys.getPrivate());
    }

    /** Returns a revocation list as PEM, which was issued ten days ago and expires this time from now. */
    String revocationList(Duration validity, Credential... revoked) throws Exception {
        X509v2CRLBuilder builder = new X509v2CRLBuilder(certificate.getSubject(), in(Duration.ofDays(-10)));
        builder.setNextUpdate(in(validity));
        for (Credential each : revoked) {
            builder.addCRLEntry(each.certificate.getSerialNumber(), in(Duration.ZERO), CRLReason.keyCompromise);
        }
        return pem(builder.build(signer(keys)));
    }

    /** Writes the certificate with its intermediates to {@code NAME.crt}, and the key to {@code NAME.key}. Returns the path without a suffix. */
    public String write(Path directory, String name) throws IOException {
        StringBuilder chain = new StringBuilder(pem(certificate));
        for (Credential ca = issuer; ca != null && ca.issuer != null; ca = ca.issuer) {
            chain.append(pem(ca.certificate));
        }
        Files.writeString(directory.resolve(name + ".crt"), chain);
        Files.writeString(directory.resolve(name + ".key"), pem(new JcaPKCS8Generator(keys.getPrivate(), null)));
        return directory.resolve(name).toString();
    }

    static String pem(Object part) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(part);
        }
        return text.toString();
    }
}
