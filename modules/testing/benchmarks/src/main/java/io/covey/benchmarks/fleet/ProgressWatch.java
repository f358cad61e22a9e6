package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.LoopGroup;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/** Waits for work that grows with the fleet, and prints its progress. */
record ProgressWatch(String activity, int total, int stallSeconds) {
    private static final int LINE_SECONDS = 10;
    private static final int POLL_MILLIS = 20;

    /** Returns when the work is finished, or {@code done} has not grown for {@code stallSeconds}. */
    void await(LoopGroup loops, IntSupplier done, BooleanSupplier finished) throws InterruptedException {
        long startNanos = System.nanoTime();
        long progressSecond = 0;
        long lineSecond = 0;
        int doneAtLine = 0;
        int doneBefore = 0;
        while (!finished.getAsBoolean()) {
            Thread.sleep(POLL_MILLIS);
            loops.requireLoops();
            long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
            int doneNow = done.getAsInt();
            if (doneNow > doneBefore) {
                doneBefore = doneNow;
                progressSecond = second;
            } else if (second - progressSecond > stallSeconds) {
                System.out.println(activity + ": no progress for " + stallSeconds + " s; giving up");
                return;
            }
            if (second - lineSecond >= LINE_SECONDS) {
                long rate = (doneNow - doneAtLine) / (second - lineSecond);
                System.out.printf(Locale.ROOT, "%4d s %s: %d of %d, %d/s%n", second, activity, doneNow, total, rate);
                lineSecond = second;
                doneAtLine = doneNow;
            }
        }
    }
}
