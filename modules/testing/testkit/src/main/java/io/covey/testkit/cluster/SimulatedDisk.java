package io.covey.testkit.cluster;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.ChunkSource;
import io.covey.bucket.chunk.RunId;
import io.covey.testkit.check.History;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The chunks of one partition on one machine. They outlive the machine's processes. */
final class SimulatedDisk implements ChunkSource {
    /** The chunks of each run, by their end position. */
    private final Map<RunId, NavigableMap<Long, Chunk>> runs = new TreeMap<>();

    /** The positions of queues' runs that this disk serves. A stored chunk may begin with released positions. */
    private ChunkRanges present = new ChunkRanges();

    /** Stores a chunk. The shared chunks that it depends on must be stored already. */
    void store(Chunk chunk) {
        for (ChunkRange dependency : chunk.dependencies()) {
            if (!has(dependency)) {
                throw new History.InvariantViolated("chunk " + chunk.range() + " is stored before " + dependency);
            }
        }
        ChunkRange range = chunk.range();
        runs.computeIfAbsent(range.run(), run -> new TreeMap<>()).put(range.to(), chunk);
        if (!range.run().isShared()) {
            present.add(range);
        }
    }

    /** Returns whether the disk has the first position of the range. */
    boolean has(ChunkRange range) {
        return range.run().isShared()
                ? chunksOf(range.run()).containsKey(range.from() + 1)
                : present.reach(range) > range.from();
    }

    private NavigableMap<Long, Chunk> chunksOf(RunId run) {
        return runs.getOrDefault(run, Collections.emptyNavigableMap());
    }

    @Override
    public List<Chunk> read(ChunkRange range, long bytesMax) {
        List<Chunk> found = new ArrayList<>();
        long position = range.from();
        long bytes = 0;
        for (Chunk chunk : chunksOf(range.run()).tailMap(position, false).values()) {
            if (position >= range.to() || bytes >= bytesMax || !has(range.startingAt(position))) {
                break;
            }
            found.add(Chunk.of(range.run(), chunk.range().to(), chunk.bytes()).startingAt(position));
            position = chunk.range().to();
            bytes += chunk.bytes().length;
        }
        return found;
    }

    ChunkRanges lacking(ChunkRanges referenced) {
        return referenced.minus(present);
    }

    ChunkRanges unreferenced(ChunkRanges referenced) {
        return present.minus(referenced);
    }

    /** Releases positions, and deletes the chunks that no remaining position needs. */
    void release(ChunkRanges garbage) {
        garbage.list().forEach(present::remove);
        runs.values().forEach(chunks -> chunks.values().removeIf(chunk -> !present.intersects(usersOf(chunk))));
        runs.values().removeIf(Map::isEmpty);
    }

    private static ChunkRanges usersOf(Chunk chunk) {
        RunId run = chunk.range().run();
        if (run.isShared()) {
            return chunk.referrers();
        }
        ChunkRanges own = new ChunkRanges();
        own.add(Chunk.of(run, chunk.range().to(), chunk.bytes()).range());
        return own;
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }

    void erase() {
        runs.clear();
        present = new ChunkRanges();
    }
}
