package io.covey.protocol.pacing;

/**
 * Exponential backoff: a delay that doubles with each consecutive failure. All values have the caller's unit of time.
 *
 * @param first the delay after the first failure
 * @param max the longest delay
 */
public record Backoff(long first, long max) {
    /** Returns the delay after this many consecutive failures, or 0 if the count is not positive. */
    public long delay(int failures) {
        if (failures <= 0) {
            return 0;
        }
        int doublings = Math.min(failures - 1, Long.SIZE - 1);
        return first > max >> doublings ? max : first << doublings;
    }

    /** Returns between half and all of the {@link #delay}, so that callers that failed together do not retry together. */
    public long delayWithJitter(int failures, long random) {
        long half = delay(failures) / 2;
        return half + Math.floorMod(random, half + 1);
    }
}
