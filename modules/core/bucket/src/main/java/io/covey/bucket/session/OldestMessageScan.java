package io.covey.bucket.session;

import java.util.HashMap;
import java.util.Map;

/**
 * Finds the oldest queued message of a bucket for a metric. Each call examines one slice of the sessions, and the
 * session with the oldest message of each other slice. The result is therefore the time of a message that is still
 * queued, but in a large bucket an older one may be found only some calls later.
 */
final class OldestMessageScan {
    static final int SLICE_SESSIONS = 4_096;
    private static final long NONE = -1;

    private final SessionStore sessions;
    /** The slot with the oldest message at the last scan, by slice. */
    private final Map<Integer, Integer> oldestOfSlices = new HashMap<>();

    private int nextSlice;

    OldestMessageScan(SessionStore sessions) {
        this.sessions = sessions;
    }

    /** Scans the next slice. Returns the publish time of the oldest message known, or -1. */
    long oldestQueuedAtMillis() {
        int slice = Math.max(0, sessions.slots().next(nextSlice * SLICE_SESSIONS)) / SLICE_SESSIONS;
        nextSlice = slice + 1;
        oldestOfSlices.put(slice, oldestFrom(slice * SLICE_SESSIONS));
        return oldestOfSlices.values().stream()
                .mapToLong(this::queuedAtMillis)
                .filter(millis -> millis != NONE)
                .min()
                .orElse(NONE);
    }

    private int oldestFrom(int first) {
        int oldest = first;
        long oldestMillis = Long.MAX_VALUE;
        for (int slot = first; slot < first + SLICE_SESSIONS; slot++) {
            long millis = queuedAtMillis(slot);
            if (millis != NONE && millis < oldestMillis) {
                oldest = slot;
                oldestMillis = millis;
            }
        }
        return oldest;
    }

    private long queuedAtMillis(int slot) {
        boolean mayHaveMessages = sessions.mayHave(DormantIndex.Trait.IN_MEMORY, slot)
                || sessions.mayHave(DormantIndex.Trait.ON_DISK, slot)
                || (sessions.mayHave(DormantIndex.Trait.BROADCASTS, slot)
                        && sessions.audiences().lastOrder() > 0);
        DurableState durable = mayHaveMessages && sessions.slots().next(slot) == slot
                ? sessions.peek(slot).durable()
                : null;
        return durable == null ? NONE : durable.queue().oldestPublishedAtMillis();
    }
}
