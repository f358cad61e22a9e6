package io.covey.bucket.share;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueOverflow;
import java.util.List;
import java.util.function.ToLongFunction;

/** Divides the limits of a spread group among its queues. */
public final class LimitShares {
    /** Below this fraction of a limit, the queues are not notified of each other's sizes. */
    private static final int NEGLIGIBLE_DIVISOR = 1_024;

    private final List<GroupSize> queues;
    private final long nowMillis;
    private final ToLongFunction<GroupSize> otherMessages;
    private final ToLongFunction<GroupSize> otherBytes;

    public LimitShares(List<GroupSize> queues, BucketLimits limits, long nowMillis) {
        this.queues = queues;
        this.nowMillis = nowMillis;
        this.otherMessages = divide(GroupSize::messages, limits.queueMessagesMax(), limits.queueOverflow());
        this.otherBytes = divide(GroupSize::bytes, limits.queueBytesMax(), limits.queueOverflow());
    }

    /** Returns how much of the limits a queue of this size must leave to the others. */
    public GroupSize othersOf(GroupSize own) {
        return new GroupSize(otherMessages.applyAsLong(own), otherBytes.applyAsLong(own), 0, -1);
    }

    private ToLongFunction<GroupSize> divide(ToLongFunction<GroupSize> amount, long limit, QueueOverflow overflow) {
        long total = queues.stream().mapToLong(amount).sum();
        if (total <= (overflow == QueueOverflow.DROP_OLDEST ? limit : limit / NEGLIGIBLE_DIVISOR)) {
            return own -> 0;
        }
        if (overflow != QueueOverflow.DROP_OLDEST) { // each queue may use all the free space
            return own -> Math.min(limit, total - amount.applyAsLong(own));
        }
        // Only the queues with the group's oldest messages shrink.
        long ageMax = ageThatFits(amount, limit);
        return own -> age(own) <= ageMax ? 0 : limit - kept(own, amount, ageMax);
    }

    /** Returns the highest age up to which all messages fit into the limit, in microseconds. */
    private long ageThatFits(ToLongFunction<GroupSize> amount, long limit) {
        long fits = 0;
        long exceeds = queues.stream().mapToLong(this::age).max().orElse(0);
        while (exceeds - fits > 1) {
            long middle = (fits + exceeds) / 2;
            if (queues.stream().mapToLong(each -> kept(each, amount, middle)).sum() <= limit) {
                fits = middle;
            } else {
                exceeds = middle;
            }
        }
        return fits;
    }

    /** Estimates how much of a queue is within an age, as if its messages had arrived at a constant rate. */
    private long kept(GroupSize queue, ToLongFunction<GroupSize> amount, long ageMax) {
        return (long) (amount.applyAsLong(queue) * Math.min(1, (double) ageMax / age(queue)));
    }

    private long age(GroupSize queue) {
        return queue.oldestAtMillis() < 0 ? 1 : 1_000 * Math.max(1, nowMillis - queue.oldestAtMillis());
    }
}
