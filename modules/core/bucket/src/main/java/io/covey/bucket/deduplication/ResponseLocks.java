package io.covey.bucket.deduplication;

import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The locks by which REST requests on all nodes take turns to wait for responses that they could not tell apart. A lock
 * outlives its node, because the response may still come.
 */
public final class ResponseLocks {
    /** Further locks are not granted, unless one is free. */
    static final int LOCKS_MAX = 8_192;

    /** How long a free lock keeps its last holder. */
    private static final long KEPT_MILLIS = 60_000;

    private static final int LOCK_BYTES = 128;

    /** @param renewed whether several attempts of the holder's request share the lock */
    private record Lock(long holder, long untilMillis, boolean renewed) {}

    private final MemoryAccount memoryAccount;
    private final Map<UUID, Lock> locks = new LinkedHashMap<>();
    /** A lower bound on the time at which a lock is removed. */
    private long dueMillis = Message.NEVER;

    public ResponseLocks(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    public Result lock(EventCommand.LockResponses request, long nowMillis) {
        Lock present = locks.get(request.key());
        boolean granted;
        if (present == null) {
            if (locks.size() >= LOCKS_MAX) {
                removeFreeSince(nowMillis);
            }
            granted = request.millis() > 0 && locks.size() < LOCKS_MAX;
        } else {
            granted = present.holder == request.holder() || (request.millis() > 0 && present.untilMillis <= nowMillis);
        }
        if (granted) {
            put(request.key(), after(request, present, nowMillis));
        }
        return granted ? EmptyResults.DONE : EmptyResults.FENCED;
    }

    private static Lock after(EventCommand.LockResponses granted, @Nullable Lock present, long nowMillis) {
        long untilMillis = nowMillis + granted.millis();
        if (present != null && present.untilMillis > nowMillis) {
            if (granted.millis() > 0) {
                return new Lock(present.holder, Math.max(present.untilMillis, untilMillis), true);
            }
            if (granted.withdrawal() && present.renewed) {
                return present;
            }
        }
        return new Lock(granted.holder(), untilMillis, false);
    }

    private void put(UUID key, Lock lock) {
        memoryAccount.add(locks.put(key, lock) == null ? LOCK_BYTES : 0);
        dueMillis = Math.min(dueMillis, lock.untilMillis + KEPT_MILLIS);
    }

    /** Removes the locks that have been free for a while. */
    public void expire(long nowMillis) {
        if (dueMillis <= nowMillis) {
            removeFreeSince(nowMillis - KEPT_MILLIS);
        }
    }

    private void removeFreeSince(long millis) {
        int before = locks.size();
        locks.values().removeIf(lock -> lock.untilMillis <= millis);
        memoryAccount.add((long) LOCK_BYTES * (locks.size() - before));
        dueMillis = locks.values().stream()
                .mapToLong(lock -> lock.untilMillis + KEPT_MILLIS)
                .min()
                .orElse(Message.NEVER);
    }

    /** Returns when {@link #expire} may next have work, or {@link Message#NEVER}. */
    public long dueMillis() {
        return dueMillis;
    }

    public boolean isEmpty() {
        return locks.isEmpty();
    }

    public void write(ByteWriter out) {
        out.varInt(locks.size());
        locks.forEach((key, lock) -> out.i64(key.getMostSignificantBits())
                .i64(key.getLeastSignificantBits())
                .i64(lock.holder)
                .varLong(lock.untilMillis)
                .bool(lock.renewed));
    }

    public void read(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            put(new UUID(in.i64(), in.i64()), new Lock(in.i64(), in.varLong(), in.bool()));
        }
    }
}
