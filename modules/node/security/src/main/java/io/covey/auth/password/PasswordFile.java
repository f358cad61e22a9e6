package io.covey.auth.password;

import io.covey.auth.hash.PasswordHash;
import io.covey.auth.hash.Pbkdf2;
import io.covey.auth.hash.ScramHash;
import io.covey.config.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The content of a password file: users with the hashes of their passwords, one {@code user:hash} per line. Empty lines and lines that begin with {@code #}
 * are ignored. Immutable. Methods that read or write files block.
 */
public final class PasswordFile {
    /** Larger files are rejected. This allows about 150,000 users with the longest hashes. */
    static final int BYTES_MAX = 32 << 20;

    private static final int USER_BYTES_MAX = 65_535;

    /** More than any supported hash has. Trying every colon of a line would take quadratic time. */
    private static final int HASH_COLONS_MAX = 8;

    /** Java decodes an invalid byte as this replacement character. */
    private static final char LOST_LETTER = '\uFFFD';

    private final List<String> lines;
    private final Map<String, String> hashes;

    /** The index of each user's line. */
    private final Map<String, Integer> places;

    /** A change of the users in a file. */
    public interface Change {
        /** Returns the new content. */
        PasswordFile of(PasswordFile before) throws PasswordFileException;
    }

    private PasswordFile(List<String> lines, Map<String, String> hashes, Map<String, Integer> places) {
        this.lines = List.copyOf(lines);
        this.hashes = Map.copyOf(hashes);
        this.places = Map.copyOf(places);
    }

    /** Returns a file without users. */
    public static PasswordFile empty() {
        return new PasswordFile(List.of(), Map.of(), Map.of());
    }

    /** Reads and validates a file. */
    public static PasswordFile read(Path file) throws PasswordFileException {
        try {
            return parse(TextFile.lines(file, BYTES_MAX), file.toString());
        } catch (IOException e) {
            throw new PasswordFileException("cannot read the password file " + file + ": " + TextFile.reason(e));
        }
    }

    /**
     * Parses and validates the lines of a file.
     *
     * @param name the name of the file, for error messages
     */
    public static PasswordFile parse(List<String> lines, String name) throws PasswordFileException {
        Map<String, String> hashes = new HashMap<>();
        Map<String, Integer> places = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = TextFile.strip(lines.get(i));
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String place = name + " line " + (i + 1) + ": ";
            int colon = colonBeforeHash(line);
            if (colon <= 0) {
                throw new PasswordFileException(place + "not of the form user:hash");
            }
            String hash = TextFile.strip(line.substring(colon + 1));
            if (!PasswordHash.isHash(hash)) {
                throw new PasswordFileException(place + "unsupported password hash; expected bcrypt"
                        + " ($2a$, $2b$ or $2y$) of cost " + PasswordHash.COST_MAX + " or less, SCRAM-SHA-256, or a"
                        + " hash of mosquitto_passwd ($6$, $argon2id$, or $7$ with " + Pbkdf2.ITERATIONS_MAX
                        + " iterations or less); set a new password with `covey passwd`");
            }
            String user = TextFile.strip(line.substring(0, colon));
            Integer earlier = places.putIfAbsent(user, i);
            if (earlier != null) {
                throw new PasswordFileException(place + "duplicate user; first defined in line " + (earlier + 1));
            }
            hashes.put(user, hash);
        }
        return new PasswordFile(lines, hashes, places);
    }

    /** Finds the separator of a line. Both a user name, such as a MAC address, and a SCRAM hash can contain colons. */
    private static int colonBeforeHash(String line) {
        int at = line.length();
        for (int colons = 0; colons <= HASH_COLONS_MAX && at >= 0; colons++) {
            at = line.lastIndexOf(':', at - 1);
            if (at >= 0 && PasswordHash.isHash(TextFile.strip(line.substring(at + 1)))) {
                return at;
            }
        }
        return line.indexOf(':');
    }

    @Override
    public String toString() {
        return "users=" + hashes.size();
    }

    public int users() {
        return hashes.size();
    }

    public boolean has(String user) {
        return hashes.containsKey(user);
    }

    /** Returns all user names, sorted. */
    public List<String> names() {
        return hashes.keySet().stream().sorted().toList();
    }

    /** Returns a user's password hash, or null for an unknown user. */
    public @Nullable String hashOf(String user) {
        return hashes.get(user);
    }

    /**
     * Rejects a hash that needs more memory to verify than this heap allows. Tools that only edit the file skip this
     * check.
     */
    public void requireCapacity(String name, long heapBytes) throws PasswordFileException {
        for (Map.Entry<String, String> user : hashes.entrySet()) {
            if (!PasswordHash.hasCapacity(user.getValue(), heapBytes)) {
                throw new PasswordFileException(name + ": verifying the password of '" + user.getKey()
                        + "' against its Argon2id hash needs more than a quarter of the node's heap; give the node"
                        + " more memory, or set a new" + " password with `covey passwd`");
            }
        }
    }

    /** Returns whether any user can authenticate with SCRAM. */
    boolean hasScram() {
        return hashes.values().stream().anyMatch(ScramHash::isOne);
    }

    /** Returns the hash that is slowest to verify, or a new one if there are no users. */
    String slowestHash() {
        return hashes.values().stream()
                .max(Comparator.comparingLong(PasswordHash::duration))
                .orElseGet(() -> PasswordHash.of(new byte[] {1, 2, 3}, PasswordHash.COST));
    }

    /**
     * Returns a copy in which the user has this password. Takes 50 to 100 ms, since hashing is deliberately slow.
     *
     * @throws PasswordFileException if the file cannot store this user name or password
     */
    public PasswordFile with(String user, byte[] password) throws PasswordFileException {
        return with(user, password, PasswordHash.COST);
    }

    /** Returns a copy in which the user has this password, hashed so that SCRAM-SHA-256 also works. */
    public PasswordFile withScram(String user, byte[] password) throws PasswordFileException {
        return with(user, password, given -> ScramHash.of(given).text());
    }

    public PasswordFile with(String user, byte[] password, int cost) throws PasswordFileException {
        return with(user, password, given -> PasswordHash.of(given, cost));
    }

    private PasswordFile with(String user, byte[] password, Function<byte[], String> hash)
            throws PasswordFileException {
        requireUserName(user);
        requirePassword(password);
        return withHash(user, hash.apply(password));
    }

    /** Rejects a user name that a password file cannot store. */
    public static void requireUserName(String user) throws PasswordFileException {
        boolean storable = !user.isEmpty()
                && user.equals(TextFile.strip(user))
                && !user.startsWith("#")
                && user.chars().noneMatch(Character::isISOControl)
                && !user.startsWith(":")
                && user.getBytes(StandardCharsets.UTF_8).length <= USER_BYTES_MAX;
        if (user.indexOf(LOST_LETTER) >= 0) {
            throw new PasswordFileException("the user name '" + user
                    + "' contains characters that cannot be decoded, because the locale is not UTF-8; set"
                    + " LC_ALL=C.UTF-8");
        }
        if (!storable) {
            throw new PasswordFileException("the user name '" + user
                    + "' is not allowed; expected a name without control characters, surrounding"
                    + " spaces, or a leading # or colon");
        }
    }

    /** Rejects a password that is empty, or too long for MQTT. */
    public static void requirePassword(byte[] password) throws PasswordFileException {
        if (password.length == 0 || password.length > PasswordHash.PASSWORD_BYTES_MAX) {
            throw new PasswordFileException("a password of " + password.length + " bytes is not allowed; expected 1 to "
                    + PasswordHash.PASSWORD_BYTES_MAX + " bytes");
        }
    }

    /** Returns a copy in which the user has an existing hash. */
    public PasswordFile withHash(String user, String hash) throws PasswordFileException {
        String line = user + ":" + hash;
        List<String> changed = new ArrayList<>(lines);
        Integer at = places.get(user);
        if (at == null) {
            changed.add(line);
        } else {
            changed.set(at, line);
        }
        return parse(changed, "the password file");
    }

    /** Returns a copy without this user. */
    public PasswordFile without(String user) throws PasswordFileException {
        Integer at = places.get(user);
        if (at == null) {
            return this;
        }
        List<String> changed = new ArrayList<>(lines);
        changed.remove(at.intValue());
        return parse(changed, "the password file");
    }

    /** Changes a file, or creates it. Waits for other processes that are changing the same file. */
    public static void change(Path file, Change change) throws PasswordFileException {
        try {
            AtomicTextFile.change(file, lines -> change.of(parse(lines, file.toString())).lines);
        } catch (IOException e) {
            throw new PasswordFileException("cannot write the password file " + file + ": " + TextFile.reason(e));
        }
    }

    void write(Path file) throws PasswordFileException {
        change(file, before -> this);
    }
}
