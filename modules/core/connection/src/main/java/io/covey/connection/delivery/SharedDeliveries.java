package io.covey.connection.delivery;

import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.protocol.QoS;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a transient session's Shared Subscription messages, so that unacknowledged ones can go to other members when
 * the connection closes. Bounded by the session's window. Allocated lazily.
 */
final class SharedDeliveries {

    /** The receipts of sent messages by sequence, in send order. */
    private @Nullable Map<Long, SentMessage> sent;

    private record SentMessage(SharedDeliveryCallback receipt, QoS qos) {}

    /** Records that a Shared Subscription message is being sent with this sequence. */
    void sends(SharedDeliveryCallback receipt, QoS qos, long sequence) {
        Map<Long, SentMessage> receipts = sent;
        if (receipts == null) {
            receipts = new LinkedHashMap<>();
            sent = receipts;
        }
        receipts.put(sequence, new SentMessage(receipt, qos));
    }

    boolean contains(long sequence) {
        return sent != null && sent.containsKey(sequence);
    }

    /** Completes a sequence, with the reason of its {@link DeliveryOutcome}. */
    void done(long sequence, String reason) {
        SentMessage done = sent == null ? null : sent.remove(sequence);
        if (done == null) {
            return;
        }
        switch (reason) {
            case DeliveryOutcome.ACKNOWLEDGED -> done.receipt.completed();
            case DeliveryOutcome.REJECTED -> done.receipt.rejected();
            default -> done.receipt.unacknowledged(reason);
        }
    }

    /**
     * Completes the receipts of QoS 2 messages on disconnect, and returns how many of them their groups keep.
     *
     * @param open receives the receipts of the messages that other members may receive, in order
     */
    int end(List<SharedDeliveryCallback> open) {
        int kept = 0;
        if (sent != null) {
            for (SentMessage each : sent.values()) {
                if (each.qos == QoS.EXACTLY_ONCE) {
                    kept += each.receipt.interrupted() ? 1 : 0; // [MQTT-4.8.2-5]
                } else {
                    open.add(each.receipt);
                }
            }
            sent = null;
        }
        return kept;
    }
}
