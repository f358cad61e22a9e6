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
 * The locks by which REST requests on all nodes take turns to wait for responses that are indistinguishable. A lock
 * outlives its node, because the response may still come.
 */
public final class ResponseLocks {
    /** Further locks are not granted, unless one is free. */
    static final int LOCKS_MAX = 8_192;

    /** How long a free lock keeps its last holder. */
    private static final long KEPT_MILLIS = 60_000;

    private static final int LOCK_BYTES = 128;

    /** The ordinals are serialized. */
    private enum State {
        HELD,
        /** Several attempts of the holder's request have acquired it. */
        SHARED,
        /** Its turn has ended, but a response may still come. */
        ENDED
    }

    private record Lock(long holder, long untilMillis, State state) {}

    private final MemoryAccount memoryAccount;
    private final Map<UUID, Lock> locks = new LinkedHashMap<>();
    /** A lower bound on the time at which a lock is removed. */
    private long dueMillis = Message.NEVER;

    public ResponseLocks(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    public Result lock(EventCommand.LockResponses request, long nowMillis) {
        Lock present = locks.get(request.key());
        boolean isOwn = present != null && present.holder == request.holder();
        Lock active = present != null && present.untilMillis > nowMillis ? present : null;
        long untilMillis = nowMillis + request.millis();
        Lock next = switch (request.action()) {
            case ACQUIRE -> acquire(request, active, nowMillis);
            case WITHDRAW ->
                isOwn && (active == null || active.state == State.HELD)
                        ? new Lock(request.holder(), nowMillis, State.ENDED)
                        : null;
            case END -> {
                long earlierEnd = active != null && active.state == State.ENDED ? active.untilMillis : 0;
                yield isOwn ? new Lock(request.holder(), Math.max(earlierEnd, untilMillis), State.ENDED) : null;
            }
        };
        if (next == null) {
            return EmptyResults.FENCED;
        }
        put(request.key(), next);
        return EmptyResults.DONE;
    }

    private @Nullable Lock acquire(EventCommand.LockResponses request, @Nullable Lock active, long nowMillis) {
        long untilMillis = nowMillis + request.millis();
        if (active != null) {
            return active.holder == request.holder() && active.state != State.ENDED
                    ? new Lock(active.holder, Math.max(active.untilMillis, untilMillis), State.SHARED)
                    : null;
        }
        if (locks.size() >= LOCKS_MAX) {
            removeFreeSince(nowMillis);
        }
        return locks.size() < LOCKS_MAX ? new Lock(request.holder(), untilMillis, State.HELD) : null;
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
                .u8(lock.state.ordinal()));
    }

    public void read(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            put(new UUID(in.i64(), in.i64()), new Lock(in.i64(), in.varLong(), State.values()[in.u8()]));
        }
    }
}
