package io.covey.auth.jwt;

import com.nimbusds.jose.Algorithm;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import java.io.IOException;
import java.security.Key;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Set;
import java.util.stream.Collectors;
import javax.crypto.SecretKey;
import org.bouncycastle.crypto.CipherParameters;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.Signer;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA384Digest;
import org.bouncycastle.crypto.digests.SHA512Digest;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.signers.DSADigestSigner;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.crypto.signers.Ed448Signer;
import org.bouncycastle.crypto.signers.PlainDSAEncoding;
import org.bouncycastle.crypto.util.PublicKeyFactory;
import org.jspecify.annotations.Nullable;

/**
 * One key that verifies token signatures. Its type must fit a token's algorithm, so a public key is never an HMAC
 * secret. Elliptic curves use Bouncy Castle, which is faster than the JDK's verifier. Thread-safe.
 */
final class VerificationKey {
    private static final DefaultJWSVerifierFactory VERIFIERS = new DefaultJWSVerifierFactory();

    private final Key key;
    private final @Nullable JWK jwk;
    private final Set<JWSAlgorithm> algorithms;

    /** A key on an elliptic curve, or null. It keeps the tables that its first verification computes. */
    private final @Nullable CipherParameters point;

    /** @param jwk the JSON Web Key that restricts the key, if it is from one */
    VerificationKey(Key key, @Nullable JWK jwk) throws IOException {
        this.key = key;
        this.jwk = jwk;
        algorithms = algorithmsOf(key);
        boolean isOnCurve = !algorithms.isEmpty() && (key instanceof ECPublicKey || key instanceof EdECPublicKey);
        try {
            point = isOnCurve ? PublicKeyFactory.createKey(key.getEncoded()) : null;
        } catch (IllegalArgumentException invalid) {
            throw new IOException("the key is not a point of its curve", invalid);
        }
    }

    private static Set<JWSAlgorithm> algorithmsOf(Key key) {
        if (key instanceof ECPublicKey onCurve) {
            Curve curve = Curve.forECParameterSpec(onCurve.getParams());
            return JWSAlgorithm.Family.EC.stream()
                    .filter(algorithm ->
                            curve != null && Curve.forJWSAlgorithm(algorithm).contains(curve))
                    .collect(Collectors.toSet());
        }
        if (key instanceof EdECPublicKey) {
            return Set.of(JWSAlgorithm.EdDSA);
        }
        return key instanceof SecretKey
                ? JWSAlgorithm.Family.HMAC_SHA
                : key instanceof RSAPublicKey ? JWSAlgorithm.Family.RSA : Set.of();
    }

    boolean isPublicJwk() {
        return jwk != null && !jwk.isPrivate();
    }

    boolean hasId(String id) {
        return jwk != null && id.equals(jwk.getKeyID());
    }

    boolean verifies(JWSObject token) {
        JWSHeader header = token.getHeader();
        if (!algorithms.contains(header.getAlgorithm()) || (jwk != null && !mayVerify(jwk, header))) {
            return false;
        }
        if (point != null) {
            Signer signer = signer(header.getAlgorithm());
            byte[] input = token.getSigningInput();
            signer.init(false, point);
            signer.update(input, 0, input.length);
            return signer.verifySignature(token.getSignature().decode());
        }
        try {
            return token.verify(VERIFIERS.createJWSVerifier(header, key));
        } catch (JOSEException unusable) { // such as a secret that is too short for the algorithm
            return false;
        }
    }

    private Signer signer(JWSAlgorithm algorithm) {
        if (algorithm.equals(JWSAlgorithm.EdDSA)) {
            return point instanceof Ed25519PublicKeyParameters ? new Ed25519Signer() : new Ed448Signer(new byte[0]);
        }
        Digest digest = algorithm.equals(JWSAlgorithm.ES512)
                ? new SHA512Digest()
                : algorithm.equals(JWSAlgorithm.ES384) ? new SHA384Digest() : new SHA256Digest();
        return new DSADigestSigner(new ECDSASigner(), digest, PlainDSAEncoding.INSTANCE); // [RFC 7518, 3.4]
    }

    /** Applies the id and the restrictions that a key declares [RFC 7517, 4.2 to 4.5]. */
    private static boolean mayVerify(JWK jwk, JWSHeader header) {
        String id = header.getKeyID();
        Set<KeyOperation> operations = jwk.getKeyOperations();
        Algorithm declared = jwk.getAlgorithm();
        return (id == null || jwk.getKeyID() == null || jwk.getKeyID().equals(id))
                && (jwk.getKeyUse() == null || jwk.getKeyUse().equals(KeyUse.SIGNATURE))
                && (operations == null
                        || operations.contains(KeyOperation.VERIFY)
                        || operations.contains(KeyOperation.SIGN))
                && (declared == null
                        || declared.equals(header.getAlgorithm())
                        || (jwk instanceof OctetKeyPair && declared.getName().startsWith("Ed")));
    }
}
