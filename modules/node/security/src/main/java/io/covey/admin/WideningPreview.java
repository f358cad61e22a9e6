package io.covey.admin;

import io.covey.auth.AccessWidening;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the users and roles that would lose restrictions by changes that are not stored yet. */
final class WideningPreview {
    private final UserRecords store;
    private final List<Change> changes;
    private final Map<String, Change> changedRoles = new HashMap<>();

    WideningPreview(UserRecords store, List<Change> changes) {
        this.store = store;
        this.changes = changes;
        changes.stream()
                .filter(change -> change.kind() == RecordKind.ROLE)
                .forEach(change -> changedRoles.put(change.key(), change));
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        for (Change change : changes) {
            JsonObject before = store.json(change.kind(), change.key());
            if (change.kind() == RecordKind.ROLE && change.value() != null) {
                warnings.addAll(AccessWidening.ofRules(
                        "the role '" + change.key() + "'",
                        Users.texts(before, Users.RULES),
                        Users.texts(change.value(), Users.RULES)));
            } else if (change.kind() == RecordKind.USER && Users.isRestricted(before)) {
                warnings.addAll(ofUser(change, before));
            }
        }
        return warnings;
    }

    private List<String> ofUser(Change change, @Nullable JsonObject before) {
        String owner = "the user '" + change.key() + "'";
        return Users.isRestricted(change.value())
                ? AccessWidening.ofRules(
                        owner, rulesOf(before, this::storedRole), rulesOf(change.value(), this::newRole))
                : List.of(
                        owner
                                + " no longer has rules or roles, so it may do whatever applies to clients without rules of their own");
    }

    private static List<String> rulesOf(@Nullable JsonObject user, Function<String, @Nullable JsonObject> roles) {
        List<String> rules = new ArrayList<>(Users.texts(user, Users.RULES));
        Users.texts(user, Users.ROLES).forEach(role -> rules.addAll(Users.texts(roles.apply(role), Users.RULES)));
        return rules;
    }

    private @Nullable JsonObject storedRole(String name) {
        return store.json(RecordKind.ROLE, name);
    }

    private @Nullable JsonObject newRole(String name) {
        Change change = changedRoles.get(name);
        return change == null ? storedRole(name) : change.value();
    }
}
