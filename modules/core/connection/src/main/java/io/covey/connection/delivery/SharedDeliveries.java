package io.covey.connection.delivery;

import io.covey.bucket.model.QueueEntry;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a transient session's Shared Subscription messages, so that unacknowledged ones can go to other members when
 * the connection closes. Bounded by the session's window and queue. Allocated lazily.
 */
public final class SharedDeliveries {
    /** How long a message may wait for a member before it moves to another one. */
    static final long DELAY_MILLIS_MAX = 1_000;

    /** How long such a member then gets only the messages that it can take immediately. */
    private static final long SLOW_MILLIS = 5_000;

    /** The receipts of queued messages, keyed by the identity of their queue entry. */
    private @Nullable IdentityHashMap<QueueEntry, SharedDeliveryCallback> waiting;

    /** The receipts of sent messages by sequence, in send order. */
    private @Nullable Map<Long, SentMessage> sent;

    /** The waiting entry by which the delay of the queue is measured, and the time from which it counts. */
    private @Nullable QueueEntry probe;

    private long probeSinceMillis;
    private @Nullable QueueEntry newest;

    /** Until this time, and until the client completes a message, other members are preferred. */
    private long slowUntilMillis = Long.MIN_VALUE;

    private boolean stalled;

    private record SentMessage(SharedDeliveryCallback receipt, QoS qos) {}

    /** Records the receipt of a queued message. */
    void waits(QueueEntry entry, SharedDeliveryCallback receipt) {
        IdentityHashMap<QueueEntry, SharedDeliveryCallback> receipts = waiting;
        if (receipts == null) {
            receipts = new IdentityHashMap<>();
            waiting = receipts;
        }
        receipts.put(entry, receipt);
        newest = entry;
    }

    /** Returns whether the client was recently found too slow for its share of a group's messages. */
    public boolean isSlow(long nowMillis) {
        return stalled || nowMillis < slowUntilMillis;
    }

    public boolean hasWaiting() {
        return waiting != null && !waiting.isEmpty();
    }

    /** Returns whether a message has waited too long, and if so marks the client as slow. Call it periodically. */
    boolean detectDelay(long nowMillis) {
        if (probe == null || !isWaiting(probe)) {
            probe = newest;
            probeSinceMillis = nowMillis;
            return false;
        }
        if (nowMillis - probeSinceMillis < DELAY_MILLIS_MAX) {
            return false;
        }
        probe = null;
        stalled = true;
        slowUntilMillis = nowMillis + SLOW_MILLIS;
        return true;
    }

    /** Removes a waiting entry's receipt and returns it, if the message may move to another member. */
    @Nullable
    SharedDeliveryCallback takeMovable(QueueEntry entry) {
        SharedDeliveryCallback receipt = waiting == null ? null : waiting.get(entry);
        return waiting != null && receipt != null && receipt.isMovable() ? waiting.remove(entry) : null;
    }

    /** Returns whether a queued message belongs to a Shared Subscription. */
    boolean isWaiting(QueueEntry entry) {
        return waiting != null && waiting.containsKey(entry);
    }

    /**
     * Records that a queued message is being sent with this sequence. Does nothing if it is not a Shared Subscription
     * message.
     */
    void sends(QueueEntry entry, long sequence) {
        SharedDeliveryCallback receipt = waiting == null ? null : waiting.remove(entry);
        if (receipt != null) {
            if (!hasWaiting()) { // do not keep their messages in memory
                probe = null;
                newest = null;
            }
            sends(receipt, entry.qos(), sequence);
        }
    }

    /** Records that a Shared Subscription message is being sent with this sequence. */
    void sends(SharedDeliveryCallback receipt, QoS qos, long sequence) {
        Map<Long, SentMessage> receipts = sent;
        if (receipts == null) {
            receipts = new LinkedHashMap<>();
            sent = receipts;
        }
        receipts.put(sequence, new SentMessage(receipt, qos));
    }

    /** Completes the receipt of a sequence that the client has acknowledged. */
    void done(long sequence) {
        stalled = false;
        SentMessage done = sent == null ? null : sent.remove(sequence);
        if (done != null) {
            done.receipt.completed();
        }
    }

    /**
     * Returns, on disconnect, the receipts of the messages that other members may receive, in order. Completes all
     * other receipts.
     *
     * @param entries the queued messages, in order
     */
    List<SharedDeliveryCallback> end(Iterable<QueueEntry> entries) {
        List<SharedDeliveryCallback> open = new ArrayList<>();
        if (sent != null) {
            for (SentMessage each : sent.values()) {
                if (each.qos == QoS.EXACTLY_ONCE) {
                    each.receipt.completed(); // [MQTT-4.8.2-5]
                } else {
                    open.add(each.receipt);
                }
            }
            sent = null;
        }
        if (waiting != null) {
            for (QueueEntry entry : entries) {
                SharedDeliveryCallback receipt = waiting.get(entry);
                if (receipt != null) {
                    open.add(receipt);
                }
            }
            waiting = null;
        }
        return open;
    }
}
