package io.covey.admin;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The difference between a file and the stored users and roles. Unchanged records are not written, so their clients stay
 * connected. Create and apply it within one {@link Administration#change}.
 */
public final class UserImportPlan {
    private static final String SUPERUSER_RULE = "allow #, $SYS/#, $events/#";

    /** Bounds the memory of a plan. */
    private static final int PRUNED_MAX = 250_000;

    private final Users users;
    private final UserRecords store;
    private final UserFile file;

    /** Ordered so that an interrupted import never leaves a user without its role. */
    private final List<Change> changes = new ArrayList<>();

    private final List<Item> items = new ArrayList<>();
    private final List<String> firstPasswords = new ArrayList<>();

    /** What happens to a user or role. */
    public enum Outcome {
        CREATED,
        CHANGED,
        UNCHANGED,
        DELETED
    }

    /**
     * One user or role.
     *
     * @param fields what differs for a changed one, such as password or roles
     */
    public record Item(boolean isRole, String name, Outcome outcome, List<String> fields) {}

    UserImportPlan(Users users, UserRecords store, UserFile file, DeletionPolicy deletions) {
        this.users = users;
        this.store = store;
        this.file = file;
        store.prefetch(file.entries.stream()
                .flatMap(entry -> Stream.of(entry.name(), entry.scoped().name()))
                .distinct()
                .toList());
        separateNamespaces();
        try {
            Objects.requireNonNullElse(file.roles, Map.<String, List<String>>of())
                    .forEach((name, rules) -> put(Users.roleChange(name, rules)));
            file.entries.forEach(this::putUser);
            if (file.prunes) {
                pruneUsers(deletions);
                pruneRoles();
            }
        } catch (ConfigurationException invalid) {
            String message = String.valueOf(invalid.getMessage());
            throw message.endsWith("imported")
                    ? invalid
                    : new ConfigurationException(message + "; no user was imported");
        }
    }

    /** Lets the first namespace keep a user name, and gives the others their prefix, so that none replaces another's user. */
    private void separateNamespaces() {
        if (!file.hasNamespaces()) {
            return;
        }
        Map<String, String> owners = new HashMap<>();
        file.entries.stream()
                .filter(entry -> entry.namespace().isEmpty())
                .forEach(entry -> owners.put(entry.name(), ""));
        file.entries.replaceAll(entry -> {
            UserFile.Entry scoped = entry.scoped();
            if (store.json(RecordKind.USER, scoped.name()) != null) {
                return scoped;
            }
            String owner = owners.computeIfAbsent(
                    entry.name(),
                    name -> users.existing(name)
                            .getJsonObject(Users.ATTRIBUTES, new JsonObject())
                            .getString(UserFile.NAMESPACE, entry.namespace()));
            if (owner.equals(entry.namespace())) {
                return entry;
            }
            file.warn("user names that another namespace already has are stored as $tenants/NAMESPACE/USER;"
                    + " their clients must use a listener of that tenant, or send the whole name");
            return scoped;
        });
    }

    private void putUser(UserFile.Entry entry) {
        String name = entry.name();
        JsonObject user = users.existing(name);
        if (entry.hash() != null) {
            if (!user.containsKey(Users.HASH)) {
                firstPasswords.add(name);
            }
            users.rehashed.putHash(user, entry.hash(), user);
        } else if (DeletionPolicy.hidesFile(store.json(RecordKind.USER, name))) {
            throw new ConfigurationException("the user '" + name + "' is deleted; give it a password, or reset it");
        }
        Users.withProfile(user, new Users.Profile(rulesOf(entry, user), entry.roles(), entry.attributes()));
        Users.texts(user, Users.ROLES).forEach(role -> requireRole(name, role));
        put(Change.put(RecordKind.USER, name, user));
    }

    private static List<String> rulesOf(UserFile.Entry entry, JsonObject user) {
        List<String> rules = new ArrayList<>(Objects.requireNonNullElse(entry.rules(), Users.texts(user, Users.RULES)));
        if (entry.isSuperuser() != null) {
            rules.remove(SUPERUSER_RULE);
            if (entry.isSuperuser()) {
                rules.add(SUPERUSER_RULE);
            }
        }
        return rules;
    }

    private void requireRole(String user, String role) {
        Map<String, List<String>> defined = file.roles;
        if (defined == null || !defined.containsKey(role)) {
            users.requireRole(role);
            if (defined != null && file.prunes) {
                throw new ConfigurationException(
                        "the user '" + user + "' has the role '" + role + "', which the file lacks");
            }
        }
    }

    private static boolean isHidden(@Nullable JsonObject user) {
        return user != null && user.getBoolean(Users.DELETED, false);
    }

    private void put(Change change) {
        JsonObject before = store.json(change.kind(), change.key());
        JsonObject after = Objects.requireNonNull(change.value());
        Outcome outcome = Outcome.CREATED;
        List<String> fields = List.of();
        if (before != null && !isHidden(before)) {
            fields = Stream.of(Users.HASH, Users.ROLES, Users.RULES, Users.ATTRIBUTES)
                    .filter(field -> !Objects.equals(valueOf(before, field), valueOf(after, field)))
                    .map(field -> field.equals(Users.HASH) ? "password" : field)
                    .toList();
            outcome = fields.isEmpty() ? Outcome.UNCHANGED : Outcome.CHANGED;
        }
        items.add(new Item(change.kind() == RecordKind.ROLE, change.key(), outcome, fields));
        if (outcome != Outcome.UNCHANGED) {
            changes.add(change);
        }
    }

    /** Returns null for an empty list or object, which means the same as an absent one. */
    private static @Nullable Object valueOf(JsonObject record, String field) {
        Object value = record.getValue(field);
        boolean isEmpty = (value instanceof JsonArray list && list.isEmpty())
                || (value instanceof JsonObject object && object.isEmpty());
        return isEmpty ? null : value;
    }

    private void pruneUsers(DeletionPolicy deletions) {
        Set<String> kept = new HashSet<>(file.names());
        if (kept.isEmpty()) {
            throw new ConfigurationException("the file has no users, so pruning would delete all of them");
        }
        List<String> deleted = new ArrayList<>();
        store.forEach((name, record) -> {
            JsonObject user = RecordCache.json(record);
            if (!kept.contains(name) && (!isHidden(user) || DeletionPolicy.isPending(user))) {
                if (deleted.size() == PRUNED_MAX) {
                    throw new StoreFullException(
                            "pruning would delete more than " + PRUNED_MAX + " users; no user was imported");
                }
                deleted.add(name);
                changes.add(deletions.deletion(name, user));
                items.add(new Item(false, name, Outcome.DELETED, List.of()));
            }
        });
        store.prefetch(deleted);
    }

    private void pruneRoles() {
        Map<String, List<String>> kept = file.roles;
        for (String name : users.roles().keySet()) {
            if (kept != null && !kept.containsKey(name)) {
                changes.add(Change.delete(RecordKind.ROLE, name));
                items.add(new Item(true, name, Outcome.DELETED, List.of()));
            }
        }
    }

    /** Returns the roles and users of the file, followed by those that are deleted. */
    public List<Item> items() {
        return List.copyOf(items);
    }

    /** Returns the names of the users with this outcome. */
    public List<String> users(Outcome outcome) {
        return items.stream()
                .filter(item -> !item.isRole() && item.outcome() == outcome)
                .map(Item::name)
                .toList();
    }

    /** Returns the users that get a stored password and had none. */
    public List<String> firstPasswords() {
        return List.copyOf(firstPasswords);
    }

    /** Returns warnings about lost restrictions. Call it before {@link #apply}. */
    public List<String> widening() {
        List<Change> relevant = changes.stream()
                .filter(change -> change.value() != null && !isHidden(change.value()))
                .toList();
        return new WideningPreview(store, relevant).warnings();
    }

    /** Stores the changes. */
    public void apply() {
        store.write(changes);
    }
}
