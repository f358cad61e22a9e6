package io.covey.connection.delivery;

import io.covey.bucket.model.QueueEntry;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.transport.KeepAlive;
import io.covey.protocol.Delivery;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reorders the messages of a persistent session's queue. They arrive as hints from the publishers' shards, which can be
 * out of order, duplicated or lost [persist before delivery].
 *
 * <p>An early hint waits in a small buffer. If the gap before it is still open after {@link #GAP_MILLIS}, the missing
 * messages are fetched from the bucket.
 */
public final class DeliverySequencer {
    /** How long to wait for a missing message before fetching it. */
    static final long GAP_MILLIS = 10;

    /** The retry interval for a fetch that did not close the gap. */
    static final long FETCH_RETRY_MILLIS = 1000;

    /** The size of the reorder buffer, a power of two. Hints further ahead are discarded and fetched later. */
    static final int AHEAD_MAX = 64;

    private static final @Nullable QueueEntry[] NONE = {};

    private final ConnectionEffects effects;
    private final OutboundDeliveries deliveries;
    private @Nullable QueueEntry[] ahead = NONE;
    private long next;
    private long highestKnown;
    private long fetchAtMillis = KeepAlive.NONE;

    /**
     * Creates a sequencer.
     *
     * @param nextSequence the first sequence that the bucket has not dispatched yet
     */
    public DeliverySequencer(ConnectionEffects effects, OutboundDeliveries deliveries, long nextSequence) {
        this.effects = effects;
        this.deliveries = deliveries;
        this.next = nextSequence;
        this.highestKnown = nextSequence - 1;
    }

    /** Returns the next sequence expected. */
    public long nextSequence() {
        return next;
    }

    /** Returns the time of the next fetch, or {@link KeepAlive#NONE} if there is no gap. */
    public long deadlineMillis() {
        return fetchAtMillis;
    }

    /** Fetches the messages up to this sequence, whose hints arrived before the session was open. */
    public void known(long sequence, long nowMillis) {
        if (sequence > highestKnown) {
            highestKnown = sequence;
            fetch(nowMillis);
        }
    }

    /** Handles a hint: delivers it if it is next, buffers it if it is early, and ignores a duplicate. */
    public void hinted(long sequence, Delivery delivery, long nowMillis) {
        if (sequence == next) {
            next++;
            deliveries.next(sequence, delivery, nowMillis);
            advance(nowMillis);
        } else if (sequence > next) {
            early(new QueueEntry(sequence, delivery, QueueEntry.State.HANDED, false), nowMillis);
        }
    }

    /** Handles entries dispatched by the bucket. */
    public void dispatched(List<QueueEntry> entries, long nowMillis) {
        for (int i = 0; i < entries.size(); i++) {
            QueueEntry entry = entries.get(i);
            if (entry.sequence() == next) {
                next++;
                deliveries.next(entry, nowMillis);
                advance(nowMillis);
            } else if (entry.sequence() > next) {
                early(entry, nowMillis);
            }
        }
        if (next <= highestKnown) {
            fetchAt(nowMillis + GAP_MILLIS);
        }
    }

    private void early(QueueEntry entry, long nowMillis) {
        highestKnown = Math.max(highestKnown, entry.sequence());
        if (entry.sequence() - next < AHEAD_MAX) {
            if (ahead.length == 0) {
                ahead = new QueueEntry[AHEAD_MAX];
            }
            ahead[index(entry.sequence())] = entry;
        }
        if (fetchAtMillis == KeepAlive.NONE) {
            fetchAt(nowMillis + GAP_MILLIS);
        }
    }

    /** Delivers the buffered messages that are now in sequence. */
    private void advance(long nowMillis) {
        while (next <= highestKnown) {
            QueueEntry entry = ahead.length == 0 ? null : ahead[index(next)];
            if (entry == null || entry.sequence() != next) {
                return;
            }
            next++;
            deliveries.next(entry, nowMillis);
        }
        highestKnown = next - 1;
        fetchAtMillis = KeepAlive.NONE;
        ahead = NONE;
    }

    private static int index(long sequence) {
        return (int) sequence & AHEAD_MAX - 1;
    }

    private void fetchAt(long millis) {
        fetchAtMillis = millis;
        effects.wakeAt(millis);
    }

    /** Fetches the missing messages if the gap has timed out. */
    public void tick(long nowMillis) {
        if (nowMillis >= fetchAtMillis) {
            fetch(nowMillis);
        }
    }

    private void fetch(long nowMillis) {
        fetchAt(nowMillis + FETCH_RETRY_MILLIS);
        effects.fetch(next);
    }

    @Override
    public String toString() {
        return "next " + next + ", known " + highestKnown + ", ahead " + Arrays.toString(ahead);
    }
}
