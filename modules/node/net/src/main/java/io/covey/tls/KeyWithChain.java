package io.covey.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A private key and its certificate chain, starting with the leaf certificate. */
record KeyWithChain(PrivateKey key, List<X509Certificate> chain) {
    private static final byte[] PROBE = {1, 2, 3};

    /**
     * Finds the certificate of a key, and orders the chain so that each certificate is followed by its issuer.
     *
     * @throws CertificateException if no certificate matches the key
     */
    static KeyWithChain of(PrivateKey key, List<X509Certificate> certificates) throws CertificateException {
        List<X509Certificate> others = new ArrayList<>(certificates);
        X509Certificate own = null;
        for (X509Certificate each : certificates) {
            if (belongTogether(key, each.getPublicKey())) {
                own = each;
                break;
            }
        }
        if (own == null) {
            throw new CertificateException(true, "the private key matches none of the certificates");
        }
        List<X509Certificate> chain = new ArrayList<>();
        X509Certificate next = own;
        while (next != null) {
            chain.add(next);
            others.remove(next);
            next = issuer(next, others);
        }
        return new KeyWithChain(key, List.copyOf(chain));
    }

    static boolean hasCertificateOf(PrivateKey key, List<X509Certificate> certificates) {
        return certificates.stream().anyMatch(each -> belongTogether(key, each.getPublicKey()));
    }

    private static @Nullable X509Certificate issuer(X509Certificate of, List<X509Certificate> among) {
        for (X509Certificate each : among) {
            if (each.getSubjectX500Principal().equals(of.getIssuerX500Principal())) {
                return each;
            }
        }
        return null;
    }

    private static boolean belongTogether(PrivateKey key, PublicKey of) {
        if (!key.getAlgorithm().equals(of.getAlgorithm())) {
            return false;
        }
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
        try {
            Signature signing = Signature.getInstance(algorithm);
            signing.initSign(key);
            signing.update(PROBE);
            Signature checking = Signature.getInstance(algorithm);
            checking.initVerify(of);
            checking.update(PROBE);
            return checking.verify(signing.sign());
        } catch (GeneralSecurityException unfit) {
            return false;
        }
    }
}
