package io.covey.observability;

/** Computes quantiles of a latency histogram over the interval between two calls. Not thread-safe. */
public final class LatencyWindow {
    private static final double MICROS_PER_MILLI = 1_000;

    private final Meters meters;
    private final Metric metric;
    private long[] before = {};

    /** @param metric a histogram of durations */
    public LatencyWindow(Meters meters, Metric metric) {
        this.meters = meters;
        this.metric = metric;
    }

    /**
     * Returns the upper bound in milliseconds of a quantile, such as 0.99, of the values recorded since the previous
     * call. Returns NaN if there were no values, and infinity if the quantile exceeds the largest bucket bound.
     */
    public double next(double share) {
        long[] now = meters.counts(metric);
        long[] last = before.length == now.length ? before : new long[now.length];
        before = now;
        long events = 0;
        for (int i = 0; i < now.length; i++) {
            events += now[i] - last[i];
        }
        if (events <= 0) {
            return Double.NaN;
        }
        long wanted = (long) Math.ceil(events * share);
        int bucket = 0;
        for (long seen = now[0] - last[0]; seen < wanted; seen += now[bucket] - last[bucket]) {
            bucket++;
        }
        long[] bounds = meters.bounds(metric);
        return bucket < bounds.length ? bounds[bucket] / MICROS_PER_MILLI : Double.POSITIVE_INFINITY;
    }
}
