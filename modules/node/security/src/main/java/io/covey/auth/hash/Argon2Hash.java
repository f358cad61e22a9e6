package io.covey.auth.hash;

import java.security.MessageDigest;
import java.util.Base64;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/**
 * Verifies passwords against Argon2id hashes such as {@code $argon2id$v=19$m=47104,t=1,p=1$salt$hash}.
 * {@code mosquitto_passwd} writes these since Mosquitto 2.1; each verification needs 46 MiB.
 */
final class Argon2Hash {
    private static final String PREFIX = "$argon2id$";
    private static final Pattern FORM = Pattern.compile(
            "\\$argon2id\\$v=19\\$m=(?<memory>[1-9]\\d{0,6}+),t=(?<passes>[1-9]\\d{0,3}+),p=(?<lanes>[1-9]\\d?+)"
                    + "\\$(?<salt>[A-Za-z0-9+/]{11,88}+)\\$(?<hash>[A-Za-z0-9+/]{16,88}+)");

    /**
     * The limit for KiB times passes, about two seconds of CPU. Costlier hashes are rejected, since they would tie up a
     * thread.
     */
    private static final long WORK_MAX = 1 << 20;

    /** Concurrent verifications may use at most a quarter of the heap. */
    private static final int HEAP_SHARE = 4;

    private static final Semaphore FREE =
            new Semaphore(room(Runtime.getRuntime().maxMemory()));

    private Argon2Hash() {}

    static boolean isOne(String hash) {
        return hash.startsWith(PREFIX);
    }

    /** Returns whether the text is a valid hash for {@link #matches}, given enough memory. */
    static boolean isHash(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches()
                && number(parts, "memory") >= 8 * number(parts, "lanes")
                && (long) number(parts, "memory") * number(parts, "passes") <= WORK_MAX
                && parts.group("salt").length() % 4 != 1
                && parts.group("hash").length() % 4 != 1;
    }

    /**
     * Returns the cost of a verification in PBKDF2 iterations. Filling one KiB takes about as long as one iteration.
     */
    static long duration(String hash) {
        Matcher parts = parts(hash);
        return (long) number(parts, "memory") * number(parts, "passes");
    }

    /** Returns whether a heap of this size is large enough to verify the hash. */
    static boolean hasCapacity(String hash, long heapBytes) {
        return number(parts(hash), "memory") <= room(heapBytes);
    }

    private static int room(long heapBytes) {
        return (int) Math.min(WORK_MAX, heapBytes / HEAP_SHARE >> 10);
    }

    /** Verifies a password. Blocks until enough memory is available. */
    static boolean matches(byte[] password, String hash) {
        Matcher parts = parts(hash);
        int memory = number(parts, "memory");
        Argon2BytesGenerator generator = new Argon2BytesGenerator();
        generator.init(new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
                .withVersion(Argon2Parameters.ARGON2_VERSION_13)
                .withMemoryAsKB(memory)
                .withIterations(number(parts, "passes"))
                .withParallelism(number(parts, "lanes"))
                .withSalt(Base64.getDecoder().decode(parts.group("salt")))
                .build());
        byte[] expected = Base64.getDecoder().decode(parts.group("hash"));
        byte[] actual = new byte[expected.length];
        FREE.acquireUninterruptibly(memory);
        try {
            generator.generateBytes(password, actual);
        } finally {
            FREE.release(memory);
        }
        return MessageDigest.isEqual(expected, actual);
    }

    private static Matcher parts(String hash) {
        Matcher parts = FORM.matcher(hash);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not an Argon2id hash");
        }
        return parts;
    }

    private static int number(Matcher parts, String name) {
        return Integer.parseInt(parts.group(name));
    }
}
