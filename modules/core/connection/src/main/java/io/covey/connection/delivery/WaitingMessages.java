package io.covey.connection.delivery;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * The messages that wait for space in a client's window. For a transient session this is its whole queue, so the queue
 * limits apply here. A persistent session's queue is bounded by its bucket.
 */
final class WaitingMessages {
    /** The placeholder sequence of a transient session's message, which is numbered only when it is sent. */
    static final long NOT_NUMBERED = -1;

    /** A queue that was longer releases its array when it is empty. */
    private static final int KEPT_ENTRIES_MAX = 256;

    private final ConnectionEffects effects;
    private final SessionSettings settings;
    private ArrayDeque<QueueEntry> entries = new ArrayDeque<>();
    private long transientBytes;
    private long transientsAdded;

    // The size of a transient queue when it became full, or 0 while it is not full.
    private int fullMessages;
    private long fullBytes;

    private boolean overflowed;
    private boolean grown;
    private boolean ended;

    WaitingMessages(ConnectionEffects effects, SessionSettings settings) {
        this.effects = effects;
        this.settings = settings;
    }

    int size() {
        return entries.size();
    }

    /** Returns the position of the first entry: its sequence, or its number among a transient session's entries. */
    long firstPosition() {
        return first().sequence() == NOT_NUMBERED ? transientsAdded - size() : first().sequence();
    }

    /** Returns the position that a transient session's next entry gets. */
    long nextPosition() {
        return transientsAdded;
    }

    QueueEntry first() {
        return entries.element();
    }

    /** Appends an entry of a persistent session. */
    void add(QueueEntry entry) {
        entries.add(entry);
    }

    void forEach(Consumer<QueueEntry> action) {
        entries.forEach(action);
    }

    void addFirst(QueueEntry entry) {
        entries.addFirst(entry);
    }

    /** Returns whether a message was lost, so that no later one may be sent before the disconnect [no silent gap]. */
    boolean hasOverflowed() {
        return overflowed;
    }

    /** Appends a QoS 1 or 2 message of a transient session, and applies the overflow policy if the queue is full. */
    void offer(Delivery delivery) {
        if (settings.queue().overflow() == QueueOverflow.REFUSE) {
            offerWithoutGap(delivery);
        } else if (!dropOldestToFit(delivery.message())) {
            reportFull(delivery.message());
        } else if (!tryAppend(delivery)) {
            reportDropped(DropReport.Cause.TRANSIENT_QUEUE_MEMORY, 0, delivery.message());
        }
    }

    /** Appends a message even above the limits, because it may be acknowledged before its publisher is paused. */
    private void offerWithoutGap(Delivery delivery) {
        if (overflowed || !tryAppend(delivery)) {
            overflowed = true;
            reportDropped(DropReport.Cause.TRANSIENT_QUEUE_MEMORY, 0, delivery.message());
            effects.queueOverflowed();
            return;
        }
        boolean atLimit = size() >= settings.queue().messagesMax()
                || transientBytes >= settings.queue().bytesMax();
        if (effects.queueGrew(atLimit) && fullMessages == 0) {
            fullMessages = size();
            fullBytes = transientBytes;
        }
    }

    private boolean tryAppend(Delivery delivery) {
        if (!effects.hold(delivery.message())) { // the limits of queues do not bound their sum
            return false;
        }
        entries.add(new QueueEntry(NOT_NUMBERED, delivery, QueueEntry.State.HANDED, false));
        transientsAdded++;
        transientBytes += delivery.message().sizeBytes();
        return true;
    }

    QueueEntry removeFirst() {
        grown |= entries.size() > KEPT_ENTRIES_MAX;
        QueueEntry entry = entries.remove();
        if (grown && entries.isEmpty()) {
            entries = new ArrayDeque<>();
            grown = false;
        }
        if (entry.sequence() == NOT_NUMBERED) {
            release(entry);
        }
        if (size() <= fullMessages / 2 && transientBytes <= fullBytes / 2) {
            clearFull();
        }
        return entry;
    }

    private void clearFull() {
        if (fullMessages > 0) {
            fullMessages = 0;
            fullBytes = 0;
            effects.queueDrained();
        }
    }

    private void release(QueueEntry entry) {
        transientBytes -= entry.message().sizeBytes();
        if (!ended) {
            effects.releaseMemory(entry.message());
        }
    }

    /** Releases the memory on disconnect. */
    void end() {
        entries.stream().filter(entry -> entry.sequence() == NOT_NUMBERED).forEach(entry -> {
            release(entry);
            reportOutcome(entry.message(), DropReport.Cause.SESSION_CLOSED);
        });
        ended = true;
        clearFull();
    }

    /** Returns whether a message is within the limits of a transient session's queue. */
    private boolean fits(Message message) {
        return size() < settings.queue().messagesMax()
                && transientBytes + message.sizeBytes() <= settings.queue().bytesMax();
    }

    private boolean dropOldestToFit(Message message) {
        boolean mayDrop = settings.queue().overflow() == QueueOverflow.DROP_OLDEST
                && message.sizeBytes() <= settings.queue().bytesMax();
        while (!fits(message)) {
            if (!mayDrop || entries.isEmpty()) {
                return false;
            }
            reportFull(first().message());
            removeFirst();
        }
        return true;
    }

    private void reportFull(Message message) {
        if (size() >= settings.queue().messagesMax()) {
            reportDropped(
                    DropReport.Cause.TRANSIENT_QUEUE_MESSAGES, settings.queue().messagesMax(), message);
        } else {
            reportDropped(
                    DropReport.Cause.TRANSIENT_QUEUE_BYTES, settings.queue().bytesMax(), message);
        }
    }

    private void reportDropped(DropReport.Cause cause, long limit, Message message) {
        effects.reportDropped(cause, limit, message);
        reportOutcome(message, cause);
    }

    private void reportOutcome(Message message, DropReport.Cause cause) {
        if (message.isTracked()) {
            effects.reportOutcome(TrackedMessage.of(message), cause.reason());
        }
    }
}
