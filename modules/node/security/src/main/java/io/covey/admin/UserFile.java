package io.covey.admin;

import io.covey.admin.table.ImportText;
import io.covey.admin.table.UserTable;
import io.covey.admin.table.UserTable.Column;
import io.covey.admin.table.UserTable.Row;
import io.covey.auth.hash.PasswordHash;
import io.covey.auth.hash.SaltedDigest;
import io.covey.auth.password.PasswordFile;
import io.covey.auth.password.PasswordFileException;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.covey.protocol.topic.Namespace;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The validated users of a password file, or of a CSV, JSON or YAML file, which may have the columns of EMQX. */
public final class UserFile {
    /** More plain-text passwords get PBKDF2, because bcrypt takes over a minute per thousand. */
    static final int BCRYPT_PASSWORDS_MAX = 100;

    /** The maximum number of plain-text passwords in one request. */
    public static final int PASSWORDS_MAX = 10_000;

    /** Starts the error of an import that has run out of time, and gets further if it is sent again. */
    public static final String STILL_COMPARING = "timed out comparing the passwords with the stored hashes";

    /** The attribute for the column of that name. */
    static final String NAMESPACE = "namespace";

    private static final int BULK_ITERATIONS = 1_000;
    private static final String PBKDF2 = "pbkdf2-";
    private static final Pattern HEX = Pattern.compile("(?:\\p{XDigit}{2}){8,128}+");
    private static final Pattern INVISIBLE = Pattern.compile("^ | $|(?! )[\\p{C}\\p{Z}]");
    private static final Pattern ROUNDED_NUMBER = Pattern.compile("\\d([.,]\\d+)?E\\+\\d+");

    /** The booleans of JSON, and of spreadsheets in several languages. */
    private static final Pattern TRUE =
            Pattern.compile("(?i)true|1|yes|y|t|wahr|vrai|verdadero|verdadeiro|vero|waar|是");

    private static final Pattern FALSE = Pattern.compile("(?i)false|0|no|n|f|falsch|faux|falso|onwaar|否");

    final List<Entry> entries = new ArrayList<>();

    private final Set<String> warnings = new LinkedHashSet<>();
    private final String algorithm;
    private final int iterations;
    private final boolean isDryRun;
    private final StoredHashes storedHash;
    private final BiPredicate<byte[], String> matches;
    private Map<String, String> storedHashes = Map.of();

    /** Whether the file is the complete list of users, so that an empty cell removes a value instead of keeping it. */
    final boolean prunes;

    /** The rules of each role, or null if the file does not define roles. */
    @Nullable
    Map<String, List<String>> roles;

    /** A user to store. Null keeps the current value. */
    record Entry(
            String name,
            @Nullable String hash,
            @Nullable List<String> rules,
            @Nullable List<String> roles,
            @Nullable Map<String, String> attributes,
            @Nullable Boolean isSuperuser,
            String namespace) {
        /** Returns this user under the name that is unique to its namespace. */
        Entry scoped() {
            return new Entry(scopedName(namespace, name), hash, rules, roles, attributes, isSuperuser, namespace);
        }
    }

    /**
     * How to read a file.
     *
     * @param algorithm how the column password_hash was made: auto, plain, or pbkdf2- and a digest
     * @param iterations the iteration count of PBKDF2
     * @param prunes whether the import deletes what the file lacks
     * @param isDryRun whether the users will not be stored, so that their passwords need no strong hash
     */
    public record Options(String algorithm, int iterations, boolean prunes, boolean isDryRun) {}

    /** Looks up the current password hashes of users, by name. */
    public interface StoredHashes {
        Map<String, String> of(List<String> users);
    }

    private UserFile(Options options, StoredHashes storedHash, BiPredicate<byte[], String> matches) {
        this.matches = matches;
        this.algorithm = options.algorithm();
        this.iterations = options.iterations();
        this.isDryRun = options.isDryRun();
        this.prunes = options.prunes();
        this.storedHash = storedHash;
    }

    /**
     * Parses a file and hashes its plain-text passwords, which may take many seconds.
     *
     * @param storedHash returns the current hashes. One is kept if it matches, because a new salt disconnects clients
     * @param isLate whether to give up, because the caller would no longer get the result
     * @throws ConfigurationException if any user is invalid
     */
    public static UserFile parse(String text, Options options, StoredHashes storedHash, BooleanSupplier isLate) {
        return parse(text, options, storedHash, PasswordHash::matches, isLate);
    }

    /** Like {@link #parse(String, Options, StoredHashes, BooleanSupplier)}, with the check of a password and a hash. */
    static UserFile parse(
            String text,
            Options options,
            StoredHashes storedHash,
            BiPredicate<byte[], String> matches,
            BooleanSupplier isLate) {
        UserFile file = new UserFile(options, storedHash, matches);
        try {
            file.read(ImportText.lines(text), isLate);
        } catch (ConfigurationException invalid) {
            throw new ConfigurationException(ImportText.explain(invalid, text) + "; no user was imported");
        }
        return file;
    }

    private void read(List<String> lines, BooleanSupplier isLate) {
        if (isPasswordFile(lines)) {
            PasswordFile passwords = passwords(lines);
            for (String name : passwords.names()) {
                entries.add(new Entry(name, passwords.hashOf(name), null, null, null, null, ""));
                if (looksDifferent(name)) {
                    warnings.add("the name '" + name
                            + "' has invisible or combining characters, which clients must send too");
                }
            }
            return;
        }
        UserTable table = UserTable.read(lines);
        if (table == null) {
            throw new ConfigurationException("unknown format; expected one user:hash per line, JSON, YAML with users,"
                    + " or CSV with a header such as user_id,password or user_id,password_hash,salt");
        }
        addAll(table, isLate);
    }

    /** Parses an imported password file, whose hashes this node must be able to verify. */
    static PasswordFile passwords(List<String> lines) {
        try {
            PasswordFile imported = PasswordFile.parse(lines, "the import");
            imported.requireCapacity("the import", Runtime.getRuntime().maxMemory());
            return imported;
        } catch (PasswordFileException invalid) {
            throw new ConfigurationException(String.valueOf(invalid.getMessage()));
        }
    }

    /** Returns whether a file that begins with these lines has a user per line or row, so that it can be split. */
    public static boolean isSplittable(List<String> head) {
        return isPasswordFile(head) || !(UserTable.isJson(String.join("", head)) || UserTable.isYaml(head));
    }

    /** Returns the names of the users in a valid file, with the prefixes of their namespaces. */
    public static Collection<String> namesIn(String text) {
        List<String> lines = ImportText.lines(text);
        UserTable table = isPasswordFile(lines) ? null : UserTable.read(lines);
        try {
            return table == null
                    ? PasswordFile.parse(lines, "the import").names()
                    : table.rows.stream().map(UserFile::scopedName).toList();
        } catch (PasswordFileException invalid) {
            throw new ConfigurationException(String.valueOf(invalid.getMessage()));
        }
    }

    private static boolean isPasswordFile(List<String> lines) {
        return lines.stream()
                .map(TextFile::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .limit(1)
                .allMatch(line -> line.matches("[^\\[{].*:\\h*[\\w-]*\\$.*"));
    }

    public List<String> names() {
        return entries.stream().map(Entry::name).toList();
    }

    private static String scopedName(Row row) {
        return scopedName(row.get(Column.NAMESPACE), row.get(Column.USER));
    }

    private static String scopedName(String namespace, String user) {
        return Namespace.isValidName(namespace) && !Namespace.isScoped(user)
                ? Namespace.of(namespace).id(user)
                : user;
    }

    public boolean hasNamespaces() {
        return entries.stream().anyMatch(entry -> !entry.namespace.isEmpty());
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    /** Returns what the import has ignored or assumed. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    private void addAll(UserTable table, BooleanSupplier isLate) {
        long plain = table.rows.stream().filter(row -> !password(row).isEmpty()).count();
        if (plain > PASSWORDS_MAX) {
            throw new StoreFullException("the file has " + plain + " plain-text passwords; at most " + PASSWORDS_MAX
                    + " are allowed per import; split the file");
        }
        if (!table.ignoredColumns.isEmpty()) {
            warnings.add("ignored the columns " + String.join(", ", table.ignoredColumns));
        }
        roles = table.roles;
        storedHashes = storedHash.of(table.rows.stream()
                .filter(row -> !password(row).isEmpty()
                        || row.get(Column.PASSWORD_HASH).isEmpty())
                .flatMap(row -> Stream.of(row.get(Column.USER), scopedName(row)))
                .distinct()
                .toList());
        Map<String, String> places = new HashMap<>();
        for (Row row : table.rows) {
            if (isLate.getAsBoolean()) {
                throw new StoreFullException("timed out after hashing " + entries.size() + " of " + table.rows.size()
                        + " passwords; no user was imported; split the file into smaller ones");
            }
            try {
                String earlier = places.put(scopedName(row), row.place());
                if (earlier != null) {
                    throw new ConfigurationException("duplicate user; first defined in " + earlier);
                }
                entries.add(entry(table, row, plain > BCRYPT_PASSWORDS_MAX));
            } catch (ConfigurationException | PasswordFileException invalid) {
                throw new ConfigurationException(row.place() + ": " + invalid.getMessage());
            }
        }
    }

    private String password(Row row) {
        return algorithm.equals("plain") && row.get(Column.PASSWORD).isEmpty()
                ? row.get(Column.PASSWORD_HASH)
                : row.get(Column.PASSWORD);
    }

    private Entry entry(UserTable table, Row row, boolean isBulk) throws PasswordFileException {
        String name = row.get(Column.USER);
        Users.requireName(name);
        if (row.cells().values().stream().anyMatch(ROUNDED_NUMBER.asMatchPredicate())) {
            throw new ConfigurationException(
                    "a spreadsheet has rounded a long number; format its column as text, and enter it again");
        }
        if (!row.get(Column.PASSWORD).isEmpty()
                && !row.get(Column.PASSWORD_HASH).isEmpty()) {
            throw new ConfigurationException("both password and password_hash are given; remove one");
        }
        if (Stream.of(name, password(row)).anyMatch(UserFile::looksDifferent)) {
            warnings.add(row.place() + ": the name or password has surrounding spaces, no-break spaces, or invisible or"
                    + " combining characters, which clients must send too");
        }
        List<String> rules = items(row.get(Column.RULES), "[;\n]");
        List<String> roles = items(row.get(Column.ROLES), "[;,\\s\\h]");
        Map<String, String> attributes = attributes(row);
        Users.checked(rules, "the user");
        String hash = password(row).isEmpty()
                ? givenHash(row)
                : newHash(storedHashes.containsKey(scopedName(row)) ? scopedName(row) : name, password(row), isBulk);
        if (hash != null) {
            PasswordFile.requireUserName(name);
        } else if (rules.isEmpty() && roles.isEmpty() && attributes.isEmpty() && storedHashes.get(name) == null) {
            throw new ConfigurationException("the user has no password, password_hash, roles or rules");
        }
        return new Entry(
                name,
                hash,
                rules.isEmpty() && !clears(table, Column.RULES) ? null : rules,
                roles.isEmpty() && !clears(table, Column.ROLES) ? null : roles,
                attributes.isEmpty() && !clears(table, Column.ATTRIBUTES) ? null : attributes,
                isSuperuser(table, row),
                row.get(Column.NAMESPACE));
    }

    /** Returns whether an empty cell of a column removes the user's current value. */
    private boolean clears(UserTable table, Column column) {
        return table.isDocument || prunes && table.present.contains(column);
    }

    private static Map<String, String> attributes(Row row) {
        Map<String, String> attributes = UserAttributes.ofCell(row.get(Column.ATTRIBUTES));
        if (!row.get(Column.NAMESPACE).isEmpty()) {
            attributes.put(NAMESPACE, row.get(Column.NAMESPACE));
        }
        UserAttributes.checked(attributes);
        return attributes;
    }

    private static boolean looksDifferent(String text) {
        return INVISIBLE.matcher(text).find() || !Normalizer.isNormalized(text, Normalizer.Form.NFC);
    }

    private static List<String> items(String cell, String separators) {
        return Stream.of(cell.split(separators, -1))
                .map(TextFile::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private @Nullable Boolean isSuperuser(UserTable table, Row row) {
        String cell = row.get(Column.IS_SUPERUSER);
        if (cell.isEmpty()) {
            return prunes && table.present.contains(Column.IS_SUPERUSER) ? Boolean.FALSE : null;
        }
        boolean isTrue = TRUE.matcher(cell).matches();
        if (!isTrue && !FALSE.matcher(cell).matches()) {
            throw new ConfigurationException("is_superuser must be true or false");
        }
        if (isTrue && !row.get(Column.NAMESPACE).isEmpty()) {
            warnings.add("ignored is_superuser of users in a namespace, because it would allow the topics of all"
                    + " namespaces; give them rules with %{namespace}");
            return false;
        }
        return isTrue;
    }

    private String newHash(String name, String text, boolean isBulk) throws PasswordFileException {
        if (PasswordHash.isHash(text)) {
            throw new ConfigurationException("the password is a hash; name its column password_hash");
        }

        byte[] password = text.getBytes(StandardCharsets.UTF_8);
        PasswordFile.requirePassword(password);
        String stored = storedHashes.get(name);
        if (stored != null && matches.test(password, stored)) {
            return stored;
        }
        if (!isBulk) {
            return isDryRun ? PasswordHash.ofPbkdf2(password, 1) : PasswordHash.of(password, PasswordHash.COST);
        }
        warnings.add("more than " + BCRYPT_PASSWORDS_MAX + " passwords are hashed with PBKDF2 of " + BULK_ITERATIONS
                + " iterations, which bcrypt replaces at each user's first connection (auth.rehash-passwords)");
        return PasswordHash.ofPbkdf2(password, isDryRun ? 1 : BULK_ITERATIONS);
    }

    private @Nullable String givenHash(Row row) {
        String given = row.get(Column.PASSWORD_HASH);
        if (given.isEmpty()) {
            return null;
        }
        String hash = HEX.matcher(given).matches()
                ? ofEmqx(
                        row.get(Column.SALT).getBytes(StandardCharsets.UTF_8),
                        HexFormat.of().parseHex(given))
                : given;
        if (!PasswordHash.isHash(hash)) {
            throw new ConfigurationException(
                    "unsupported password_hash; expected bcrypt, a hash of mosquitto_passwd, or MD5 or"
                            + " SHA in hexadecimal; for plain text or PBKDF2, name the hash algorithm");
        }
        if (!PasswordHash.hasCapacity(hash, Runtime.getRuntime().maxMemory())) {
            throw new ConfigurationException(
                    "verifying the password_hash needs more than a quarter of the node's heap");
        }
        return hash;
    }

    private String ofEmqx(byte[] salt, byte[] digest) {
        if (algorithm.startsWith(PBKDF2)) {
            return String.join(
                    "$",
                    "PBKDF2",
                    algorithm.substring(PBKDF2.length()),
                    String.valueOf(iterations),
                    base64(salt),
                    base64(digest));
        }
        warnings.add("read hexadecimal hashes as " + SaltedDigest.ALGORITHMS.get(digest.length)
                + "; if they are PBKDF2, import the file again and name the hash algorithm");
        return SaltedDigest.format(salt, digest);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
