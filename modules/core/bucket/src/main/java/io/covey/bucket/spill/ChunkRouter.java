package io.covey.bucket.spill;

import io.covey.bucket.broadcast.Audience;
import io.covey.bucket.broadcast.Audiences;
import io.covey.bucket.broadcast.BroadcastLog;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkFormat;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.protocol.ByteWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Sends the chunks of one partition of a backup to the new partitions of their queues, without decoding a message. */
public final class ChunkRouter {
    private static final long ODD_CONSTANT = 0xBF58_476D_1CE4_E5B9L;

    private final int partition;
    private final Map<RunId, Set<Integer>> targets = new HashMap<>();

    /** @param audiences the new partitions that need the logs of each audience */
    public ChunkRouter(int partition, SpillIndex spillIndex, Map<Audience, Set<Integer>> audiences, int countAfter) {
        this.partition = partition;
        for (SpilledQueue queue : spillIndex.all()) {
            int target = queue.name().partition(countAfter);
            queue.runs().forEach(run -> targets.put(run.id(), Set.of(target)));
        }
        spillIndex.deleted().forEach((queue, run) -> targets.put(run.id(), Set.of(queue.partition(countAfter))));
        audiences.forEach((audience, partitions) ->
                audience.logs().forEach(log -> log.storage().runs().forEach(run -> targets.put(run.id(), partitions))));
    }

    /**
     * Returns a run's id after the restore. Ids are unique only within a partition, so the new one includes the former
     * partition. The writer is mixed first, or two restores in a row could yield equal sums.
     */
    static RunId renamed(RunId run, int partition) {
        long mixed = (run.writer() ^ run.writer() >>> 31) * ODD_CONSTANT;
        return new RunId(mixed + partition + 1, run.number());
    }

    /** Returns the chunk's copies by new partition. A shared chunk has one for each partition that references it. */
    public Map<Integer, Chunk> route(Chunk chunk) {
        Map<Integer, Chunk> copies = new TreeMap<>();
        for (int target : targets.getOrDefault(chunk.range().run(), Set.of())) {
            copies.put(target, new Chunk(renamed(chunk.range()), chunk.bytes()));
        }
        if (chunk.range().run().isShared()) {
            referrersByTarget(chunk).forEach((each, referrers) -> copies.put(each, withReferrers(chunk, referrers)));
        }
        return copies;
    }

    private Map<Integer, ChunkRanges> referrersByTarget(Chunk shared) {
        Map<Integer, ChunkRanges> referrers = new TreeMap<>();
        for (ChunkRange range : shared.referrers().list()) {
            for (int target : targets.getOrDefault(range.run(), Set.of())) {
                referrers.computeIfAbsent(target, first -> new ChunkRanges()).add(renamed(range));
            }
        }
        return referrers;
    }

    private Chunk withReferrers(Chunk shared, ChunkRanges referrers) {
        byte[] bytes = shared.bytes();
        int length = ChunkFormat.sharedMessageAt(bytes, 0).remaining();
        ByteWriter messages = new ByteWriter(length).raw(bytes, bytes.length - length, length);
        return new Chunk(renamed(shared.range()), ChunkFormat.sharedChunk(referrers, messages));
    }

    private ChunkRange renamed(ChunkRange range) {
        return new ChunkRange(renamed(range.run(), partition), range.from(), range.to());
    }

    /** Gives the runs of a former partition the ids under which their chunks are copied. */
    public static void renameRuns(int partition, SpillIndex spillIndex, Audiences audiences) {
        spillIndex.deleted().forEach((queue, run) -> run.rename(renamed(run.id(), partition)));
        for (BroadcastLog log : audiences.logs()) {
            log.storage().runs().forEach(run -> run.rename(renamed(run.id(), partition)));
        }
        for (SpilledQueue queue : spillIndex.all()) {
            queue.runs().forEach(run -> run.rename(renamed(run.id(), partition)));
        }
    }
}
