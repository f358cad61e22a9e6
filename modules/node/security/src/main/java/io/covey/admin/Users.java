package io.covey.admin;

import io.covey.access.AccessRules;
import io.covey.auth.password.ClusterAccounts;
import io.covey.auth.password.PasswordFile;
import io.covey.auth.password.PasswordFileException;
import io.covey.config.ConfigurationException;
import io.covey.protocol.Message;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT users that the cluster stores, and their roles. A role is a named list of ACL rules. Methods that change
 * anything must run in {@link Administration#run}, and throw a {@link ConfigurationException} for invalid input. They
 * return warnings about the access that clients may gain.
 */
public final class Users {
    static final String HASH = "hash";
    static final String DELETED = "deleted";
    private static final String RECREATED = "recreated";
    static final String RULES = "rules";
    static final String ROLES = "roles";
    static final String ATTRIBUTES = "attributes";
    private static final Pattern ROLE_NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N}._-]{0,63}");

    /** Each connection parses its user's rules, so there may be only so many per user and per role. */
    static final int RULES_MAX = 1_000;

    /** Stands for a spread user that is not held, so that a missing lookup grants no access. */
    private static final ClusterAccounts.User UNREAD = new ClusterAccounts.User(null, true, "");

    final RehashedUsers rehashed;

    private final AdminStore store;
    private final UserRecords records;
    private volatile boolean hasScram;
    private volatile boolean hasClientIdRules;

    /**
     * A user as an operator sees it.
     *
     * @param hasPassword whether the cluster stores the password; otherwise that of the password file applies
     * @param isStored whether the cluster has a record of the user, which takes precedence over the file
     * @param isDeleted whether that record is a tombstone; see {@link DeletionPolicy}
     * @param isBeingDeleted whether the data of the deleted user may still exist
     */
    public record Entry(
            String name,
            boolean hasPassword,
            boolean isInFile,
            boolean isStored,
            boolean isDeleted,
            boolean isBeingDeleted,
            List<String> rules,
            List<String> roles,
            Map<String, String> attributes,
            boolean isRecreated,
            long modifiedMillis) {
        public boolean exists() {
            return !isDeleted && (isStored || isInFile);
        }
    }

    /** A user whose record, if it has one, is not decoded yet. */
    public record Stored(String name, @Nullable Message record) {
        public Entry describe(PasswordFile file) {
            JsonObject user = record == null ? new JsonObject() : RecordCache.json(record);
            return new Entry(
                    name,
                    user.containsKey(HASH),
                    file.has(name),
                    record != null,
                    user.getBoolean(DELETED, false),
                    DeletionPolicy.isPending(user),
                    texts(user, RULES),
                    texts(user, ROLES),
                    attributes(user),
                    user.getBoolean(RECREATED, false),
                    record == null ? 0 : record.publishedAtMillis());
        }

        public boolean hasRole(String role) {
            return record != null && texts(RecordCache.json(record), ROLES).contains(role);
        }

        public @Nullable String hash() {
            return record == null ? null : RecordCache.json(record).getString(HASH);
        }
    }

    Users(AdminStore store, UserRecords records) {
        this.records = records;
        this.store = store;
        this.rehashed = new RehashedUsers(store, records);
    }

    void onChange() {
        hasScram = store.records(RecordKind.USER).values().stream().anyMatch(Users::isScram);
        hasClientIdRules = Stream.of(RecordKind.ROLE, RecordKind.USER)
                .flatMap(kind -> store.records(kind).values().stream())
                .filter(record -> mentions(record, "%c") || mentions(record, "${clientid}"))
                .flatMap(record -> texts(RecordCache.json(record), RULES).stream())
                .anyMatch(rule -> rule.contains("%c") || rule.contains("${clientid}"));
    }

    /** Returns whether a role, or a user that every node caches, has a rule with the placeholder for the client id. */
    boolean hasClientIdRules() {
        return hasClientIdRules;
    }

    static boolean isScram(Message record) {
        return mentions(record, "\"SCRAM-SHA-256$");
    }

    private static boolean mentions(Message record, String text) {
        return new String(record.payload(), StandardCharsets.UTF_8).contains(text);
    }

    boolean hasScram() {
        return hasScram || records.hasSpreadScram();
    }

    /** Returns what authentication needs of a stored user, or null. Thread-safe, and never blocks. */
    public ClusterAccounts.@Nullable User find(String name) {
        return find(name, UnaryOperator.identity(), this::rulesOf);
    }

    /**
     * Returns what {@link #find} would return after a change. Thread-safe, and never blocks.
     *
     * @param roles the rules of the roles that would change
     * @throws ConfigurationException if the change is invalid
     */
    public Function<String, ClusterAccounts.@Nullable User> preview(
            Map<String, List<String>> roles, Map<String, Profile> profiles) {
        roles.forEach(Users::roleChange);
        Map<String, JsonObject> fields = new HashMap<>();
        profiles.forEach((name, profile) -> {
            Objects.requireNonNullElse(profile.roles(), List.<String>of()).stream()
                    .filter(role -> !roles.containsKey(role))
                    .forEach(this::requireRole);
            JsonObject user = withProfile(new JsonObject(), new Profile(profile.rules(), profile.roles(), null));
            fields.put(
                    name,
                    profile.attributes() == null
                            ? user
                            : user.put(ATTRIBUTES, UserAttributes.checked(profile.attributes())));
        });
        return name -> find(
                name,
                user -> fields.containsKey(name) ? merged(user, fields.get(name)) : user,
                role -> roles.containsKey(role) ? roles.get(role) : rulesOf(role));
    }

    private static JsonObject merged(@Nullable JsonObject user, JsonObject fields) {
        JsonObject merged = (user == null ? new JsonObject() : user.copy()).mergeIn(fields);
        return merged.put(
                ATTRIBUTES, UserAttributes.checked(UserAttributes.unmasked(attributes(merged), attributes(user))));
    }

    private List<String> rulesOf(String role) {
        return texts(store.get(RecordKind.ROLE, role), RULES);
    }

    private ClusterAccounts.@Nullable User find(
            String name, UnaryOperator<@Nullable JsonObject> edit, Function<String, List<String>> roles) {
        Message record = store.records(RecordKind.USER).get(name);
        if (record == null && records.mayBeSpread(name)) {
            HeldUsers.Held held = records.held().get(name);
            if (held == null) {
                return UNREAD;
            }
            record = held.record();
        }
        record = records.migrated(record);
        JsonObject user = edit.apply(record == null ? null : RecordCache.json(record));
        return user == null ? null : withRoles(user, roles);
    }

    private static ClusterAccounts.User withRoles(JsonObject user, Function<String, List<String>> roles) {
        StringBuilder rules = new StringBuilder();
        texts(user, RULES)
                .forEach(rule -> rules.append("the user's rules\t").append(rule).append('\n'));
        for (String role : texts(user, ROLES)) {
            roles.apply(role)
                    .forEach(rule -> rules.append("role ")
                            .append(role)
                            .append('\t')
                            .append(rule)
                            .append('\n'));
        }

        return new ClusterAccounts.User(
                user.getString(HASH),
                user.getBoolean(DELETED, false),
                isRestricted(user) ? rules.toString() : null,
                user.getBoolean(RECREATED, false),
                attributes(user),
                texts(user, ROLES));
    }

    /** Returns whether a user has rules or roles. One whose roles have no rules is still restricted. */
    static boolean isRestricted(@Nullable JsonObject user) {
        return !texts(user, RULES).isEmpty() || !texts(user, ROLES).isEmpty();
    }

    static Map<String, String> attributes(@Nullable JsonObject user) {
        JsonObject json = user == null ? null : user.getJsonObject(ATTRIBUTES);
        return json == null ? Map.of() : UserAttributes.ofJson(json);
    }

    static List<String> texts(@Nullable JsonObject json, String field) {
        JsonArray values = json == null ? null : json.getJsonArray(field);
        return values == null ? List.of() : values.stream().map(String::valueOf).toList();
    }

    /** Describes a user, who may be unknown. */
    public Entry describe(String name, PasswordFile file) {
        return new Stored(name, records.get(name)).describe(file);
    }

    /** Returns the number of stored users. Blocks, on any thread. */
    public long count() {
        return records.count();
    }

    /** Returns those of the names that no stored user has. Blocks, on any thread. */
    public NavigableSet<String> notStored(Collection<String> names) {
        NavigableSet<String> missing = new TreeSet<>(names);
        records.readAll(names, (name, record) -> missing.remove(name));
        return missing;
    }

    /** Iterates the stored users and some others in the order of their names, after a name. Blocks, on any thread. */
    public Iterator<Stored> scan(String after, NavigableSet<String> notStored) {
        Iterator<Map.Entry<String, Message>> found = records.scan(after);
        Iterator<Stored> stored = StreamSupport.stream(
                        Spliterators.spliteratorUnknownSize(found, Spliterator.ORDERED), false)
                .map(user -> new Stored(user.getKey(), user.getValue()))
                .iterator();
        Iterator<Stored> others = notStored.tailSet(after, false).stream()
                .map(name -> new Stored(name, null))
                .iterator();
        return new SortedMerge<>(List.of(stored, others), Comparator.comparing(Stored::name));
    }

    /** Reads the users that the current task needs in bulk. */
    void prefetch(Collection<String> names) {
        records.prefetch(names);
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

    /** What a user may do, and its attributes. Null keeps the current value. */
    public record Profile(
            @Nullable List<String> rules,
            @Nullable List<String> roles,
            @Nullable Map<String, String> attributes) {}

    /** Creates or changes a user. A null hash keeps the current password. */
    public List<String> put(String name, @Nullable String hash, Profile profile, PasswordFile file) {
        Entry before = describe(name, file);
        if (hash == null && !before.exists()) {
            throw new ConfigurationException("there is no user '" + name + "'; a new user needs a password, or"
                    + " --no-password (noPassword in the REST API)");
        }
        JsonObject user = existing(name);
        if (hash != null) {
            user.put(HASH, hash);
        }
        return write(List.of(change(name, user, profile)));
    }

    /** Like {@link #put}, for a user who authenticates otherwise, such as by certificate. Removes a stored password. */
    public List<String> putWithoutPassword(String name, Profile profile, PasswordFile file) {
        requireName(name);
        JsonObject user = existing(name);
        if (file.has(name) || DeletionPolicy.hidesFile(records.json(RecordKind.USER, name))) {
            throw new ConfigurationException(
                    "the user '" + name + "' would have the password of a password file; remove it"
                            + " from the file, and reset the user if it is deleted");
        }
        user.remove(HASH);
        return write(List.of(change(name, user, profile)));
    }

    /** Validates the name of a user without a password. It may have colons, as the subject of a JWT often does. */
    static void requireName(String name) {
        if (name.isBlank() || name.chars().anyMatch(Character::isISOControl)) {
            throw new ConfigurationException("a user has no name, or one with control characters");
        }
    }

    private Change change(String name, JsonObject user, Profile profile) {
        if (profile.roles() != null) {
            profile.roles().forEach(this::requireRole);
        }
        return Change.put(RecordKind.USER, name, withProfile(user, profile));
    }

    /** Validates a profile, except for the existence of its roles, and puts it into a user's record. */
    static JsonObject withProfile(JsonObject user, Profile profile) {
        if (profile.rules() != null) {
            user.put(RULES, checked(profile.rules(), "the user"));
        }
        if (profile.roles() != null) {
            user.put(ROLES, new JsonArray(profile.roles().stream().distinct().toList()));
        }
        if (profile.attributes() != null) {
            user.put(
                    ATTRIBUTES,
                    UserAttributes.checked(UserAttributes.requireUnmasked(profile.attributes(), attributes(user))));
        }
        return user;
    }

    /** Stores changes, and returns warnings about the users and roles that have lost restrictions. */
    List<String> write(List<Change> changes) {
        List<String> warnings = new WideningPreview(records, changes).warnings();
        records.write(changes);
        return warnings;
    }

    /** Returns the stored password hashes of those users that have one. Blocks, on any thread. */
    public Map<String, String> hashesOf(Collection<String> names) {
        Map<String, String> hashes = new HashMap<>();
        records.readAll(names, (name, record) -> hashes.compute(name, (key, none) -> new Stored(name, record).hash()));
        return hashes;
    }

    /** Returns a user's stored password hash, or null. */
    @Nullable
    String hashOf(String name) {
        JsonObject user = records.json(RecordKind.USER, name);
        return user == null ? null : user.getString(HASH);
    }

    /** Parses a file for {@link #planImport}, like {@link UserFile#parse}. Blocks, on any thread. */
    public UserFile readImport(String text, UserFile.Options options, BooleanSupplier isLate) {
        return rehashed.parse(text, options, this, isLate);
    }

    /**
     * Compares a file with the stored users and roles. Nothing is stored before {@link UserImportPlan#apply}.
     */
    public UserImportPlan planImport(UserFile file, DeletionPolicy deletions) {
        return new UserImportPlan(this, records, file, deletions);
    }

    JsonObject existing(String name) {
        JsonObject user = records.json(RecordKind.USER, name);
        if (user == null) {
            return new JsonObject();
        }
        DeletionPolicy.requireFinished(name, user);
        if (DeletionPolicy.hidesFile(user)) {
            return new JsonObject().put(RECREATED, true);
        }
        return user.getBoolean(DELETED, false) ? new JsonObject() : user;
    }

    /** Returns whether a user was created again after a deletion, which still hides it in the listeners' files. */
    public boolean isRecreated(String name) {
        JsonObject user = records.json(RecordKind.USER, name);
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

    /** Returns the change that replaces a user. Without a hash, the user keeps the current password. */
    Change importChange(StateImport.User user, @Nullable String hash, PasswordFile file, DeletionPolicy deletions) {
        String name = user.name();
        requireName(name);
        if (user.isDeleted()) {
            if (hash != null) {
                throw new ConfigurationException("the user '" + name + "' is deleted, but has a password");
            }
            Profile profile = new Profile(
                    user.rules().isEmpty() ? null : user.rules(),
                    null,
                    user.attributes().isEmpty() ? null : user.attributes());
            return deletions.deletion(name, withProfile(new JsonObject().put(DELETED, true), profile));
        }
        JsonObject before = existing(name);
        String stored = hash == null && !user.needsNoPassword() ? before.getString(HASH) : hash;
        if (stored == null && !file.has(name) && !user.needsNoPassword()) {
            throw new ConfigurationException(
                    "the user '" + name + "' has no password, neither in the import nor in auth.password-file");
        }
        JsonObject json = new JsonObject();
        if (stored != null) {
            rehashed.putHash(json, stored, before);
        }
        if (user.isRecreated() || (stored != null && before.containsKey(RECREATED))) {
            json.put(RECREATED, true);
        }
        if (!user.rules().isEmpty()) {
            json.put(RULES, checked(user.rules(), "the user '" + name + "'"));
        }
        if (!user.roles().isEmpty()) {
            json.put(ROLES, new JsonArray(user.roles().stream().distinct().toList()));
        }
        if (!user.attributes().isEmpty()) {
            json.put(ATTRIBUTES, UserAttributes.checked(user.attributes()));
        }
        return Change.put(RecordKind.USER, name, json);
    }

    /** Deletes users. */
    public void delete(Collection<String> names, DeletionPolicy policy) {
        records.prefetch(names);
        records.write(names.stream()
                .map(name -> policy.deletion(name, records.json(RecordKind.USER, name)))
                .toList());
    }

    /** Describes users, who may be unknown, without regard to password files. Blocks, on any thread. */
    public List<Entry> describeAll(Collection<String> names) {
        Map<String, Message> found = new HashMap<>();
        records.readAll(names, found::put);
        return names.stream()
                .map(name -> new Stored(name, found.get(name)).describe(PasswordFile.empty()))
                .toList();
    }

    /** Records that the data of deleted users is gone, so that their names can be used again. */
    public void finishDeletions(Collection<String> names) {
        records.prefetch(names);
        List<Change> changes = new ArrayList<>();
        for (String name : names) {
            JsonObject user = records.json(RecordKind.USER, name);
            if (user != null && DeletionPolicy.isPending(user)) {
                changes.add(DeletionPolicy.finish(name, user));
            }
        }
        records.write(changes);
    }

    /** Removes the record of a user that still exists in a password file or another authentication method. */
    public List<String> reset(String name) {
        DeletionPolicy.requireFinished(name, records.json(RecordKind.USER, name));
        return write(List.of(Change.delete(RecordKind.USER, name)));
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

    /** Deletes a role that no user has. Removing it from its users could remove their deny rules. */
    public void deleteRole(String name) {
        String quoted = Json.encodeToBuffer(name).toString(StandardCharsets.UTF_8);
        records.forEach((user, record) -> {
            if (mentions(record, quoted)
                    && texts(RecordCache.json(record), ROLES).contains(name)) {
                throw new ConfigurationException(
                        "the user '" + user + "' has the role '" + name + "'; remove it from all users first");
            }
        });
        store.write(List.of(Change.delete(RecordKind.ROLE, name)));
    }
}
