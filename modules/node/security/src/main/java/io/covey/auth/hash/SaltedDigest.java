package io.covey.auth.hash;

import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The salted MD5 and SHA hashes of EMQX, stored as {@code $digest$salt$hash} in hexadecimal. The length of the hash
 * identifies the algorithm. EMQX's files do not say where the salt goes, so every position is tried.
 */
public final class SaltedDigest {
    /** Digest algorithms by output length in bytes. */
    public static final Map<Integer, String> ALGORITHMS =
            Map.of(16, "MD5", 20, "SHA-1", 32, "SHA-256", 48, "SHA-384", 64, "SHA-512");

    private static final String PREFIX = "$digest$";
    private static final Pattern FORM =
            Pattern.compile("\\$digest\\$(?:[0-9a-f]{2}){0,200}+\\$(?:[0-9a-f]{2}){16,64}+");
    private static final HexFormat HEX = HexFormat.of();

    private SaltedDigest() {}

    public static String format(byte[] salt, byte[] digest) {
        return PREFIX + HEX.formatHex(salt) + "$" + HEX.formatHex(digest);
    }

    public static boolean isOne(String hash) {
        return hash.startsWith(PREFIX);
    }

    static boolean isHash(String text) {
        return FORM.matcher(text).matches() && ALGORITHMS.containsKey(digestOf(text).length);
    }

    private static byte[] digestOf(String hash) {
        return HEX.parseHex(hash.substring(hash.lastIndexOf('$') + 1));
    }

    static boolean matches(byte[] password, String hash) {
        return matches(password, HEX.parseHex(hash.substring(PREFIX.length(), hash.lastIndexOf('$'))), digestOf(hash));
    }

    /** Verifies a password against a digest whose length is in {@link #ALGORITHMS}. */
    public static boolean matches(byte[] password, byte[] salt, byte[] digest) {
        String algorithm = Objects.requireNonNull(ALGORITHMS.get(digest.length));
        return MessageDigest.isEqual(digest, Digest.of(algorithm, salt, password))
                || MessageDigest.isEqual(digest, Digest.of(algorithm, password, salt))
                || MessageDigest.isEqual(digest, Digest.of(algorithm, password));
    }
}
