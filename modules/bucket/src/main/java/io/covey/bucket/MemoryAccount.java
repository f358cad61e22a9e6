package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes of one bucket, and decides whether there is room for more. Messages may fill the bucket up to its limit. Sessions, subscriptions and
 * wills may take a quarter more, so that clients can still connect and fetch their messages from a full bucket. Also counts what was dropped and refused.
 */
final class MemoryAccount {
    /** When room must be made, at least 1/32 of the bucket is freed, so that the next messages need not search for droppable ones again. */
    private static final int FREED_PIECES = 32;

    private final DropRecorder drops = new DropRecorder();
    private @Nullable OfflineQueueEviction absent;
    private @Nullable QueueObserver watch;
    private final PayloadCounts payloads = new PayloadCounts();
    private @Nullable PayloadAccount account;
    private BucketLimits limits;
    private NodeCapacity room = NodeCapacity.ALL;
    private long bytes;
    private long queuedMessages;
    private long queuedBytes;
    private long droppedByQueueLimit;
    private long droppedByExpiry;
    private long refused;

    /** Counts from the creation of this replica. Snapshots do not contain it, since it is only for metrics. */
    private long expiredSessions;

    MemoryAccount(BucketLimits limits) {
        this.limits = limits;
    }

    /** Sets the queues from which messages are dropped to make room. */
    void makeRoomFrom(OfflineQueueEviction queues) {
        absent = queues;
    }

    /** Decides by these bounds from now on: those of the owner that applies the next batch. */
    void boundBy(BucketLimits newLimits, NodeCapacity newRoom) {
        limits = newLimits;
        room = newRoom;
    }

    /** Has this one hear what becomes of messages; null: nobody. */
    void watchBy(@Nullable QueueObserver now) {
        watch = now;
    }

    /** Who hears what becomes of messages, or null. */
    @Nullable
    QueueObserver watch() {
        return watch;
    }

    DropRecorder drops() {
        return drops;
    }

    BucketLimits limits() {
        return limits;
    }

    /** The limit that forbids this many more bytes of messages, or null. Drops other messages first where the node's memory demands it. */
    @Nullable
    QuotaReason shortageForMessages(long added) {
        if (room.isExchanged()) {
            long before = bytes;
            Objects.requireNonNull(absent, "the bucket is complete").free(Math.max(added, bytes / FREED_PIECES));
            if (room == NodeCapacity.EXCHANGE && before - bytes < added) {
                return QuotaReason.NODE;
            }
        } else if (room != NodeCapacity.ALL) {
            return QuotaReason.NODE;
        }
        return bytes + added <= limits.bucketBytesMax() ? null : QuotaReason.BUCKET;
    }

    /** The limit that forbids this many more bytes of sessions, subscriptions or wills, or null. */
    @Nullable
    QuotaReason shortageForSessions(long added) {
        if (room == NodeCapacity.NOTHING) {
            return QuotaReason.NODE;
        }
        long max = limits.bucketBytesMax() + limits.bucketBytesMax() / 4;
        return bytes + added <= max ? null : QuotaReason.BUCKET;
    }

    /** Adds bytes to the bucket's sum; a negative number takes them out. */
    void add(long added) {
        bytes += added;
    }

    long bytes() {
        return bytes;
    }

    /** Records that {@link #bytes} includes this message's payload once more. Not part of the replicated state. */
    void holdPayload(Message message) {
        byte[] payload = message.payload();
        if (Message.isLarge(payload) && payloads.add(payload) && account != null) {
            account.add(payload);
        }
    }

    /** Reverts one {@link #holdPayload}. */
    void releasePayload(Message message) {
        byte[] payload = message.payload();
        if (Message.isLarge(payload) && payloads.remove(payload) && account != null) {
            account.remove(payload);
        }
    }

    PayloadCounts payloads() {
        return payloads;
    }

    /** Reports all large payloads to this account, now and whenever they change. */
    void accountTo(PayloadAccount next) {
        account = next;
        payloads.forEach(next::add);
    }

    boolean isAccountedTo(PayloadAccount other) {
        return account == other;
    }

    void countQueued(long entryBytes) {
        queuedMessages++;
        queuedBytes += entryBytes;
    }

    void countUnqueued(long entryBytes) {
        queuedMessages--;
        queuedBytes -= entryBytes;
    }

    long queuedMessages() {
        return queuedMessages;
    }

    /** The bytes of all queues. A message that several queues share counts in each of them. */
    long queuedBytes() {
        return queuedBytes;
    }

    void countDroppedByQueueLimit() {
        droppedByQueueLimit++;
    }

    long droppedByQueueLimit() {
        return droppedByQueueLimit;
    }

    void countDroppedByExpiry() {
        droppedByExpiry++;
    }

    long droppedByExpiry() {
        return droppedByExpiry;
    }

    void countExpiredSession() {
        expiredSessions++;
    }

    long expiredSessions() {
        return expiredSessions;
    }

    /** Counts a refused publish, retained message, session or subscription. */
    void countRefused() {
        refused++;
    }

    long refused() {
        return refused;
    }

    /** Writes the counters, and the sum of bytes as a check for {@link #read}. */
    void write(ByteWriter out) {
        out.varLong(droppedByQueueLimit)
                .varLong(droppedByExpiry)
                .varLong(refused)
                .varLong(bytes);
    }

    /** Reads the counters at the end of a snapshot, and checks that all that was read before adds up to the same bytes. */
    void read(ByteReader in) {
        droppedByQueueLimit = in.varLong();
        droppedByExpiry = in.varLong();
        refused = in.varLong();
        long written = in.varLong();
        if (written != bytes) {
            throw new IllegalStateException("a snapshot of " + written + " bytes was restored to " + bytes);
        }
    }
}
