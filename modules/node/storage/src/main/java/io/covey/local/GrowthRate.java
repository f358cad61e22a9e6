package io.covey.local;

/** A moving average of how fast an amount grows. Not thread-safe. */
final class GrowthRate {
    /** The time constant of the average. */
    private static final double SECONDS = 60;

    private long sampled = -1;
    private long sampledNanos;
    private double weightedGrowth;
    private double weight;

    void sample(long amount, long nowNanos) {
        double seconds = (nowNanos - sampledNanos) / 1e9;
        if (sampled >= 0 && seconds > 0) {
            double decay = Math.exp(-seconds / SECONDS);
            weightedGrowth = weightedGrowth * decay + (amount - sampled);
            weight = weight * decay + seconds;
        }
        sampled = amount;
        sampledNanos = nowNanos;
    }

    /** Returns the time until the amount reaches a limit, or -1 if it grows by less than this much per second. */
    long secondsUntil(long limit, double perSecondMin) {
        double perSecond = weight == 0 ? 0 : weightedGrowth / weight;
        return perSecond < perSecondMin ? -1 : (long) (Math.max(0, limit - sampled) / perSecond);
    }
}
