package io.covey.broker.legacy;

import io.covey.bucket.model.QueueEntry;
import io.covey.connection.delivery.LegacyMessages;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.connection.delivery.WaitingMessages;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.protocol.Delivery;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages of groups that wait in one transient session's queue, and whether the client is too slow for them.
 * Bounded by that queue. Confined to the shard's event loop.
 */
final class QueuedGroupMessages implements LegacyMessages {
    /** How long a message may wait for a member before it moves to another one. */
    private static final long DELAY_MILLIS_MAX = 1_000;

    /** How long such a member then gets only the messages that it can take immediately. */
    private static final long SLOW_MILLIS = 5_000;

    private final WaitingMessages queue;
    private final IdentityHashMap<QueueEntry, SharedDeliveryCallback> receipts = new IdentityHashMap<>();

    /** The waiting entry by which the delay of the queue is measured, and the time from which it counts. */
    private @Nullable QueueEntry probe;

    private long probeSinceMillis;
    private @Nullable QueueEntry newest;

    /** Until this time, and until the client completes a message, other members are preferred. */
    private long slowUntilMillis = Long.MIN_VALUE;

    private boolean stalled;

    private QueuedGroupMessages(WaitingMessages queue) {
        this.queue = queue;
    }

    /** Sends or queues a bucket's offer. It ignores the queue limits, because the group bounds its offers. */
    static void offer(OutboundDeliveries member, SharedDeliveryCallback receipt, Delivery delivery, long nowMillis) {
        if (delivery.qos() == QoS.AT_MOST_ONCE || member.canSendNow()) {
            member.sendShared(receipt, delivery, nowMillis);
        } else {
            of(member).add(receipt, delivery, false);
        }
    }

    static QueuedGroupMessages of(OutboundDeliveries member) {
        if (member.legacy() instanceof QueuedGroupMessages present) {
            return present;
        }
        QueuedGroupMessages created = new QueuedGroupMessages(member.waitingMessages());
        created.queue.use(created);
        return created;
    }

    /** Queues a message. Returns false if it is {@code limited} and exceeds a limit. */
    boolean add(SharedDeliveryCallback receipt, Delivery delivery, boolean limited) {
        QueueEntry entry = limited && !queue.fits(delivery.message()) ? null : queue.add(delivery, limited);
        if (entry != null) {
            receipts.put(entry, receipt);
            newest = entry;
        }
        return entry != null;
    }

    boolean isSlow(long nowMillis) {
        return stalled || nowMillis < slowUntilMillis;
    }

    /** Removes and returns the movable messages if one has waited too long. Call it periodically. */
    List<SharedDeliveryCallback> takeDelayed(Predicate<SharedDeliveryCallback> movable, long nowMillis) {
        List<SharedDeliveryCallback> taken = new ArrayList<>();
        if (probe == null || !contains(probe)) {
            probe = newest;
            probeSinceMillis = nowMillis;
        } else if (nowMillis - probeSinceMillis >= DELAY_MILLIS_MAX) {
            probe = null;
            stalled = true;
            slowUntilMillis = nowMillis + SLOW_MILLIS;
            queue.removeIf(
                    entry -> contains(entry) && movable.test(receipts.get(entry)) && taken.add(receipts.remove(entry)));
        }
        return taken;
    }

    @Override
    public boolean isEmpty() {
        return receipts.isEmpty();
    }

    @Override
    public boolean contains(QueueEntry entry) {
        return receipts.containsKey(entry);
    }

    @Override
    public @Nullable SharedDeliveryCallback take(QueueEntry entry) {
        SharedDeliveryCallback receipt = receipts.remove(entry);
        if (receipt != null && isEmpty()) { // do not keep their messages in memory
            probe = null;
            newest = null;
        }
        return receipt;
    }

    @Override
    public void acknowledged() {
        stalled = false;
    }
}
