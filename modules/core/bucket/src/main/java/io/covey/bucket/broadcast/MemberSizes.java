package io.covey.bucket.broadcast;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.slot.SlotSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members of an {@link Audience} whose queues are full, without visiting the others [broadcast cost]. It
 * keeps one upper bound for the nearly full members and one for the others, and scans a group only when its bound is
 * reached. This state only saves scans, so replicas need not agree on it.
 */
final class MemberSizes {
    /** A queue is nearly full if it cannot grow by this fraction, so it is above seven eighths of a limit. */
    private static final int GROWTH_DIVISOR = 7;

    private final Audiences audiences;
    private Bound ofOthers = new Bound();

    /** Null if there are none, as in most audiences. */
    private @Nullable NearlyFull nearlyFull;

    private record NearlyFull(Set<Span> decoded, SlotSet dormant, Bound bound) {}

    /** An upper bound on the size of some queues. It is relative to the bucket's totals, so it grows with a broadcast. */
    private final class Bound {
        private long messages = Long.MIN_VALUE;
        private long bytes = Long.MIN_VALUE;

        void include(long queueMessages, long queueBytes) {
            messages = Math.max(messages, queueMessages - audiences.lastOrder());
            bytes = Math.max(bytes, queueBytes - audiences.appendedBytes());
        }

        boolean allows(Growth growth) {
            return growth.fits(messages + audiences.lastOrder(), bytes + audiences.appendedBytes());
        }
    }

    /** What a publish adds to each queue. */
    record Growth(int entries, long bytes, BucketLimits limits) {
        boolean fits(long queueMessages, long queueBytes) {
            return limits.queueHolds(queueMessages + entries, queueBytes + bytes);
        }

        boolean nearlyFills(long queueMessages, long queueBytes) {
            return !fits(queueMessages + queueMessages / GROWTH_DIVISOR, queueBytes + queueBytes / GROWTH_DIVISOR);
        }
    }

    MemberSizes(Audiences audiences) {
        this.audiences = audiences;
    }

    /** Records the size of a queue that has joined, or has grown other than by a broadcast. */
    void measure(Span member) {
        DeliveryQueue queue = member.reader().queue();
        Bound bound = nearlyFull != null && nearlyFull.decoded.contains(member) ? nearlyFull.bound : ofOthers;
        bound.include(queue.messages(), queue.bytes());
    }

    void remove(Span member) {
        if (nearlyFull != null) {
            nearlyFull.decoded.remove(member);
        }
    }

    /** Follows a member that becomes dormant. */
    void detach(Span member, int slot) {
        if (nearlyFull != null && nearlyFull.decoded.remove(member)) {
            nearlyFull.dormant.add(slot);
        }
    }

    /** Reverts {@link #detach}. */
    void attach(Span member, int slot) {
        if (nearlyFull != null && nearlyFull.dormant.remove(slot)) {
            nearlyFull.decoded.add(member);
        }
    }

    /** Returns the sorted client ids of the members whose limits do not allow this growth, given all members. */
    List<String> findFull(Growth growth, Collection<Span> decoded, SlotSet dormant) {
        if (!ofOthers.allows(growth)) {
            ofOthers = new Bound();
            return check(growth, decoded, dormant);
        }
        return nearlyFull == null || nearlyFull.bound.allows(growth)
                ? List.of()
                : check(growth, nearlyFull.decoded, nearlyFull.dormant);
    }

    /** Returns the full ones of these members, which include all that were nearly full, and classifies each again. */
    private List<String> check(Growth growth, Collection<Span> decoded, SlotSet dormant) {
        audiences.countSizeChecks(decoded.size() + dormant.size());
        List<String> full = new ArrayList<>();
        NearlyFull found = new NearlyFull(new HashSet<>(), new SlotSet(), new Bound());
        for (Span member : decoded) {
            DeliveryQueue queue = member.reader().queue();
            addIfFull(queue, growth, full);
            if (classify(queue.messages(), queue.bytes(), growth, found.bound)) {
                found.decoded.add(member);
            }
        }
        DormantQueueSizes sizes = audiences.dormantSizes();
        dormant.stream().forEach(slot -> {
            if (!growth.fits(sizes.messagesMax(slot), sizes.bytesMax(slot))) {
                DeliveryQueue queue = audiences.dormantQueues().apply(slot);
                sizes.measure(slot, queue);
                addIfFull(queue, growth, full);
            }
            if (classify(sizes.messagesMax(slot), sizes.bytesMax(slot), growth, found.bound)) {
                found.dormant.add(slot);
            }
        });
        nearlyFull = found.decoded.isEmpty() && found.dormant.size() == 0 ? null : found;
        full.sort(null);
        return full;
    }

    private static void addIfFull(DeliveryQueue queue, Growth growth, List<String> full) {
        if (!queue.admitsAll(growth.entries, growth.bytes, growth.limits)) {
            full.add(queue.clientId());
        }
    }

    /** Includes a queue in the bound of its group, and returns whether it is nearly full. */
    private boolean classify(long messages, long bytes, Growth growth, Bound ofNearlyFull) {
        boolean isNearlyFull = growth.nearlyFills(messages, bytes);
        (isNearlyFull ? ofNearlyFull : ofOthers).include(messages, bytes);
        return isNearlyFull;
    }
}
