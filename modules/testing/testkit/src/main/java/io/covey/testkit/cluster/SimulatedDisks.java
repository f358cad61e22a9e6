package io.covey.testkit.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.ChunkSource;
import io.covey.bucket.chunk.RunId;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.scenario.SpillScenario;
import io.covey.testkit.time.EventQueue;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The disks of all machines, which are slow and sometimes fail. As in the real store, a chunk can be read while its
 * write is pending, a failed write is retried, and a process that restarts recovers pending chunks from its log.
 */
final class SimulatedDisks {
    private static final long STALL_MICROS_MAX = 300_000;

    private final EventQueue events;
    private final SimulatedGrid grid;
    private final SpillScenario settings;
    private final SimulatedDisk[][] disks;

    /** Per machine: when its pending writes end. */
    private final long[] writtenAtMicros;

    /** Every chunk that any replica has written, by its end position. */
    private final Map<RunKey, NavigableMap<Long, Chunk>> written = new HashMap<>();

    private long remoteReads;

    private record RunKey(int partition, RunId run) {}

    SimulatedDisks(EventQueue events, SimulatedGrid grid, SpillScenario settings, int hosts) {
        this.events = events;
        this.grid = grid;
        this.settings = settings;
        this.writtenAtMicros = new long[hosts];
        this.disks = new SimulatedDisk[hosts][grid.partitions()];
        for (SimulatedDisk[] host : disks) {
            Arrays.setAll(host, partition -> new SimulatedDisk());
        }
    }

    SimulatedDisk of(GridMember member, int partition) {
        return disks[member.process.host()][partition];
    }

    void erase(int host) {
        Arrays.stream(disks[host]).forEach(SimulatedDisk::erase);
    }

    void erasePartition(int partition) {
        Arrays.stream(disks).forEach(host -> host[partition].erase());
    }

    /** Reads positions from whichever disks have them. Each chunk follows the shared ones that it depends on. */
    List<Chunk> collect(int partition, ChunkRanges ranges) {
        Map<ChunkRange, Chunk> chunks = new LinkedHashMap<>();
        for (ChunkRange range : ranges.list()) {
            for (long position = range.from(); position < range.to(); ) {
                Chunk chunk = find(partition, range.startingAt(position));
                chunk.dependencies().forEach(shared -> chunks.put(shared, find(partition, shared)));
                chunks.put(chunk.range(), chunk);
                position = chunk.range().to();
            }
        }
        return List.copyOf(chunks.values());
    }

    private Chunk find(int partition, ChunkRange range) {
        return Arrays.stream(disks)
                .flatMap(host -> host[partition].read(range, 1).stream())
                .findFirst()
                .orElseThrow(() -> new InvariantViolated(
                        "[durable before ack] no disk has " + range + " of partition " + partition));
    }

    /** Returns how long one read or write takes. */
    long latencyMicros() {
        return events.between(20, fails() ? STALL_MICROS_MAX : settings.diskMicrosMax());
    }

    private boolean fails() {
        return events.chance(settings.diskFailures());
    }

    /** Stores the chunks that a batch has moved out of a replica's memory. */
    void write(GridMember member, int partition, List<Chunk> chunks) {
        for (Chunk chunk : chunks) {
            checkIsUnique(partition, chunk);
            of(member, partition).store(chunk);
        }
        int host = member.process.host();
        long startMicros = Math.max(writtenAtMicros[host], events.nowMicros());
        writtenAtMicros[host] = startMicros + latencyMicros() + (fails() ? STALL_MICROS_MAX : 0);
    }

    /** Returns whether so many writes are pending that an owner postpones its next spill. */
    boolean isCongested(GridMember member) {
        return writtenAtMicros[member.process.host()] - events.nowMicros() > 2 * settings.diskMicrosMax();
    }

    /** Checks that a position has the same chunk on every member, diverged or not [deterministic replicas]. */
    private void checkIsUnique(int partition, Chunk chunk) {
        ChunkRange range = chunk.range();
        NavigableMap<Long, Chunk> run =
                written.computeIfAbsent(new RunKey(partition, range.run()), k -> new TreeMap<>());
        Map.Entry<Long, Chunk> next = run.higherEntry(range.from());
        if (next == null || next.getValue().range().from() >= range.to()) {
            run.put(range.to(), chunk);
        } else if (!next.getValue().range().equals(range)
                || !Arrays.equals(next.getValue().bytes(), chunk.bytes())) {
            throw new InvariantViolated(
                    "[deterministic replicas] partition " + partition + " has different chunks for " + range);
        }
    }

    /** Returns a source that tries a member's own disk, and then those of the members that it can reach. */
    ChunkSource source(GridMember reader, int partition) {
        return (range, bytesMax) -> {
            List<Chunk> chunks = read(reader, partition, range, bytesMax);
            for (int i = 0; chunks.isEmpty() && i < reader.view.size(); i++) {
                GridMember peer = grid.known(reader.view.get(i));
                if (peer != reader && peer.isRunning() && grid.reachable(reader, peer)) {
                    chunks = read(peer, partition, range, bytesMax);
                    remoteReads += chunks.isEmpty() ? 0 : 1;
                }
            }
            return chunks;
        };
    }

    private List<Chunk> read(GridMember member, int partition, ChunkRange range, long bytesMax) {
        return fails() ? List.of() : of(member, partition).read(range, bytesMax);
    }

    long remoteReads() {
        return remoteReads;
    }

    /** Returns the positions that a member's replica references and its disk lacks. */
    ChunkRanges lacking(GridMember member, int partition, Bucket replica) {
        return of(member, partition).lacking(replica.spilled().referenced());
    }
}
