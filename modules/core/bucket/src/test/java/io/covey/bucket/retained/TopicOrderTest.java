package io.covey.bucket.retained;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.slot.KeyHash;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The index compares and hashes topics in UTF-8. Snapshots list them in the order of their text. */
@NullMarked
class TopicOrderTest {
    /** The neighbours of the separator, of each length in UTF-8, and of the surrogates. */
    private static final int[] CODE_POINTS = {
        0, '.', '/', '0', 0x7F, 0x80, 0x7FF, 0x800, 0xD7FF, 0xE000, 0xF000, 0xFFFF, 0x10000, 0x1F600, 0x10FFFF
    };

    @Test
    void encodedTopicsHaveTheOrderOfTheirText() {
        List<String> topics = new ArrayList<>(List.of(""));
        for (int first : CODE_POINTS) {
            topics.add(Character.toString(first));
            for (int second : CODE_POINTS) {
                topics.add(Character.toString(first) + Character.toString(second));
            }
        }
        for (String left : topics) {
            byte[] embedded = ("<" + left + ">").getBytes(UTF_8);
            for (String right : topics) {
                int encoded = TopicOrder.compareUtf8(embedded, 1, embedded.length - 2, right.getBytes(UTF_8));
                assertThat(Integer.signum(encoded))
                        .as("%s and %s", left, right)
                        .isEqualTo(Integer.signum(TopicOrder.LEVEL_BY_LEVEL.compare(left, right)));
            }
        }
    }

    @Test
    void everyByteAndTheLengthChangeTheHash() {
        KeyHash hash = KeyHash.current();
        List<Integer> hashes = new ArrayList<>();
        for (int length = 0; length <= 3 * Long.BYTES; length++) {
            byte[] zeros = new byte[length];
            hashes.add(hash.of(zeros));
            IntStream.range(0, length).forEach(at -> {
                byte[] changed = zeros.clone();
                changed[at] = (byte) 0x80;
                hashes.add(hash.of(changed));
            });
        }
        assertThat(hashes).doesNotHaveDuplicates();
    }
}
