package io.covey.auth.hash;

import at.favre.lib.crypto.bcrypt.BCrypt;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * Hashes passwords with bcrypt, in the format of {@code htpasswd -B}. Verifies passwords against those hashes and the
 * formats of {@link MosquittoHash}, {@link Argon2Hash}, {@link PluginHash}, {@link SaltedDigest} and {@link ScramHash}.
 */
public final class PasswordHash {
    /** The longest password that CONNECT can carry. */
    public static final int PASSWORD_BYTES_MAX = 65_535;

    /** bcrypt ignores further bytes of a password. */
    private static final int BCRYPT_BYTES_MAX = 72;

    private static final int PBKDF2_SALT_BYTES = 12;
    private static final int SHA512_BYTES = 64;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The cost of a new hash. It means 2^10 rounds, which take 50 to 100 ms. */
    public static final int COST = 10;

    /** Hashes with a higher cost are rejected, since verifying one would tie up a thread for seconds. */
    public static final int COST_MAX = 14;

    private static final Pattern FORM = Pattern.compile("\\$2[aby]\\$(\\d\\d)\\$[./A-Za-z0-9]{53}");
    private static final int COST_MIN = 4;
    private static final int COST_AT = 4;

    /** One bcrypt round takes about as long as this many iterations of PBKDF2. */
    private static final int ITERATIONS_PER_ROUND = 50;

    /** The first format that recognizes a hash is used. */
    private static final List<Kind> KINDS = List.of(
            new Kind(
                    text -> text.startsWith("$2"),
                    PasswordHash::isBcrypt,
                    hash -> (1L << cost(hash)) * ITERATIONS_PER_ROUND,
                    PasswordHash::matchesBcrypt),
            new Kind(PluginHash::isOne, PluginHash::isHash, PluginHash::iterations, PluginHash::matches),
            new Kind(SaltedDigest::isOne, SaltedDigest::isHash, hash -> 0, SaltedDigest::matches),
            new Kind(Argon2Hash::isOne, Argon2Hash::isHash, Argon2Hash::duration, Argon2Hash::matches),
            new Kind(
                    ScramHash::isOne,
                    text -> ScramHash.parse(text) != null,
                    hash -> scram(hash).iterations(),
                    (password, hash) -> scram(hash).matches(password)),
            new Kind(text -> true, MosquittoHash::isHash, MosquittoHash::iterations, MosquittoHash::matches));

    /**
     * A hash format.
     *
     * @param recognises whether a text can only be in this format
     * @param isHash whether such a text is valid and within the cost limits
     * @param duration the cost of a verification in PBKDF2 iterations
     * @param matches verifies a password against a hash
     */
    private record Kind(
            Predicate<String> recognises,
            Predicate<String> isHash,
            ToLongFunction<String> duration,
            BiPredicate<byte[], String> matches) {
        static Kind of(String text) {
            return KINDS.stream()
                    .filter(kind -> kind.recognises.test(text))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private PasswordHash() {}

    /** Hashes a password with a new salt. One that is too long for bcrypt gets PBKDF2 of about the same cost. */
    public static String of(byte[] password, int cost) {
        return password.length > BCRYPT_BYTES_MAX
                ? ofPbkdf2(password, (1 << cost) * ITERATIONS_PER_ROUND)
                : new String(BCrypt.with(BCrypt.Version.VERSION_2B).hash(cost, password), StandardCharsets.US_ASCII);
    }

    /** Hashes a password with PBKDF2-SHA512 and a new salt, in the format of {@code mosquitto_passwd}. */
    public static String ofPbkdf2(byte[] password, int iterations) {
        byte[] salt = new byte[PBKDF2_SALT_BYTES];
        RANDOM.nextBytes(salt);
        Base64.Encoder base64 = Base64.getEncoder();
        return "$7$" + iterations + "$" + base64.encodeToString(salt) + "$"
                + base64.encodeToString(Pbkdf2.key("HmacSHA512", password, salt, iterations, SHA512_BYTES));
    }

    /** Returns whether the text is a valid hash for {@link #matches}. */
    public static boolean isHash(String text) {
        return Kind.of(text).isHash.test(text);
    }

    /** Returns whether a heap of this size is large enough to verify the hash. */
    public static boolean hasCapacity(String hash, long heapBytes) {
        return !Argon2Hash.isOne(hash) || Argon2Hash.hasCapacity(hash, heapBytes);
    }

    /** Returns the relative cost of verifying the hash. */
    public static long duration(String hash) {
        return Kind.of(hash).duration.applyAsLong(hash);
    }

    /**
     * Returns whether the hash is cheaper to attack than a new one. SCRAM needs its own hash, and the memory that Argon2
     * takes is not comparable.
     */
    public static boolean isWeak(String hash) {
        return !ScramHash.isOne(hash)
                && !Argon2Hash.isOne(hash)
                && duration(hash) < (1L << COST) * ITERATIONS_PER_ROUND;
    }

    /** Verifies a password against the hash. */
    public static boolean matches(byte[] password, String hash) {
        return Kind.of(hash).matches.test(password, hash);
    }

    private static ScramHash scram(String hash) {
        return Objects.requireNonNull(ScramHash.parse(hash));
    }

    private static boolean isBcrypt(String text) {
        return FORM.matcher(text).matches() && cost(text) >= COST_MIN && cost(text) <= COST_MAX;
    }

    public static int cost(String hash) {
        return Integer.parseInt(hash.substring(COST_AT, COST_AT + 2));
    }

    /** Takes the same time for every password, even one that is too long. */
    private static boolean matchesBcrypt(byte[] password, String hash) {
        boolean possible = password.length <= BCRYPT_BYTES_MAX;
        byte[] compared = possible ? password : new byte[0];
        return BCrypt.verifyer().verify(compared, hash.getBytes(StandardCharsets.US_ASCII)).verified && possible;
    }
}
