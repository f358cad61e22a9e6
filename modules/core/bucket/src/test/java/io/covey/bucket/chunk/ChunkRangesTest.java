package io.covey.bucket.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares {@link ChunkRanges} with a {@link BitSet} that has a block of bits for each run. */
class ChunkRangesTest {
    /** In ascending order; writers are unsigned. The last run is shared. */
    private static final List<RunId> RUNS = List.of(
            new RunId(0, 1),
            new RunId(0, 7),
            new RunId(0, 63),
            new RunId(0, 64),
            new RunId(0, 65),
            new RunId(5, 3),
            new RunId(-1, 2),
            new RunId(-1, 1L << 40));

    private static final int POSITIONS = 24;

    /** The bit after a run's positions stays clear, so that ranges of two runs never touch. */
    private static final int BLOCK = POSITIONS + 1;

    private final SplittableRandom random = new SplittableRandom(37);

    @Test
    void everyOperationMatchesABitSet() {
        ChunkRanges ranges = new ChunkRanges();
        BitSet bits = new BitSet();
        ChunkRanges earlier = new ChunkRanges();
        BitSet earlierBits = new BitSet();
        for (int i = 0; i < 3_000; i++) {
            ChunkRange range = randomRange();
            boolean add = random.nextInt(10) < i / 300;
            if (add) {
                ranges.add(range);
            } else {
                ranges.remove(range);
            }
            bits.set(bit(range, range.from()), bit(range, range.to()), add);
            compare(ranges, bits);
            BitSet rest = bits.get(0, (RUNS.size() - 1) * BLOCK);
            rest.andNot(earlierBits);
            assertThat(ranges.minus(earlier).list()).isEqualTo(listOf(rest));
            assertThat(ranges.intersects(earlier)).isEqualTo(bits.intersects(earlierBits));
            assertThat(earlier.list()).as("a copy does not change").isEqualTo(listOf(earlierBits));
            if (random.nextInt(20) == 0) {
                earlier = ranges.copy();
                earlierBits = (BitSet) bits.clone();
            }
        }
    }

    private void compare(ChunkRanges ranges, BitSet bits) {
        List<ChunkRange> expected = listOf(bits);
        assertThat(ranges.list()).isEqualTo(expected);
        assertThat(ranges.first(2)).isEqualTo(expected.stream().limit(2).toList());
        assertThat(ranges.isEmpty()).isEqualTo(bits.isEmpty());
        assertThat(ranges.messages())
                .isEqualTo(bits.get(0, (RUNS.size() - 1) * BLOCK).cardinality());

        ChunkRange probe = randomRange();
        int reach = bits.nextClearBit(bit(probe, probe.from())) % BLOCK;
        assertThat(ranges.reach(probe)).isEqualTo(reach);
        assertThat(ranges.covers(probe)).isEqualTo(reach >= probe.to());
        ChunkRanges probed = new ChunkRanges();
        probed.add(probe);
        assertThat(ranges.intersects(probed))
                .isEqualTo(!bits.get(bit(probe, probe.from()), bit(probe, probe.to()))
                        .isEmpty());

        ByteWriter out = new ByteWriter(16);
        ranges.write(out);
        assertThat(ChunkRanges.read(new ByteReader(out.toByteArray())).list()).isEqualTo(expected);
    }

    private ChunkRange randomRange() {
        int from = random.nextInt(POSITIONS);
        return new ChunkRange(
                RUNS.get(random.nextInt(RUNS.size())), from, Math.min(POSITIONS, from + random.nextInt(9)));
    }

    private static int bit(ChunkRange range, long position) {
        return RUNS.indexOf(range.run()) * BLOCK + (int) position;
    }

    private static List<ChunkRange> listOf(BitSet bits) {
        List<ChunkRange> ranges = new ArrayList<>();
        for (int from = bits.nextSetBit(0); from >= 0; from = bits.nextSetBit(bits.nextClearBit(from))) {
            ranges.add(new ChunkRange(RUNS.get(from / BLOCK), from % BLOCK, bits.nextClearBit(from) % BLOCK));
        }
        return ranges;
    }
}
