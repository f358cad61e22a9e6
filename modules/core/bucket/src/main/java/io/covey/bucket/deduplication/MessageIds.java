package io.covey.bucket.deduplication;

import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.TimeScale;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Numbers the recent message ids of REST publishes, as a session numbers its QoS 2 Packet Identifiers. Receivers then
 * recognize a retry in their {@link DeduplicationTable}s [exactly once].
 */
public final class MessageIds {
    /** How long an id is kept after its last attempt. */
    public static final long WINDOW_MILLIS = 600_000;

    /** How long an attempt may take. Receivers drop the number of an id that was evicted as a duplicate. */
    public static final long ATTEMPT_MILLIS_MAX = 120_000;

    /** How long an id may keep its number without completing. Receivers store all later numbers until then. */
    static final long UNFINISHED_MILLIS_MAX = 3_600_000;

    /** More ids are kept only while the node has free memory. */
    static final int IDS_MAX = 8_192;

    /** A small bucket keeps only the ids that fit into this fraction of its limit, but at least {@link #IDS_MIN}. */
    private static final int BUCKET_SHARE = 16;

    private static final int IDS_MIN = 256;
    private static final int ID_BYTES = 192;

    /** Set in a snapshot's number if the claim ends with its publisher. */
    private static final long WITH_PUBLISHER = 1L << 62;

    /** @param publisher the client id that the first attempt has named; empty once the claim is complete */
    private record Claim(long number, long content, long usedAtMillis, String publisher) {
        long bytes() {
            return ID_BYTES + 2L * publisher.length();
        }
    }

    private final MemoryAccount memoryAccount;
    // Least recently used first.
    private final Map<UUID, Claim> unfinished = new LinkedHashMap<>();
    private final Map<UUID, Claim> complete = new LinkedHashMap<>();
    private final TreeSet<Long> unfinishedNumbers = new TreeSet<>();
    private final DeduplicationTable evictions;
    private long lastNumber;

    /** @param evictions counts the ids that are evicted within their window */
    public MessageIds(MemoryAccount memoryAccount, DeduplicationTable evictions) {
        this.memoryAccount = memoryAccount;
        this.evictions = evictions;
    }

    public Result claim(EventCommand.ClaimMessageId claim, long nowMillis) {
        UUID key = claim.key();
        Claim done = complete.get(key);
        Claim known = done != null ? done : unfinished.get(key);
        if (known != null && known.content != claim.content()) {
            return EmptyResults.FENCED;
        }
        if (done == null
                && known != null
                && !claim.complete()
                && nowMillis - TimeScale.MESSAGE_ID.millisOf(known.number) >= UNFINISHED_MILLIS_MAX) {
            if (nowMillis - known.usedAtMillis < ATTEMPT_MILLIS_MAX) { // an attempt may still use the number
                return new Result.QuotaExceeded(QuotaReason.BUCKET);
            }
            remove(key);
            evictions.countEvicted();
            known = null;
        }
        if (known == null && (claim.complete() || !makeSpace(nowMillis))) {
            return new Result.QuotaExceeded(QuotaReason.BUCKET);
        }
        if (known == null) {
            lastNumber = Math.max(lastNumber + 1, TimeScale.MESSAGE_ID.numberAt(nowMillis));
        } else {
            remove(key);
        }
        long number = known == null ? lastNumber : known.number;
        boolean isComplete = done != null || claim.complete();
        String publisher = known == null ? claim.publisher() : known.publisher;
        put(key, new Claim(number, claim.content(), nowMillis, isComplete ? "" : publisher), isComplete);
        return isComplete
                ? EmptyResults.DONE
                : new Result.MessageIdClaimed(number, unfinishedNumbers.first(), known != null, publisher);
    }

    /**
     * Returns whether another id fits. Before {@link ReplayedFormat#KEPT_IDS}, a full table evicts the oldest id that has no
     * attempt in flight.
     */
    private boolean makeSpace(long nowMillis) {
        long affordable = memoryAccount.limits().bucketBytesMax() / BUCKET_SHARE / ID_BYTES;
        if (unfinished.size() + complete.size() < Math.max(IDS_MIN, Math.min(IDS_MAX, affordable))) {
            return true;
        }
        if (memoryAccount.hasFormat(ReplayedFormat.KEPT_IDS)) {
            boolean fits = unfinished.size() + complete.size() < affordable
                    && memoryAccount.checkPreparedSessionQuota(ID_BYTES) == null;
            if (!fits) {
                memoryAccount.countRejected();
            }
            return fits;
        }
        Map<UUID, Claim> from = usedAtMillis(unfinished) <= nowMillis - ATTEMPT_MILLIS_MAX ? unfinished : complete;
        if (from.isEmpty()) {
            memoryAccount.countRejected();
            return false;
        }
        remove(from.keySet().iterator().next());
        evictions.countEvicted();
        return true;
    }

    private static long usedAtMillis(Map<UUID, Claim> claims) {
        return claims.isEmpty() ? Message.NEVER : claims.values().iterator().next().usedAtMillis;
    }

    private void put(UUID key, Claim claim, boolean isComplete) {
        (isComplete ? complete : unfinished).put(key, claim);
        if (!isComplete) {
            unfinishedNumbers.add(claim.number);
        }
        memoryAccount.add(claim.bytes());
    }

    private void remove(UUID key) {
        Claim claim = complete.remove(key);
        if (claim == null) {
            claim = Objects.requireNonNull(unfinished.remove(key));
            unfinishedNumbers.remove(claim.number);
        }
        memoryAccount.add(-claim.bytes());
    }

    /** Removes at most {@code max} ids whose window has passed. */
    public void expire(long nowMillis, int max) {
        for (int i = 0; i < max && dueMillis() <= nowMillis; i++) {
            Map<UUID, Claim> from = usedAtMillis(unfinished) < usedAtMillis(complete) ? unfinished : complete;
            remove(from.keySet().iterator().next());
        }
    }

    /** Returns when {@link #expire} next has work, or {@link Message#NEVER}. */
    public long dueMillis() {
        return isEmpty() ? Message.NEVER : Math.min(usedAtMillis(unfinished), usedAtMillis(complete)) + WINDOW_MILLIS;
    }

    public boolean isEmpty() {
        return unfinished.isEmpty() && complete.isEmpty();
    }

    /** Removes all ids, because a backup file may have an id without its message. */
    public void clear() {
        expire(Message.NEVER - 1, Integer.MAX_VALUE);
    }

    public void write(ByteWriter out) {
        out.varLong(isEmpty() ? 0 : lastNumber);
        write(unfinished, out);
        write(complete, out);
    }

    private static void write(Map<UUID, Claim> claims, ByteWriter out) {
        out.varInt(claims.size());
        claims.forEach((key, claim) -> {
            out.i64(key.getMostSignificantBits())
                    .i64(key.getLeastSignificantBits())
                    .varLong(claim.publisher.isEmpty() ? claim.number : claim.number | WITH_PUBLISHER)
                    .i64(claim.content)
                    .varLong(claim.usedAtMillis);
            if (!claim.publisher.isEmpty()) {
                out.string(claim.publisher);
            }
        });
    }

    public void read(ByteReader in) {
        lastNumber = in.varLong();
        read(in, false);
        read(in, true);
    }

    private void read(ByteReader in, boolean areComplete) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            UUID key = new UUID(in.i64(), in.i64());
            long flagged = in.varLong();
            long number = flagged & ~WITH_PUBLISHER;
            put(key, new Claim(number, in.i64(), in.varLong(), number == flagged ? "" : in.string()), areComplete);
        }
    }
}
