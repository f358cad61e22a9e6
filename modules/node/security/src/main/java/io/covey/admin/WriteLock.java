package io.covey.admin;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster-wide lock that makes a read, check and write of records atomic. A node stores a claim and then reads all
 * claims; it holds the lock if there is no other. Of two claims, the one with the higher id is withdrawn. A claim is a
 * lease, so the lock of a failed node expires. Confined to the administration's thread.
 *
 * <p>A write that has timed out can outlive the lock. Each holder therefore takes a higher fencing token, and a bucket
 * rejects a record whose token is lower than one that it has seen.
 */
final class WriteLock {
    static final long LEASE_MILLIS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(WriteLock.class);
    private static final long WAIT_MILLIS_MAX = LEASE_MILLIS + 2_000;
    private static final long POLL_MILLIS = 20;
    private static final String TOKEN_KEY = "lock-token";
    private static final String TOKEN = "token";

    private final AdminStore store;
    private final String id = UUID.randomUUID().toString();
    private boolean isClaimed;
    private long claimedMillis;
    private long token;

    WriteLock(AdminStore store) {
        this.store = store;
    }

    /**
     * Runs a task while holding the lock. The cache then has all changes of the previous holders.
     */
    <T> T whileHeld(Supplier<T> task) {
        try {
            acquire();
            takeToken();
            return task.get();
        } finally {
            token = 0;
            withdraw();
        }
    }

    /** Returns the fencing token, or 0 if there is none. */
    long token() {
        return token;
    }

    /** Stores the next token. That write also fences the previous holders, before the task reads anything. */
    private void takeToken() {
        JsonObject last = store.get(RecordKind.IDENTITY, TOKEN_KEY);
        // Following the time keeps tokens growing if the record is lost, while other partitions still have its token.
        token = Math.max(store.nowMillis(), last == null ? 1 : last.getLong(TOKEN) + 1);
        try {
            store.write(List.of(Change.put(RecordKind.IDENTITY, TOKEN_KEY, JsonObject.of(TOKEN, token))));
        } catch (StoreFullException full) { // this must not prevent deletions
            LOG.warn("the administrative records are full, so only the clock orders the lock's fencing tokens");
        }
    }

    private void acquire() {
        long deadline = store.nowMillis() + WAIT_MILLIS_MAX;
        while (store.nowMillis() < deadline) {
            List<String> others = otherClaims();
            if (isClaimed && others.isEmpty() && !isDue()) {
                return;
            }
            if (!others.isEmpty() && others.get(0).compareTo(id) < 0) {
                withdraw();
                poll();
            } else if (isClaimed && !isDue()) {
                poll();
            } else if (!claim()) {
                return;
            }
        }
        throw new StoreUnavailableException(
                "another node is changing users, bans or settings; nothing was changed; retry");
    }

    private List<String> otherClaims() {
        // Only a sync drops expired claims, because a claim may have been renewed since the last one.
        return store.records(RecordKind.LOCK).keySet().stream()
                .filter(other -> !other.equals(id))
                .toList();
    }

    private boolean isDue() {
        return store.nowMillis() - claimedMillis > LEASE_MILLIS / 4;
    }

    /** Stores or renews the claim. Returns false if the store is full, which must not prevent deletions. */
    private boolean claim() {
        isClaimed = true;
        claimedMillis = store.nowMillis();
        try {
            store.write(List.of(new Change(RecordKind.LOCK, id, new JsonObject(), LEASE_MILLIS)));
        } catch (StoreFullException full) {
            LOG.warn("the administrative records are full, so concurrent changes on other nodes are not detected");
            isClaimed = false;
        }
        return isClaimed;
    }

    /** Extends the lease before a write. Throws a {@link StoreUnavailableException} if it has expired. */
    void renew() {
        if (isClaimed && isDue()) {
            long expiry = claimedMillis + LEASE_MILLIS;
            claim();
            if (store.nowMillis() >= expiry) {
                throw new StoreUnavailableException(
                        "this node stalled and lost its lock before the change was complete; retry");
            }
        }
    }

    private void withdraw() {
        if (isClaimed) {
            isClaimed = false;
            store.writeAsync(Change.delete(RecordKind.LOCK, id));
        }
    }

    private void poll() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("this node is shutting down");
        }
        store.sync();
    }
}
