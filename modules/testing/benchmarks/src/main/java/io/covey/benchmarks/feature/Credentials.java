package io.covey.benchmarks.feature;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import io.covey.benchmarks.report.DriverFailure;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Auth;
import io.covey.protocol.packet.ConnAck;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import javax.crypto.KeyGenerator;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** Creates the hashes, keys and tokens with which the scenarios authenticate. */
final class Credentials {
    static final String PASSWORD = "secret";

    private static final byte[] SALT = new byte[12];
    private static final int MOSQUITTO_ITERATIONS = 101;
    private static final int SCRAM_ITERATIONS = 4_096;

    private Credentials() {}

    /** Returns the hash of {@link #PASSWORD} that mosquitto_passwd writes by default. */
    static String mosquittoHash() throws GeneralSecurityException {
        return "$7$" + MOSQUITTO_ITERATIONS + "$" + base64(SALT) + "$" + base64(pbkdf2(512, MOSQUITTO_ITERATIONS));
    }

    private static byte[] pbkdf2(int bits, int iterations) throws GeneralSecurityException {
        return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                .generateSecret(new PBEKeySpec(PASSWORD.toCharArray(), SALT, iterations, bits))
                .getEncoded();
    }

    static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    static byte[] hmac(String algorithm, byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(key, algorithm));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalStateException(unsupported);
        }
    }

    /** The client's side of SCRAM-SHA-256 [RFC 5802, 3]. */
    static final class Scram {
        private static final String HMAC = "HmacSHA256";

        private final byte[] saltedPassword;
        private final byte[] clientKey;
        private final byte[] storedKey;

        Scram() throws GeneralSecurityException {
            saltedPassword = pbkdf2(256, SCRAM_ITERATIONS);
            clientKey = hmac(HMAC, saltedPassword, "Client Key");
            storedKey = MessageDigest.getInstance("SHA-256").digest(clientKey);
        }

        String hash() {
            return "SCRAM-SHA-256$" + SCRAM_ITERATIONS + ":" + base64(SALT) + "$" + base64(storedKey) + ":"
                    + base64(hmac(HMAC, saltedPassword, "Server Key"));
        }

        void authenticate(BlockingClient client, String user) throws IOException {
            String first = "n=" + user + ",r=" + UUID.randomUUID();
            client.send(BlockingClient.connectPacket(user, properties("n,," + first), null, null));
            byte[] data = client.expect(Auth.class).properties().binary(Property.AUTHENTICATION_DATA);
            String challenge = new String(Objects.requireNonNull(data), UTF_8);
            String last = "c=biws," + challenge.substring(0, challenge.indexOf(','));
            byte[] proof = hmac(HMAC, storedKey, first + "," + challenge + "," + last);
            for (int i = 0; i < proof.length; i++) {
                proof[i] ^= clientKey[i];
            }
            client.send(new Auth(ReasonCode.CONTINUE_AUTHENTICATION, properties(last + ",p=" + base64(proof))));
            if (client.expect(ConnAck.class).reason().isError()) {
                throw new DriverFailure("the broker has rejected a SCRAM proof");
            }
        }

        private static Properties properties(String data) {
            return Properties.builder()
                    .add(Property.AUTHENTICATION_METHOD, "SCRAM-SHA-256")
                    .add(Property.AUTHENTICATION_DATA, data.getBytes(UTF_8))
                    .build();
        }
    }

    /** A key that signs JSON Web Tokens, which name no key id. */
    record TokenKey(String algorithm, JWK jwk, UnaryOperator<byte[]> signer) {
        static TokenKey generate(String algorithm) throws GeneralSecurityException {
            if (algorithm.equals("HS256")) {
                byte[] secret =
                        KeyGenerator.getInstance("HmacSHA256").generateKey().getEncoded();
                return new TokenKey(
                        algorithm,
                        new OctetSequenceKey.Builder(secret).build(),
                        input -> hmac("HmacSHA256", secret, new String(input, UTF_8)));
            }
            KeyPairGenerator generator = KeyPairGenerator.getInstance(
                    Map.of("RS256", "RSA", "ES256", "EC").getOrDefault(algorithm, "Ed25519"));
            generator.initialize(Map.of("RS256", 2_048, "ES256", 256).getOrDefault(algorithm, 255));
            KeyPair pair = generator.generateKeyPair();
            Signature signature =
                    Signature.getInstance(Map.of("RS256", "SHA256withRSA", "ES256", "SHA256withECDSAinP1363Format")
                            .getOrDefault(algorithm, "Ed25519"));
            signature.initSign(pair.getPrivate());
            return new TokenKey(algorithm, jwkOf(pair.getPublic()), input -> sign(signature, input));
        }

        private static JWK jwkOf(PublicKey key) {
            if (key instanceof RSAPublicKey rsa) {
                return new RSAKey.Builder(rsa).build();
            }
            if (key instanceof ECPublicKey curve) {
                return new ECKey.Builder(Curve.P_256, curve).build();
            }
            byte[] encoded = key.getEncoded();
            byte[] point = Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length);
            return new OctetKeyPair.Builder(Curve.Ed25519, Base64URL.encode(point)).build();
        }

        private static byte[] sign(Signature signature, byte[] input) {
            try {
                signature.update(input);
                return signature.sign();
            } catch (SignatureException uninitialized) {
                throw new IllegalStateException(uninitialized);
            }
        }

        String token(Map<String, Object> claims) {
            JsonObject all = new JsonObject(new HashMap<>(claims))
                    .put("exp", Instant.now().plusSeconds(3_600).getEpochSecond());
            String input = Base64URL.encode("{\"alg\":\"" + algorithm + "\"}") + "." + Base64URL.encode(all.encode());
            return input + "." + Base64URL.encode(signer.apply(input.getBytes(UTF_8)));
        }
    }
}
