package io.covey.admin;

import io.covey.bucket.command.Result;
import io.covey.bucket.model.AdminRecords;
import io.covey.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes administrative records to their partition, and keeps this node's cache of them current by reading the changes
 * since the last read. {@link #sync} and {@link #write} block and must run on one thread; the cache may be read on any.
 */
final class AdminStore {
    /** The number of records per write, which keeps an import from displacing the partition's messages. */
    static final int RECORDS_PER_WRITE = 500;

    private static final int HEAP_DIVISOR = 10;

    /** One small record, such as a ban, may use this fraction beyond the share that an import has filled. */
    private static final int URGENT_DIVISOR = 8;

    private static final int URGENT_BYTES_MAX = 2 << 10;

    private final RecordTransport transport;
    private final LongSupplier clusterMillis;
    private final long timeoutMillis;
    private final Consumer<Set<RecordKind>> onChange;
    private volatile RecordCache cache = new RecordCache();
    private final WriteLock lock = new WriteLock(this);
    private volatile Consumer<Boolean> onSync = readAll -> {};
    private volatile Consumer<String> onBan = key -> {};

    /** The size of the records at the first write, which a larger heap or an older release may have allowed. */
    private long firstBytes = -1;

    private boolean isValid;
    private long version;
    private long syncedMillis;

    /** @param onChange receives the kinds that have changed, after the cache has the changes */
    AdminStore(
            RecordTransport transport,
            LongSupplier clusterMillis,
            long timeoutMillis,
            Consumer<Set<RecordKind>> onChange) {
        this.transport = transport;
        this.clusterMillis = clusterMillis;
        this.timeoutMillis = timeoutMillis;
        this.onChange = onChange;
    }

    /** Sets what each {@link #sync} calls before it drops expired records, with whether it has read all records. */
    void onSync(Consumer<Boolean> listener) {
        onSync = listener;
    }

    /** Sets what receives the key of each ban that is read. */
    void onBan(Consumer<String> listener) {
        onBan = listener;
    }

    /** Extends the lock during a long task, if this node holds it. */
    void renewLock() {
        lock.renew();
    }

    /** Returns the fencing token for a write that bypasses {@link #write}, or 0. */
    long lockToken() {
        return lock.token();
    }

    long nowMillis() {
        return clusterMillis.getAsLong();
    }

    /** Returns the cached records of a kind by key. They may have expired. */
    NavigableMap<String, Message> records(RecordKind kind) {
        return cache.of(kind);
    }

    /** Returns a cached value, or null. */
    @Nullable
    JsonObject get(RecordKind kind, String key) {
        Message record = cache.of(kind).get(key);
        return record == null ? null : RecordCache.json(record);
    }

    /** Makes the next {@link #sync} read all records, because the partition may have been restored or recovered. */
    void invalidate() {
        isValid = false;
    }

    /**
     * Reads all changes up to now.
     *
     * @throws StoreUnavailableException if the partition does not respond; the cache may then have some of them
     */
    void sync() {
        long now = nowMillis();
        // After a long gap, a tombstone may have expired unread.
        boolean readsAll = !isValid || now - syncedMillis > Change.TOMBSTONE_MILLIS / 2 || !readChanges();
        if (readsAll) {
            RecordCache all = new RecordCache();
            long last = read(0, all::apply).version();
            cache = all;
            version = last;
            isValid = true;
            onChange.accept(EnumSet.allOf(RecordKind.class));
        }
        syncedMillis = now;
        onSync.accept(readsAll);
        cache.dropExpired(now);
    }

    /** Updates the cache. Returns false if it disagrees with the partition, which has then lost or regained records. */
    private boolean readChanges() {
        Set<RecordKind> changed = EnumSet.noneOf(RecordKind.class);
        try {
            Result.AdminChanges last = read(version, record -> {
                RecordKind kind = cache.apply(record);
                if (kind != null) {
                    changed.add(kind);
                }
            });
            isValid = last.version() >= version && last.permanent() == cache.permanent();
            version = last.version();
            return isValid;
        } finally {
            if (!changed.isEmpty()) {
                onChange.accept(changed);
            }
        }
    }

    /** Passes all records after a version to the consumer, and returns the last page. */
    private Result.AdminChanges read(long afterVersion, Consumer<Message> each) {
        long after = afterVersion;
        while (true) {
            CompletableFuture<Optional<Result.AdminChanges>> response = new CompletableFuture<>();
            transport.read(AdminRecords.PARTITION, after, response::complete);
            Result.AdminChanges page = await(response, "");
            for (Message record : page.records()) {
                if (RecordKind.of(record.topic()) == RecordKind.BAN) {
                    onBan.accept(RecordKind.BAN.keyOf(record.topic()));
                }
                each.accept(record);
            }
            if (!page.more()) {
                return page;
            }
            after = page.version();
        }
    }

    /**
     * Stores changes on all replicas, and then updates the cache.
     *
     * @throws StoreUnavailableException if the partition does not respond
     * @throws StoreFullException if the records would exceed their size limit
     */
    void write(List<Change> changes) {
        requireHeap(changes);
        for (int from = 0; from < changes.size(); from += RECORDS_PER_WRITE) {
            lock.renew();
            long now = nowMillis();
            List<Message> records = changes.subList(from, Math.min(changes.size(), from + RECORDS_PER_WRITE)).stream()
                    .map(change -> change.toRecord(now))
                    .toList();
            CompletableFuture<Optional<List<Result.RetainedStored>>> response = new CompletableFuture<>();
            // A claim needs no token: its renewal must succeed, so that a stalled holder sees that it has lost the
            // lock.
            long token = changes.get(from).kind() == RecordKind.LOCK ? 0 : lock.token();
            transport.write(records, token, response::complete);
            long stored = await(response, "; the change may still take effect, and is safe to retry").stream()
                    .filter(result -> result.refused() == null)
                    .count();
            if (stored < records.size()) {
                sync();
                throw new StoreFullException("the users, bans and other administrative records have reached their"
                        + " limit of " + (AdminRecords.BYTES_MAX >> 20) + " MiB; " + (from + stored) + " of "
                        + changes.size() + " were stored; delete some, or keep users in a password file or database");
            }
        }
        try {
            sync();
        } catch (StoreUnavailableException unread) {
            throw new StoreUnavailableException("the change is stored, but takes effect only when partition "
                    + AdminRecords.PARTITION + " is available again");
        }
    }

    /**
     * Rejects changes with which the records, which every node caches, would exceed their share of this node's heap.
     */
    private void requireHeap(List<Change> changes) {
        if (changes.stream().allMatch(change -> change.kind() == RecordKind.IDENTITY)) {
            return; // the cluster's own records
        }
        firstBytes = firstBytes < 0 ? cache.bytes() : firstBytes;
        long added = 0;
        for (Change change : changes) {
            added += (change.value() == null ? 0 : RecordCache.bytesOf(change.kind(), change.toRecord(0)))
                    - RecordCache.bytesOf(change.kind(), records(change.kind()).get(change.key()));
        }
        long bytesMax = Runtime.getRuntime().maxMemory() / HEAP_DIVISOR;
        boolean isUrgent = changes.size() == 1 && added <= URGENT_BYTES_MAX;
        if (added > 0
                && cache.bytes() + added
                        > (isUrgent ? Math.max(bytesMax, firstBytes) + bytesMax / URGENT_DIVISOR : bytesMax)) {
            throw new StoreFullException("the users, bans and other administrative records would exceed "
                    + (bytesMax >> 20) + " MiB, their share of this node's heap; none of these " + changes.size()
                    + " were stored; delete some, raise the heap of all nodes, or keep users in a password file or"
                    + " database");
        }
    }

    /** Stores a change before any later one, without waiting. It is lost if the partition is unavailable. */
    void writeAsync(Change change) {
        transport.write(List.of(change.toRecord(nowMillis())), 0, response -> {});
    }

    /** Runs a task while no other node runs one. */
    <T> T exclusively(Supplier<T> task) {
        return lock.whileHeld(task);
    }

    /** Returns the cluster time at which a record was written, or 0 if there is none. */
    long modifiedMillis(RecordKind kind, String key) {
        Message record = cache.of(kind).get(key);
        return record == null ? 0 : record.publishedAtMillis();
    }

    private <T> T await(CompletableFuture<Optional<T>> response, String consequence) {
        try {
            return response.get(timeoutMillis, TimeUnit.MILLISECONDS)
                    .orElseThrow(() -> new StoreUnavailableException(
                            "this node is not ready or has lost its lock; use another node" + consequence));
        } catch (TimeoutException | ExecutionException silent) {
            throw new StoreUnavailableException("partition " + AdminRecords.PARTITION
                    + ", which stores users, bans and settings, is not responding" + consequence);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("this node is shutting down" + consequence);
        }
    }
}
