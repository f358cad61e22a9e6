package io.covey.routing;

import io.covey.protocol.topic.TopicFilters;
import org.jspecify.annotations.Nullable;

/**
 * The positions of a Topic Filter's wildcards. Of all filters with one pattern, at most one matches a topic, and its
 * literal levels have the same hash as those of the topic.
 *
 * @param levels the number of levels, without a final {@code #}; -1 for all filters without wildcards
 * @param plusLevels a bit for each level that is {@code +}
 * @param hasRest whether the filter ends with {@code #}
 */
public record FilterPattern(int levels, int plusLevels, boolean hasRest) {
    /** The hash of a topic that no filter with this pattern can match. */
    static final long NO_MATCH = 1;

    public static final FilterPattern EXACT = new FilterPattern(-1, 0, false);
    private static final long LENGTH_FACTOR = 0x9E3779B97F4A7C15L;

    /** Returns the pattern of a filter, or null if the filter has too many levels. */
    public static @Nullable FilterPattern of(String filter) {
        if (!TopicFilters.hasWildcard(filter)) {
            return EXACT;
        }
        int plusLevels = 0;
        int from = 0;
        for (int level = 0; level < Integer.SIZE; level++) {
            int end = LevelKey.endOfLevel(filter, from);
            char only = end == from + 1 ? filter.charAt(from) : '/';
            if (from > filter.length() || only == '#') {
                return new FilterPattern(level, plusLevels, only == '#');
            }
            plusLevels |= only == '+' ? 1 << level : 0;
            from = end + 1;
        }
        return null;
    }

    /** Hashes the literal levels of a topic, or of a filter with this pattern, as a {@link LongBag} needs it. */
    public long hash(String topic, RouteHashing hashing) {
        long hash = hashing.key();
        if (levels < 0) {
            return hashing.truncate(absorb(hash, topic, 0, topic.length()));
        }
        if ((levels == 0 || (plusLevels & 1) != 0) && topic.startsWith("$")) { // [MQTT-4.7.2-1]
            return NO_MATCH;
        }
        int from = 0;
        for (int level = 0; level < levels; level++) {
            if (from > topic.length()) {
                return NO_MATCH;
            }
            int end = LevelKey.endOfLevel(topic, from);
            if ((plusLevels & (1 << level)) == 0) {
                hash = absorb(hash, topic, from, end);
            }
            from = end + 1;
        }
        return hasRest || from > topic.length() ? hashing.truncate(hash) : NO_MATCH;
    }

    private static long absorb(long seed, String text, int from, int to) {
        long hash = seed;
        int i = from;
        for (; i + 3 < to; i += 4) {
            long word = (long) text.charAt(i) << 48
                    | (long) text.charAt(i + 1) << 32
                    | (long) text.charAt(i + 2) << 16
                    | text.charAt(i + 3);
            hash = ShardRoute.mix(hash ^ word) + seed;
        }
        long rest = 0;
        for (; i < to; i++) {
            rest = (rest << Character.SIZE) | text.charAt(i);
        }
        return ShardRoute.mix(hash ^ rest) + LENGTH_FACTOR * (to - from + 1);
    }
}
