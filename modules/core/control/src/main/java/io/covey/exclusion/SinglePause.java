package io.covey.exclusion;

/**
 * Recognizes an isolated pause of a process, such as a long garbage collection. Once it has ended, it is no evidence of
 * degradation, and an exclusion would only add a failover to it [safe exclusion].
 */
final class SinglePause {
    /** The shortest pause that could, with the catching up after it, make a symptom persistent. */
    private static final int MILLIS_MIN = 2_500;

    /** A pause that follows another within this time counts in full. */
    private static final int INTERVAL_MILLIS_MIN = 30_000;

    private long pausedAtMillis = Long.MIN_VALUE / 2;
    private boolean excused;

    /** Returns whether a pause that has lasted this long is excused. Call it once per tick. */
    boolean sample(long nowMillis, long pauseMillis) {
        if (pauseMillis < MILLIS_MIN) {
            excused = false;
        } else {
            // The same pause continues only if it began before the previous sample.
            excused = (excused && nowMillis - pauseMillis < pausedAtMillis)
                    || nowMillis - pausedAtMillis > INTERVAL_MILLIS_MIN;
            pausedAtMillis = nowMillis;
        }
        return excused;
    }

    boolean isExcused() {
        return excused;
    }
}
