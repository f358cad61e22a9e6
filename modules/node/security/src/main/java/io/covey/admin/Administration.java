package io.covey.admin;

import io.covey.access.AccessControl;
import io.covey.access.AclHistory;
import io.covey.auth.hash.PasswordHash;
import io.covey.auth.password.ClusterAccounts;
import io.covey.auth.password.UserLookup;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.auth.rehash.CachedComparisons;
import io.covey.auth.rehash.PasswordRehasher;
import io.covey.auth.rehash.StoredPassword;
import io.covey.bucket.model.FormatVersion;
import io.vertx.core.json.JsonObject;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's access to the cluster's administrative state (ADR 0023). One thread reads and writes the records; queries
 * use the node's cache on any thread. A node that makes a change asks the others to {@link #sync}. Each node also
 * polls, in case that request is lost.
 */
public final class Administration implements ClusterAccounts, AutoCloseable {
    /** The longest delay with which a serving node applies a change whose notification it has missed. */
    public static final long POLL_MILLIS = 5_000;

    private static final long LOAD_RETRY_MILLIS = 100;
    /** The other nodes usually reload at the same time, and have stored their settings after this delay. */
    private static final long PEERS_MILLIS = 500;
    /** Changes of spread users within this time share one scan of the connections. */
    private static final long REVOCATION_MILLIS = 20;

    private static final long TIMEOUT_MILLIS = 4_000;
    private static final String NOT_LOADED = "not loaded yet";
    private static final String BRIDGE_ID = "bridges";
    private static final String SOURCE_PREFIX = "sources/";
    private static final String RETENTION = "retention";
    private static final String SESSION_KEY = "dashboard-sessions";
    private static final int SESSION_KEY_BYTES = 32;
    private static final Logger LOG = LoggerFactory.getLogger(Administration.class);

    private final boolean isClustered;
    private final Node node;
    private final AdminStore store;
    private final Users users;
    private final UserRecords userRecords;
    private final StoredAclHistory aclHistory;
    private final AtomicBoolean isRevocationDue = new AtomicBoolean();
    private final AtomicBoolean isCreatingKey = new AtomicBoolean();
    private final Bans bans;
    private final ApiTokens tokens;
    private final Overrides overrides;
    private final AuditEntries audit;
    private final LastBackup lastBackup;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread created = new Thread(task, "covey-admin");
        created.setDaemon(true);
        return created;
    });

    /** Counts the calls of {@link #load} and {@link #invalidate}. */
    private final AtomicInteger loadsRequested = new AtomicInteger();

    private volatile int loadsDone = -1;
    private volatile @Nullable PasswordRehasher rehasher;
    private volatile @Nullable PeerSettings peers;
    private volatile Supplier<CompletableFuture<?>> syncOthers = () -> CompletableFuture.completedFuture(true);

    /** The id that this node's bridges use while none is stored, or the empty string. */
    private volatile String proposedBridgeId = "";

    /** Why the cache may be stale, or the empty string. */
    private volatile String unavailable = NOT_LOADED;

    /** The node that the state is applied to. Called on the administration's thread. */
    public interface Node {
        /**
         * Applies all overrides, or throws a {@link io.covey.config.ConfigurationException} and applies none.
         *
         * @param requested the keys that an operator is setting now
         */
        void applyOverrides(Map<String, String> values, Set<String> requested);

        /** Disconnects the clients that are banned or whose user has changed. */
        void disconnectRevoked();

        /** Lets stored subscriptions queue the topics that a role has gained. Blocks briefly. */
        default void rolesChanged() {}

        /** Returns the cluster's format version. */
        default int formatVersion() {
            return FormatVersion.OLDEST;
        }

        /** Returns the node's ACL. */
        default AccessControl access() {
            return AccessControl.OPEN;
        }

        /** Returns the id in the names of this cluster's backup files, or the empty string if it has none or is a drill. */
        default String backupId() {
            return "";
        }
    }

    /** @param isClustered whether other nodes may change the state */
    public Administration(RecordTransport transport, LongSupplier clusterMillis, boolean isClustered, Node node) {
        this.isClustered = isClustered;
        this.node = node;
        this.store = new AdminStore(transport, clusterMillis, TIMEOUT_MILLIS, this::onChange);
        this.aclHistory = new StoredAclHistory(store, this::onRulesRecorded, this::syncAllNodes);
        this.userRecords =
                new UserRecords(store, new SpreadUsers(transport, TIMEOUT_MILLIS), aclHistory, this::revokeSoon);
        store.onSync(userRecords::refresh);
        this.users = new Users(store, userRecords);
        this.bans = new Bans(store);
        this.tokens = new ApiTokens(
                store,
                task -> run(() -> {
                    task.run();
                    return true;
                }));
        this.overrides = new Overrides(store, node);
        this.audit = new AuditEntries(store);
        this.lastBackup = new LastBackup(store, node);
        var unused = thread.scheduleWithFixedDelay(this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Marks the cache as outdated until the next {@link #load} has finished. Call it before a new incarnation of the
     * node joins, because the cluster may have changed the records without it.
     */
    public void invalidate() {
        loadsRequested.incrementAndGet();
    }

    /** Starts reading all records. Call it when an incarnation of the node starts serving. */
    public void load() {
        int request = loadsRequested.incrementAndGet();
        thread.execute(() -> load(request));
    }

    private void load(int request) {
        if (request != loadsRequested.get()) {
            return;
        }
        store.invalidate();
        if (trySync()) {
            loadsDone = request;
        } else {
            var unused = thread.schedule(() -> load(request), LOAD_RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Returns why the node must not start accepting clients yet, or the empty string. */
    public String pending() {
        if (loadsDone != loadsRequested.get()) {
            return unavailable.isEmpty() ? NOT_LOADED : unavailable;
        }
        return overrides.problem();
    }

    /** Returns whether the node has read all records at least once since its start. */
    public boolean hasLoaded() {
        return loadsDone >= 0;
    }

    /** Returns whether the cluster stores a user or a role. Never blocks. */
    public boolean hasUsersOrRoles() {
        return !store.records(RecordKind.USER).isEmpty()
                || !store.records(RecordKind.ROLE).isEmpty()
                || userRecords.isSpreading();
    }

    /** Returns why the node's users, bans or settings may differ from the cluster's, or the empty string. */
    public String problem() {
        return unavailable.isEmpty() ? overrides.problem() : unavailable;
    }

    /** Returns whether the last attempt to read or write the records has succeeded. */
    public boolean isReachable() {
        return unavailable.isEmpty();
    }

    private void poll() {
        // A standalone node makes all changes itself, so it need not write to its log while it is idle.
        if (loadsDone == loadsRequested.get() && (isClustered || !problem().isEmpty() || userRecords.isUnsettled())) {
            trySync();
        }
    }

    private boolean trySync() {
        try {
            syncNow();
            if (!thread.isShutdown()) {
                tokens.storePendingUses();
            }
            return true;
        } catch (StoreUnavailableException failure) {
            unavailable = String.valueOf(failure.getMessage());
        } catch (RuntimeException | Error bug) { // an uncaught exception would end the polling
            if (!bug.toString().equals(unavailable)) {
                LOG.error("failed to apply the administrative records", bug);
            }
            unavailable = bug.toString();
            store.invalidate();
        }
        return false;
    }

    private void syncNow() {
        store.sync();
        storeBridgeId();
        lastBackup.detectRestore();
        unavailable = "";
        overrides.reconcile();
        aclHistory.save(userRecords, node.access().hasNodeWideRules());
        PeerSettings shared = peers;
        if (shared != null && shared.reconcile() && !thread.isShutdown()) {
            var unused = thread.schedule(this::poll, PEERS_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Exchanges a node's settings with the other nodes, if it has any. Call it once, before {@link #load}. */
    public void shareSettings(PeerSettings.Node own) {
        peers = isClustered ? new PeerSettings(store, own) : null;
    }

    /** Starts storing the shared settings, because they may have changed. */
    public void settingsChanged() {
        if (peers != null && !thread.isShutdown()) {
            thread.execute(this::poll);
        }
    }

    private void onRulesRecorded() {
        if (loadsDone == loadsRequested.get() && !thread.isShutdown()) { // otherwise the load stores it
            thread.execute(this::trySync);
            revokeSoon();
        }
    }

    private CompletableFuture<?> syncAllNodes() {
        return run(() -> true).thenCompose(stored -> syncOthers.get());
    }

    /** Sets how the other nodes are asked to {@link #sync}. The result completes when they have responded or timed out. */
    public void syncOthersWith(Supplier<CompletableFuture<?>> request) {
        if (isClustered) {
            syncOthers = request;
        }
    }

    public AclHistory aclHistory() {
        return aclHistory;
    }

    /** Returns this node's ACL. */
    public AccessControl access() {
        return node.access();
    }

    /**
     * Returns the id in the default client ids of bridges. It is stored at its first use, so that bridges keep their
     * remote sessions after a restore, which changes the id of the data.
     *
     * @param dataId the id to use if none is stored; empty without a disk
     */
    public String bridgeId(String dataId) {
        JsonObject stored = store.get(RecordKind.IDENTITY, BRIDGE_ID);
        if (stored != null) {
            return stored.getString("id");
        }
        if (!dataId.equals(proposedBridgeId)) {
            proposedBridgeId = dataId;
            thread.execute(this::trySync);
        }
        return dataId;
    }

    /** Returns the cached state of a source, or the empty string. */
    public String sourceState(String key) {
        return stateOf(SOURCE_PREFIX + key);
    }

    /** Changes the state of a source atomically, and returns the new one. */
    public CompletableFuture<String> changeSourceState(String key, UnaryOperator<String> update) {
        return changeState(SOURCE_PREFIX + key, update);
    }

    /** Returns the cached record of the settings under which the stored messages were accepted, or the empty string. */
    public String retention() {
        return stateOf(RETENTION);
    }

    /** Changes the result of {@link #retention} atomically. */
    public CompletableFuture<String> changeRetention(UnaryOperator<String> update) {
        return changeState(RETENTION, update);
    }

    private String stateOf(String key) {
        JsonObject stored = store.get(RecordKind.IDENTITY, key);
        return stored == null ? "" : stored.getString("state");
    }

    private CompletableFuture<String> changeState(String key, UnaryOperator<String> update) {
        return change(() -> {
            String next = update.apply(stateOf(key));
            if (!next.equals(stateOf(key))) {
                store.write(List.of(Change.put(RecordKind.IDENTITY, key, new JsonObject().put("state", next))));
            }
            return next;
        });
    }

    /** Returns the key that signs dashboard sessions. If there is none yet, starts creating it, and returns "". */
    public String sessionKey() {
        JsonObject stored = store.get(RecordKind.IDENTITY, SESSION_KEY);
        if (stored == null && pending().isEmpty() && !thread.isShutdown() && isCreatingKey.compareAndSet(false, true)) {
            var unused = change(this::createSessionKey).whenComplete((created, failure) -> {
                isCreatingKey.set(false);
                if (failure != null) {
                    LOG.warn("cannot store the key for dashboard sessions, retrying; cause={}", failure.getMessage());
                }
            });
        }
        return stored == null ? "" : stored.getString("key");
    }

    private boolean createSessionKey() {
        boolean creates = store.get(RecordKind.IDENTITY, SESSION_KEY) == null;
        if (creates) {
            byte[] key = new byte[SESSION_KEY_BYTES];
            new SecureRandom().nextBytes(key);
            store.write(List.of(Change.put(
                    RecordKind.IDENTITY,
                    SESSION_KEY,
                    JsonObject.of("key", HexFormat.of().formatHex(key)))));
        }
        return creates;
    }

    private void storeBridgeId() {
        String id = proposedBridgeId;
        if (id.isEmpty() || store.get(RecordKind.IDENTITY, BRIDGE_ID) != null) {
            return;
        }
        try {
            store.write(List.of(Change.put(RecordKind.IDENTITY, BRIDGE_ID, new JsonObject().put("id", id))));
        } catch (StoreFullException full) {
            proposedBridgeId = ""; // or the operator could not delete records
            LOG.warn("a restore will change the default client ids of bridges; cause={}", full.getMessage());
        }
    }

    private void onChange(Set<RecordKind> kinds) {
        if (kinds.contains(RecordKind.USER) || kinds.contains(RecordKind.ROLE)) {
            users.onChange();
        }
        if (kinds.contains(RecordKind.TOKEN)) {
            tokens.onChange();
        }
        boolean hasNewRules =
                (kinds.contains(RecordKind.IDENTITY) || kinds.contains(RecordKind.USER)) && aclHistory.onChange();
        if (hasNewRules
                || kinds.contains(RecordKind.USER)
                || kinds.contains(RecordKind.ROLE)
                || kinds.contains(RecordKind.BAN)) {
            node.disconnectRevoked();
        }
        if (kinds.contains(RecordKind.ROLE)) {
            node.rolesChanged();
        }
    }

    private void revokeSoon() {
        if (isRevocationDue.compareAndSet(false, true)) {
            CompletableFuture.delayedExecutor(REVOCATION_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::revokeIfDue);
        }
    }

    private synchronized void revokeIfDue() {
        if (isRevocationDue.getAndSet(false)) {
            node.disconnectRevoked();
        }
    }

    /** Applies all changes up to now. The result is empty, or says why some may be missing. */
    public CompletableFuture<String> sync() {
        return CompletableFuture.supplyAsync(
                        () -> {
                            trySync();
                            return problem();
                        },
                        thread)
                .thenCompose(problem -> userRecords.held().refreshed().handle((done, failure) -> {
                    revokeIfDue();
                    return failure != null && problem.isEmpty() ? UserLookup.UNAVAILABLE : problem;
                }));
    }

    /**
     * Runs a task that may change the state, after applying all changes up to now. The result fails with a
     * {@link StoreUnavailableException} if the records cannot be read or written.
     */
    public <T> CompletableFuture<T> run(Supplier<T> task) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        syncNow();
                        return task.get();
                    } catch (StoreUnavailableException failure) {
                        unavailable = String.valueOf(failure.getMessage());
                        throw failure;
                    } finally {
                        userRecords.endTask();
                    }
                },
                thread);
    }

    /** Like {@link #run}, but no other node changes the state between the task's reads and its writes. */
    public <T> CompletableFuture<T> change(Supplier<T> task) {
        if (!isClustered) {
            return run(task);
        }
        return run(() -> store.exclusively(() -> {
            overrides.reconcile();
            return task.get();
        }));
    }

    /** Returns the cluster time at which a record was written, or 0 if there is none. */
    public long modifiedMillis(RecordKind kind, String key) {
        return store.modifiedMillis(kind, key);
    }

    public Users users() {
        return users;
    }

    public Bans bans() {
        return bans;
    }

    public ApiTokens tokens() {
        return tokens;
    }

    public Overrides overrides() {
        return overrides;
    }

    public StateImport newImport(DeletionPolicy deletions) {
        return new StateImport(users, tokens, bans, deletions);
    }

    /** Returns the cluster's format version. */
    public int formatVersion() {
        return node.formatVersion();
    }

    public LastBackup lastBackup() {
        return lastBackup;
    }

    public AuditEntries audit() {
        return audit;
    }

    @Override
    public @Nullable User user(String name) {
        return users.find(name);
    }

    @Override
    public CompletableFuture<?> hold(String name) {
        return userRecords.held().hold(name);
    }

    /**
     * Lets imports use the node's cache of verified passwords. Call it once, before clients connect.
     *
     * @param rehashes whether weak hashes are replaced at their first use
     */
    public void usePasswords(
            VerifiedPasswordCache cache, boolean rehashes, ObjIntConsumer<PasswordRehasher.Outcome> counter) {
        CachedComparisons comparisons = users.rehashed.use(cache);
        rehasher = rehashes ? new PasswordRehasher(users.rehashed.storeIn(this), comparisons, counter) : null;
    }

    @Override
    public @Nullable StoredPassword password(String name) {
        return users.rehashed.password(name);
    }

    @Override
    public void rehash(String name, String hash, byte[] password) {
        PasswordRehasher active = rehasher;
        if (active != null && PasswordHash.isWeak(hash)) {
            StoredPassword stored = password(name);
            if (stored != null && stored.hash().equals(hash)) { // otherwise the hash is from a password file
                active.offer(name, stored, password);
            }
        }
    }

    @Override
    public boolean hasClientIdRules() {
        return users.hasClientIdRules();
    }

    @Override
    public boolean hasScram() {
        return users.hasScram();
    }

    @Override
    public @Nullable String ban(String clientId, @Nullable String user, String address) {
        return bans.find(clientId, user, address);
    }

    @Override
    public @Nullable String ban(X509Certificate certificate) {
        return bans.find(certificate);
    }

    @Override
    public void close() {
        PasswordRehasher active = rehasher;
        if (active != null) {
            active.close();
        }
        thread.shutdownNow();
    }
}
