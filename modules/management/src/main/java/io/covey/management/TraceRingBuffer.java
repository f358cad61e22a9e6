package io.covey.management;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The newest steps that some threads have told: a later step may show that their message is followed. A full ring forgets the oldest. */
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
