package io.covey.admin;

import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.auth.rehash.CachedComparisons;
import io.covey.auth.rehash.PasswordRehasher;
import io.covey.auth.rehash.PasswordRehasher.Rehash;
import io.covey.auth.rehash.ReplacedHash;
import io.covey.auth.rehash.StoredPassword;
import io.covey.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Stores rehashed passwords, and lets an import recognize them as unchanged. */
final class RehashedUsers {
    private static final long WRITE_MILLIS = 2_000;

    /** With more users than the nodes cache, checking all connections after a write can take seconds of CPU time. */
    private static final long FLEET_WRITE_MILLIS = 30_000;

    private final AdminStore store;
    private final UserRecords records;
    private volatile CachedComparisons comparisons = new CachedComparisons(new VerifiedPasswordCache());

    RehashedUsers(AdminStore store, UserRecords records) {
        this.store = store;
        this.records = records;
    }

    /** Starts using the cache of the node's authentication. */
    CachedComparisons use(VerifiedPasswordCache cache) {
        comparisons = new CachedComparisons(cache);
        return comparisons;
    }

    /** Returns the stored password of a cached or held user, or null. Thread-safe, and never blocks. */
    @Nullable
    StoredPassword password(String name) {
        Message record = store.records(RecordKind.USER).get(name);
        HeldUsers.Held held =
                record == null && records.mayBeSpread(name) ? records.held().get(name) : null;
        return passwordIn(held == null ? record : held.record());
    }

    private static @Nullable StoredPassword passwordIn(@Nullable Message record) {
        if (record == null) {
            return null;
        }
        JsonObject user = RecordCache.json(record);
        String hash = user.getString(Users.HASH);
        return hash == null ? null : new StoredPassword(hash, record.publishedAtMillis(), ReplacedHash.in(user, hash));
    }

    PasswordRehasher.Store storeIn(Administration state) {
        return new PasswordRehasher.Store() {
            @Override
            public CompletableFuture<Integer> replace(List<Rehash> batch) {
                return state.change(() -> write(batch));
            }

            @Override
            public long writeIntervalMillis() {
                return records.isSpreading() ? FLEET_WRITE_MILLIS : WRITE_MILLIS;
            }
        };
    }

    private int write(List<Rehash> batch) {
        records.prefetch(batch.stream().map(Rehash::user).toList());
        List<Change> changes = new ArrayList<>();
        for (Rehash each : batch) {
            StoredPassword now = passwordIn(records.get(each.user()));
            // Connected clients recognize a hash without salt by the version of its record, so that must be the same
            // too.
            if (now != null
                    && now.hash().equals(each.weak().hash())
                    && each.replaced().is(now.hash(), now.version())) {
                JsonObject user = Objects.requireNonNull(records.json(RecordKind.USER, each.user()));
                each.replaced().addTo(user.put(Users.HASH, each.hash()), each.hash());
                changes.add(Change.put(RecordKind.USER, each.user(), user));
            }
        }
        if (!changes.isEmpty()) {
            records.write(changes);
        }
        return changes.size();
    }

    /**
     * Puts an imported hash into a user's new record. If the previous record has that hash, or a stronger one that has
     * replaced it, the password stays as it is.
     */
    void putHash(JsonObject user, String imported, JsonObject previous) {
        String stored = previous.getString(Users.HASH);
        ReplacedHash replaced = stored == null ? null : ReplacedHash.in(previous, stored);
        if (stored != null && replaced != null && (imported.equals(stored) || replaced.is(imported, comparisons))) {
            replaced.addTo(user.put(Users.HASH, stored), stored);
        } else {
            user.put(Users.HASH, imported);
        }
    }

    /** Parses a file, and makes the slow comparisons for {@link #putHash} before the import takes the lock. Blocks. */
    UserFile parse(String text, UserFile.Options options, Users users, BooleanSupplier isLate) {
        CachedComparisons cached = comparisons;
        long before = cached.slowComparisons();
        BooleanSupplier givesUp = () -> {
            boolean late = isLate.getAsBoolean();
            if (late && cached.slowComparisons() > before) {
                throw new StoreFullException(UserFile.STILL_COMPARING
                        + "; no user was imported; send it again, which continues the comparison");
            }
            return late;
        };
        UserFile file = UserFile.parse(text, options, users::hashesOf, cached::matches, givesUp);
        Map<String, String> unsalted = new HashMap<>();
        for (UserFile.Entry entry : file.entries) {
            String hash = entry.hash();
            if (hash != null && !ReplacedHash.isSalted(hash)) {
                unsalted.putIfAbsent(entry.name(), hash);
                unsalted.put(entry.scoped().name(), hash);
            }
        }
        Map<String, ReplacedHash> replaced = new HashMap<>();
        records.readAll(unsalted.keySet(), (name, record) -> {
            StoredPassword stored = passwordIn(record);
            replaced.compute(name, (key, none) -> stored == null ? null : stored.predecessor());
        });
        replaced.forEach((name, each) -> {
            each.prepare(Objects.requireNonNull(unsalted.get(name)), cached);
            var unused = givesUp.getAsBoolean(); // it throws if the time was spent on comparisons
        });
        return file;
    }
}
