package io.covey.admin;

import io.covey.access.AccessRules;
import io.covey.auth.hash.SaltedDigest;
import io.covey.auth.password.ClusterAccounts;
import io.covey.auth.password.PasswordFile;
import io.covey.auth.password.PasswordFileException;
import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT users that the cluster stores, and their roles. A role is a named list of ACL rules. Methods that change
 * anything must run in {@link Administration#run}, and throw a {@link ConfigurationException} for invalid input. They
 * return warnings about the access that clients may gain.
 */
public final class Users {
    private static final String HASH = "hash";
    private static final String DELETED = "deleted";
    private static final String RECREATED = "recreated";
    private static final String RULES = "rules";
    private static final String ROLES = "roles";
    private static final String SUPERUSER_RULE = "allow #, $SYS/#, $events/#";
    private static final Pattern ROLE_NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N}._-]{0,63}");

    /** Each connection parses its user's rules, so there may be only so many per user and per role. */
    static final int RULES_MAX = 1_000;

    /** From this format version on, all nodes apply a user's record with every provider, and verify salted digests. */
    private static final int FORMAT_ALL_PROVIDERS = 9;

    private final AdminStore store;
    private final IntSupplier formatVersion;
    private volatile boolean hasScram;

    /**
     * A user as an operator sees it.
     *
     * @param hasPassword whether the cluster stores the password; otherwise that of the password file applies
     * @param isStored whether the cluster has a record of the user, which takes precedence over the file
     * @param isDeleted whether that record hides the user of the password file
     */
    public record Entry(
            String name,
            boolean hasPassword,
            boolean isInFile,
            boolean isStored,
            boolean isDeleted,
            List<String> rules,
            List<String> roles) {
        public boolean exists() {
            return !isDeleted && (isStored || isInFile);
        }
    }

    Users(AdminStore store, IntSupplier formatVersion) {
        this.formatVersion = formatVersion;
        this.store = store;
    }

    void onChange() {
        hasScram = store.records(RecordKind.USER).values().stream()
                .anyMatch(record -> new String(record.payload(), StandardCharsets.UTF_8).contains("\"SCRAM-SHA-256$"));
    }

    boolean hasScram() {
        return hasScram;
    }

    /** Returns what authentication needs of a stored user, or null. */
    public ClusterAccounts.@Nullable User find(String name) {
        JsonObject user = store.get(RecordKind.USER, name);
        if (user == null) {
            return null;
        }
        StringBuilder rules = new StringBuilder();
        texts(user, RULES)
                .forEach(rule -> rules.append("the user's rules\t").append(rule).append('\n'));
        for (String role : texts(user, ROLES)) {
            texts(store.get(RecordKind.ROLE, role), RULES).forEach(rule -> rules.append("role ")
                    .append(role)
                    .append('\t')
                    .append(rule)
                    .append('\n'));
        }
        // A user whose roles have no rules is still restricted.
        boolean isRestricted = !rules.isEmpty() || !texts(user, ROLES).isEmpty();
        return new ClusterAccounts.User(
                user.getString(HASH),
                user.getBoolean(DELETED, false),
                isRestricted ? rules.toString() : null,
                user.getBoolean(RECREATED, false));
    }

    private static List<String> texts(@Nullable JsonObject json, String field) {
        JsonArray values = json == null ? null : json.getJsonArray(field);
        return values == null ? List.of() : values.stream().map(String::valueOf).toList();
    }

    /** Returns the names of the stored users and of those in the file, sorted. */
    public List<String> names(PasswordFile file) {
        return Stream.concat(store.records(RecordKind.USER).keySet().stream(), file.names().stream())
                .sorted()
                .distinct()
                .toList();
    }

    /** Describes a user, who may be unknown. */
    public Entry describe(String name, PasswordFile file) {
        JsonObject user = store.get(RecordKind.USER, name);
        return new Entry(
                name,
                user != null && user.containsKey(HASH),
                file.has(name),
                user != null,
                user != null && user.getBoolean(DELETED, false),
                texts(user, RULES),
                texts(user, ROLES));
    }

    /** Hashes a password, after validating it and the user name. Takes up to 100 ms. */
    public static String hash(String name, String password) {
        try {
            return Objects.requireNonNull(PasswordFile.empty()
                    .with(name, password.getBytes(StandardCharsets.UTF_8))
                    .hashOf(name));
        } catch (PasswordFileException invalid) {
            throw new ConfigurationException(String.valueOf(invalid.getMessage()));
        }
    }

    /** Creates or changes a user. A null argument keeps the current value. */
    public List<String> put(
            String name,
            @Nullable String hash,
            @Nullable List<String> rules,
            @Nullable List<String> roles,
            PasswordFile file) {
        Entry before = describe(name, file);
        if (hash == null && !before.exists()) {
            throw new ConfigurationException("there is no user '" + name + "'; a new user needs a password, or"
                    + " --no-password (noPassword in the REST API)");
        }
        JsonObject user = existing(name);
        if (hash != null) {
            user.put(HASH, hash);
        }
        return write(List.of(change(name, user, rules, roles)));
    }

    /** Like {@link #put}, for a user who authenticates otherwise, such as by certificate. Removes a stored password. */
    public List<String> putWithoutPassword(
            String name, @Nullable List<String> rules, @Nullable List<String> roles, PasswordFile file) {
        requireName(name);
        if (file.has(name) || describe(name, file).isDeleted()) {
            throw new ConfigurationException(
                    "the user '" + name + "' would have the password of a password file; remove it"
                            + " from the file, and reset the user if it is deleted");
        }
        JsonObject user = existing(name);
        user.remove(HASH);
        return write(List.of(change(name, user, rules, roles)));
    }

    /** Validates the name of a user without a password. It may have colons, as the subject of a JWT often does. */
    static void requireName(String name) {
        if (name.isBlank() || name.chars().anyMatch(Character::isISOControl)) {
            throw new ConfigurationException("a user has no name, or one with control characters");
        }
    }

    private Change change(String name, JsonObject user, @Nullable List<String> rules, @Nullable List<String> roles) {
        if (rules != null) {
            user.put(RULES, checked(rules, "the user"));
        }
        if (roles != null) {
            roles.forEach(this::requireRole);
            user.put(ROLES, new JsonArray(roles.stream().distinct().toList()));
        }
        return Change.put(RecordKind.USER, name, user);
    }

    /** Stores changes, and returns warnings about the users and roles that have lost restrictions. */
    List<String> write(List<Change> changes) {
        List<@Nullable String> before = new ArrayList<>();
        changes.forEach(change -> before.add(activeRules(change)));
        store.write(changes);
        List<String> warnings = new ArrayList<>();
        for (int i = 0; i < changes.size(); i++) {
            String previous = before.get(i);
            if (previous != null) {
                warnings.addAll(widening(changes.get(i), previous));
            }
        }
        return warnings;
    }

    private List<String> widening(Change change, String before) {
        String owner = (change.kind() == RecordKind.USER ? "the user '" : "the role '") + change.key() + "'";
        String after = activeRules(change);
        return after == null
                ? List.of(owner + " no longer has rules or roles, so it may do whatever the other ACL rules allow,"
                        + " or everything if there are none")
                : AccessWidening.ofRules(
                        owner, before.lines().toList(), after.lines().toList());
    }

    /** Returns the rules of the user or role that a change affects, one per line, or null if it is unrestricted. */
    private @Nullable String activeRules(Change change) {
        if (change.kind() == RecordKind.ROLE) {
            return String.join("\n", texts(store.get(RecordKind.ROLE, change.key()), RULES));
        }
        ClusterAccounts.User user = change.kind() == RecordKind.USER ? find(change.key()) : null;
        String rules = user == null ? null : user.rules();
        return rules == null
                ? null
                : rules.lines()
                        .map(line -> line.substring(line.indexOf('\t') + 1))
                        .collect(Collectors.joining("\n"));
    }

    /** Returns whether nodes of Covey 0.1 can still be in the cluster. */
    public boolean mayHaveOldNodes() {
        return formatVersion.getAsInt() < FORMAT_ALL_PROVIDERS;
    }

    private JsonObject existing(String name) {
        JsonObject user = store.get(RecordKind.USER, name);
        if (user == null) {
            return new JsonObject();
        }
        return user.getBoolean(DELETED, false) ? new JsonObject().put(RECREATED, true) : user;
    }

    /** Returns whether a user was created again after a deletion, which still hides it in the listeners' files. */
    public boolean isRecreated(String name) {
        JsonObject user = store.get(RecordKind.USER, name);
        return user != null && user.getBoolean(RECREATED, false);
    }

    void requireRole(String role) {
        if (store.get(RecordKind.ROLE, role) == null) {
            throw new ConfigurationException("there is no role '" + role + "'; create it first");
        }
    }

    static JsonArray checked(List<String> rules, String owner) {
        if (rules.size() > RULES_MAX) {
            throw new ConfigurationException(owner + " has " + rules.size() + " rules; at most " + RULES_MAX
                    + " are allowed; use placeholders such as %u, or access.file");
        }
        for (int i = 0; i < rules.size(); i++) {
            String origin = "rule " + (i + 1) + " of " + owner;
            if (rules.get(i).chars().anyMatch(c -> c == '\n' || c == '\r')) {
                throw new ConfigurationException(origin + " has a line break; give each rule separately");
            }
            AccessRules.checkRule(rules.get(i), origin);
        }
        return new JsonArray(rules.stream().map(String::strip).toList());
    }

    /** Stores all users of a file, or none if one is invalid. Existing users keep what the file does not set. */
    public List<String> importAll(UserFile file) {
        List<Change> changes = new ArrayList<>();
        for (UserFile.Entry entry : file.entries) {
            JsonObject user = existing(entry.name());
            if (entry.hash() != null) {
                requireVerifiable(entry.hash());
                user.put(HASH, entry.hash());
            } else if (describe(entry.name(), PasswordFile.empty()).isDeleted()) {
                throw new ConfigurationException(
                        "the user '" + entry.name() + "' is deleted; give it a password, or reset it");
            }
            changes.add(change(entry.name(), user, importedRules(entry, texts(user, RULES)), entry.roles()));
        }
        return write(changes);
    }

    private static @Nullable List<String> importedRules(UserFile.Entry entry, List<String> current) {
        List<String> rules = new ArrayList<>(Objects.requireNonNullElse(entry.rules(), current));
        if (entry.isSuperuser() != null) {
            rules.remove(SUPERUSER_RULE);
            if (entry.isSuperuser()) {
                rules.add(SUPERUSER_RULE);
            }
        }
        return rules.equals(current) ? null : rules;
    }

    private void requireVerifiable(@Nullable String hash) {
        if (hash != null && SaltedDigest.isOne(hash) && mayHaveOldNodes()) {
            throw new ConfigurationException("Covey 0.1 cannot verify MD5 and SHA hashes, so they need format version "
                    + FORMAT_ALL_PROVIDERS + "; complete the upgrade first; no user was imported");
        }
    }

    static PasswordFile parseImport(String passwordFile) {
        try {
            PasswordFile imported = PasswordFile.parse(
                    passwordFile.replaceFirst("^\uFEFF", "").lines().toList(), "the import");
            imported.requireCapacity("the import", Runtime.getRuntime().maxMemory());
            return imported;
        } catch (PasswordFileException invalid) {
            throw new ConfigurationException(invalid.getMessage() + "; no user was imported");
        }
    }

    /** Returns the change that replaces a user. Without a hash, the user keeps the current password. */
    Change importChange(StateImport.User user, @Nullable String hash, PasswordFile file) {
        String name = user.name();
        requireVerifiable(hash);
        requireName(name);
        if (user.isDeleted()) {
            if (hash != null) {
                throw new ConfigurationException("the user '" + name + "' is deleted, but has a password");
            }
            return Change.put(RecordKind.USER, name, new JsonObject().put(DELETED, true));
        }
        String stored = hash == null && !user.needsNoPassword() ? existing(name).getString(HASH) : hash;
        if (stored == null && !file.has(name) && !user.needsNoPassword()) {
            throw new ConfigurationException(
                    "the user '" + name + "' has no password, neither in the import nor in auth.password-file");
        }
        JsonObject json = stored == null ? new JsonObject() : new JsonObject().put(HASH, stored);
        if (user.isRecreated() || (stored != null && existing(name).containsKey(RECREATED))) {
            json.put(RECREATED, true);
        }
        if (!user.rules().isEmpty()) {
            json.put(RULES, checked(user.rules(), "the user '" + name + "'"));
        }
        if (!user.roles().isEmpty()) {
            json.put(ROLES, new JsonArray(user.roles().stream().distinct().toList()));
        }
        return Change.put(RecordKind.USER, name, json);
    }

    /** Returns the stored password hashes in the format of a password file. */
    public String exportAll() {
        StringBuilder file = new StringBuilder();
        store.records(RecordKind.USER).forEach((name, record) -> {
            String hash = RecordCache.json(record).getString(HASH);
            if (hash != null) {
                file.append(name).append(':').append(hash).append('\n');
            }
        });
        return file.toString();
    }

    /** @param isInFile whether a password file has the user, who must then be hidden by a record */
    public List<String> delete(String name, boolean isInFile) {
        return write(List.of(
                isInFile
                        ? Change.put(RecordKind.USER, name, new JsonObject().put(DELETED, true))
                        : Change.delete(RecordKind.USER, name)));
    }

    /** Returns the rules of each role, by name. */
    public Map<String, List<String>> roles() {
        Map<String, List<String>> roles = new TreeMap<>();
        store.records(RecordKind.ROLE)
                .forEach((name, record) -> roles.put(name, texts(RecordCache.json(record), RULES)));
        return roles;
    }

    /** Creates a role or replaces its rules. */
    public List<String> putRole(String name, List<String> rules) {
        return write(List.of(roleChange(name, rules)));
    }

    static Change roleChange(String name, List<String> rules) {
        if (!ROLE_NAME.matcher(name).matches()) {
            throw new ConfigurationException("the role name '" + name
                    + "' is not allowed; expected up to 64 letters, digits, dots, dashes and underscores");
        }
        return Change.put(
                RecordKind.ROLE, name, new JsonObject().put(RULES, checked(rules, "the role '" + name + "'")));
    }

    /** Deletes a role that no user has. Removing it from its users could leave them unrestricted. */
    public void deleteRole(String name) {
        store.records(RecordKind.USER).forEach((user, record) -> {
            if (texts(RecordCache.json(record), ROLES).contains(name)) {
                throw new ConfigurationException(
                        "the user '" + user + "' has the role '" + name + "'; remove it from all users first");
            }
        });
        store.write(List.of(Change.delete(RecordKind.ROLE, name)));
    }
}
