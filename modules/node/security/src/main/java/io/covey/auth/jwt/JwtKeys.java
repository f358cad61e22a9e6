package io.covey.auth.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.proc.BadJWSException;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import io.covey.access.JsonObjects;
import io.covey.config.TextFile;
import io.covey.config.UnusableFileException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Key;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys that verify token signatures. Thread-safe. */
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

    /** Later times would overflow as milliseconds, which Nimbus does not check. */
    private static final double SECONDS_MAX = 9e15;

    /** Matches a signed token. The header is a JSON object, which starts with eyJ in Base64. */
    private static final Pattern FORM = Pattern.compile("eyJ[\\w-]*+\\.[\\w-]++\\.[\\w-]++");

    private static final int HMAC_BLOCK_BYTES = 64;
    private static final DefaultJWTClaimsVerifier<SecurityContext> PERIOD = new DefaultJWTClaimsVerifier<>(null, null);

    static {
        PERIOD.setMaxClockSkew(CLOCK_SKEW_SECONDS);
    }

    private final List<VerificationKey> keys;

    /** The index of the key that has last verified a token of each algorithm. Most tokens have the newest key. */
    private final Map<JWSAlgorithm, Integer> lastUsed = new ConcurrentHashMap<>();

    /** The keys of a source that has loaded none yet. */
    public static final JwtKeys NONE = new JwtKeys(List.of());

    private JwtKeys(List<VerificationKey> keys) {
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
            return bare == null ? ofSecret(text) : new JwtKeys(List.of(new VerificationKey(key(bare), null)));
        } catch (IOException | JOSEException | ParseException error) {
            throw unusable(file, error);
        }
    }

    private static UnusableFileException unusable(String file, Exception cause) {
        return new UnusableFileException("cannot use " + file + " for tokens: "
                + (cause instanceof IOException unreadable ? TextFile.reason(unreadable) : cause.getMessage())
                + "; expected public keys or certificates as PEM, a JSON Web Key Set, or a secret as text");
    }

    /** Parses a JSON Web Key Set or a single JSON Web Key, which must have a usable key. */
    private static JwtKeys ofSet(String json) throws JOSEException, ParseException {
        List<String> problems = new ArrayList<>();
        List<VerificationKey> keys = members(JsonObjects.parse(json), problems);
        if (keys.isEmpty()) {
            throw new JOSEException(
                    "it contains no supported key" + (problems.isEmpty() ? "" : " (" + problems.get(0) + ")"));
        }
        if (!problems.isEmpty()) {
            LOG.warn("ignoring unusable keys of a JSON Web Key Set; usable={} reason={}", keys.size(), problems.get(0));
        }
        return new JwtKeys(keys);
    }

    /** Returns the usable keys of a set or a single key. The others are ignored [RFC 7517, 5], and added to the problems. */
    private static List<VerificationKey> members(Map<String, Object> set, List<String> problems) throws ParseException {
        Map<String, Object>[] members = JSONObjectUtils.getJSONObjectArray(set, "keys");
        List<VerificationKey> keys = new ArrayList<>();
        for (Map<String, Object> member : members == null ? List.of(set) : Arrays.asList(members)) {
            try {
                Map<String, Object> given = new HashMap<>(member);
                // Some serializers, such as that of .NET, write the unset members as null or as an empty list.
                given.values().removeIf(value -> value == null || List.of().equals(value));
                JWK jwk = JWK.parse(given);
                keys.add(new VerificationKey(key(jwk), jwk));
            } catch (ParseException | IOException | JOSEException | RuntimeException unusable) {
                problems.add(String.valueOf(unusable.getMessage()));
            }
        }
        return keys;
    }

    private static Key key(JWK jwk) throws IOException, JOSEException {
        if (jwk instanceof OctetKeyPair pair && pair.getCurve().getName().startsWith("Ed")) {
            var curve = Curve.Ed448.equals(pair.getCurve())
                    ? EdECObjectIdentifiers.id_Ed448
                    : EdECObjectIdentifiers.id_Ed25519;
            return key(new SubjectPublicKeyInfo(new AlgorithmIdentifier(curve), pair.getDecodedX()));
        }
        return jwk instanceof AsymmetricJWK pair
                ? pair.toPublicKey()
                : secret(jwk.toOctetSequenceKey().toByteArray());
    }

    private static Key key(SubjectPublicKeyInfo info) throws IOException {
        return new JcaPEMKeyConverter()
                .setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC")
                .getPublicKey(info);
    }

    /** Nimbus rejects the short secrets that other brokers allow. HMAC itself pads them with zeros [RFC 2104, 2]. */
    private static Key secret(byte[] secret) throws JOSEException {
        if (secret.length < SECRET_BYTES_MIN) {
            throw new JOSEException(
                    "a secret of " + secret.length + " bytes is too short; expected " + SECRET_BYTES_MIN + " or more");
        }
        return new SecretKeySpec(Arrays.copyOf(secret, Math.max(secret.length, HMAC_BLOCK_BYTES)), "HMAC");
    }

    /**
     * Returns the public keys of a set from a URL. Any reader of that URL could sign tokens with a symmetric or private
     * key in it, so those are left out. The result may be empty, because a provider can withdraw all its keys. Errors do not
     * quote the response.
     */
    static JwtKeys ofPublishedSet(String json, String source) throws JOSEException {
        List<VerificationKey> all;
        List<String> problems = new ArrayList<>();
        try {
            Map<String, Object> set = JsonObjects.parse(json);
            all = members(set, problems);
            if (all.isEmpty()
                    && !(set.get("keys") instanceof List<?> listed
                            && listed.stream().allMatch(Map.class::isInstance))) {
                throw new ParseException("no list of keys", 0);
            }
        } catch (ParseException invalid) {
            throw new JOSEException("the response is not a JSON Web Key Set", invalid);
        }
        if (!problems.isEmpty()) {
            LOG.warn("ignoring unusable keys from {}; ignored={} reason={}", source, problems.size(), problems.get(0));
        }
        List<VerificationKey> usable =
                all.stream().filter(VerificationKey::isPublicJwk).toList();
        if (usable.size() < all.size()) {
            LOG.warn(
                    "ignoring symmetric and private keys from {}; ignored={}; put HMAC"
                            + " secrets into auth.jwt.key-file",
                    source,
                    all.size() - usable.size());
        }
        return new JwtKeys(usable);
    }

    private static JwtKeys ofPem(String text) throws IOException, JOSEException {
        List<VerificationKey> keys = new ArrayList<>();
        try (PEMParser parser = new PEMParser(new StringReader(text))) {
            for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
                SubjectPublicKeyInfo info = publicKey(next);
                if (info != null) {
                    keys.add(new VerificationKey(key(info), null));
                }
            }
        }
        if (keys.isEmpty()) {
            throw new JOSEException("it contains no public key");
        }
        return new JwtKeys(keys);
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

    private static JwtKeys ofSecret(String text) throws IOException, JOSEException {
        if (PUBLIC_TEXT.matcher(text).find()) {
            throw new JOSEException(
                    "it looks like a public key or a URL, and as an HMAC secret it would let anyone sign tokens");
        }
        return new JwtKeys(List.of(new VerificationKey(secret(text.getBytes(StandardCharsets.UTF_8)), null)));
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    /** Returns whether a token's header names one of these keys, or is malformed. If not, its key may be a new one. */
    public boolean hasKeyOf(String token) {
        try {
            String id = JWSObject.parse(token).getHeader().getKeyID();
            return id != null && keys.stream().anyMatch(key -> key.hasId(id));
        } catch (ParseException | RuntimeException invalid) {
            return true;
        }
    }

    /** Returns whether a text has the form of a signed token. */
    public static boolean isToken(String text) {
        return FORM.matcher(text).matches();
    }

    /**
     * Checks a token's signature and validity period, and returns its claims. The caller must check the audience.
     *
     * @throws BadJWSException if none of the keys has signed the token
     */
    public Map<String, Object> verify(String token) throws BadJWSException, BadJWTException {
        String payload = signedPayload(token);
        try {
            Map<String, Object> claims = JsonObjects.parse(payload);
            double expiry = claims.get("exp") instanceof Number end ? end.doubleValue() : SECONDS_MAX;
            for (String name : List.of("exp", "nbf", "iat")) {
                if (claims.get(name) instanceof Number seconds
                        && (Math.abs(seconds.doubleValue()) > SECONDS_MAX || seconds.doubleValue() > expiry)) {
                    throw new ParseException("its claim " + name + " is after exp, or is not a time in seconds", 0);
                }
            }
            PERIOD.verify(JWTClaimsSet.parse(claims), null);
            return claims;
        } catch (ParseException invalid) {
            throw new BadJWTException("the token is malformed: " + invalid.getMessage());
        } catch (BadJWTException outside) {
            throw new BadJWTException(
                    outside instanceof ExpiredJWTException
                            ? "the token has expired; the client needs a new one"
                            : "the token is not valid yet; check the clocks of this node and of the token issuer");
        }
    }

    private String signedPayload(String token) throws BadJWSException {
        try {
            JWSObject signed = JWSObject.parse(token);
            if (signed.getHeader().getCriticalParams() == null && isSigned(signed)) {
                return signed.getPayload().toString();
            }
        } catch (ParseException | RuntimeException invalid) { // Nimbus's checks of a header are partly unchecked
            throw new BadJWSException("the token has no valid header and signature", invalid);
        }
        throw new BadJWSException("the token is not signed with a known key");
    }

    private boolean isSigned(JWSObject token) {
        JWSAlgorithm algorithm = token.getHeader().getAlgorithm();
        int first = lastUsed.getOrDefault(algorithm, 0);
        for (int i = 0; i < keys.size(); i++) {
            int index = (first + i) % keys.size();
            if (keys.get(index).verifies(token)) {
                lastUsed.put(algorithm, index);
                return true;
            }
        }
        return false;
    }

    /** Omits the keys, since the result is logged. */
    @Override
    public String toString() {
        return "keys=" + keys.size();
    }
}
