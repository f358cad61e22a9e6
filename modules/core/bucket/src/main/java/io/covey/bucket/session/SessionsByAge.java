package io.covey.bucket.session;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the sessions of a bucket by incarnation, so that replicated work on all of them can run in slices. */
public final class SessionsByAge {
    private static final int CAPACITY_MIN = 16;

    /** A slot is null if its session was deleted. */
    private @Nullable SessionState[] slots = new SessionState[CAPACITY_MIN];

    private long[] incarnations = new long[CAPACITY_MIN];
    private int used;
    private int size;

    SessionsByAge() {}

    /** Adds a session whose incarnation is the highest so far. */
    void add(SessionState session) {
        if (used == slots.length) {
            compact();
        }
        slots[used] = session;
        incarnations[used++] = session.incarnation();
        size++;
    }

    void remove(SessionState session) {
        slots[indexAfter(session.incarnation()) - 1] = null;
        if (--size < used / 4 && used > CAPACITY_MIN) {
            compact();
        }
    }

    private void compact() {
        List<SessionState> all = after(0, size);
        slots = new SessionState[CAPACITY_MIN + size + size / 2];
        incarnations = new long[slots.length];
        used = 0;
        size = 0;
        all.forEach(this::add);
    }

    private int indexAfter(long incarnation) {
        int found = Arrays.binarySearch(incarnations, 0, used, incarnation);
        return found >= 0 ? found + 1 : -found - 1;
    }

    /** Returns up to {@code max} sessions that follow an incarnation, which is 0 for the oldest ones. */
    public List<SessionState> after(long incarnation, int max) {
        List<SessionState> found = new ArrayList<>(Math.min(max, size));
        for (int i = indexAfter(incarnation); i < used && found.size() < max; i++) {
            SessionState session = slots[i];
            if (session != null) {
                found.add(session);
            }
        }
        return found;
    }
}
