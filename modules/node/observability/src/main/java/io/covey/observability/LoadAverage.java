package io.covey.observability;

/** Exponential moving averages of events per minute over 1, 5 and 15 minutes, as in Mosquitto. Not thread-safe. */
final class LoadAverage {
    private static final int[] MINUTES = {1, 5, 15};
    private static final double MILLIS_PER_MINUTE = 60_000;

    private final double[] perMinute = new double[MINUTES.length];
    private long last;

    /** @param count the initial value of the counter */
    LoadAverage(long count) {
        last = count;
    }

    /** Returns the window, in minutes, of the average with the given index. */
    static int minutes(int index) {
        return MINUTES[index];
    }

    static int averages() {
        return MINUTES.length;
    }

    /**
     * Updates the averages from the current counter value. A decrease means that a node has left, and counts as zero
     * events.
     */
    void next(long count, long elapsedMillis) {
        if (elapsedMillis <= 0) {
            return;
        }
        double rate = Math.max(0, count - last) * MILLIS_PER_MINUTE / elapsedMillis;
        for (int i = 0; i < MINUTES.length; i++) {
            double weight = Math.exp(-elapsedMillis / (MILLIS_PER_MINUTE * MINUTES[i]));
            perMinute[i] = rate + weight * (perMinute[i] - rate);
        }
        last = count;
    }

    double perMinute(int index) {
        return perMinute[index];
    }
}
