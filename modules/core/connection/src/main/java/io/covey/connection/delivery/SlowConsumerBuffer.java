package io.covey.connection.delivery;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueOverflow;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Buffers QoS 0 messages for a slow consumer until its socket is writable again. A connection has one only while
 * messages are buffered.
 */
final class SlowConsumerBuffer {
    private final ConnectionEffects effects;
    private final SessionSettings settings;
    private final String clientId;
    private final ArrayDeque<Delivery> messages = new ArrayDeque<>();
    private long bytes;

    SlowConsumerBuffer(ConnectionEffects effects, SessionSettings settings, String clientId) {
        this.clientId = clientId;
        this.effects = effects;
        this.settings = settings;
    }

    int size() {
        return messages.size();
    }

    /**
     * Adds a message. If the buffer is full, drops and reports this message or the oldest ones, depending on the
     * overflow policy.
     */
    void add(Delivery next) {
        int size = next.message().sizeBytes();
        boolean dropsOldest = settings.queue().overflow() == QueueOverflow.DROP_OLDEST
                && size <= settings.queue().unreadBytesMax();
        while (bytes + size > settings.queue().unreadBytesMax() || !effects.hold(next.message())) {
            boolean ownLimit = bytes + size > settings.queue().unreadBytesMax();
            Delivery oldest = dropsOldest ? poll() : null;
            drop((oldest == null ? next : oldest).message(), ownLimit);
            if (oldest == null) {
                return;
            }
        }
        messages.add(next);
        bytes += size;
    }

    private void drop(Message message, boolean ownLimit) {
        effects.reportDropped(ConnectionEvent.DROPPED_SLOW_READER, ReasonCode.SUCCESS, message);
        if (message.qos() != QoS.AT_MOST_ONCE) { // acknowledged to its publisher, although the subscription has QoS 0
            effects.reportLoss(
                    ownLimit
                            ? DropReport.of(
                                    clientId,
                                    DropReport.Cause.UNREAD_BYTES,
                                    settings.queue().unreadBytesMax(),
                                    message)
                            : DropReport.of(clientId, DropReport.Cause.NODE_UNREAD_BYTES, 0, message));
        }
    }

    /** Removes and returns the oldest message, or null if there is none. */
    @Nullable
    Delivery poll() {
        Delivery oldest = messages.poll();
        if (oldest != null) {
            bytes -= oldest.message().sizeBytes();
            effects.releaseMemory(oldest.message());
        }
        return oldest;
    }

    /** Discards all messages when the connection closes. */
    void clear() {
        while (poll() != null) {}
    }
}
