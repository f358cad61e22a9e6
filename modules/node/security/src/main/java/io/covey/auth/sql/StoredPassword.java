package io.covey.auth.sql;

import io.covey.auth.hash.Digest;
import io.covey.auth.hash.PasswordHash;
import io.covey.auth.hash.Pbkdf2;
import io.covey.auth.hash.SaltedDigest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A password as stored in a database. The columns determine how it is verified: a self-describing hash as in password
 * files, a plain digest with an optional salt column, or PBKDF2 if there is an iteration count.
 */
final class StoredPassword {
    /** The columns that this class reads. */
    static final Set<String> COLUMNS =
            Set.of("password_hash", "password", "plain_password", "salt", "iterations", "algorithm");

    private static final String PLAIN = "plain_password";
    private static final Pattern HEX = Pattern.compile("([0-9A-Fa-f]{2})+");

    /** The output of MySQL's PASSWORD function, a double SHA-1. */
    private static final Pattern OF_MYSQL = Pattern.compile("\\*[0-9A-Fa-f]{40}");

    private static final Pattern ITERATIONS = Pattern.compile("[1-9]\\d{0,6}");
    private static final Pattern BEGINNING = Pattern.compile("(\\$[A-Za-z0-9-]{1,20}\\$|\\{[A-Za-z0-9-]{1,20}}).*");

    private final String name;
    private final long duration;
    private final Comparison comparison;

    private interface Comparison {
        boolean matches(byte[] password);
    }

    /**
     * @param name identifies it in the password cache; must not contain U+0000
     * @param duration the relative cost of a verification
     */
    private StoredPassword(String name, long duration, Comparison comparison) {
        this.name = name;
        this.duration = duration;
        this.comparison = comparison;
    }

    /** Returns the column with the password or its hash, or null. A result's only column may have any name. */
    static @Nullable String column(List<String> names) {
        for (String name : List.of(PLAIN, "password_hash", "password")) {
            if (names.contains(name)) {
                return name;
            }
        }
        return names.size() == 1 ? names.get(0) : null;
    }

    /** Parses a non-null password column. Returns null if its format is unknown. */
    static @Nullable StoredPassword of(SqlRow row, String column) {
        byte[] value = row.bytes(column);
        if (column.equals(PLAIN)) {
            return new StoredPassword("", 0, password -> value.length > 0 && MessageDigest.isEqual(value, password));
        }
        String text = new String(value, StandardCharsets.ISO_8859_1).strip();
        if (PasswordHash.isHash(text)
                && PasswordHash.hasCapacity(text, Runtime.getRuntime().maxMemory())) {
            return new StoredPassword(
                    text, PasswordHash.duration(text), password -> PasswordHash.matches(password, text));
        }
        if (OF_MYSQL.matcher(text).matches()) {
            byte[] digest = HexFormat.of().parseHex(text, 1, text.length());
            return new StoredPassword(
                    text,
                    0,
                    password -> MessageDigest.isEqual(digest, Digest.of("SHA-1", Digest.of("SHA-1", password))));
        }
        if (HEX.matcher(text).matches()) {
            return ofDigest(row, HexFormat.of().parseHex(text));
        }
        return row.isBinary(column) ? ofDigest(row, value) : null;
    }

    private static @Nullable StoredPassword ofDigest(SqlRow row, byte[] digest) {
        byte[] salt = row.bytes("salt");
        String iterations = row.text("iterations");
        if (iterations != null) {
            return ofPbkdf2(digest, salt, iterations, row.text("algorithm"));
        }
        return SaltedDigest.ALGORITHMS.containsKey(digest.length)
                ? new StoredPassword("", 0, password -> SaltedDigest.matches(password, salt, digest))
                : null;
    }

    private static @Nullable StoredPassword ofPbkdf2(
            byte[] key, byte[] salt, String iterations, @Nullable String algorithm) {
        String digest = algorithm == null ? SaltedDigest.ALGORITHMS.get(key.length) : javaName(algorithm);
        int count = ITERATIONS.matcher(iterations).matches() ? Integer.parseInt(iterations) : 0;
        if (digest == null
                || !SaltedDigest.ALGORITHMS.containsValue(digest)
                || count == 0
                || count > Pbkdf2.ITERATIONS_MAX) {
            return null;
        }
        String mac = "Hmac" + digest.replace("-", "");
        HexFormat hex = HexFormat.of();
        return new StoredPassword(
                String.join("$", mac, iterations, hex.formatHex(salt), hex.formatHex(key)),
                count,
                password -> MessageDigest.isEqual(key, Pbkdf2.key(mac, password, salt, count, key.length)));
    }

    /** Returns the JCA name of an algorithm, such as SHA-256 for sha256 and SHA-1 for sha. */
    private static String javaName(String algorithm) {
        String name = algorithm.toUpperCase(Locale.ROOT).replace("-", "").replace("SHA", "SHA-");
        return name.equals("SHA-") ? "SHA-1" : name;
    }

    /** Describes an unknown hash format for the log, without revealing the hash. */
    static String kind(String hash) {
        if (PasswordHash.isHash(hash.strip())) {
            return "a hash whose verification needs more than a quarter of this node's heap";
        }
        Matcher beginning = BEGINNING.matcher(hash.strip());
        return beginning.matches() ? "a hash that begins with " + beginning.group(1) : "a value that is not a hash";
    }

    /** Returns the identifier for the password cache. */
    String name() {
        return name;
    }

    /** Returns the relative cost of a verification, or 0 if it takes only microseconds. */
    long duration() {
        return duration;
    }

    boolean matches(byte[] password) {
        return comparison.matches(password);
    }
}
