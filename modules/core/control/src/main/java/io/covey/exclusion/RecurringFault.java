package io.covey.exclusion;

import java.util.ArrayDeque;

/** Recognizes a fault that keeps returning, although each episode is too short for an exclusion. Not thread-safe. */
public final class RecurringFault {
    /** The period in which episodes are counted. */
    private static final int WINDOW_MILLIS = 60_000;

    private static final int EPISODES_MIN = 3;

    /** An episode counts once it has lasted a second. */
    private static final int EPISODE_SAMPLES = 2;

    private final ArrayDeque<Long> episodeMillis = new ArrayDeque<>();
    private int badSamples;

    /** Takes one sample per tick. Returns the number of episodes in the window, or 0 if they are too few to matter. */
    public int sample(boolean bad, long nowMillis) {
        badSamples = bad ? badSamples + 1 : 0;
        if (badSamples == EPISODE_SAMPLES) {
            episodeMillis.add(nowMillis);
        }
        episodeMillis.removeIf(began -> nowMillis - began > WINDOW_MILLIS);
        return episodeMillis.size() >= EPISODES_MIN ? episodeMillis.size() : 0;
    }
}
