package io.covey.admin;

import io.covey.admin.table.ImportText;
import io.covey.auth.password.PasswordFile;
import io.covey.config.ConfigurationException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Validates the roles, users, bans and tokens of an export, and then stores them together. Each replaces the entry of
 * the same name. All methods must run in {@link Administration#run}, and throw a {@link ConfigurationException} for
 * invalid input.
 */
public final class StateImport {

    private final Users users;
    private final ApiTokens tokens;
    private final Bans bans;
    private final DeletionPolicy deletions;
    private final List<Change> changes = new ArrayList<>();
    private final Set<String> topics = new HashSet<>();
    private final Map<String, String> tokenNames = new HashMap<>();

    /**
     * What an export has of a user besides the password.
     *
     * @param isDeleted whether the user of the password file is hidden
     */
    public record User(
            String name,
            boolean isDeleted,
            boolean isRecreated,
            boolean needsNoPassword,
            List<String> rules,
            List<String> roles,
            Map<String, String> attributes) {}

    StateImport(Users users, ApiTokens tokens, Bans bans, DeletionPolicy deletions) {
        this.deletions = deletions;
        this.bans = bans;

        this.users = users;
        this.tokens = tokens;
    }

    private void add(Change change) {
        if (!topics.add(change.kind().topicOf(change.key()))) {
            throw new ConfigurationException("'" + change.key() + "' is listed twice");
        }
        changes.add(change);
    }

    /** Adds a role. Call it before {@link #addUsers}. */
    public void addRole(String name, List<String> rules) {
        add(Users.roleChange(name, rules));
    }

    /**
     * Adds the users of a password file and of a list. A user in both becomes one record, and so is never stored
     * without its rules.
     *
     * @param file this node's password file
     */
    public void addUsers(String passwordFile, List<User> listed, PasswordFile file) {
        PasswordFile passwords = UserFile.passwords(ImportText.lines(passwordFile));
        users.prefetch(passwords.names());
        users.prefetch(listed.stream().map(User::name).toList());
        for (User user : listed) {
            user.roles().stream()
                    .filter(role -> !topics.contains(RecordKind.ROLE.topicOf(role)))
                    .forEach(users::requireRole);
            add(users.importChange(user, passwords.hashOf(user.name()), file, deletions));
        }
        for (String name : passwords.names()) {
            if (!topics.contains(RecordKind.USER.topicOf(name))) {
                add(users.importChange(
                        new User(name, false, false, false, List.of(), List.of(), Map.of()),
                        passwords.hashOf(name),
                        file,
                        deletions));
            }
        }
    }

    /** Adds a ban that lasts for some seconds, or for 0 permanently. */
    public void addBan(Bans.Type type, String value, String reason, String by, long seconds) {
        add(bans.change(type, Bans.canonical(type, value), reason, by, seconds));
    }

    /** Adds a token by the SHA-256 digest of its secret. */
    public void addToken(ApiTokens.Token token, String digest) {
        Change change = tokens.change(token, digest);
        // With two names, deleting one of them would not revoke the secret.
        ApiTokens.Token stored = tokens.byDigest().get(digest);
        String other = tokenNames.getOrDefault(digest, stored == null ? token.name() : stored.name());
        if (!other.equals(token.name())) {
            throw new ConfigurationException(
                    "the tokens '" + token.name() + "' and '" + other + "' have the same secret; delete one of them");
        }
        tokenNames.put(digest, token.name());
        add(change);
    }

    /** Returns the names of the added users. */
    public List<String> userNames() {
        return changes.stream()
                .filter(change -> change.kind() == RecordKind.USER)
                .map(Change::key)
                .toList();
    }

    /** Returns the added users that the document lists as deleted. */
    public List<String> deletedUsers() {
        return changes.stream()
                .filter(change -> change.kind() == RecordKind.USER && DeletionPolicy.isPending(change.value()))
                .map(Change::key)
                .toList();
    }

    /** Returns the added users that get a stored password and have none yet. */
    public List<String> firstPasswords() {
        users.prefetch(userNames());
        return changes.stream()
                .filter(change -> change.kind() == RecordKind.USER && users.hashOf(change.key()) == null)
                .filter(change -> change.value() != null && change.value().containsKey(Users.HASH))
                .map(Change::key)
                .toList();
    }

    /** Returns the number of added entries of a kind. */
    public long count(RecordKind kind) {
        return changes.stream().filter(change -> change.kind() == kind).count();
    }

    /** Stores all entries, in the order in which they were added. Idempotent. Returns warnings. */
    public List<String> store() {
        users.prefetch(userNames());
        return users.write(changes);
    }
}
