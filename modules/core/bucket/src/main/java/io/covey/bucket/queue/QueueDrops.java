package io.covey.bucket.queue;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.QueueObserver;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Drops and reports the messages that a {@link DeliveryQueue} cannot deliver. It is a temporary view without state of its
 * own, so that a session takes no memory for it.
 */
public final class QueueDrops {
    private final DeliveryQueue queue;
    private final MemoryAccount memoryAccount;

    QueueDrops(DeliveryQueue queue, MemoryAccount memoryAccount) {
        this.queue = queue;
        this.memoryAccount = memoryAccount;
    }

    /** Counts and reports a message that is dropped because the queue is full. */
    public void reportFull(Message message, BucketLimits limits) {
        report(overflow(message, isAtCount(limits), limits), message);
    }

    private boolean isAtCount(BucketLimits limits) {
        return queue.messages() >= queue.ownLimits().messagesMax(limits);
    }

    /** Counts and reports a message that is dropped because the bucket or the node is full. */
    public void reportQuotaExceeded(Message message, QuotaReason quotaReason) {
        report(
                quotaReason == QuotaReason.BUCKET
                        ? DropReport.of(
                                queue.clientId(),
                                DropReport.Cause.BUCKET_FULL,
                                memoryAccount.limits().bucketBytesMax(),
                                message)
                        : DropReport.of(queue.clientId(), DropReport.Cause.NODE_FULL, 0, message),
                message);
    }

    private void report(DropReport drop, Message message) {
        report(drop, message, drop.cause().label());
    }

    /** Counts and reports a message that is dropped because it has expired. */
    public void reportExpired(Message message) {
        DropReport drop = queue.ownLimits().expiresAtMillis(message) < message.expiresAtMillis()
                ? DropReport.of(
                        queue.clientId(),
                        DropReport.Cause.QUEUE_EXPIRED,
                        queue.ownLimits().secondsMax(),
                        message)
                : DropReport.expired(queue.clientId(), message);
        report(drop, message);
    }

    private DropReport overflow(Message message, boolean byCount, BucketLimits limits) {
        return byCount
                ? DropReport.of(
                        queue.clientId(),
                        DropReport.Cause.QUEUE_MESSAGES,
                        queue.ownLimits().messagesMax(limits),
                        message)
                : DropReport.of(
                        queue.clientId(),
                        DropReport.Cause.QUEUE_BYTES,
                        queue.ownLimits().bytesMax(limits),
                        message);
    }

    /**
     * Drops the oldest waiting entries until one more entry of this size fits, if the policy is
     * {@link QueueOverflow#DROP_OLDEST}. If those are on disk, the queue exceeds its limits until they have been read.
     *
     * @return whether the entry may be added
     */
    boolean dropOldestToFit(long entryBytes, BucketLimits limits) {

        if (!mayDropOldestFor(entryBytes, limits)) {
            return false; // dispatched entries must stay: the client may have received them
        }
        while (!queue.admits(entryBytes, limits)) {
            QueuedMessage oldest = queue.backlog().first();
            if (oldest == null) {
                queue.backlog().requestRead();
                return !queue.backlog().isEmpty();
            }
            if (oldest.share() != null) {
                return false; // a Shared Subscription message must stay: another member could receive it
            }
            report(overflow(oldest.held().message(), isAtCount(limits), limits), oldest);
            queue.discard(queue.backlog().removeFirst());
        }
        return true;
    }

    /** Returns whether the policy drops the oldest entries, and one of this size fits beside the dispatched ones. */
    public boolean mayDropOldestFor(long entryBytes, BucketLimits limits) {
        return limits.queueOverflow() == QueueOverflow.DROP_OLDEST
                && !queue.backlog().holdsReceipts()
                && !memoryAccount.exceedsQueueLimits()
                && queue.admits(queue.dispatched().messages(), queue.inFlightBytes(), entryBytes, limits);
    }

    /**
     * Drops and counts the oldest waiting entry, unless it belongs to a Shared Subscription, where another member could
     * receive it.
     *
     * @return whether an entry was dropped
     */
    public boolean dropOldestWaiting(DropReport.Cause cause, long limit) {
        QueuedMessage oldest = queue.backlog().first();
        if (oldest == null || oldest.share() != null) {
            return false;
        }
        Message message = oldest.held().message();
        report(DropReport.of(queue.clientId(), cause, limit, message), oldest, DropReason.ABSENT_SESSION);
        queue.discard(queue.backlog().removeFirst());
        return true;
    }

    /** Evicts this much of the oldest entries in memory that are not broadcasts, and returns their count. */
    public int evictOwn(long bytes, DropReport.Cause cause, long limit) {
        long until = queue.bytes() - bytes;
        return queue.backlog().removeIf(entry -> entry.share() == null && queue.bytes() > until, entry -> {
            report(
                    DropReport.of(queue.clientId(), cause, limit, entry.held().message()),
                    entry,
                    DropReason.ABSENT_SESSION);
            queue.discard(entry);
        });
    }

    /** Returns whether the queue exceeds the limits and has a waiting entry in memory that can be dropped. */
    public boolean exceedsLimits(BucketLimits limits) {
        if (queue.backlog().holdsReceipts()
                || (limits.queueOverflow() == QueueOverflow.REFUSE
                        && memoryAccount.hasFormat(ReplayedFormat.ACCEPTED_MESSAGES))) {
            return false; // such a queue may exceed even its own limits
        }
        if (queue.messages() <= queue.ownLimits().messagesMax(limits)
                && queue.bytes() <= queue.ownLimits().bytesMax(limits)) {
            return false;
        }
        QueuedMessage next = limits.queueOverflow() == QueueOverflow.DROP_OLDEST
                ? queue.backlog().first()
                : queue.backlog().last();
        return next != null && next.share() == null;
    }

    /**
     * Drops waiting entries until the queue is within the limits. The overflow policy selects the oldest or the newest
     * entries.
     *
     * @param max the maximum number of entries to drop
     * @return the number of entries dropped
     */
    public int trimTo(BucketLimits limits, int max) {
        return trim(limits, max, (drop, entry) -> report(drop, entry, DropReason.ABSENT_SESSION));
    }

    /** Drops what has overflowed while the oldest messages were on disk. */
    void dropExcess(BucketLimits limits) {
        trim(limits, Integer.MAX_VALUE, this::report);
    }

    private int trim(BucketLimits limits, int max, BiConsumer<DropReport, QueuedMessage> report) {
        int dropped = 0;
        while (dropped < max && exceedsLimits(limits)) {
            boolean oldest = limits.queueOverflow() == QueueOverflow.DROP_OLDEST;
            boolean byCount = queue.messages() > queue.ownLimits().messagesMax(limits);
            QueuedMessage gone =
                    oldest ? queue.backlog().removeFirst() : queue.backlog().removeLast();
            Message message = gone.held().message();
            report.accept(overflow(message, byCount, limits), gone);
            queue.discard(gone);
            dropped++;
        }
        return dropped;
    }

    /**
     * Reports the messages of a deleted session as dropped, and removes those on disk. Call it after waiting Shared Subscription
     * messages have been returned to their groups. Skips entries confirmed by PUBREC and dispatched entries that return
     * to their group.
     */
    public void reportEnd(DropReport.Cause cause, long limit) {
        List<String> topics = new ArrayList<>();
        BiConsumer<QueuedMessage, Boolean> lose = (entry, sent) -> {
            if (!entry.received() && (entry.share() == null || entry.qos() == QoS.EXACTLY_ONCE)) {
                topics.add(entry.held().message().topic());
                queue.outcomes().record(entry, cause.reason(), sent);
            }
        };
        queue.dispatched().forEachMessage((entry, sequence) -> lose.accept(entry, true));
        queue.backlog().forEachInMemory(entry -> lose.accept(entry, false));
        long count =
                (long) topics.size() + queue.backlog().size() - queue.backlog().sizeInMemory();
        QueuedMessage oldest = queue.backlog().first();
        if (oldest != null) {
            topics.add(oldest.held().message().topic());
        }
        reportAll(new DropReport(queue.clientId(), cause, limit, topics.isEmpty() ? "" : topics.get(0), count));
        queue.clearSpilled(cause);
    }

    /** Reports that an operator has purged this many messages. */
    public void reportPurged(int count) {
        reportAll(new DropReport(queue.clientId(), DropReport.Cause.DELETED, 0, "", count));
    }

    /** Reports that an operator has recalled this many messages. */
    public void reportRecalled(long count) {
        reportAll(new DropReport(queue.clientId(), DropReport.Cause.CANCELLED, 0, "", count));
    }

    private void reportAll(DropReport drop) {
        memoryAccount.drops().record(drop);
        QueueObserver observer = memoryAccount.observer();
        if (observer != null && drop.cause().label() == DropReason.DELETED && drop.count() > 0) {
            observer.deleted(drop.receiver(), drop.count());
        }
    }

    private void report(DropReport drop, QueuedMessage waiting) {
        report(drop, waiting, drop.cause().label());
    }

    private void report(DropReport drop, QueuedMessage waiting, @Nullable DropReason label) {
        queue.outcomes().record(waiting, drop.cause().reason(), false);
        queue.count(drop);
        memoryAccount.reportDropped(drop, waiting.held().message(), label);
    }

    private void report(DropReport drop, Message message, @Nullable DropReason label) {
        if (message.isTracked()) {
            memoryAccount
                    .outcomes()
                    .record(queue.clientId(), "", message, drop.cause().reason());
        }
        queue.count(drop);
        memoryAccount.reportDropped(drop, message, label);
    }
}
