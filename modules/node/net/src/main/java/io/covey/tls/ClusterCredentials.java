package io.covey.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.UUID;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * A node's certificate and trusted CAs for mutual TLS within a cluster. Every node derives the same CA key from the
 * cluster secret, and issues itself a certificate for a random key. Nothing is written to disk.
 *
 * <p>During a secret rotation, the node trusts both CAs, and its chain has the new CA cross-signed by the previous one.
 * Nodes that know either secret therefore accept it.
 */
public final class ClusterCredentials {
    /**
     * The PBKDF2 iteration count. Any host that reaches a cluster port receives a certificate, against which it can
     * test guesses of the secret offline. Changing the count changes the CA, which breaks rolling upgrades.
     */
    private static final int ITERATIONS = 600_000;

    private static final String ALGORITHM = "Ed25519";
    private static final int SERIAL_BITS = 127;
    private static final int NAME_HASH_BYTES = 8;

    /** Certificates never expire (RFC 5280, section 4.1.2.5), because a node's wall clock may be decades off. */
    private static final Instant NOT_AFTER = Instant.parse("9999-12-31T23:59:59Z");

    private static final Instant NOT_BEFORE = Instant.parse("1950-01-02T00:00:00Z");

    private final String password = UUID.randomUUID().toString();
    private final KeyStore identity = emptyStore();
    private final KeyStore trusted = emptyStore();

    private record Subject(X500Name name, PrivateKey key, SubjectPublicKeyInfo publicKey, boolean isCa) {}

    private ClusterCredentials(Subject ca, Subject previousCa)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        KeyPair keys = KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
        Subject node = new Subject(
                new X500Name("CN=Covey node"),
                keys.getPrivate(),
                SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()),
                false);
        X509Certificate[] chain = {issue(node, ca), issue(ca, previousCa)};
        identity.setKeyEntry("node", node.key, password.toCharArray(), chain);
        trusted.setCertificateEntry("ca", issue(ca, ca));
        if (!previousCa.name.equals(ca.name)) {
            trusted.setCertificateEntry("previous-ca", issue(previousCa, previousCa));
        }
    }

    /**
     * Derives the credentials, which takes about half a second per new secret.
     *
     * @param previousSecret the secret that a rotation replaces, or null
     */
    public static ClusterCredentials derive(String clusterName, String secret, @Nullable String previousSecret) {
        try {
            Subject ca = deriveCa(clusterName, secret);
            return new ClusterCredentials(ca, previousSecret == null ? ca : deriveCa(clusterName, previousSecret));
        } catch (GeneralSecurityException | IOException | OperatorCreationException unsupported) {
            throw new IllegalStateException("cannot create the cluster's certificates: " + unsupported, unsupported);
        }
    }

    private static Subject deriveCa(String clusterName, String secret) throws GeneralSecurityException, IOException {
        byte[] seed = DerivedKeys.of(secret, "covey cluster CA " + clusterName, ITERATIONS);
        PrivateKey key = KeyFactory.getInstance(ALGORITHM)
                .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed));
        // The JDK cannot compute the public key of a given private key.
        SubjectPublicKeyInfo publicKey = SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(
                new Ed25519PrivateKeyParameters(seed).generatePublicKey());
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(publicKey.getEncoded());
        X500Name name = new X500Name("CN=Covey cluster CA " + HexFormat.of().formatHex(hash, 0, NAME_HASH_BYTES));
        return new Subject(name, key, publicKey, true);
    }

    private static X509Certificate issue(Subject subject, Subject issuer)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        X509v3CertificateBuilder builder = new X509v3CertificateBuilder(
                        issuer.name,
                        new BigInteger(SERIAL_BITS, new SecureRandom()),
                        Date.from(NOT_BEFORE),
                        Date.from(NOT_AFTER),
                        subject.name,
                        subject.publicKey)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(subject.isCa));
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder(ALGORITHM).build(issuer.key)));
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    /** Returns a TLS context that presents this node's certificate and trusts only the cluster's CAs. */
    public SSLContext context() {
        try {
            KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(identity, password.toCharArray());
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalStateException("cannot create the cluster's TLS context: " + unsupported, unsupported);
        }
    }

    /** Returns the node's key and certificate chain as PKCS#12. */
    public byte[] identityStore() {
        return encode(identity);
    }

    /** Returns the trusted CAs as PKCS#12. */
    public byte[] trustStore() {
        return encode(trusted);
    }

    /** Returns the random password of {@link #identityStore} and {@link #trustStore}. */
    public String storePassword() {
        return password;
    }

    private byte[] encode(KeyStore store) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            store.store(bytes, password.toCharArray());
        } catch (GeneralSecurityException | IOException impossible) {
            throw new IllegalStateException("cannot encode an in-memory key store", impossible);
        }
        return bytes.toByteArray();
    }
}
