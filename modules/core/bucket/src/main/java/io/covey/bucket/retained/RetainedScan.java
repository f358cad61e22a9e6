package io.covey.bucket.retained;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A skip scan for the topics that match a filter in an index sorted by {@link TopicOrder}. After each topic it computes
 * the next possible match, so that the caller can seek past the topics in between [MQTT 5.0, 4.7.1 and 4.7.2].
 */
final class RetainedScan {
    /**
     * Sorts after the separator and before all other characters, and occurs in no topic. So {@code a} with this
     * appended sorts after {@code a/b}, and before {@code ab}.
     */
    static final char BELOW_ALL = '\u0000';

    /** Sorts after all topics that begin with {@code $}. */
    private static final String AFTER_DOLLAR = "%";

    /** The value of {@link #next} when no later topic can match. */
    private static final String END = "";

    private final String[] levels;
    private final boolean endsWithHash;
    /** For each level after a {@code +}, the number of topics that had another name there. */
    private final int[] misses;

    private @Nullable String next = END;

    RetainedScan(String filter) {
        levels = filter.split("/", -1);
        endsWithHash = levels[levels.length - 1].equals("#");
        misses = new int[Math.min(levels.length, RetainedIndex.INDEXED_LEVELS_MAX)];
    }

    /** Returns the name that the filter requires at a level after a {@code +}, or null. */
    @Nullable
    String nameAfterWildcard(int level) {
        boolean isNamed = level < levels.length && !isWildcard(levels[level]);
        return isNamed && Arrays.asList(levels).subList(0, level).contains("+") ? levels[level] : null;
    }

    /** Returns the level at which most topics have failed to match, or -1 if fewer than {@code min} failed there. */
    int mostMissedLevel(int min) {
        int most = 0;
        for (int level = 1; level < misses.length; level++) {
            most = misses[level] > misses[most] ? level : most;
        }
        return misses[most] >= min ? most : -1;
    }

    /** Returns the start key of the scan, a lower bound for all matching topics. */
    String first() {
        return isWildcard(levels[0]) ? "" : levels[0];
    }

    /** Returns the key to seek to after {@link #matches}, or null to continue with the next topic. */
    @Nullable
    String next() {
        return next;
    }

    /** Returns whether the scan is finished because no later topic can match. */
    boolean isFinished() {
        return next != null && next.isEmpty();
    }

    /** Returns whether this topic matches. Also sets {@link #next}. */
    boolean matches(String topic) {
        if (isWildcard(levels[0]) && topic.startsWith("$")) { // [MQTT-4.7.2-1]
            next = AFTER_DOLLAR;
            return false;
        }
        int literals = endsWithHash ? levels.length - 1 : levels.length;
        int start = 0;
        // The end of the last level matched by a +. If the rest cannot match, the scan skips to the next value of that
        // level.
        int plusEnd = -1;
        for (int level = 0; level < literals; level++) {
            String wanted = levels[level];
            if (start > topic.length()) {
                next = topic + "/" + (wanted.equals("+") ? "" : wanted);
                return false;
            }
            int slash = topic.indexOf('/', start);
            int end = slash < 0 ? topic.length() : slash;
            if (wanted.equals("+")) {
                plusEnd = end;
            } else {
                int order = compareLevel(topic, start, end, wanted);
                if (order != 0) {
                    if (plusEnd >= 0 && level < misses.length) {
                        misses[level]++;
                    }
                    next = order < 0 ? topic.substring(0, start) + wanted : keyAfter(topic, plusEnd);
                    return false;
                }
            }
            start = end + 1;
        }
        if (endsWithHash) {
            next = null;
            return true;
        }
        next = keyAfter(topic, plusEnd);
        return start > topic.length();
    }

    /**
     * Returns a key that sorts after all topics with the same levels up to {@code plusEnd}, or the end of the scan if
     * no {@code +} has matched.
     */
    private static String keyAfter(String topic, int plusEnd) {
        return plusEnd < 0 ? END : topic.substring(0, plusEnd) + BELOW_ALL;
    }

    private static int compareLevel(String topic, int start, int end, String wanted) {
        int common = Math.min(end - start, wanted.length());
        for (int i = 0; i < common; i++) {
            int order = topic.charAt(start + i) - wanted.charAt(i);
            if (order != 0) {
                return order;
            }
        }
        return end - start - wanted.length();
    }

    private static boolean isWildcard(String level) {
        return level.equals("+") || level.equals("#");
    }
}
