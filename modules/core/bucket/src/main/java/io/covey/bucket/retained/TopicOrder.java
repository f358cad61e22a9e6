package io.covey.bucket.retained;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Sorts topics like strings, but with the separator {@code /} before every other character. So all topics below
 * {@code a} follow {@code a} directly.
 */
public final class TopicOrder implements Comparator<String> {
    public static final TopicOrder LEVEL_BY_LEVEL = new TopicOrder();

    private static final int[] BYTE_RANKS =
            IntStream.range(0, 0x100).map(TopicOrder::rankOf).toArray();

    private TopicOrder() {}

    @Override
    public int compare(String left, String right) {
        int common = Math.min(left.length(), right.length());
        for (int i = 0; i < common; i++) {
            if (left.charAt(i) != right.charAt(i)) {
                return compareDifferent(left.charAt(i), right.charAt(i));
            }
        }
        return left.length() - right.length();
    }

    /** Compares two topics in UTF-8 without decoding them. The left one is a range of its array. */
    static int compareUtf8(byte[] left, int from, int length, byte[] right) {
        int at = Arrays.mismatch(left, from, from + length, right, 0, right.length);
        if (at < 0 || at == length || at == right.length) {
            return length - right.length;
        }
        return BYTE_RANKS[left[from + at] & 0xFF] - BYTE_RANKS[right[at] & 0xFF];
    }

    private static int rankOf(int utf8Byte) {
        // Strings compare UTF-16 units, in which U+E000 to U+FFFF follow the characters that have four bytes.
        return utf8Byte == '/' ? -1 : utf8Byte == 0xEE || utf8Byte == 0xEF ? utf8Byte + 0x100 : utf8Byte;
    }

    /** Compares the first differing characters of two topics. */
    private static int compareDifferent(int a, int b) {
        return a == '/' ? -1 : b == '/' ? 1 : a - b;
    }
}
