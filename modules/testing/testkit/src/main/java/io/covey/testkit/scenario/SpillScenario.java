package io.covey.testkit.scenario;

import io.covey.bucket.batch.Spill;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.spill.SpillPlanner;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * How the queues of one run spill to disk. The sizes are so small that a few waiting messages suffice.
 *
 * @param thresholdBytes an owner spills a bucket whose waiting messages take more memory than this
 * @param prefetchMin see {@link BucketLimits#prefetchMin}; a small window makes connected sessions spill too
 * @param diskMicrosMax the longest that a read or write usually takes
 * @param diskFailures the probability that a read or write fails, and that it stalls
 * @param copyMicrosMax the longest pause between two rounds of copying and garbage collection
 * @param deliveryBytes the budget for messages in flight, or 0 for none
 */
public record SpillScenario(
        long thresholdBytes,
        Spill spill,
        SpillPlanner.Budget budget,
        int prefetchMin,
        long diskMicrosMax,
        double diskFailures,
        long copyMicrosMax,
        long deliveryBytes) {
    /** Until this time, other replicas use the delivery budget too. It is well after the faults. */
    public static final long BUDGET_CONTENDED_MICROS = 60_000_000;

    private static final double SPILLING_SEEDS = 0.8;

    /** Returns the settings of a seed, or null if its queues stay in memory. They do not affect its {@link Scenario}. */
    public static @Nullable SpillScenario of(long seed) {
        SplittableRandom random = new SplittableRandom(seed).split();
        if (random.nextDouble() >= SPILLING_SEEDS) {
            return null;
        }
        long threshold = 128L << random.nextInt(7);
        long readAhead = random.nextInt(4) == 0 ? 0 : random.nextLong(threshold);
        return new SpillScenario(
                threshold,
                new Spill(readAhead, 16 << random.nextInt(8)),
                new SpillPlanner.Budget(readAhead, 1024L << random.nextInt(5), random.nextLong(2_000)),
                random.nextInt(3) == 0 ? BucketLimits.DEFAULT.prefetchMin() : random.nextInt(4, 16),
                500L << random.nextInt(6),
                random.nextBoolean() ? 0 : 0.03,
                250_000L << random.nextInt(4),
                random.nextBoolean() ? 0 : 8_192L << random.nextInt(4));
    }
}
