package io.covey.auth.hash;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Verifies passwords against the PBKDF2 hashes of the Mosquitto plugins mosquitto-go-auth and mosquitto-auth-plug:
 * {@code PBKDF2$sha512$iterations$salt$hash}.
 */
final class PluginHash {
    private static final String PREFIX = "PBKDF2$";
    private static final int HASH_BYTES_MAX = 128;
    private static final Pattern FORM = Pattern.compile("PBKDF2\\$(?<algorithm>sha1|sha256|sha512)"
            + "\\$(?<iterations>[1-9]\\d{0,6}+)\\$(?<salt>[^$]{1,200}+)\\$(?<hash>[A-Za-z0-9+/]{2,180}+={0,2}+)");

    private PluginHash() {}

    static boolean isOne(String hash) {
        return hash.startsWith(PREFIX);
    }

    /** Returns whether the text is a valid hash for {@link #matches}. */
    static boolean isHash(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches() && iterations(text) <= Pbkdf2.ITERATIONS_MAX && decoded(parts.group("hash")).length > 0;
    }

    static int iterations(String hash) {
        return Integer.parseInt(hash.split("\\$", -1)[2]);
    }

    /** Verifies a password. One plugin Base64-decodes the salt and the other uses it as text, so both are tried. */
    static boolean matches(byte[] password, String hash) {
        Matcher parts = FORM.matcher(hash);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a PBKDF2 hash of a Mosquitto auth plugin");
        }
        String mac = "Hmac" + parts.group("algorithm").toUpperCase(Locale.ROOT);
        byte[] expected = decoded(parts.group("hash"));
        byte[] decoded = decoded(parts.group("salt"));
        byte[] letters = parts.group("salt").getBytes(StandardCharsets.UTF_8);
        int iterations = iterations(hash);
        return decoded.length > 0
                        && MessageDigest.isEqual(
                                expected, Pbkdf2.key(mac, password, decoded, iterations, expected.length))
                || MessageDigest.isEqual(expected, Pbkdf2.key(mac, password, letters, iterations, expected.length));
    }

    /** Decodes Base64. Returns an empty array if the text is invalid or too long. */
    private static byte[] decoded(String text) {
        try {
            byte[] bytes = Base64.getDecoder().decode(text);
            return bytes.length <= HASH_BYTES_MAX ? bytes : new byte[0];
        } catch (IllegalArgumentException noBase64) {
            return new byte[0];
        }
    }
}
