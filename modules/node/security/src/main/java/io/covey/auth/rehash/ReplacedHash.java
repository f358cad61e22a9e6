package io.covey.auth.rehash;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.auth.hash.Digest;
import io.covey.auth.hash.PasswordHash;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the weak hash that a rehash has replaced, so that neither a connected client nor a repeated import takes
 * the new hash for a new password. It must not help to guess the password. A digest of the weak hash does not, because
 * the salt is gone. A weak hash without enough salt needs a slow fingerprint instead.
 *
 * @param version that of the last record with the weak hash
 */
public record ReplacedHash(long version, String fingerprint) {
    private static final String FIELD = "rehashed";
    private static final String VERSION = "version";
    private static final String FROM = "from";
    private static final String TO = "to";
    private static final int DIGEST_BYTES = 15;

    /** Twelve bytes in Base64, or eight in hexadecimal. */
    private static final int SALT_CHARS_MIN = 16;

    /** Takes as long as a full-strength hash, unless the weak hash {@link #isSalted}. */
    static ReplacedHash of(StoredPassword weak, CachedComparisons comparisons) {
        String digest = digest(weak.hash());
        return new ReplacedHash(weak.version(), isSalted(weak.hash()) ? digest : comparisons.hash(bytes(digest)));
    }

    /** Returns whether a weak hash has enough salt for a fast fingerprint. In every format, the salt precedes the hash. */
    public static boolean isSalted(String hash) {
        int end = hash.lastIndexOf('$');
        return hash.startsWith("$2") || end - hash.lastIndexOf('$', end - 1) > SALT_CHARS_MIN;
    }

    /** Reads a user's record. Returns null if its password was not rehashed, or has been changed since. */
    public static @Nullable ReplacedHash in(JsonObject user, String hash) {
        JsonObject json = user.getJsonObject(FIELD);
        return json == null || !digest(hash).equals(json.getString(TO))
                ? null
                : new ReplacedHash(json.getLong(VERSION), json.getString(FROM));
    }

    /** Adds this to the record of a user with the given hash. */
    public void addTo(JsonObject user, String hash) {
        user.put(FIELD, JsonObject.of(VERSION, version, FROM, fingerprint, TO, digest(hash)));
    }

    /** Returns whether this is the hash of a connected client, which last saw it in a record of the given version. */
    public boolean is(String hash, long seenVersion) {
        return isSalted(hash) ? fingerprint.equals(digest(hash)) : version == seenVersion;
    }

    /** Returns whether this is an imported hash. Never slow: one without salt needs {@link #prepare} first. */
    public boolean is(String hash, CachedComparisons comparisons) {
        return fingerprint.equals(digest(hash)) || comparisons.isKnown(bytes(digest(hash)), fingerprint);
    }

    /** Makes the slow comparison for an imported hash, unless its result is cached. */
    public void prepare(String hash, CachedComparisons comparisons) {
        if (PasswordHash.isHash(fingerprint)) {
            comparisons.matches(bytes(digest(hash)), fingerprint);
        }
    }

    private static String digest(String hash) {
        return Base64.getEncoder().encodeToString(Arrays.copyOf(Digest.of("SHA-256", bytes(hash)), DIGEST_BYTES));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
