package io.covey.bucket.memory;

import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.SplicedBytes;
import io.covey.protocol.topic.Namespace;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the memory use of one bucket and enforces its quota. Messages may fill the bucket up to its limit. Sessions,
 * subscriptions and wills may use 25 % more, so that clients can still connect and drain a full bucket. Also counts
 * drops and rejections.
 */
public final class MemoryAccount {
    /** The heap size of a run's descriptor. The size of a session or group includes that of its first run. */
    public static final int RUN_BYTES = 160;

    /** What each spilled queue and each run counts before {@link ReplayedFormat#SLICED_SPILLS}. */
    private static final int FORMER_DESCRIPTOR_BYTES = 256;

    /** Eviction frees at least 1/32 of the bucket, so that the next messages do not each trigger another scan. */
    private static final int FREED_PIECES = 32;

    /** Spares a small bucket all encoding, and a large one that of its busy offline sessions. */
    private static final int DECODED_MAX = 128;

    /** What each tenant may store in a bucket of a full node. */
    private static final int FIRST_BYTES = 16 << 10;

    private final DropRecorder drops = new DropRecorder();
    private final OutcomeRecorder outcomes = new OutcomeRecorder();
    private boolean appendsReceipt;
    private boolean fromOutbox;
    private boolean accepted;
    private boolean appendsEvent;
    private final DeliveryAccount delivery = new DeliveryAccount();
    private final TenantLedger tenants = new TenantLedger();
    private @Nullable LongConsumer eviction;
    private LongConsumer historyTrim = bytes -> {};
    private @Nullable QueueObserver observer;
    private final PayloadCounts payloads = new PayloadCounts();
    private @Nullable PayloadAccount account;
    private BucketLimits limits;
    private MemoryPressure pressure = MemoryPressure.ALL;
    private int format = FormatVersion.NEWEST;
    private long bytes;
    private long spillableBytes;
    private long messageBytes;
    private long queuedPayloadBytes;
    private long mediumPayloadBytes;
    private int decodedMax = DECODED_MAX;
    private long spilledQueues;
    private long spilledRuns;
    private long queuedMessages;
    private long queuedBytes;
    private long withheldMessages;
    private long droppedByQueueLimit;
    private long droppedByExpiry;
    private long refused;

    /** Counted since this replica was created. Used only for metrics, so not included in snapshots. */
    private long expiredSessions;

    public MemoryAccount(BucketLimits limits) {
        this.limits = limits;
    }

    /** Sets the function that evicts a number of bytes under memory pressure. */
    public void setEviction(LongConsumer queues) {
        eviction = queues;
    }

    /** Sets the function that frees a number of bytes of group histories, before the bucket rejects a message. */
    public void setHistoryTrim(LongConsumer histories) {
        historyTrim = histories;
    }

    /** Sets the owner's limits and memory pressure level for the next batch. */
    public void setLimits(BucketLimits newLimits, MemoryPressure newPressure) {
        limits = newLimits;
        pressure = newPressure;
    }

    /** Sets the {@link FormatVersion} whose rules apply to the next batch. */
    public void setFormat(int version) {
        bytes -= descriptorBytes();
        format = version;
        bytes += descriptorBytes();
    }

    /** Adjusts the number of queues with messages on disk, and of their runs. */
    public void countSpilled(int addedQueues, int addedRuns) {
        bytes -= descriptorBytes();
        spilledQueues += addedQueues;
        spilledRuns += addedRuns;
        bytes += descriptorBytes();
    }

    private long descriptorBytes() {
        return format >= ReplayedFormat.SLICED_SPILLS
                ? RUN_BYTES * (spilledRuns - spilledQueues)
                : FORMER_DESCRIPTOR_BYTES * (spilledRuns + spilledQueues);
    }

    /** Returns whether such a session holds dead letters of a bridge, and all replicas know to keep them. */
    public boolean protectsDeadLetters(SessionKind kind) {
        return kind == SessionKind.BRIDGE_DEAD_LETTERS && format >= ReplayedFormat.PROTECTED_DEAD_LETTERS;
    }

    /** Sets the observer for message tracing, or null for none. */
    public void setObserver(@Nullable QueueObserver now) {
        observer = now;
    }

    /** Returns the observer for message tracing, or null. */
    public @Nullable QueueObserver observer() {
        return observer;
    }

    /** Returns how many retained messages, and how many offline sessions plus subscriptions, stay decoded here. */
    public int decodedMax() {
        return decodedMax;
    }

    public void setDecodedMax(int items) {
        decodedMax = items;
    }

    public OutcomeRecorder outcomes() {
        return outcomes;
    }

    /** Sets whether the current command publishes a will, a delayed message or an event. */
    public void setFromOutbox(boolean now) {
        fromOutbox = now;
    }

    /**
     * Returns whether the current command's tracked message is rejected, because too many outcomes wait. Nobody could
     * retry a will or a delayed message, so only memory limits those.
     */
    public boolean isAtReceiptLimit() {
        return outcomes.isFull() && !(fromOutbox && hasFormat(ReplayedFormat.COMPLETE_OUTCOMES));
    }

    /** Sets whether the current command stores a message that was accepted earlier, such as a will. */
    public void setAccepted(boolean now) {
        accepted = now && hasFormat(ReplayedFormat.ACCEPTED_MESSAGES);
    }

    /** Sets whether the current command queues a client event, which is stored whatever the memory use. */
    public void setAppendsEvent(boolean now) {
        appendsEvent = now && hasFormat(ReplayedFormat.ACCEPTED_MESSAGES);
    }

    /**
     * Returns the quota for which the publisher of the current client event must pause, or null. It pauses only if queued
     * messages take most of the bucket: the waiting events count as memory too, and only publishing frees them.
     */
    public @Nullable QuotaReason checkEventQuota() {
        return appendsEvent && messageBytes > stateBytes() ? checkSessionQuota(1) : null;
    }

    /** Returns whether a full queue with these limits takes the current message. A policy that drops still applies. */
    public boolean overfills(BucketLimits ofQueue) {
        return exceedsQueueLimits() || (accepted && ofQueue.queueOverflow() == QueueOverflow.REFUSE);
    }

    /** Sets whether the current command queues a delivery receipt. */
    public void setAppendsReceipt(boolean now) {
        appendsReceipt = now;
    }

    /** Returns whether the current message is a delivery receipt, which full queues take too. */
    public boolean exceedsQueueLimits() {
        return appendsReceipt && hasFormat(ReplayedFormat.RECEIPT_READERS);
    }

    /** Returns whether a full queue may reject the current message. A tenant must not stall the receipts of others. */
    public boolean mayRejectFor(String tenant) {
        return !accepted && (!appendsReceipt || (tenant.isEmpty() && !exceedsQueueLimits()));
    }

    public DropRecorder drops() {
        return drops;
    }

    public BucketLimits limits() {
        return limits;
    }

    /**
     * Returns the quota that {@code added} more bytes of messages would exceed, or null if they fit. Under node memory
     * pressure, first evicts messages of offline sessions.
     */
    public @Nullable QuotaReason checkMessageQuota(long added) {
        if (appendsReceipt || accepted) {
            // The queues of a full node drain only while their receipts move, and an accepted message only moves.
            return appendsEvent ? null : checkSessionQuota(added);
        }
        if (pressure.evicts()) {
            long before = bytes;
            Objects.requireNonNull(eviction, "eviction is not initialized")
                    .accept(Math.max(added, bytes / FREED_PIECES));
            if (pressure == MemoryPressure.EXCHANGE && before - bytes < added) {
                return QuotaReason.NODE;
            }
        } else if (pressure != MemoryPressure.ALL) {
            return QuotaReason.NODE;
        }
        if (bytes + added <= limits.bucketBytesMax()) {
            return null;
        }
        historyTrim.accept(bytes + added - limits.bucketBytesMax());
        return bytes + added <= limits.bucketBytesMax() ? null : QuotaReason.BUCKET;
    }

    /**
     * Returns the quota that {@code added} more bytes of sessions, subscriptions or wills would exceed, or null if they
     * fit.
     */
    public @Nullable QuotaReason checkSessionQuota(long added) {
        if (added == 0 && hasFormat(ReplayedFormat.MEMORY_ACCOUNT)) {
            return null; // a resumed session may always subscribe again
        }
        if (pressure == MemoryPressure.NOTHING) {
            return QuotaReason.NODE;
        }
        long max = limits.bucketBytesMax() + limits.bucketBytesMax() / 4;
        return bytes + added <= max ? null : QuotaReason.BUCKET;
    }

    /** Like {@link #checkSessionQuota}, for a new session. Abandoned sessions do not keep out transient ones. */
    public @Nullable QuotaReason checkNewSessionQuota(long added, boolean persistent, boolean smallTenant) {
        return persistent && !limits.admits(MemoryShare.SESSIONS, smallTenant)
                ? QuotaReason.NODE
                : checkSessionQuota(added);
    }

    /**
     * Returns whether the tenant of a client id or topic has at most half of an equal share, so that it is rejected last.
     *
     * @param total what the whole bucket has of this item
     */
    public boolean isSmallTenant(String name, TenantLedger.Item item, long total) {
        if (!Namespace.isScoped(name) || !hasFormat(ReplayedFormat.FAIR_TENANTS)) {
            return false;
        }
        long holders = tenants.all(item).filter(size -> size > 0).count();
        return 2 * holders * tenants.get(Namespace.tenantOf(name), item) <= total;
    }

    /**
     * Returns whether a retained or delayed message fits the node's memory. A small tenant may use the reserve, and so
     * may the first few messages of any tenant, because the flood may be in other buckets.
     */
    public boolean admitsStored(MemoryShare share, String topic, long added, long total) {
        if (!limits.isExhausted(share)) {
            return true;
        }
        TenantLedger.Item item =
                share == MemoryShare.RETAINED ? TenantLedger.Item.RETAINED_BYTES : TenantLedger.Item.DELAYED_BYTES;
        boolean isFirst = tenants.get(Namespace.tenantOf(topic), item) + added <= FIRST_BYTES;
        return limits.admits(share, isSmallTenant(topic, item, isFirst ? Long.MAX_VALUE : total - 2 * added));
    }

    /**
     * Returns the quota that rejects a session created in advance, or null. Such a session may not use the reserve above
     * the limits, which lets clients connect and drain their queues.
     */
    public @Nullable QuotaReason checkPreparedSessionQuota(long added) {
        if (pressure != MemoryPressure.ALL || limits.isExhausted(MemoryShare.SESSIONS)) {
            return QuotaReason.NODE;
        }
        return bytes + added <= limits.bucketBytesMax() ? null : QuotaReason.BUCKET;
    }

    /** Adjusts the bucket's size by a positive or negative number of bytes. */
    public void add(long added) {
        bytes += added;
    }

    public long bytes() {
        return bytes;
    }

    void countReferences(int added) {
        messageBytes += (long) added * QueueEntry.ownBytes(0);
    }

    void countQueuedMessage(RefCountedMessage message, int by) {
        messageBytes += (long) by * message.sizeBytes();
        byte[] payload = message.message().payload();
        queuedPayloadBytes += Message.isLarge(payload) ? (long) by * payload.length : 0;
    }

    /** Estimates the part of {@link #bytes} that is not queued messages. All replicas derive the same value. */
    public long stateBytes() {
        return bytes - messageBytes;
    }

    /** Returns the size of the large payloads in {@link #stateBytes}. */
    public long statePayloadBytes() {
        return payloads.totalBytes() - queuedPayloadBytes;
    }

    /** Records that {@link #bytes} includes this message's payload once more. Not part of the replicated state. */
    public void holdPayload(Message message) {
        byte[] payload = message.payload();
        mediumPayloadBytes += SplicedBytes.isMedium(payload) ? payload.length : 0;
        if (Message.isLarge(payload) && payloads.add(payload) && account != null) {
            account.add(payload);
        }
    }

    /** Reverts one {@link #holdPayload}. */
    public void releasePayload(Message message) {
        byte[] payload = message.payload();
        mediumPayloadBytes -= SplicedBytes.isMedium(payload) ? payload.length : 0;
        if (Message.isLarge(payload) && payloads.remove(payload) && account != null) {
            account.remove(payload);
        }
    }

    /** Returns the size of the {@linkplain SplicedBytes#isMedium medium} payloads in {@link #bytes}. */
    public long mediumPayloadBytes() {
        return mediumPayloadBytes;
    }

    public PayloadCounts payloads() {
        return payloads;
    }

    /** Reports all large payloads to this account, now and whenever they change. */
    public void accountTo(PayloadAccount next) {
        account = next;
        payloads.forEach(next::add);
    }

    public boolean isAccountedTo(PayloadAccount other) {
        return account == other;
    }

    public DeliveryAccount delivery() {
        return delivery;
    }

    /** Adjusts the part of {@link #bytes} that a spill can move to disk. */
    public void addSpillable(long added) {
        spillableBytes += added;
    }

    public long spillableBytes() {
        return spillableBytes;
    }

    /** Adjusts the totals of all queues, in memory and on disk, by positive or negative amounts. */
    public void countQueued(String tenant, long addedMessages, long addedBytes) {
        tenants.add(tenant, TenantLedger.Item.QUEUED_BYTES, addedBytes);
        queuedMessages += addedMessages;
        queuedBytes += addedBytes;
    }

    /** Adjusts the number of queued messages that the ACL denies. */
    public void countWithheld(long added) {
        withheldMessages += added;
    }

    public long withheldMessages() {
        return withheldMessages;
    }

    public TenantLedger tenants() {
        return tenants;
    }

    public long queuedMessages() {
        return queuedMessages;
    }

    /** Returns the bytes of all queues. A message that several queues share counts in each of them. */
    public long queuedBytes() {
        return queuedBytes;
    }

    /**
     * Counts, logs and traces a message that a queue has dropped. The eviction counts its own drops, by Topic Filter.
     *
     * @param label the metric label, or null if the drop is only logged
     */
    public void reportDropped(DropReport drop, Message message, @Nullable DropReason label) {
        droppedByQueueLimit += label == DropReason.QUEUE_FULL ? 1 : 0;
        droppedByExpiry += label == DropReason.EXPIRED ? 1 : 0;
        drops.record(drop);
        if (observer != null && label != null) {
            observer.droppedFromQueue(drop.receiver(), message, label);
        }
    }

    /** Counts and reports messages that were dropped from disk. */
    public void countDropped(DropReport drop) {
        countUnreported(drop);
        drops.record(drop);
    }

    /** Counts dropped broadcasts, which each of their sessions reports later. */
    public void countUnreported(DropReport drop) {
        droppedByExpiry += drop.isExpiry() ? drop.count() : 0;
        droppedByQueueLimit += drop.isOverflow() ? drop.count() : 0;
    }

    public long droppedByQueueLimit() {
        return droppedByQueueLimit;
    }

    public long droppedByExpiry() {
        return droppedByExpiry;
    }

    public void countExpiredSession() {
        expiredSessions++;
    }

    public long expiredSessions() {
        return expiredSessions;
    }

    /** Counts a rejected publish, retained message, session or subscription. */
    public void countRejected() {
        refused++;
    }

    public long refused() {
        return refused;
    }

    /** Writes the counters, and the total size as a consistency check for {@link #read}. */
    public void write(ByteWriter out) {
        out.varLong(droppedByQueueLimit)
                .varLong(droppedByExpiry)
                .varLong(refused)
                .varLong(bytes);
    }

    /** Reads the counters at the end of a snapshot, and verifies that the restored data has the recorded total size. */
    public void read(ByteReader in) {
        droppedByQueueLimit = in.varLong();
        droppedByExpiry = in.varLong();
        refused = in.varLong();
        long written = in.varLong();
        if (written != bytes) {
            throw new IllegalStateException(
                    "snapshot size mismatch: recorded " + written + " bytes, restored " + bytes);
        }
    }

    /** Returns whether the current batch is applied at this {@link FormatVersion} or later. */
    public boolean hasFormat(int version) {
        return format >= version;
    }

    /** Returns whether the current batch is applied at {@link ReplayedFormat#GROUP_LOANS} or later. */
    public boolean lendsGroupMessages() {
        return format >= ReplayedFormat.GROUP_LOANS;
    }
}
