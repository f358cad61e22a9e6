package io.covey.connection.delivery;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueOverflow;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Buffers QoS 0 messages for a slow consumer until its socket is writable again, or until earlier messages of its
 * queue have arrived. A connection has one only while
 * messages are buffered.
 */
final class SlowConsumerBuffer {
    private final ConnectionEffects effects;
    private final SessionSettings settings;
    private final ArrayDeque<Buffered> messages = new ArrayDeque<>();
    private long bytes;

    /** A bit for the hash of each topic that was added. */
    private long topics;

    /** @param position the position of the first QoS 1 or 2 message that is newer */
    private record Buffered(Delivery delivery, long position) {}

    SlowConsumerBuffer(ConnectionEffects effects, SessionSettings settings) {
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
    void add(Delivery next, long position) {
        int size = next.message().sizeBytes();
        boolean dropsOldest = settings.queue().overflow() == QueueOverflow.DROP_OLDEST
                && size <= settings.queue().unreadBytesMax();
        while (!tryAdd(next, position)) {
            boolean ownLimit = bytes + size > settings.queue().unreadBytesMax();
            Delivery oldest = dropsOldest ? poll() : null;
            drop((oldest == null ? next : oldest).message(), ownLimit);
            if (oldest == null) {
                return;
            }
        }
    }

    /** Adds a message, or returns false if the buffer is full. */
    boolean tryAdd(Delivery next, long position) {
        int size = next.message().sizeBytes();
        if (bytes + size > settings.queue().unreadBytesMax() || !effects.hold(next.message())) {
            return false;
        }
        messages.add(new Buffered(next, position));
        bytes += size;
        topics |= 1L << next.message().topic().hashCode();
        return true;
    }

    boolean mayContain(String topic) {
        return (topics & (1L << topic.hashCode())) != 0;
    }

    /** Returns whether a message is older than the QoS 1 or 2 message at this position. */
    boolean hasOlderThan(long position) {
        return !messages.isEmpty() && messages.element().position <= position;
    }

    private void drop(Message message, boolean ownLimit) {
        if (ownLimit) {
            effects.reportDropped(
                    DropReport.Cause.UNREAD_BYTES, settings.queue().unreadBytesMax(), message);
        } else {
            effects.reportDropped(DropReport.Cause.NODE_UNREAD_BYTES, 0, message);
        }
    }

    /** Removes and returns the oldest message, or null if there is none. */
    @Nullable
    Delivery poll() {
        Delivery oldest = messages.isEmpty() ? null : messages.remove().delivery;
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
