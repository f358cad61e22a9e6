package io.covey.bucket.chunk;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A set of positions in runs, such as those that a bucket references or that a disk has. Not thread-safe. */
public final class ChunkRanges {
    private static final long[] NONE = {};

    /** A spill numbers its runs consecutively. Blocks of this many share an array, so that a run takes 16 bytes. */
    private static final int BLOCK_RUNS = 64;

    private static final int POSITION_BITS = 56;
    private static final long POSITION_MASK = (1L << POSITION_BITS) - 1;

    /**
     * Per block: the start and end of each range, in ascending order, with the run's index in the highest byte. An
     * array is replaced, never modified.
     */
    private final SortedMap<RunId, long[]> runs;

    public ChunkRanges() {
        this(new TreeMap<>());
    }

    private ChunkRanges(SortedMap<RunId, long[]> runs) {
        this.runs = runs;
    }

    public ChunkRanges copy() {
        return new ChunkRanges(new TreeMap<>(runs));
    }

    public boolean isEmpty() {
        return runs.isEmpty();
    }

    public void add(ChunkRange range) {
        replace(range, true);
    }

    public void remove(ChunkRange range) {
        replace(range, false);
    }

    /** Returns the key of a run's block. A shared run is a block of its own. */
    private static RunId blockOf(RunId run) {
        return run.isShared() ? run : new RunId(run.writer(), run.number() & -BLOCK_RUNS | 1);
    }

    private static long bound(RunId run, long position) {
        return run.number() % BLOCK_RUNS << POSITION_BITS | Math.min(position, POSITION_MASK);
    }

    private static RunId runOf(RunId block, long bound) {
        return new RunId(block.writer(), block.number() & -BLOCK_RUNS | bound >>> POSITION_BITS);
    }

    private void replace(ChunkRange range, boolean present) {
        if (range.from() < range.to()) {
            RunId run = range.run();
            replace(blockOf(run), bound(run, range.from()), bound(run, range.to()), present);
        }
    }

    /** A position is in the set if an odd number of boundaries are at or before it. */
    private void replace(RunId block, long from, long to, boolean present) {
        long[] bounds = runs.getOrDefault(block, NONE);
        int before = countUpTo(bounds, from - 1);
        int after = countUpTo(bounds, to);
        long[] next = Arrays.copyOf(bounds, bounds.length + 2);
        int size = before;
        if ((before % 2 == 1) != present) {
            next[size++] = from;
        }
        if ((after % 2 == 1) != present) {
            next[size++] = to;
        }
        System.arraycopy(bounds, after, next, size, bounds.length - after);
        size += bounds.length - after;
        if (size == 0) {
            runs.remove(block);
        } else {
            runs.put(block, size == next.length ? next : Arrays.copyOf(next, size));
        }
    }

    private static int countUpTo(long[] bounds, long position) {
        int found = Arrays.binarySearch(bounds, position);
        return found >= 0 ? found + 1 : -found - 1;
    }

    /** Returns the end of the contiguous positions that start with the range's first, or that first one if absent. */
    public long reach(ChunkRange range) {
        long[] bounds = runs.getOrDefault(blockOf(range.run()), NONE);
        int index = countUpTo(bounds, bound(range.run(), range.from()));
        return index % 2 == 1 ? bounds[index] & POSITION_MASK : range.from();
    }

    /** Returns whether the set has every position of the range. */
    public boolean covers(ChunkRange range) {
        return reach(range) >= range.to();
    }

    /** Returns whether the set has any position of the other set. */
    public boolean intersects(ChunkRanges other) {
        for (Map.Entry<RunId, long[]> run : other.runs.entrySet()) {
            long[] bounds = runs.getOrDefault(run.getKey(), NONE);
            long[] theirs = run.getValue();
            for (int i = 0; i < theirs.length; i += 2) {
                int index = countUpTo(bounds, theirs[i]);
                if (index % 2 == 1 || index < bounds.length && bounds[index] < theirs[i + 1]) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the positions of queues' runs that the other set lacks. Shared runs are left out. */
    public ChunkRanges minus(ChunkRanges other) {
        ChunkRanges rest = new ChunkRanges();
        runs.forEach((run, bounds) -> {
            long[] theirs = other.runs.getOrDefault(run, NONE);
            if (!run.isShared() && !Arrays.equals(bounds, theirs)) {
                rest.runs.put(run, bounds);
                for (int i = 0; i < theirs.length; i += 2) {
                    rest.replace(run, theirs[i], theirs[i + 1], false);
                }
            }
        });
        return rest;
    }

    /** Returns all ranges in ascending order. */
    public List<ChunkRange> list() {
        return first(Integer.MAX_VALUE);
    }

    /** Returns the first ranges in ascending order. */
    public List<ChunkRange> first(int max) {
        List<ChunkRange> found = new ArrayList<>(Math.min(max, runs.size()));
        for (Map.Entry<RunId, long[]> run : runs.entrySet()) {
            long[] bounds = run.getValue();
            for (int i = 0; i < bounds.length; i += 2) {
                if (found.size() == max) {
                    return found;
                }
                found.add(new ChunkRange(
                        runOf(run.getKey(), bounds[i]), bounds[i] & POSITION_MASK, bounds[i + 1] & POSITION_MASK));
            }
        }
        return found;
    }

    /** Returns the number of positions in queues' runs, which is their number of messages. */
    public long messages() {
        long messages = 0;
        for (Map.Entry<RunId, long[]> block : runs.entrySet()) {
            long[] bounds = block.getKey().isShared() ? NONE : block.getValue();
            for (int i = 0; i < bounds.length; i += 2) {
                messages += bounds[i + 1] - bounds[i];
            }
        }
        return messages;
    }

    /** Writes the set. Each run is written as its difference from the previous one. */
    public void write(ByteWriter out) {
        out.varInt(runs.values().stream().mapToInt(ChunkRanges::countRuns).sum());
        RunId previous = new RunId(0, 0);
        for (Map.Entry<RunId, long[]> block : runs.entrySet()) {
            long[] bounds = block.getValue();
            int next = 0;
            while (next < bounds.length) {
                RunId run = runOf(block.getKey(), bounds[next]);
                int end = endOfRun(bounds, next);
                boolean newWriter = run.writer() != previous.writer();
                out.varInt((end - next) | (newWriter ? 1 : 0)); // the length is even
                if (newWriter) {
                    run.write(out);
                } else {
                    out.varLong(run.number() - previous.number());
                }
                while (next < end) {
                    out.varLong(bounds[next++] & POSITION_MASK);
                }
                previous = run;
            }
        }
    }

    private static int countRuns(long[] bounds) {
        int count = 0;
        for (int i = 0; i < bounds.length; i = endOfRun(bounds, i)) {
            count++;
        }
        return count;
    }

    private static int endOfRun(long[] bounds, int index) {
        return countUpTo(bounds, bounds[index] | POSITION_MASK);
    }

    public static ChunkRanges read(ByteReader in) {
        ChunkRanges ranges = new ChunkRanges();
        RunId run = new RunId(0, 0);
        for (int left = ListCodec.count(in); left > 0; left--) {
            int length = ListCodec.count(in);
            run = length % 2 == 1 ? RunId.read(in) : new RunId(run.writer(), run.number() + in.varLong());
            for (int i = length / 2; i > 0; i--) {
                ranges.add(new ChunkRange(run, in.varLong(), in.varLong()));
            }
        }
        return ranges;
    }

    @Override
    public String toString() {
        return list().toString();
    }
}
