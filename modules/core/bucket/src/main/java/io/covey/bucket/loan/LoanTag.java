package io.covey.bucket.loan;

/**
 * Packs what a group's queue stores with each message into one int: the slot of its key, its failed deliveries and its
 * suspicion. The tag of a message that has never failed equals its slot.
 */
public final class LoanTag {

    private static final int SLOT_MASK = 0x7FF;
    private static final int SUSPICION_SHIFT = 11;
    private static final int SUSPICION_MASK = 0xF << SUSPICION_SHIFT;
    private static final int SUSPECT = 0x8000;
    private static final int FAILURES_SHIFT = 16;
    private static final int FAILURES_MAX = 0x7FFF;

    private LoanTag() {}

    public static int slot(int tag) {
        return tag & SLOT_MASK;
    }

    public static int failures(int tag) {
        return tag >>> FAILURES_SHIFT;
    }

    /** Returns a score from 0 to 15 for the interrupted deliveries that have not counted as failures (ADR 0041). */
    public static int suspicion(int tag) {
        return (tag & SUSPICION_MASK) >>> SUSPICION_SHIFT;
    }

    public static int withSuspicion(int tag, int suspicion) {
        return (tag & ~SUSPICION_MASK) | suspicion << SUSPICION_SHIFT;
    }

    /** Returns whether the last failure was such that the last allowed delivery is sent alone. */
    public static boolean isSuspect(int tag) {
        return (tag & SUSPECT) != 0;
    }

    /** Returns the tag after one more failed delivery. */
    public static int failed(int tag, boolean suspect) {
        return (tag & (SLOT_MASK | SUSPICION_MASK))
                | (suspect ? SUSPECT : 0)
                | Math.min(FAILURES_MAX, failures(tag) + 1) << FAILURES_SHIFT;
    }
}
