package io.covey.auth.jwt;

import io.covey.config.TextFile;
import io.covey.config.UnusableFileException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Key;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.OctetSequenceJsonWebKey;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys that verify token signatures. Immutable. */
public final class JwtKeys {
    static final int BYTES_MAX = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.auth.JwtKeys");

    /** A shorter secret could be found by brute force. */
    private static final int SECRET_BYTES_MIN = 8;

    /**
     * Marks of public text, which must never become an HMAC secret: damaged PEM, JWK, OpenSSH and XML keys, a URL, and
     * the Base64 of RSA, EC and EdDSA key headers.
     */
    private static final Pattern PUBLIC_TEXT = Pattern.compile(
            "BEGIN [A-Z0-9 ]*(KEY|CERTIFICATE)|\"kty\"|ssh-(rsa|ed25519) |ecdsa-sha2-|<RSAKeyValue|^https?://"
                    + "|BgkqhkiG9w0BAQ|CSqGSIb3DQEB|KoZIzj0CAQ|ByqGSM49Ag|MCowBQYDK2Vw|MEMwBQYDK2Vx|MII...KCA|MIGJAoGB");

    /** The allowed clock skew between this node and the issuer. */
    public static final int CLOCK_SKEW_SECONDS = 30;

    /** Matches a signed token. The header is a JSON object, which starts with eyJ in Base64. */
    private static final Pattern FORM = Pattern.compile("eyJ[A-Za-z0-9_-]*\\.[A-Za-z0-9_-]+\\.[A-Za-z0-9_-]+");

    private static final AlgorithmConstraints SIGNATURES = new AlgorithmConstraints(
            AlgorithmConstraints.ConstraintType.PERMIT,
            AlgorithmIdentifiers.HMAC_SHA256,
            AlgorithmIdentifiers.HMAC_SHA384,
            AlgorithmIdentifiers.HMAC_SHA512,
            AlgorithmIdentifiers.RSA_USING_SHA256,
            AlgorithmIdentifiers.RSA_USING_SHA384,
            AlgorithmIdentifiers.RSA_USING_SHA512,
            AlgorithmIdentifiers.RSA_PSS_USING_SHA256,
            AlgorithmIdentifiers.RSA_PSS_USING_SHA384,
            AlgorithmIdentifiers.RSA_PSS_USING_SHA512,
            AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256,
            AlgorithmIdentifiers.ECDSA_USING_P384_CURVE_AND_SHA384,
            AlgorithmIdentifiers.ECDSA_USING_P521_CURVE_AND_SHA512,
            AlgorithmIdentifiers.EDDSA);

    private final List<JsonWebKey> keys;

    JwtKeys(List<JsonWebKey> keys) {
        this.keys = List.copyOf(keys);
    }

    /** Reads a JSON Web Key Set, public keys or certificates as PEM, or the secret of HMAC signatures as a line of text. */
    public static JwtKeys read(Path file) throws UnusableFileException {
        try {
            return parse(TextFile.lines(file, BYTES_MAX), file.toString());
        } catch (IOException unreadable) {
            throw unusable(file.toString(), unreadable);
        }
    }

    /** Parses the lines of a key file. */
    static JwtKeys parse(List<String> lines, String file) throws UnusableFileException {
        String text = TextFile.strip(String.join("\n", lines));
        try {
            if (text.startsWith("{")) {
                return ofSet(text);
            }
            if (text.contains("-----BEGIN")) {
                return ofPem(text);
            }
            SubjectPublicKeyInfo bare = barePublicKey(text);
            return bare == null ? ofSecret(text) : new JwtKeys(List.of(jwk(bare)));
        } catch (IOException | JoseException error) {
            throw unusable(file, error);
        }
    }

    private static UnusableFileException unusable(String file, Exception cause) {
        return new UnusableFileException("cannot use " + file + " for tokens: "
                + (cause instanceof IOException unreadable ? TextFile.reason(unreadable) : cause.getMessage())
                + "; expected public keys or certificates as PEM, a JSON Web Key Set, or a secret as text");
    }

    /** Parses a JSON Web Key Set or a single JSON Web Key. */
    static JwtKeys ofSet(String json) throws JoseException {
        boolean isSet = json.contains("\"" + JsonWebKeySet.JWK_SET_MEMBER_NAME + "\"");
        List<JsonWebKey> keys =
                isSet ? new JsonWebKeySet(json).getJsonWebKeys() : List.of(JsonWebKey.Factory.newJwk(json));
        if (keys.isEmpty()) {
            throw new JoseException("it contains no supported key");
        }
        return new JwtKeys(keys);
    }

    /**
     * Returns the public keys of a set from a URL. Any reader of that URL could sign tokens with a symmetric or private
     * key in it, so those are left out. Errors do not quote the response.
     */
    static JwtKeys ofPublishedSet(String json, String source) throws JoseException {
        List<JsonWebKey> all;
        try {
            all = ofSet(json).keys;
        } catch (JoseException | RuntimeException | StackOverflowError invalid) { // jose4j casts and recurses unchecked
            throw new JoseException("the response is not a JSON Web Key Set with a supported key", invalid);
        }
        List<JsonWebKey> usable = all.stream()
                .filter(key -> key instanceof PublicJsonWebKey pair && pair.getPrivateKey() == null)
                .toList();
        if (usable.size() < all.size()) {
            LOG.warn(
                    "ignoring symmetric and private keys from {}; ignored={}; put HMAC"
                            + " secrets into auth.jwt.key-file",
                    source,
                    all.size() - usable.size());
        }
        return new JwtKeys(usable);
    }

    private static JwtKeys ofPem(String text) throws IOException, JoseException {
        List<JsonWebKey> keys = new ArrayList<>();
        try (PEMParser parser = new PEMParser(new StringReader(text))) {
            for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
                SubjectPublicKeyInfo info = publicKey(next);
                if (info != null) {
                    keys.add(jwk(info));
                }
            }
        }
        if (keys.isEmpty()) {
            throw new JoseException("it contains no public key");
        }
        return new JwtKeys(keys);
    }

    private static JsonWebKey jwk(SubjectPublicKeyInfo info) throws IOException, JoseException {
        return JsonWebKey.Factory.newJwk(new JcaPEMKeyConverter()
                .setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC")
                .getPublicKey(info));
    }

    /** Reads a public key or certificate in Base64 or hex without PEM lines, as Keycloak shows it; else null. */
    private static @Nullable SubjectPublicKeyInfo barePublicKey(String text) {
        String digits = text.replaceAll("\\s", "");
        try {
            byte[] der = digits.chars().allMatch(HexFormat::isHexDigit)
                    ? HexFormat.of().parseHex(digits)
                    : Base64.getDecoder().decode(digits.replace('-', '+').replace('_', '/'));
            if (!(ASN1Primitive.fromByteArray(der) instanceof ASN1Sequence sequence)) {
                return null;
            }
            return sequence.size() == 2
                    ? SubjectPublicKeyInfo.getInstance(sequence)
                    : new X509CertificateHolder(der).getSubjectPublicKeyInfo();
        } catch (IOException | RuntimeException notDer) {
            return null; // Bouncy Castle reports arbitrary bytes with several unchecked exceptions
        }
    }

    private static @Nullable SubjectPublicKeyInfo publicKey(Object part) {
        if (part instanceof SubjectPublicKeyInfo key) {
            return key;
        }
        if (part instanceof X509CertificateHolder certificate) {
            return certificate.getSubjectPublicKeyInfo();
        }
        return part instanceof PEMKeyPair pair ? pair.getPublicKeyInfo() : null;
    }

    private static JwtKeys ofSecret(String text) throws JoseException {
        if (PUBLIC_TEXT.matcher(text).find()) {
            throw new JoseException(
                    "it looks like a public key or a URL, and as an HMAC secret it would let anyone sign tokens");
        }
        byte[] secret = text.getBytes(StandardCharsets.UTF_8);
        if (secret.length < SECRET_BYTES_MIN) {
            throw new JoseException(
                    "a secret of " + secret.length + " bytes is too short; expected " + SECRET_BYTES_MIN + " or more");
        }
        return new JwtKeys(List.of(JsonWebKey.Factory.newJwk(new HmacKey(secret))));
    }

    /** Returns whether a text has the form of a signed token. */
    public static boolean isToken(String text) {
        return FORM.matcher(text).matches();
    }

    /** Checks a token's signature and validity period, and returns its claims. The caller must check the audience. */
    public JwtClaims verify(String token) throws InvalidJwtException {
        return new JwtConsumerBuilder()
                .setVerificationKeyResolver((signature, nesting) -> keyOf(signature))
                .setJwsAlgorithmConstraints(SIGNATURES)
                .setRelaxVerificationKeyValidation() // secrets migrated from other brokers may be shorter than 256 bits
                .setSkipDefaultAudienceValidation()
                .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS)
                .build()
                .processToClaims(token);
    }

    /** Returns whether {@link #verify} has failed because none of the keys has signed the token. */
    public static boolean isOfOtherKey(InvalidJwtException invalid) {
        // Without a cause, MISCELLANEOUS is about the claims of a correctly signed token, such as exp before nbf.
        return invalid.hasErrorCode(ErrorCodes.SIGNATURE_INVALID)
                || (invalid.hasErrorCode(ErrorCodes.MISCELLANEOUS) && invalid.getCause() != null);
    }

    /** Finds the key for a signature by its key id or, without one, by trying each candidate. */
    Key keyOf(JsonWebSignature signature) throws UnresolvableKeyException {
        String id = signature.getKeyIdHeaderValue();
        List<JsonWebKey> candidates = keys.stream()
                .filter(key ->
                        id == null || key.getKeyId() == null || key.getKeyId().equals(id))
                .filter(key -> mayVerify(key, signature.getAlgorithmHeaderValue()))
                .toList();
        for (JsonWebKey candidate : candidates) {
            if (candidates.size() == 1 || isOf(signature, candidate.getKey())) {
                return candidate.getKey();
            }
        }
        throw new UnresolvableKeyException("no matching key");
    }

    /** Applies the restrictions that a key declares [RFC 7517, 4.2 to 4.4], and the minimum length of secrets. */
    private static boolean mayVerify(JsonWebKey key, @Nullable String algorithm) {
        List<String> operations = key.getKeyOps();
        String declared = key.getAlgorithm();
        return (key.getUse() == null || key.getUse().equals("sig"))
                && (operations == null || operations.contains("verify") || operations.contains("sign"))
                && (declared == null
                        || declared.equals(algorithm)
                        || "EdDSA".equals(algorithm) && declared.startsWith("Ed"))
                && !(key instanceof OctetSequenceJsonWebKey secret
                        && secret.getOctetSequence().length < SECRET_BYTES_MIN);
    }

    private static boolean isOf(JsonWebSignature signature, Key key) {
        try {
            signature.setKey(key);
            return signature.verifySignature();
        } catch (JoseException keyOfAnotherAlgorithm) {
            return false;
        }
    }

    /** Omits the keys, since the result is logged. */
    @Override
    public String toString() {
        return "keys=" + keys.size();
    }
}
