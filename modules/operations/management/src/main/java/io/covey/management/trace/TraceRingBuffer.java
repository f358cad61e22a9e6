package io.covey.management.trace;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds recent steps whose messages may later turn out to be traced. When the buffer is full, the oldest step is
 * overwritten.
 */
final class TraceRingBuffer {
    static final int KEPT = 2_048;

    private final @Nullable TraceStep[] ring = new TraceStep[KEPT];
    private int next;

    synchronized void add(TraceStep step) {
        ring[next] = step;
        next = (next + 1) % KEPT;
    }

    /** Removes the steps that {@code wanted} selects, oldest first. */
    synchronized void take(Predicate<TraceStep> wanted, Consumer<TraceStep> taken) {
        for (int i = 0; i < KEPT; i++) {
            int place = (next + i) % KEPT;
            TraceStep step = ring[place];
            if (step != null && wanted.test(step)) {
                ring[place] = null;
                taken.accept(step);
            }
        }
    }
}
