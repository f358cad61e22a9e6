package io.covey.connection;

import io.covey.bucket.QueueEntry;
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
final class SharedDeliveries {
    /** The receipts of queued messages, keyed by the identity of their queue entry. */
    private @Nullable IdentityHashMap<QueueEntry, SharedDeliveryCallback> waiting;

    /** The receipts of sent messages by sequence, in send order. */
    private @Nullable Map<Long, SentMessage> sent;

    private record SentMessage(SharedDeliveryCallback receipt, QoS qos) {}

    /** Records the receipt of a queued message. */
    void waits(QueueEntry entry, SharedDeliveryCallback receipt) {
        IdentityHashMap<QueueEntry, SharedDeliveryCallback> receipts = waiting;
        if (receipts == null) {
            receipts = new IdentityHashMap<>();
            waiting = receipts;
        }
        receipts.put(entry, receipt);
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
