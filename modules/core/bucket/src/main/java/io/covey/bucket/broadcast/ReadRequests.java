package io.covey.bucket.broadcast;

import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** The sessions that may wait for broadcasts on disk. Not replicated, because only the resulting loads change them. */
public final class ReadRequests {
    /** The readers to check next. */
    private final Set<BroadcastReader> urgent = new LinkedHashSet<>();

    /** The readers that need their oldest messages even without a consumer. */
    private final Set<BroadcastReader> forced = new HashSet<>();

    /** The readers for which a read was planned, which may fail or get lost. */
    private final Set<BroadcastReader> planned = new LinkedHashSet<>();

    /** The slots of the dormant sessions whose readers were {@link #forced}. */
    private final BitSet forcedSlots = new BitSet();

    ReadRequests() {}

    void add(BroadcastReader reader) {
        urgent.add(reader);
    }

    void force(BroadcastReader reader) {
        urgent.add(reader);
        forced.add(reader);
    }

    void remove(BroadcastReader reader) {
        urgent.remove(reader);
        forced.remove(reader);
        planned.remove(reader);
    }

    /** Removes the reader of a session that becomes dormant, and returns whether it was to be checked. */
    boolean detach(BroadcastReader reader, int slot) {
        if (urgent.isEmpty() && planned.isEmpty()) {
            return false;
        }
        boolean requested = urgent.contains(reader) || planned.contains(reader);
        forcedSlots.set(slot, forced.contains(reader));
        remove(reader);
        return requested;
    }

    void attach(BroadcastReader reader, int slot) {
        if (forcedSlots.get(slot)) {
            forcedSlots.clear(slot);
            force(reader);
        }
    }

    public boolean isEmpty() {
        return urgent.isEmpty();
    }

    /** Removes and returns the reader that has waited longest. There must be one. */
    public BroadcastReader next() {
        BroadcastReader first = urgent.iterator().next();
        urgent.remove(first);
        return first;
    }

    /** Returns whether a load was requested for a reader without a consumer, and withdraws that request. */
    public boolean takeForced(BroadcastReader reader) {
        return forced.remove(reader);
    }

    /** Has a reader checked again after the next {@link #review}. */
    public void checkLater(BroadcastReader reader) {
        planned.add(reader);
    }

    public void review() {
        urgent.addAll(planned);
        planned.clear();
    }
}
