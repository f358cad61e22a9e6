package io.covey.bucket.broadcast;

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
