package io.covey.bucket.retained;

import java.util.Comparator;

/**
 * Sorts topics like strings, but with the separator {@code /} before every other character. So all topics below
 * {@code a} follow {@code a} directly.
 */
public final class TopicOrder implements Comparator<String> {
    public static final TopicOrder LEVEL_BY_LEVEL = new TopicOrder();

    private TopicOrder() {}

    @Override
    public int compare(String left, String right) {
        return compareFrom(left, right, mismatch(left, right, 0));
    }

    /**
     * Returns the index of the first differing character, or the length of the shorter topic.
     *
     * @param from the length of the prefix that is known to be equal
     */
    static int mismatch(String left, String right, int from) {
        int common = Math.min(left.length(), right.length());
        int i = from;
        while (i < common && left.charAt(i) == right.charAt(i)) {
            i++;
        }
        return i;
    }

    /** Compares two topics, given the index of their first differing character. */
    static int compareFrom(String left, String right, int mismatch) {
        if (mismatch == left.length() || mismatch == right.length()) {
            return left.length() - right.length();
        }
        return compareDifferent(left.charAt(mismatch), right.charAt(mismatch));
    }

    /** Compares the first differing characters of two topics. */
    static int compareDifferent(int a, int b) {
        return a == '/' ? -1 : b == '/' ? 1 : a - b;
    }
}
