package io.covey.auth.hash;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.StringPreparation;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The stored credentials for SCRAM-SHA-256, in PostgreSQL's format:
 * {@code SCRAM-SHA-256$<iterations>:<salt>$<StoredKey>:<ServerKey>}.
 *
 * @param storedKey verifies the client's proof
 * @param serverKey proves the server to the client
 */
public record ScramHash(int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
    public static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;

    /** More iterations would tie up a thread for seconds. */
    static final int ITERATIONS_MAX = 1_000_000;

    private static final String PREFIX = "SCRAM-SHA-256$";
    private static final int ITERATIONS = 4_096;
    private static final int SALT_BYTES = 16;
    private static final int KEY_BYTES = 32;
    private static final String BASE64 = "([A-Za-z0-9+/]+={0,2})";
    private static final Pattern FORM =
            Pattern.compile("SCRAM-SHA-256\\$([0-9]{1,7}):" + BASE64 + "\\$" + BASE64 + ":" + BASE64);

    public static boolean isOne(String hash) {
        return hash.startsWith(PREFIX);
    }

    /** Parses a hash, or returns null if the text is not one. */
    public static @Nullable ScramHash parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        try {
            Base64.Decoder decoder = Base64.getDecoder();
            ScramHash hash = new ScramHash(
                    Integer.parseInt(parts.group(1)),
                    decoder.decode(parts.group(2)),
                    decoder.decode(parts.group(3)),
                    decoder.decode(parts.group(4)));
            boolean valid = hash.iterations > 0
                    && hash.iterations <= ITERATIONS_MAX
                    && hash.storedKey.length == KEY_BYTES
                    && hash.serverKey.length == KEY_BYTES;
            return valid ? hash : null;
        } catch (IllegalArgumentException noBase64) {
            return null;
        }
    }

    /** Hashes a password with a new salt. */
    public static ScramHash of(byte[] password) {
        byte[] salt = ScramFunctions.salt(SALT_BYTES, new SecureRandom());
        return of(password, salt, ITERATIONS);
    }

    public static ScramHash of(byte[] password, byte[] salt, int iterations) {
        byte[] salted = ScramFunctions.saltedPassword(
                MECHANISM,
                StringPreparation.POSTGRESQL_PREPARATION,
                new String(password, StandardCharsets.UTF_8).toCharArray(),
                salt,
                iterations);
        return new ScramHash(
                iterations,
                salt,
                ScramFunctions.storedKey(MECHANISM, ScramFunctions.clientKey(MECHANISM, salted)),
                ScramFunctions.serverKey(MECHANISM, salted));
    }

    /** Returns a hash that matches no password. The salt is stable per user name, which prevents user enumeration. */
    public static ScramHash ofNobody(String user, SecretMac mac) {
        byte[] drawn = mac.of(user.getBytes(StandardCharsets.UTF_8), "salt");
        byte[] salt = Arrays.copyOf(drawn, SALT_BYTES);
        return new ScramHash(ITERATIONS, salt, new byte[KEY_BYTES], new byte[KEY_BYTES]);
    }

    boolean matches(byte[] password) {
        return password.length > 0 && MessageDigest.isEqual(of(password, salt, iterations).storedKey, storedKey);
    }

    public String text() {
        Base64.Encoder encoder = Base64.getEncoder();
        return PREFIX + iterations + ":" + encoder.encodeToString(salt) + "$" + encoder.encodeToString(storedKey) + ":"
                + encoder.encodeToString(serverKey);
    }
}
