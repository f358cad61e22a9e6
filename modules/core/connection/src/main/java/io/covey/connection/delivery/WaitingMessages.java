package io.covey.connection.delivery;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait for space in a client's window. For a transient session this is its whole queue, so the queue
 * limits apply here. A persistent session's queue is bounded by its bucket.
 */
public final class WaitingMessages {
    /** The placeholder sequence of a transient session's message, which is numbered only when it is sent. */
    static final long NOT_NUMBERED = -1;

    /** A queue that was longer releases its array when it is empty. */
    private static final int KEPT_ENTRIES_MAX = 256;

    private final ConnectionEffects effects;
    private final SessionSettings settings;
    private ArrayDeque<QueueEntry> entries = new ArrayDeque<>();
    private long transientBytes;
    private long transientsAdded;

    /** The entries that a group's bucket accounts for. Null before the first. */
    private @Nullable Set<QueueEntry> uncharged;

    private boolean grown;
    private boolean ended;

    LegacyMessages legacy = LegacyMessages.NONE;

    WaitingMessages(ConnectionEffects effects, SessionSettings settings) {
        this.effects = effects;
        this.settings = settings;
    }

    public void use(LegacyMessages messages) {
        legacy = messages;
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

    void addFirst(QueueEntry entry) {
        entries.addFirst(entry);
    }

    /** Appends a QoS 1 or 2 message of a transient session. If the queue is full, the overflow policy drops one. */
    void offer(Delivery delivery) {
        if (!dropOldestToFit(delivery.message())) {
            reportFull(delivery.message());
        } else if (add(delivery, true) == null) {
            reportDropped(DropReport.Cause.TRANSIENT_QUEUE_MEMORY, 0, delivery.message());
        }
    }

    /**
     * Appends a message of a transient session, whatever the queue limits.
     *
     * @param charged whether the message needs memory of the shard: the limits of queues do not bound their sum
     * @return null if the shard has no memory for it
     */
    public @Nullable QueueEntry add(Delivery delivery, boolean charged) {
        QueueEntry entry = new QueueEntry(NOT_NUMBERED, delivery, QueueEntry.State.HANDED, false);
        if (!charged) {
            uncharged = uncharged == null ? Collections.newSetFromMap(new IdentityHashMap<>()) : uncharged;
            uncharged.add(entry);
        } else if (!effects.hold(delivery.message())) {
            return null;
        }
        entries.add(entry);
        transientsAdded++;
        transientBytes += delivery.message().sizeBytes();
        return entry;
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
        return entry;
    }

    /** Removes the selected messages of a transient session. The test sees each entry once, in order. */
    public void removeIf(Predicate<QueueEntry> test) {
        entries.removeIf(entry -> {
            boolean selected = test.test(entry);
            if (selected) {
                release(entry);
            }
            return selected;
        });
    }

    private void release(QueueEntry entry) {
        transientBytes -= entry.message().sizeBytes();
        if (!ended && (uncharged == null || !uncharged.remove(entry))) {
            effects.releaseMemory(entry.message());
        }
    }

    /** Releases the memory on disconnect, and adds the receipts of the messages that other members may receive. */
    void end(List<SharedDeliveryCallback> returned) {
        entries.stream().filter(entry -> entry.sequence() == NOT_NUMBERED).forEach(entry -> {
            release(entry);
            reportOutcome(entry.message(), DropReport.Cause.SESSION_CLOSED);
        });
        ended = true;
        entries.stream().map(legacy::take).filter(Objects::nonNull).forEach(returned::add);
    }

    /** Returns whether a message is within the limits of a transient session's queue. */
    public boolean fits(Message message) {
        return size() < settings.queue().messagesMax()
                && transientBytes + message.sizeBytes() <= settings.queue().bytesMax();
    }

    private boolean dropOldestToFit(Message message) {
        boolean mayDrop = settings.queue().overflow() == QueueOverflow.DROP_OLDEST
                && message.sizeBytes() <= settings.queue().bytesMax();
        while (!fits(message)) {
            if (!mayDrop || entries.isEmpty() || legacy.contains(first())) {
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
