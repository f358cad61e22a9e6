package io.covey.management.messages;

import io.covey.payload.DecodeBudget;
import io.covey.payload.PayloadException;

/** Bounds a decoder in proportion to its payload, because a listing decodes many on the management event loop. */
final class DisplayBudget implements DecodeBudget {
    private static final int STEPS_MIN = 1_000;
    private static final int STEPS_PER_BYTE = 16;
    private static final int STEPS_MAX = 2_000_000;
    private static final int BYTES_PER_STEP = 16;
    private static final int DEPTH_MAX = 64;

    private long left;

    DisplayBudget(byte[] payload) {
        left = Math.min(STEPS_MAX, STEPS_MIN + (long) STEPS_PER_BYTE * payload.length);
    }

    @Override
    public void charge(long steps) {
        left -= steps;
        if (left < 0) {
            throw new PayloadException("it has too many values to show");
        }
    }

    @Override
    public void chargeBytes(long bytes) {
        charge(bytes / BYTES_PER_STEP);
    }

    @Override
    public void enter(int depth) {
        if (depth > DEPTH_MAX) {
            throw new PayloadException("it is nested too deeply to show");
        }
    }
}
