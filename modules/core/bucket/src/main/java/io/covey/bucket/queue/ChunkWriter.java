package io.covey.bucket.queue;

import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkFormat;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encodes the entries that one batch moves to disk. */
public final class ChunkWriter {
    private static final int FIRST_CAPACITY = 4 << 10;

    private final RunId sharedRun;
    private final List<Chunk> chunks = new ArrayList<>();
    private final ByteWriter entries = new ByteWriter(FIRST_CAPACITY);
    private final Map<Integer, Long> dependencies = new TreeMap<>();
    private final SharedChunks shared = new SharedChunks();
    private final boolean reportsUnconfirmed;
    private RunId lastRun;

    public ChunkWriter(ReplicationStep step) {
        sharedRun = RunId.sharedOf(step.owner(), step.after());
        lastRun = sharedRun;
        reportsUnconfirmed = step.format() >= ReplayedFormat.COMPLETE_OUTCOMES;
    }

    public SharedChunks shared() {
        return shared;
    }

    /** Returns whether this batch may append to the run. */
    public boolean mayExtend(SpilledRun run) {
        return run.isExtensibleBy(sharedRun.writer());
    }

    public SpilledRun newRun() {
        lastRun = lastRun.next();
        return new SpilledRun(lastRun);
    }

    /** Appends entries to a run, and returns the bytes that they take on disk without shared messages. */
    long append(SpilledRun run, List<QueuedMessage> added, int chunkBytes) {
        long diskBytes = 0;
        long first = run.end();
        for (int i = 0; i < added.size(); i++) {
            int before = entries.size();
            encode(added.get(i), run.end());
            run.append(added.get(i), entries.size() - before);
            if (reportsUnconfirmed) {
                run.trackUnconfirmed(added.get(i));
            }
            if (entries.size() >= chunkBytes || i == added.size() - 1) {
                diskBytes += entries.size();
                finishChunk(new ChunkRange(run.id(), first, run.end()));
                first = run.end();
            }
        }
        return diskBytes;
    }

    private void encode(QueuedMessage entry, long position) {
        SharedChunks.Location location = shared.find(entry.held());
        int flags = ChunkFormat.flagsOf(entry.qos(), entry.retain(), entry.unlessOutdated(), entry.sendState());
        ChunkFormat.writeFlags(flags | (location == null ? 0 : ChunkFormat.SHARED), entry.order(), entries);
        ListCodec.writeInts(entry.subscriptionIds(), entries);
        if (location == null) {
            entry.held().message().write(entries);
        } else {
            entries.varInt(location.chunk()).varInt(location.offset());
            dependencies.put(location.chunk(), position);
        }
    }

    private void finishChunk(ChunkRange range) {
        dependencies.forEach(
                (chunk, last) -> shared.addReferrer(chunk, new ChunkRange(range.run(), range.from(), last + 1)));
        chunks.add(new Chunk(range, ChunkFormat.queueChunk(range.from(), sharedRun, dependencies, entries)));
        dependencies.clear();
        entries.clear();
    }

    /** Returns all chunks, the shared ones first. */
    public List<Chunk> finish() {
        List<Chunk> all = shared.chunks(sharedRun);
        all.addAll(chunks);
        return all;
    }
}
