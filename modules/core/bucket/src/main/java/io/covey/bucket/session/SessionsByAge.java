package io.covey.bucket.session;

import io.covey.bucket.slot.SlotTable;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Lists the sessions of a bucket by incarnation, so that replicated work on all of them can run in slices. */
public final class SessionsByAge {
    private static final int CAPACITY_MIN = 16;

    /** Has {@link SlotTable#NONE} for a deleted session. */
    private int[] slots = new int[CAPACITY_MIN];

    private long[] incarnations = new long[CAPACITY_MIN];
    private int used;
    private int size;

    SessionsByAge() {}

    /** Adds a session whose incarnation is the highest so far. */
    void add(SessionState session) {
        if (used == slots.length) {
            compact();
        }
        slots[used] = session.slot;
        incarnations[used++] = session.incarnation();
        size++;
    }

    void remove(SessionState session) {
        slots[indexAfter(session.incarnation()) - 1] = SlotTable.NONE;
        if (--size < used / 4 && used > CAPACITY_MIN) {
            compact();
        }
    }

    private void compact() {
        int kept = 0;
        for (int i = 0; i < used; i++) {
            if (slots[i] != SlotTable.NONE) {
                slots[kept] = slots[i];
                incarnations[kept++] = incarnations[i];
            }
        }
        used = kept;
        slots = Arrays.copyOf(slots, CAPACITY_MIN + size + size / 4);
        incarnations = Arrays.copyOf(incarnations, slots.length);
    }

    private int indexAfter(long incarnation) {
        int found = Arrays.binarySearch(incarnations, 0, used, incarnation);
        return found >= 0 ? found + 1 : -found - 1;
    }

    /** Returns the slots of the sessions after an incarnation, or of all for 0. Valid until one is added or deleted. */
    public IntStream after(long incarnation) {
        return Arrays.stream(slots, indexAfter(incarnation), used).filter(slot -> slot != SlotTable.NONE);
    }
}
