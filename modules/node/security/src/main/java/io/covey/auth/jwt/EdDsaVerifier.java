package io.covey.auth.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.impl.BaseJWSProvider;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.util.Base64URL;
import java.util.Set;
import org.bouncycastle.crypto.CipherParameters;
import org.bouncycastle.crypto.Signer;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.params.Ed448PublicKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.crypto.signers.Ed448Signer;

/** Verifies EdDSA with Bouncy Castle. Nimbus's verifier needs Google Tink, and lacks Ed448. Thread-safe. */
final class EdDsaVerifier extends BaseJWSProvider implements JWSVerifier {
    private final CipherParameters key;

    EdDsaVerifier(OctetKeyPair pair) throws JOSEException {
        super(Set.of(JWSAlgorithm.EdDSA));
        if (Curve.Ed25519.equals(pair.getCurve())) {
            key = new Ed25519PublicKeyParameters(pair.getDecodedX());
        } else if (Curve.Ed448.equals(pair.getCurve())) {
            key = new Ed448PublicKeyParameters(pair.getDecodedX());
        } else {
            throw new JOSEException("the curve " + pair.getCurve() + " is not for signatures");
        }
    }

    @Override
    public boolean verify(JWSHeader header, byte[] signed, Base64URL signature) {
        Signer signer = key instanceof Ed25519PublicKeyParameters ? new Ed25519Signer() : new Ed448Signer(new byte[0]);
        signer.init(false, key);
        signer.update(signed, 0, signed.length);
        return signer.verifySignature(signature.decode());
    }
}
