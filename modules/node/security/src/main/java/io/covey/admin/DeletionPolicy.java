package io.covey.admin;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decides what replaces the record of a deleted user. Such a <em>tombstone</em> keeps the user from authenticating by any
 * method, and its wills and delayed messages from being published. It is permanent if the user could otherwise connect
 * again with other permissions, and else lasts until the user's data is deleted.
 *
 * @param isInFile whether a password file has a user
 * @param hasExternalUsers whether users can authenticate without a password of Covey, such as by JWT
 * @param tenantOf returns those of a user's attributes that name its tenant, to which the tombstone stays confined
 * @param awaitsCleanUp whether the caller deletes the user's data, and then calls {@link Users#finishDeletions}
 */
public record DeletionPolicy(
        Predicate<String> isInFile,
        boolean hasExternalUsers,
        UnaryOperator<Map<String, String>> tenantOf,
        boolean awaitsCleanUp) {
    /** For a node that has only stored users, whose data needs no deletion. */
    public static final DeletionPolicy RECORD_ONLY =
            new DeletionPolicy(name -> false, false, attributes -> Map.of(), false);

    /** The user's data may still exist, so the name must not be used again. */
    static final String PENDING = "pending";

    /** The tombstone is removed when the user's data is deleted. */
    private static final String TEMPORARY = "temporary";

    /** The tombstone hides no user of a password file. */
    private static final String EXTERNAL = "external";

    /** Returns the change that deletes a user with this record, or with none. */
    Change deletion(String name, @Nullable JsonObject before) {
        JsonObject tombstone =
                before != null && before.getBoolean(Users.DELETED, false) ? before.copy() : tombstone(name, before);
        if (awaitsCleanUp) {
            return Change.put(RecordKind.USER, name, tombstone.put(PENDING, true));
        }
        return isPending(tombstone) ? Change.put(RecordKind.USER, name, tombstone) : finish(name, tombstone);
    }

    private JsonObject tombstone(String name, @Nullable JsonObject before) {
        JsonObject tombstone = new JsonObject().put(Users.DELETED, true);
        Map<String, String> tenant = tenantOf.apply(Users.attributes(before));
        if (!tenant.isEmpty()) {
            tombstone.put(Users.ATTRIBUTES, UserAttributes.checked(tenant));
        }
        boolean isRestricted = hasExternalUsers && Users.isRestricted(before);
        if (isRestricted) { // its rules have also applied to the users of that name in tenants, which stay
            tombstone.put(Users.RULES, JsonArray.of("deny #"));
        }
        if (isInFile.test(name)) {
            return tombstone;
        }
        boolean stays = isRestricted || (hasExternalUsers && before != null && !before.containsKey(Users.HASH));
        return tombstone.put(stays ? EXTERNAL : TEMPORARY, true);
    }

    /** Returns the change that ends the deletion of a user whose data is gone. */
    static Change finish(String name, JsonObject tombstone) {
        JsonObject rest = tombstone.copy();
        rest.remove(PENDING);
        return rest.containsKey(TEMPORARY)
                ? Change.delete(RecordKind.USER, name)
                : Change.put(RecordKind.USER, name, rest);
    }

    static boolean isPending(@Nullable JsonObject user) {
        return user != null && user.getBoolean(PENDING, false);
    }

    /** Returns whether a record hides a user of a password file. */
    static boolean hidesFile(@Nullable JsonObject user) {
        return user != null
                && user.getBoolean(Users.DELETED, false)
                && !user.containsKey(EXTERNAL)
                && !user.containsKey(TEMPORARY);
    }

    /** Rejects a change to a user whose data a new user of that name would get. */
    static void requireFinished(String name, @Nullable JsonObject user) {
        if (isPending(user)) {
            throw new ConfigurationException(
                    "the deletion of the user '" + name + "' is incomplete; repeat it with `covey users delete`");
        }
    }
}
