package io.covey.bucket.queue;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a session's queue while the ACL denies some of its messages (ADR 0047). These wait in a second queue,
 * the <em>store</em>. On each topic, the dispatched messages that the connection has checked are the oldest. Those in
 * the store follow, and then all others [message ordering].
 *
 * <p>A <em>recheck</em> pauses the queue and dispatches each message of the store once. Those that are still denied
 * return to its end, so the store is in order again when the recheck is complete.
 */
public final class Withholding {
    /** How long the front of the store stays in memory for a recheck. */
    private static final long PIN_MILLIS = 2_000;

    /** No connection has sent an entry from this sequence on, unless the entry is marked as a duplicate. */
    private long checkedBelow;

    private int heldMessages;
    private long heldBytes;

    /** The {@link QueuedMessage#order} of the entries that have entered the store since the last recheck began. */
    private long generation = 1;

    private boolean rechecking;
    private boolean paused;

    /** Returns whether the queue must not dispatch its waiting entries, because withheld ones may precede them. */
    public boolean isPaused() {
        return paused;
    }

    int heldMessages() {
        return heldMessages;
    }

    long heldBytes() {
        return heldBytes;
    }

    /** Records the connection's progress, and the dispatched messages that it holds back. */
    public void checked(long belowSequence, int messages, long bytes) {
        checkedBelow = belowSequence;
        heldMessages = messages;
        heldBytes = bytes;
    }

    /** Returns whether a dispatched entry must keep its sequence. A group's message may have to return to the group. */
    public static boolean staysDispatched(DeliveryQueue queue, long sequence) {
        QueuedMessage entry = queue.dispatched().find(sequence);
        return entry != null
                && (entry.share() != null
                        || entry.isPlaceholder()
                        || sequence < queue.dispatched().dupBelow()); // [MQTT-4.4.0-1]
    }

    /**
     * Moves a dispatched entry to the end of the store. An unknown sequence is ignored.
     *
     * @param limits the limits of the store, or null if the ACL may allow the message, so that it must not be dropped
     */
    public void move(DeliveryQueue queue, long sequence, DeliveryQueue store, @Nullable BucketLimits limits) {
        QueuedMessage entry = queue.dispatched().release(sequence);
        if (entry == null) {
            return;
        }
        if (limits == null
                || limits.queueOverflow() == QueueOverflow.REFUSE // the publishers are rejected instead
                || queue.backlog().holdsReceipts()
                || store.dropOldestToFit(entry.queueBytes(), limits)) {
            entry.setOrder(generation);
            store.add(entry, 0);
        } else {
            store.drops().reportFull(entry.messageToReturn(), limits);
        }
        queue.discard(entry);
    }

    /** Withholds what the closed connection has not checked, and pauses the queue for the next one's recheck. */
    public void disconnected(DeliveryQueue queue, DeliveryQueue store) {
        List<QueueEntry> unchecked = new ArrayList<>();
        queue.listDispatched(checkedBelow, unchecked);
        for (QueueEntry entry : unchecked) {
            if (!staysDispatched(queue, entry.sequence())) {
                move(queue, entry.sequence(), store, null);
            }
        }
        checked(queue.nextSequence(), 0, 0);
        paused = true;
    }

    /**
     * Begins a recheck, unless the previous one is incomplete, or unchecked entries have yet to follow the others into
     * the store. Returns whether it has begun.
     */
    public boolean tryRecheck(DeliveryQueue queue, DeliveryQueue store) {
        if (store.waiting() > 0 && (rechecking || checkedBelow < queue.nextSequence())) {
            return false;
        }
        generation++;
        rechecking = true;
        return true;
    }

    /**
     * Dispatches the next entries of a recheck, and pauses the queue unless the recheck is complete.
     *
     * @param awaitsRecheck whether another recheck has yet to begin
     */
    public void dispatch(DeliveryQueue queue, DeliveryQueue store, int window, boolean awaitsRecheck, long nowMillis) {
        Backlog backlog = store.backlog();
        while (rechecking) {
            QueuedMessage next = backlog.first();
            if (next == null ? backlog.isEmpty() : next.order() >= generation) {
                rechecking = false;
            } else if (next == null) {
                backlog.pinUntil(nowMillis + PIN_MILLIS);
                break;
            } else if (next.isExpired(nowMillis)) { // [MQTT-3.3.2-5]
                store.dropExpired(backlog.removeFirst());
            } else if (queue.hasWindowSpace(next.queueBytes(), window)) {
                queue.dispatchAhead(backlog.removeFirst());
                store.discard(next);
            } else {
                break;
            }
        }
        paused = rechecking || awaitsRecheck;
    }

    void write(ByteWriter out) {
        out.varLong(checkedBelow).varInt(heldMessages).varLong(heldBytes);
        out.varLong(generation).bool(rechecking).bool(paused);
    }

    static Withholding read(ByteReader in) {
        Withholding state = new Withholding();
        state.checked(in.varLong(), in.varInt(), in.varLong());
        state.generation = in.varLong();
        state.rechecking = in.bool();
        state.paused = in.bool();
        return state;
    }
}
