package io.covey.bucket.queue;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.share.QueueSize;
import io.covey.bucket.tenant.FairShare;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.bucket.tenant.TenantSizes;

/** The queue of a session or of a Shared Subscription, as far as moving its messages to and from disk needs it. */
public interface SpillableQueue {
    /** Returns the tenant of the session or group, or the empty string. */
    String tenant();

    Backlog backlog();

    /** Returns the limits that apply to this queue in place of the bucket's. */
    QueueLimits ownLimits();

    /** Returns the bucket's limits, with this queue's overflow policy if it has its own. */
    default BucketLimits effective(BucketLimits bucket) {
        return bucket;
    }

    /** Returns the number of messages that count towards the queue's limit. */
    int messages();

    /** Returns the size that counts towards the queue's limit. */
    long bytes();

    /** Accounts for messages that have left the queue without being in memory. */
    void removedFromDisk(long messages, long bytes);

    /** Counts and reports messages that were dropped from disk. */
    void reportDropped(DropReport drop);

    /** Releases an entry that was removed from the backlog. */
    void discard(QueuedMessage entry);

    /** Schedules the expiry of an entry that has returned to memory. */
    void trackExpiry(QueuedMessage entry);

    /** Drops the oldest entries in memory while the queue exceeds its limits. */
    void dropOldestExcess(BucketLimits limits);

    /** Drops the messages on disk and in broadcast logs and returns their count. Reports only outcomes. */
    default int clearSpilled(DropReport.Cause cause) {
        PendingBroadcasts broadcasts = backlog().broadcasts();
        int logged = broadcasts == null ? 0 : broadcasts.clear(cause.reason());
        SpilledQueue spilled = backlog().spilled();
        if (spilled == null) {
            return logged;
        }
        int count = (int) spilled.messages();
        removedFromDisk(count, spilled.queueBytes());
        spilled.keepTrackedRuns(cause.reason());
        backlog().closeSpilled(this::discard);
        return count + logged;
    }

    /** Returns how many of the oldest messages must be dropped from disk under {@link QueueOverflow#DROP_OLDEST}. */
    default QueueRead.Excess excess(BucketLimits bucket) {
        BucketLimits limits = effective(bucket);
        if (limits.queueOverflow() != QueueOverflow.DROP_OLDEST
                || backlog().first() != null
                || backlog().holdsReceipts()) {
            return QueueRead.Excess.NONE;
        }
        int messagesMax = ownLimits().messagesMax(limits);
        long bytesMax = ownLimits().bytesMax(limits);
        long overMessages = (long) messages() - messagesMax;
        return overMessages > 0
                ? new QueueRead.Excess(overMessages, bytes() - bytesMax, QueuePart.Reason.QUEUE_MESSAGES, messagesMax)
                : new QueueRead.Excess(0, bytes() - bytesMax, QueuePart.Reason.QUEUE_BYTES, bytesMax);
    }

    /** Returns the size of the largest entry for which this queue does not reject the publish. */
    default long freeBytes(BucketLimits bucket) {
        BucketLimits limits = effective(bucket);
        if (limits.queueOverflow() != QueueOverflow.REFUSE) {
            return QueueSize.NEVER_REJECTS;
        }
        return messages() < ownLimits().messagesMax(limits)
                ? Math.max(0, ownLimits().bytesMax(limits) - bytes())
                : 0;
    }

    /** Returns whether only the reserve of a limit is left; see {@link FairShare}. */
    default boolean isShort(BucketLimits bucket) {
        return FairShare.isShort(messages(), ownLimits().messagesMax(bucket))
                || FairShare.isShort(bytes(), ownLimits().bytesMax(bucket));
    }

    /** Describes this queue, which belongs to no tenant, with the messages that tenants have in it. */
    default SharedBacklog asShared(String consumer, TenantSizes tenants, BucketLimits bucket) {
        return new SharedBacklog(
                consumer,
                tenants,
                new SharedBacklog.Level(messages(), ownLimits().messagesMax(bucket)),
                new SharedBacklog.Level(bytes(), ownLimits().bytesMax(bucket)),
                effective(bucket).queueOverflow() == QueueOverflow.DROP_OLDEST
                        && !backlog().holdsReceipts());
    }

    /** Returns whether this queue has delivery receipts, and has reached a limit. */
    default boolean isFullReader(BucketLimits bucket) {
        BucketLimits limits = effective(bucket);
        return backlog().holdsReceipts()
                && (messages() >= ownLimits().messagesMax(limits)
                        || bytes() >= ownLimits().bytesMax(limits));
    }

    /** Returns whether this queue may be the full one that stalls the delivery receipts, so it must not wait for them. */
    default boolean mayRejectReceipts(BucketLimits bucket) {
        BucketLimits limits = effective(bucket);
        return limits.queueOverflow() == QueueOverflow.REFUSE
                && (messages() >= ownLimits().messagesMax(limits)
                        || bytes() > ownLimits().bytesMax(limits) / 2);
    }
}
