package io.covey.control;

/** An event loop with its clocks. A shard, or the control, runs only on its loop's thread. */
public interface EventLoop {
    /** Runs the task on this loop after the current one. Tasks from one caller run in order. Thread-safe. */
    void submit(Runnable task);

    /**
     * Runs the task at the end of the current loop iteration, so that the iteration's output can be flushed together.
     * Call it only on this loop.
     */
    void atEndOfTurn(Runnable task);

    /** Runs the task on this loop after a non-negative delay. Call it only on this loop. */
    Cancellable schedule(long delayMicros, Runnable task);

    /** Returns the monotonic time in milliseconds, which is unaffected by changes to the system clock. */
    long monotonicMillis();

    /** Returns {@link #monotonicMillis} in microseconds, at the best resolution that the loop has. */
    default long monotonicMicros() {
        return monotonicMillis() * 1_000;
    }

    /**
     * Returns whether many connections are active right now. Commands then linger for a few milliseconds to form larger
     * batches.
     */
    boolean isBusy();

    /** Returns how long commands should linger at the current load, or 0 to send them in this iteration. */
    default int lingerMicros(int configuredMicros) {
        return isBusy() ? configuredMicros : 0;
    }

    /** Reports how long a lane will need for its queued commands, so that the loop can throttle new work. */
    default void reportBacklog(long micros) {}

    /** Returns how many items of bulk work one task may handle, so that it takes only a few milliseconds. */
    default int sliceItems() {
        return 1_000;
    }

    /** Wakes the loop if it is pausing to batch more tasks. Thread-safe. */
    default void wakeUp() {}

    /** Returns the cluster time ({@link SteadyClock}) in epoch milliseconds. Thread-safe. */
    long clusterMillis();

    /** Converts a cluster time to the system's time ({@link WallClock}), as it leaves the broker. Thread-safe. */
    default long wallMillis(long clusterMillis) {
        return clusterMillis;
    }

    /** Returns a random 63-bit number. Simulations derive it from their seed. */
    long uniqueLong();

    /** A handle to a scheduled task. */
    interface Cancellable {
        /** Cancels the task. Has no effect once it has run. */
        void cancel();
    }
}
