package io.covey.observability;

/** Events per minute over the last 1, 5 and 15 minutes. Like Mosquitto's, the average gives older events less weight. Not thread-safe. */
final class LoadAverage {
    private static final int[] MINUTES = {1, 5, 15};
    private static final double MILLIS_PER_MINUTE = 60_000;

    private final double[] perMinute = new double[MINUTES.length];
    private long last;

    /** @param count the count at the beginning */
    LoadAverage(long count) {
        last = count;
    }

    /** The number of minutes for the average with this index. */
    static int minutes(int index) {
        return MINUTES[index];
    }

    static int averages() {
        return MINUTES.length;
    }

    /** Takes the present count. A lower one than before means that a node has left, and counts as no events. */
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
