package io.covey.rules.value;

import io.covey.payload.DecodeBudget;
import io.covey.rules.value.RuleException.Reason;

/**
 * Bounds the time and memory of one evaluation. It counts steps instead of reading a clock, so that a message has the
 * same outcome on every node. Every operation whose cost depends on its input must charge it, before it allocates.
 */
public final class Budget implements DecodeBudget {
    static final int STEPS_MAX = 2_000_000;
    public static final int BYTES_PER_STEP = 16;
    static final int DEPTH_MAX = 128;
    public static final int ROWS_MAX = 10_000;
    public static final int OUTPUT_BYTES_MAX = 16 << 20;

    private final long limit;
    private long used;

    public Budget() {
        this(STEPS_MAX);
    }

    private Budget(long limit) {
        this.limit = limit;
    }

    /** Returns a budget for data whose size is already bounded. */
    public static Budget unlimited() {
        return new Budget(Long.MAX_VALUE);
    }

    @Override
    public void charge(long steps) {
        used += steps;
        if (used > limit) {
            throw new RuleException(Reason.STEP_LIMIT, "the limit of " + limit + " steps per message is exceeded");
        }
    }

    /** Charges for reading or producing this many bytes or characters. */
    @Override
    public void chargeBytes(long bytes) {
        charge(bytes / BYTES_PER_STEP);
    }

    @Override
    public void enter(int depth) {
        checkDepth(depth);
    }

    public long used() {
        return used;
    }

    public static void checkDepth(int depth) {
        if (depth > DEPTH_MAX) {
            throw new RuleException(Reason.DEPTH_LIMIT, "a value is nested more than " + DEPTH_MAX + " levels deep");
        }
    }
}
