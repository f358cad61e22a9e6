package io.covey.testkit.time;

import java.util.function.BooleanSupplier;

/** The last phase of a simulation run: waits for pending work, then for a quiet period in which stray messages would show. */
public final class QuiescenceWait {
    /** How long the cluster may take to deliver everything after the last fault. */
    public static final long TIMEOUT_MICROS = 120_000_000;

    /** How long the run continues after everything is delivered, to catch messages that must not come. */
    static final long QUIET_MICROS = 1_000_000;

    private static final long POLL_MICROS = 500_000;

    private QuiescenceWait() {}

    /**
     * Runs events until {@code settled} holds both before and after a quiet period. A publish can be acknowledged during the quiet
     * period, and its delivery has the same deadline as all others.
     *
     * @return false on timeout
     */
    public static boolean await(EventQueue events, BooleanSupplier settled) {
        long deadline = events.nowMicros() + TIMEOUT_MICROS;
        while (events.nowMicros() < deadline) {
            run(events, POLL_MICROS);
            if (settled.getAsBoolean()) {
                run(events, QUIET_MICROS);
                if (settled.getAsBoolean()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void run(EventQueue events, long micros) {
        long until = events.nowMicros() + micros;
        while (events.step(until)) {}
    }
}
