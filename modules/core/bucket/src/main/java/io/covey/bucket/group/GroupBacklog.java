package io.covey.bucket.group;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.QueueObserver;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.RecallableQueue;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait in one queue of a group, and their accounting. The limits apply to new messages only: returned
 * ones are requeued even if the queue is full, since their publisher has been acknowledged.
 */
public final class GroupBacklog implements RecallableQueue {
    private static final int[] NO_IDS = {};

    private final QueueName name;
    private final MemoryAccount memoryAccount;
    private final String tenant;
    private final Backlog waiting;
    private Owner owner;
    private long bytes;
    private long earliestExpiryMillis = Message.NEVER;

    /** Caches {@link #effective}. */
    private @Nullable AppliedLimits applied;

    private record AppliedLimits(BucketLimits bucket, GroupDeclaration declaration, BucketLimits result) {}

    /** Takes the messages out of a backlog. */
    public interface Owner {
        /** Returns whether no connection takes messages, so that they may be spilled completely, and evicted. */
        boolean isOffline();

        /** Returns how many messages to load from disk, given the size of the first. */
        int refillCount(long nextBytes);

        /** Returns whether all messages of the head wait for their retry, so that those on disk could pass them. */
        default boolean isHeadDelayed(long nowMillis) {
            return false;
        }

        /** Reports that messages were loaded from disk. */
        void loaded(long nowMillis);

        /** Returns the group's declaration, or null. */
        default @Nullable GroupDeclaration declaration() {
            return null;
        }

        /** Returns how many messages of the group's other queues count towards the limit. */
        default long otherMessages() {
            return 0;
        }

        /** Returns the size of {@link #otherMessages}. */
        default long otherBytes() {
            return 0;
        }
    }

    public GroupBacklog(QueueName name, MemoryAccount memoryAccount, SpillIndex spillIndex, Owner owner) {
        this.name = name;
        this.tenant = Namespace.tenantOf(name.name());
        this.memoryAccount = memoryAccount;
        this.waiting = new Backlog(memoryAccount, spillIndex);
        this.owner = owner;
    }

    @Override
    public QueueName name() {
        return name;
    }

    public Owner owner() {
        return owner;
    }

    void handTo(Owner next) {
        owner = next;
    }

    @Override
    public String tenant() {
        return tenant;
    }

    @Override
    public Backlog backlog() {
        return waiting;
    }

    @Override
    public int messages() {
        return (int) Math.min(Integer.MAX_VALUE, waiting.size() + owner.otherMessages());
    }

    @Override
    public long bytes() {
        return bytes + owner.otherBytes();
    }

    GroupSize size(long lent) {
        return new GroupSize(waiting.size(), bytes, lent, waiting.oldestPublishedAtMillis());
    }

    /** Queues a published message. Returns false, and reports the loss, if it has expired or the queue is full. */
    public boolean append(QueuedMessage entry, long nowMillis) {
        Message message = entry.held().message();
        if (message.isExpired(nowMillis)) { // [MQTT-3.3.2-5]
            reportExpired(message);
            return false;
        }
        waiting.arriving(waiting.isEmpty());
        if (!memoryAccount.overfills(limits()) && !dropOldestToFit(entry.queueBytes(), limits())) {
            reportFull(message, limits());
            return false;
        }
        QueueObserver observer = memoryAccount.observer();
        if (observer != null) {
            observer.shared(name.name(), message);
        }
        add(entry);
        return true;
    }

    /** Puts an entry that is already charged at the front. */
    public void putFirst(QueuedMessage entry) {
        waiting.addFirst(entry);
        bytes += entry.queueBytes();
        trackExpiry(entry);
    }

    /** Puts an entry that is already charged at the end. */
    void putLast(QueuedMessage entry) {
        waiting.addLast(entry);
        bytes += entry.queueBytes();
        trackExpiry(entry);
    }

    private void report(DropReport drop, Message message) {
        recordOutcome("", message, drop.cause().reason());
        memoryAccount.reportDropped(drop, message, drop.cause().label());
    }

    @Override
    public QueueLimits ownLimits() {
        GroupDeclaration declaration = owner.declaration();
        return declaration == null ? QueueLimits.BUCKET_DEFAULTS : declaration.limits();
    }

    /** Returns the bucket's limits, with those of a declared group in their place. */
    BucketLimits limits() {
        return effective(memoryAccount.limits());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // both objects stay the same for a batch, and this runs for each message
    public BucketLimits effective(BucketLimits bucket) {
        GroupDeclaration declaration = owner.declaration();
        if (declaration == null) {
            return bucket;
        }
        AppliedLimits last = applied;
        if (last == null || last.bucket != bucket || last.declaration != declaration) {
            last = new AppliedLimits(bucket, declaration, declaration.applyTo(bucket));
            applied = last;
        }
        return last.result;
    }

    /** Returns false for a group that is declared to reject publishes instead of losing messages. */
    public boolean isEvictable() {
        GroupDeclaration declaration = owner.declaration();
        return declaration == null || declaration.overflow() != QueueOverflow.REFUSE;
    }

    /** Returns whether an entry has reached its Message Expiry Interval [MQTT-3.3.2-5] or the group's maximum age. */
    boolean isExpired(QueuedMessage entry, long nowMillis) {
        return nowMillis >= ownLimits().expiresAtMillis(entry.held().message());
    }

    public long earliestExpiryMillis() {
        return earliestExpiryMillis;
    }

    /** Returns whether the limits allow one more waiting entry of this size. */
    public boolean admits(long entryBytes, BucketLimits limits) {
        return limits.queueAdmits(messages(), bytes(), entryBytes);
    }

    /**
     * Drops the oldest entries until one more entry of this size fits, if the policy is
     * {@link QueueOverflow#DROP_OLDEST}. If those are on disk, the queue exceeds its limits until they have been read.
     *
     * @return whether the entry may be added; if not, nothing was dropped
     */
    boolean dropOldestToFit(long entryBytes, BucketLimits limits) {
        boolean mayDrop = limits.queueOverflow() == QueueOverflow.DROP_OLDEST
                && !waiting.holdsReceipts()
                && limits.queueAdmits(0, 0, entryBytes);
        while (mayDrop && !admits(entryBytes, limits) && waiting.first() != null) {
            dropOldestAsFull(limits);
        }
        return mayDrop || admits(entryBytes, limits);
    }

    @Override
    public void dropOldestExcess(BucketLimits limits) {
        while (!waiting.holdsReceipts() && waiting.first() != null && !limits.queueAdmits(messages() - 1, bytes(), 0)) {
            dropOldestAsFull(limits);
        }
    }

    private void dropOldestAsFull(BucketLimits limits) {
        reportFull(Objects.requireNonNull(waiting.first()).held().message(), limits);
        drop(takeFirst());
    }

    @Override
    public void reportDropped(DropReport drop) {
        memoryAccount.countDropped(drop);
    }

    @Override
    public void removedFromDisk(long messages, long removedBytes) {
        bytes -= removedBytes;
        memoryAccount.countQueued(tenant, -messages, -removedBytes);
    }

    @Override
    public void discard(QueuedMessage entry) {
        bytes -= entry.queueBytes();
        drop(entry);
    }

    /** Counts and reports a message that is dropped because the queue is full. */
    void reportFull(Message message, BucketLimits limits) {
        DropReport drop = messages() >= limits.queueMessagesMax()
                ? DropReport.of(name.name(), DropReport.Cause.QUEUE_MESSAGES, limits.queueMessagesMax(), message)
                : DropReport.of(name.name(), DropReport.Cause.QUEUE_BYTES, limits.queueBytesMax(), message);
        report(drop, message);
    }

    /** Counts and reports a message that is dropped because it has expired. */
    public void reportExpired(Message message) {
        boolean isTooOld = ownLimits().expiresAtMillis(message) < message.expiresAtMillis();
        report(
                isTooOld
                        ? DropReport.of(
                                name.name(),
                                DropReport.Cause.QUEUE_EXPIRED,
                                ownLimits().secondsMax(),
                                message)
                        : DropReport.expired(name.name(), message),
                message);
    }

    /** Drops the oldest waiting message. Returns false if there is none, or it is on disk. */
    public boolean dropOldest(DropReport.Cause cause, long limit) {
        if (waiting.first() == null) {
            return false;
        }
        lose(takeFirst(), cause, limit);
        return true;
    }

    /** Adds an entry at the end. */
    void add(QueuedMessage entry) {
        charge(entry);
        waiting.addLast(entry);
        trackExpiry(entry);
    }

    /** Requeues a message that a member has returned, at the front of the queue. */
    public void requeue(Message message) {
        QueuedMessage entry =
                new QueuedMessage(new RefCountedMessage(message), message.qos(), message.retain(), NO_IDS);
        charge(entry);
        waiting.addFirst(entry);
        trackExpiry(entry);
    }

    /** Returns an entry for a message that a session has returned, and charges it. */
    public QueuedMessage hold(Message message) {
        QueuedMessage entry =
                new QueuedMessage(new RefCountedMessage(message), message.qos(), message.retain(), NO_IDS);
        hold(entry);
        return entry;
    }

    /** Charges an entry that is outside the queue. */
    public void hold(QueuedMessage entry) {
        entry.retain(memoryAccount, name.name());
        memoryAccount.countQueued(tenant, 1, entry.queueBytes());
    }

    @Override
    public void trackExpiry(QueuedMessage entry) {
        earliestExpiryMillis = Math.min(
                earliestExpiryMillis, ownLimits().expiresAtMillis(entry.held().message()));
    }

    private void charge(QueuedMessage entry) {
        hold(entry);
        bytes += entry.queueBytes();
    }

    public void drop(QueuedMessage entry) {
        memoryAccount.countQueued(tenant, -1, -entry.queueBytes());
        entry.release(memoryAccount, name.name());
    }

    /** Records the outcome of a tracked message. The member is empty unless one has ended the delivery. */
    void recordOutcome(String member, Message message, String reason) {
        memoryAccount.outcomes().record(member, name.name(), message, reason);
    }

    @Override
    public void recordRecalled(QueuedMessage entry) {
        recordOutcome("", entry.held().message(), DeliveryOutcome.CANCELLED);
    }

    @Override
    public void reportRecalled(long count) {
        memoryAccount.drops().record(new DropReport(name.name(), DropReport.Cause.CANCELLED, 0, "", count));
    }

    /** Returns the charged entry that replaces a loan's entry, so that its outcome says that a member may have it. */
    QueuedMessage markSent(QueuedMessage lent) {
        Message message = lent.held().message();
        if (!message.isTracked() || message.wasSent() || !memoryAccount.hasFormat(ReplayedFormat.COMPLETE_OUTCOMES)) {
            return lent;
        }
        QueuedMessage marked = new QueuedMessage(
                new RefCountedMessage(message.asSent()), lent.qos(), lent.retain(), lent.subscriptionIds());
        hold(marked);
        drop(lent);
        return marked;
    }

    /** Returns whether the oldest message must wait until earlier delivery receipts have been published. */
    boolean awaitsReceipts() {
        QueuedMessage next = waiting.first();
        return next != null
                && memoryAccount.outcomes().delays(next.held().message())
                && !mayRejectReceipts(memoryAccount.limits());
    }

    public void lose(QueuedMessage entry, DropReport.Cause cause, long limit) {
        Message message = entry.held().message();
        report(DropReport.of(name.name(), cause, limit, message), message);
        drop(entry);
    }

    public QueuedMessage takeFirst() {
        QueuedMessage entry = waiting.removeFirst();
        bytes -= entry.queueBytes();
        return entry;
    }

    /** Removes the entries at these positions from the queue, to give them to members. */
    public void takeWaiting(BitSet positions) {
        waiting.removeFromHead(positions, entry -> bytes -= entry.queueBytes());
    }

    public void clearWaiting() {
        memoryAccount
                .drops()
                .record(new DropReport(
                        name.name(), DropReport.Cause.GROUP_ENDED, 0, "", clearSpilled(DropReport.Cause.GROUP_ENDED)));
        while (!waiting.isEmpty()) {
            lose(takeFirst(), DropReport.Cause.GROUP_ENDED, 0);
        }
        earliestExpiryMillis = Message.NEVER;
    }

    /** Drops expired entries that wait in memory [MQTT-3.3.2-5]. */
    public void expire(long nowMillis) {
        waiting.removeIf(entry -> isExpired(entry, nowMillis), entry -> {
            reportExpired(entry.held().message());
            discard(entry);
        });
        rescheduleExpiry();
    }

    void rescheduleExpiry() {
        earliestExpiryMillis = Message.NEVER;
        waiting.forEachInMemory(this::trackExpiry);
    }

    /** Restores the waiting entries from a snapshot. */
    public void readWaiting(QueueDecoder snapshot) {
        long bytesOnDisk = waiting.read(name, snapshot, this::charge);
        bytes += bytesOnDisk;
        waiting.forEachInMemory(this::trackExpiry);
    }
}
