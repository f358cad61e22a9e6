package io.covey.bucket.session;

import io.covey.bucket.slot.SortedSlots;
import java.util.BitSet;
import java.util.Iterator;
import java.util.function.IntPredicate;

/**
 * Sorts the sessions of a bucket by client id, so that an operator's query can continue at a cursor. The index is not
 * replicated state. New sessions stay unsorted until a query calls {@link #sort}, so neither CONNECT nor the decoding of
 * a bucket compares client ids.
 */
public final class SessionIndex {
    private final SessionStore sessions;
    private final SortedSlots sorted = new SortedSlots();
    private final BitSet unsorted = new BitSet();

    SessionIndex(SessionStore sessions) {
        this.sessions = sessions;
    }

    void add(SessionState session) {
        unsorted.set(session.slot);
    }

    void remove(SessionState session) {
        if (unsorted.get(session.slot)) {
            unsorted.clear(session.slot);
        } else {
            sorted.remove(isAfter(session.clientId()));
        }
    }

    /** Sorts at most {@code max} new sessions into the index, and returns whether all sessions are sorted. */
    public boolean sort(int max) {
        for (int slot : unsorted.stream().limit(max).toArray()) {
            unsorted.clear(slot);
            sorted.add(slot, isAfter(sessions.clientIdAt(slot)));
        }
        return unsorted.isEmpty();
    }

    /** A session that is not decoded yet. */
    public record Entry(int slot, String clientId) {}

    /** Iterates the sorted sessions, starting at or after a client id. Valid until the index changes. */
    public Iterator<Entry> from(String clientId) {
        return sorted.seek(slot -> sessions.clientIdAt(slot).compareTo(clientId) >= 0).stream()
                .mapToObj(slot -> new Entry(slot, sessions.clientIdAt(slot)))
                .iterator();
    }

    private IntPredicate isAfter(String clientId) {
        return slot -> sessions.clientIdAt(slot).compareTo(clientId) > 0;
    }
}
