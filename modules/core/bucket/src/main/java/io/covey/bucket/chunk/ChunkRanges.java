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

    /** Per run: the start and end of each range, in ascending order. An array is replaced, never modified. */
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

    /** A position is in the set if an odd number of boundaries are at or before it. */
    private void replace(ChunkRange range, boolean present) {
        if (range.from() >= range.to()) {
            return;
        }
        long[] bounds = runs.getOrDefault(range.run(), NONE);
        int before = countUpTo(bounds, range.from() - 1);
        int after = countUpTo(bounds, range.to());
        long[] next = Arrays.copyOf(bounds, bounds.length + 2);
        int size = before;
        if ((before % 2 == 1) != present) {
            next[size++] = range.from();
        }
        if ((after % 2 == 1) != present) {
            next[size++] = range.to();
        }
        System.arraycopy(bounds, after, next, size, bounds.length - after);
        size += bounds.length - after;
        if (size == 0) {
            runs.remove(range.run());
        } else {
            runs.put(range.run(), size == next.length ? next : Arrays.copyOf(next, size));
        }
    }

    private static int countUpTo(long[] bounds, long position) {
        int found = Arrays.binarySearch(bounds, position);
        return found >= 0 ? found + 1 : -found - 1;
    }

    /** Returns the end of the contiguous positions that start with the range's first, or that first one if absent. */
    public long reach(ChunkRange range) {
        long[] bounds = runs.getOrDefault(range.run(), NONE);
        int index = countUpTo(bounds, range.from());
        return index % 2 == 1 ? bounds[index] : range.from();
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
                    rest.remove(new ChunkRange(run, theirs[i], theirs[i + 1]));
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
                found.add(new ChunkRange(run.getKey(), bounds[i], bounds[i + 1]));
            }
        }
        return found;
    }

    /** Returns the number of positions in queues' runs, which is their number of messages. */
    public long messages() {
        return list().stream()
                .filter(range -> !range.run().isShared())
                .mapToLong(range -> range.to() - range.from())
                .sum();
    }

    /** Writes the set. Each run is written as its difference from the previous one. */
    public void write(ByteWriter out) {
        out.varInt(runs.size());
        RunId previous = new RunId(0, 0);
        for (Map.Entry<RunId, long[]> entry : runs.entrySet()) {
            RunId run = entry.getKey();
            boolean newWriter = run.writer() != previous.writer();
            out.varInt(entry.getValue().length | (newWriter ? 1 : 0)); // the length is even
            if (newWriter) {
                run.write(out);
            } else {
                out.varLong(run.number() - previous.number());
            }
            for (long bound : entry.getValue()) {
                out.varLong(bound);
            }
            previous = run;
        }
    }

    public static ChunkRanges read(ByteReader in) {
        ChunkRanges ranges = new ChunkRanges();
        RunId run = new RunId(0, 0);
        for (int left = ListCodec.count(in); left > 0; left--) {
            int length = ListCodec.count(in);
            run = length % 2 == 1 ? RunId.read(in) : new RunId(run.writer(), run.number() + in.varLong());
            long[] bounds = new long[length & ~1];
            Arrays.setAll(bounds, i -> in.varLong());
            ranges.runs.put(run, bounds);
        }
        return ranges;
    }

    @Override
    public String toString() {
        return list().toString();
    }
}
