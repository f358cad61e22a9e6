package io.covey.bucket.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the oldest queued message of a bucket for a metric. Each call examines one slice of the sessions, and the
 * session with the oldest message of each other slice. The result is therefore the time of a message that is still
 * queued, but in a large bucket an older one may be found only some calls later.
 */
final class OldestMessageScan {
    static final int SLICE_SESSIONS = 4_096;
    private static final long NONE = -1;

    /** All sessions, in no particular order. */
    private final List<SessionState> sessions = new ArrayList<>();
    /** The session with the oldest message at the last scan, by slice. */
    private final Map<Integer, SessionState> oldestOfSlices = new HashMap<>();

    private int nextSlice;

    void add(SessionState session) {
        session.scanIndex = sessions.size();
        sessions.add(session);
    }

    void remove(SessionState session) {
        SessionState last = sessions.remove(sessions.size() - 1);
        if (last != session) {
            last.scanIndex = session.scanIndex;
            sessions.set(last.scanIndex, last);
        }
    }

    /** Scans the next slice. Returns the publish time of the oldest message known, or -1. */
    long oldestQueuedAtMillis() {
        int slice = (long) nextSlice * SLICE_SESSIONS < sessions.size() ? nextSlice : 0;
        nextSlice = slice + 1;
        int from = slice * SLICE_SESSIONS;
        SessionState found = oldestOf(sessions.subList(from, Math.min(sessions.size(), from + SLICE_SESSIONS)));
        oldestOfSlices.compute(slice, (key, before) -> found);
        oldestOfSlices.values().removeIf(session -> queuedAtMillis(session) == NONE);
        SessionState oldest = oldestOf(oldestOfSlices.values());
        return oldest == null ? NONE : queuedAtMillis(oldest);
    }

    private static @Nullable SessionState oldestOf(Collection<SessionState> candidates) {
        SessionState oldest = null;
        long oldestMillis = Long.MAX_VALUE;
        for (SessionState session : candidates) {
            long millis = queuedAtMillis(session);
            if (millis != NONE && millis < oldestMillis) {
                oldest = session;
                oldestMillis = millis;
            }
        }
        return oldest;
    }

    private static long queuedAtMillis(SessionState session) {
        DurableState durable = session.durable();
        return durable == null ? NONE : durable.queue().oldestPublishedAtMillis();
    }
}
