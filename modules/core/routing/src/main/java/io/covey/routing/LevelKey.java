package io.covey.routing;

/**
 * A map key for one level of a Topic Name or Topic Filter. It can refer to a range of a longer string, so that matching
 * allocates no substrings.
 *
 * <p>Keys stored in a map never change. For lookups, the caller reuses one mutable key as a probe. Keys are comparable,
 * so that maps can sort levels whose hashes collide.
 */
public final class LevelKey implements Comparable<LevelKey> {
    /**
     * A key copies its level out of a filter longer than this, so that it does not keep an unsubscribed filter in
     * memory.
     */
    static final int KEPT_FILTER_MAX = 128;

    private String text = "";
    /** The start offset. A char suffices, because topics and filters have at most 65,535 characters. */
    private char from;

    private char to;
    private int hash;

    /** Returns a new key that can be put into a map. */
    public static LevelKey of(String topic, int from, int to) {
        return topic.length() <= KEPT_FILTER_MAX
                ? new LevelKey().point(topic, from, to)
                : new LevelKey().point(topic.substring(from, to), 0, to - from);
    }

    /** Points this probe at a level. Must not be called on a key in a map. */
    public LevelKey point(String topic, int start, int end) {
        text = topic;
        from = (char) start;
        to = (char) end;
        hash = hash(topic, start, end);
        return this;
    }

    /** Returns the hash of a level. */
    static int hash(String topic, int start, int end) {
        int h = 0;
        for (int i = start; i < end; i++) {
            h = 31 * h + topic.charAt(i);
        }
        return h;
    }

    /** Returns whether this key equals the given range of a topic. Cheaper than comparing with a probe. */
    public boolean isLevelOf(String topic, int start, int end) {
        return to - from == end - start && text.regionMatches(from, topic, start, end - start);
    }

    /**
     * Returns the end of the level that starts at {@code from}: the index of the next slash, or the length of the
     * topic.
     */
    public static int endOfLevel(String topic, int from) {
        int slash = topic.indexOf('/', from);
        return slash < 0 ? topic.length() : slash;
    }

    @Override
    public boolean equals(Object other) { // [MQTT-4.7.3-4]
        return other instanceof LevelKey that
                && hash == that.hash
                && to - from == that.to - that.from
                && text.regionMatches(from, that.text, that.from, to - from);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public int compareTo(LevelKey other) {
        int length = to - from;
        int otherLength = other.to - other.from;
        for (int i = 0; i < length && i < otherLength; i++) {
            int difference = text.charAt(from + i) - other.text.charAt(other.from + i);
            if (difference != 0) {
                return difference;
            }
        }
        return length - otherLength;
    }

    @Override
    public String toString() {
        return text.substring(from, to);
    }
}
