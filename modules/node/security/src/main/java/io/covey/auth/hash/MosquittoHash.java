package io.covey.auth.hash;

import java.security.MessageDigest;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Verifies passwords against the hashes that {@code mosquitto_passwd} writes. {@code $6$salt$hash} is the SHA-512 of
 * the password and the salt. {@code $7$iterations$salt$hash} is PBKDF2 with HMAC-SHA-512. Salt and hash are in Base64.
 * Passwords may have any length.
 */
final class MosquittoHash {
    private static final String PBKDF2 = "$7$";

    /**
     * Mosquitto's salts have 12 bytes up to version 2.0 and 64 bytes since 2.1. Possessive quantifiers avoid
     * backtracking, which speeds up large files.
     */
    private static final Pattern FORM = Pattern.compile("\\$(?:6|7\\$(?<iterations>[1-9]\\d{0,6}+))"
            + "\\$(?<salt>[A-Za-z0-9+/]{2,88}+={0,2}+)\\$(?<hash>[A-Za-z0-9+/]{86}+==)");

    private MosquittoHash() {}

    /** Returns whether the text is a valid hash for {@link #matches}. */
    static boolean isHash(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches() && parts.group("salt").length() % 4 == 0 && iterations(text) <= Pbkdf2.ITERATIONS_MAX;
    }

    /** Returns a hash's iteration count, or 0 for {@code $6$}. */
    static int iterations(String hash) {
        int from = PBKDF2.length();
        return hash.startsWith(PBKDF2) ? Integer.parseInt(hash, from, hash.indexOf('$', from), 10) : 0;
    }

    /** Verifies a password against the hash. */
    static boolean matches(byte[] password, String hash) {
        Matcher parts = FORM.matcher(hash);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a mosquitto_passwd hash");
        }
        byte[] salt = Base64.getDecoder().decode(parts.group("salt"));
        byte[] expected = Base64.getDecoder().decode(parts.group("hash"));
        int iterations = iterations(hash);
        byte[] actual = iterations == 0
                ? Digest.of("SHA-512", password, salt)
                : Pbkdf2.key("HmacSHA512", password, salt, iterations, expected.length);
        return MessageDigest.isEqual(expected, actual);
    }
}
