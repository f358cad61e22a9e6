package io.covey.benchmarks.client;

import java.util.TreeSet;

/**
 * Checks that a stream's sequence numbers arrive from 0, once each and in order. Owned by one thread.
 *
 * <p>A number that arrives after a higher one counts as reordered if it was missing, and otherwise as a duplicate. Only
 * the lowest {@link #MISSING_REMEMBERED} missing numbers are tracked; other late numbers count as duplicates.
 */
public final class SequenceCheck {

    static final int MISSING_REMEMBERED = 10_000;

    private final TreeSet<Long> missing = new TreeSet<>();
    private long next;
    private long distinct;
    private long duplicates;
    private long reordered;

    /** @return whether the number is new */
    boolean accept(long sequence) {
        if (sequence == next) {
            next++;
            distinct++;
            return true;
        }
        if (sequence > next) {
            for (long gap = next; gap < sequence && missing.size() < MISSING_REMEMBERED; gap++) {
                missing.add(gap);
            }
            next = sequence + 1;
            distinct++;
            return true;
        }
        if (missing.remove(sequence)) {
            reordered++;
            distinct++;
            return true;
        }
        duplicates++;
        return false;
    }

    public long distinct() {
        return distinct;
    }

    public long duplicates() {
        return duplicates;
    }

    public long reordered() {
        return reordered;
    }
}
