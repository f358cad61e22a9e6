package io.covey.broker.recall;

import java.math.BigInteger;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * How far a recall has come. Any node can continue from it, because the buckets store the rest.
 *
 * @param id a random number
 * @param delayed whether the delayed messages are being searched. They come first, because they move into queues
 * @param finished the partitions that have completed the current round
 * @param failed the partitions that are left out, because they did not respond or could not read their messages
 */
public record RecallProgress(long id, boolean delayed, Set<Integer> finished, Set<Integer> failed) {
    private static final Pattern TEXT = Pattern.compile("(\\p{XDigit}{1,16})/([dq])/(\\p{XDigit}+)/(\\p{XDigit}+)");
    private static final int HEX = 16;

    public RecallProgress {
        finished = Set.copyOf(finished);
        failed = Set.copyOf(failed);
    }

    public static RecallProgress start(long id) {
        return new RecallProgress(id, true, Set.of(), Set.of());
    }

    /** Parses the result of {@link #text}. Returns null for any other text. */
    public static @Nullable RecallProgress parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? new RecallProgress(
                        Long.parseUnsignedLong(parts.group(1), HEX),
                        parts.group(2).equals("d"),
                        partitions(parts.group(3)),
                        partitions(parts.group(4)))
                : null;
    }

    public String text() {
        return Long.toHexString(id) + (delayed ? "/d/" : "/q/") + bits(finished) + "/" + bits(failed);
    }

    private static String bits(Set<Integer> partitions) {
        return partitions.stream()
                .map(BigInteger.ONE::shiftLeft)
                .reduce(BigInteger.ZERO, BigInteger::or)
                .toString(HEX);
    }

    private static Set<Integer> partitions(String bits) {
        BigInteger set = new BigInteger(bits, HEX);
        return IntStream.range(0, set.bitLength()).filter(set::testBit).boxed().collect(Collectors.toSet());
    }
}
