package io.covey.admin;

import io.covey.access.AclHistory;
import io.covey.protocol.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores that the cluster has had ACL rules, and migrates the users of releases before 0.6, in which a user without rules
 * could use all topics beside restricted ones. Those users get a role that says so. It is added when their records are
 * read, because rewriting millions of users would disconnect them all. Queries are thread-safe.
 */
final class StoredAclHistory implements AclHistory {
    private static final Logger LOG = LoggerFactory.getLogger(Administration.class);

    /** Followed by a scope, the key of the record that exists once its clients have had rules. */
    private static final String HAD_RULES = "had-rules/";

    /** The key of the record that exists once the users need no migration, or have had it. */
    private static final String MIGRATED = "migrated-users";

    /** The field of that record with the role of the migrated users, if there were any. */
    private static final String ROLE = "role";

    /** Marks a user without rules who was stored after the migration. */
    private static final String UNGRANTED = "ungranted";

    private static final String UNRESTRICTED = "unrestricted";

    private static final int LOGGED_USERS_MAX = 100;

    private final AdminStore store;
    private final Runnable onRecorded;
    private final Supplier<CompletableFuture<?>> syncAllNodes;
    private final Map<String, CompletableFuture<?>> applied = new ConcurrentHashMap<>();

    /** The scopes that this node has recorded. They count before they are stored. */
    private final Set<String> recorded = ConcurrentHashMap.newKeySet();

    private volatile @Nullable String grantedRole;
    private volatile boolean hasRestrictedUser;
    private boolean isFull;
    private int storedScopes;

    /**
     * @param onRecorded runs for a new scope, and must cause a call of {@link #save}
     * @param syncAllNodes calls {@link #save}, and then makes the running nodes apply the records
     */
    StoredAclHistory(AdminStore store, Runnable onRecorded, Supplier<CompletableFuture<?>> syncAllNodes) {
        this.syncAllNodes = syncAllNodes;
        this.store = store;
        this.onRecorded = onRecorded;
    }

    @Override
    public boolean hasHadRules(String scope) {
        return isStored(HAD_RULES + scope)
                || recorded.contains(scope)
                || (scope.equals(ALL_CLIENTS)
                        && (hasRestrictedUser || !store.records(RecordKind.ROLE).isEmpty()));
    }

    @Override
    public void recordRules(String scope) {
        if (!recorded.contains(scope) && recorded.add(scope)) {
            onRecorded.run();
        }
    }

    @Override
    public CompletableFuture<?> whenApplied(String scope) {
        CompletableFuture<?> known = applied.get(scope);
        if (known != null && !known.isCompletedExceptionally()) {
            return known;
        }
        return applied.compute(
                scope,
                (same, last) -> last == null || last.isCompletedExceptionally() ? apply(HAD_RULES + scope) : last);
    }

    private CompletableFuture<?> apply(String key) {
        if (isPolledByAll(key) || isPolledByAll(HAD_RULES + ALL_CLIENTS)) {
            return CompletableFuture.completedFuture(true);
        }
        return syncAllNodes.get().thenRun(() -> {
            if (!isStored(key)) {
                throw new StoreFullException("the administrative records are full");
            }
        });
    }

    /** Returns whether a record is so old that every node has read it without being asked. */
    private boolean isPolledByAll(String key) {
        return isStored(key)
                && store.nowMillis() - store.modifiedMillis(RecordKind.IDENTITY, key) > 2 * Administration.POLL_MILLIS;
    }

    private boolean isStored(String key) {
        return store.records(RecordKind.IDENTITY).containsKey(key);
    }

    /** Updates what is derived from the records, and returns whether a scope was stored. */
    boolean onChange() {
        JsonObject migration = store.get(RecordKind.IDENTITY, MIGRATED);
        grantedRole = migration == null ? null : migration.getString(ROLE);
        // Covey 0.5 has stored rules without a marker.
        hasRestrictedUser = hasHadRules(ALL_CLIENTS)
                || store.records(RecordKind.USER).values().stream()
                        .anyMatch(user -> Users.isRestricted(RecordCache.json(user)));
        int before = storedScopes;
        storedScopes = store.records(RecordKind.IDENTITY)
                .subMap(HAD_RULES, HAD_RULES + Character.MAX_VALUE)
                .size();
        return storedScopes != before;
    }

    /** Returns a user's record with the role that the migration has granted it, if any. */
    Message migrated(Message user) {
        String role = grantedRole;
        if (role == null) {
            return user;
        }
        JsonObject json = RecordCache.json(user);
        if (!lacksRules(json) || json.containsKey(UNGRANTED)) {
            return user;
        }
        byte[] granted = json.put(Users.ROLES, JsonArray.of(role)).toBuffer().getBytes();
        return new Message(
                user.topic(),
                granted,
                user.qos(),
                user.retain(),
                user.properties(),
                user.publishedAtMillis(),
                user.expiresAtMillis());
    }

    private static boolean lacksRules(JsonObject user) {
        return !Users.isRestricted(user) && !user.getBoolean(Users.DELETED, false);
    }

    /** Returns changes of users and roles behind the records that must be stored before them. */
    List<Change> withMarkers(List<Change> changes) {
        boolean hasUsers = false;
        boolean hasRules = false;
        for (Change change : changes) {
            JsonObject value = change.value();
            if (value != null && change.kind() == RecordKind.USER) {
                hasUsers = true;
                hasRules |= Users.isRestricted(value);
                if (grantedRole != null && lacksRules(value)) {
                    value.put(UNGRANTED, true);
                }
            }
            hasRules |= value != null && change.kind() == RecordKind.ROLE;
        }
        List<Change> all = new ArrayList<>();
        if (hasUsers) {
            addUnlessStored(MIGRATED, all);
        }
        if (hasRules) {
            addUnlessStored(HAD_RULES + ALL_CLIENTS, all);
        }
        all.addAll(changes);
        return all;
    }

    private void addUnlessStored(String key, List<Change> changes) {
        if (!isStored(key)) {
            changes.add(Change.put(RecordKind.IDENTITY, key, new JsonObject()));
        }
    }

    /**
     * Stores the recorded scopes, and migrates the users once. Call it after each sync.
     *
     * @param hasNodeWideRules whether configured rules apply to the users without rules, who then need no grant
     */
    void save(UserRecords users, boolean hasNodeWideRules) {
        if (isFull) {
            return;
        }
        try {
            if (!isStored(MIGRATED)
                    && (users.isSpreading() || !store.records(RecordKind.USER).isEmpty())) {
                migrate(users, hasNodeWideRules);
            }
            List<Change> changes = new ArrayList<>();
            if (hasHadRules(ALL_CLIENTS)) {
                recorded.add(ALL_CLIENTS);
            }
            recorded.forEach(scope -> addUnlessStored(HAD_RULES + scope, changes));
            if (!changes.isEmpty()) {
                store.write(changes);
            }
        } catch (StoreFullException full) { // must not fail the sync, or the operator could not delete records
            isFull = true;
            LOG.warn(
                    "cannot store that ACL rules exist, or migrate the users without rules; cause={}, and restart the node",
                    full.getMessage());
        }
    }

    private void migrate(UserRecords users, boolean hasNodeWideRules) {
        List<String> first = new ArrayList<>();
        long count = hasNodeWideRules ? 0 : findUsersWithoutRules(users, first);
        List<Change> changes = new ArrayList<>();
        if (hasHadRules(ALL_CLIENTS)) {
            addUnlessStored(HAD_RULES + ALL_CLIENTS, changes);
        }
        String role = unusedRoleName();
        if (count > 0) {
            changes.add(Users.roleChange(role, UNRESTRICTED_RULES));
        }
        changes.add(
                Change.put(RecordKind.IDENTITY, MIGRATED, count > 0 ? JsonObject.of(ROLE, role) : new JsonObject()));
        store.write(changes);
        if (count > 0) {
            LOG.warn(
                    "gave a role to the stored users that had no rules and could use all topics; role={} count={} users={}; list"
                            + " them with `covey users --role {}`, and give each a narrower role",
                    role,
                    count,
                    first,
                    role);
        }
    }

    /** Returns the number of users who need the grant, and lists the first. None does while no rule exists. */
    private long findUsersWithoutRules(UserRecords users, List<String> first) {
        long count = 0;
        for (Iterator<Map.Entry<String, Message>> all = users.scan(""); all.hasNext(); ) {
            Map.Entry<String, Message> user = all.next();
            JsonObject json = RecordCache.json(user.getValue());
            if (Users.isRestricted(json)) {
                recorded.add(ALL_CLIENTS);
            } else if (lacksRules(json) && ++count <= LOGGED_USERS_MAX) {
                first.add(user.getKey());
            }
        }
        return hasHadRules(ALL_CLIENTS) || hasHadRules(AUTHENTICATED) ? count : 0;
    }

    /** A role with the same rules is that of an interrupted migration, or of another node. */
    private String unusedRoleName() {
        String name = UNRESTRICTED;
        for (int i = 2; ; i++) {
            JsonObject role = store.get(RecordKind.ROLE, name);
            if (role == null || Users.texts(role, Users.RULES).equals(UNRESTRICTED_RULES)) {
                return name;
            }
            name = UNRESTRICTED + "-" + i;
        }
    }
}
