package io.covey.connection.delivery;

import io.covey.connection.transport.KeepAlive;
import org.jspecify.annotations.Nullable;

/**
 * Reads a numbered stream whose items arrive out of order, duplicated or not at all, as hints and message loans do
 * [persist before delivery]. An early item waits in a buffer. If an item that is known to exist has not arrived after
 * {@link #GAP_MILLIS}, the missing ones are fetched from the bucket.
 */
public abstract class Resequencer<T> {
    /** How long to wait for a missing item, which another shard may still be forwarding. */
    static final long GAP_MILLIS = 10;

    /** The retry interval for a fetch that has no response. */
    static final long FETCH_RETRY_MILLIS = 1000;

    private static final int FIRST_CAPACITY = 64;
    private static final @Nullable Object[] EMPTY = {};

    private final int aheadMax;

    /** The early items, at their sequence modulo the length. Released when there is no gap. */
    private @Nullable Object[] ahead = EMPTY;

    private long next;
    private long knownBelow;

    /** The items below this sequence are overdue at {@link #deadlineMillis}. */
    private long awaitedBelow;

    private long deadlineMillis = KeepAlive.NONE;

    /** @param aheadMax a power of two. Items that are further ahead are discarded, and fetched later */
    protected Resequencer(long nextSequence, int aheadMax) {
        this.next = nextSequence;
        this.knownBelow = nextSequence;
        this.aheadMax = aheadMax;
    }

    /** Receives each item once, in order. */
    protected abstract void deliver(long sequence, T item, long nowMillis);

    protected abstract void fetch(long fromSequence);

    /** Requests a call of {@link #tick} at this time. */
    protected abstract void wakeAt(long millis);

    /** Returns whether items must wait although they are in order. Call {@link #advance} when that ends. */
    protected boolean isPaused() {
        return false;
    }

    public final long nextSequence() {
        return next;
    }

    /** Returns the first sequence that is not known to exist. */
    final long knownBelow() {
        return Math.max(next, knownBelow);
    }

    /** Returns whether an item is known to exist and has not arrived. */
    public final boolean isBehind() {
        return next < knownBelow;
    }

    /** Returns the time of the next check for a gap, or {@link KeepAlive#NONE}. */
    public final long deadlineMillis() {
        return deadlineMillis;
    }

    /** Records that the items below this sequence exist. */
    public final void expect(long belowSequence) {
        knownBelow = Math.max(knownBelow, belowSequence);
    }

    /** Delivers an item if it is next, buffers it if it is early, and ignores a duplicate. Then call {@link #advance}. */
    public final void offer(long sequence, T item, long nowMillis) {
        if (claim(sequence)) {
            deliver(sequence, item, nowMillis);
        } else if (sequence >= next) {
            expect(sequence + 1);
            buffer(sequence, item);
        }
    }

    /** Consumes a sequence if it is next. The caller then delivers the item itself, and need not allocate one. */
    protected final boolean claim(long sequence) {
        if (sequence != next || isPaused()) {
            return false;
        }
        if (ahead.length > 0) {
            ahead[index(next, ahead)] = null;
        }
        next++;
        return true;
    }

    private void buffer(long sequence, T item) {
        long distance = sequence - next;
        if (distance >= aheadMax) {
            return;
        }
        if (distance >= ahead.length) {
            @Nullable Object[] larger = new Object[Math.max(FIRST_CAPACITY, 2 * Integer.highestOneBit((int) distance))];
            for (long each = next; each < next + ahead.length; each++) {
                larger[index(each, larger)] = ahead[index(each, ahead)];
            }
            ahead = larger;
        }
        ahead[index(sequence, ahead)] = item;
    }

    private static int index(long sequence, @Nullable Object[] ring) {
        return (int) sequence & (ring.length - 1);
    }

    /** Continues at this sequence, because the items before it will not be sent. */
    public final void skipTo(long sequence) {
        for (long each = next; each < Math.min(sequence, next + ahead.length); each++) {
            ahead[index(each, ahead)] = null;
        }
        next = sequence;
    }

    /** Delivers the buffered items that are now in order, and starts the timer if a gap remains. */
    @SuppressWarnings("unchecked") // only buffer() stores items
    public final void advance(long nowMillis) {
        while (ahead.length > 0 && !isPaused()) {
            Object item = ahead[index(next, ahead)];
            if (item == null) {
                break;
            }
            offer(next, (T) item, nowMillis);
        }
        if (!isBehind()) {
            ahead = EMPTY;
            deadlineMillis = KeepAlive.NONE;
        } else if (deadlineMillis == KeepAlive.NONE && !isPaused()) {
            await(nowMillis + GAP_MILLIS);
        }
    }

    /** Like {@link #advance}, after a response of the bucket. If a gap remains, the next fetch follows soon. */
    public final void responded(long nowMillis) {
        if (deadlineMillis > nowMillis + GAP_MILLIS) {
            deadlineMillis = KeepAlive.NONE;
        }
        advance(nowMillis);
    }

    private void await(long millis) {
        awaitedBelow = knownBelow;
        deadlineMillis = millis;
        wakeAt(millis);
    }

    /** Fetches the missing items if they are overdue. An early call does nothing. */
    public final void tick(long nowMillis) {
        if (nowMillis < deadlineMillis) {
            return;
        }
        deadlineMillis = KeepAlive.NONE;
        if (next < awaitedBelow && !isPaused()) {
            fetchNow(nowMillis);
        } else {
            advance(nowMillis);
        }
    }

    protected final void fetchNow(long nowMillis) {
        await(nowMillis + FETCH_RETRY_MILLIS);
        fetch(next);
    }
}
