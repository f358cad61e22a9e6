package io.covey.storage.chunk;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.RunId;
import io.covey.storage.format.HeapSize;
import io.covey.storage.rocksdb.ChunkDatabase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Which chunks of a partition this node has, and the changes that are not written yet. A chunk is held only together
 * with the shared chunks that it references. Thread-safe; no method blocks on I/O.
 */
final class ChunkInventory {
    private final TreeMap<Key, Chunk> unwritten =
            new TreeMap<>(Comparator.comparing(Key::run).thenComparingLong(Key::end));
    private final List<ChunkRange> deletions = new ArrayList<>();
    private ChunkRanges held = new ChunkRanges();
    private long sharedBytes;
    private volatile long unwrittenBytes;
    private volatile long unwrittenHeapBytes;

    /** The number of changes so far, and how many of them are on disk. */
    private long changes;

    private long writtenChanges;

    /** The value of {@link #changes} after the last spilled chunk, and after the last copied one. */
    private long spilledChanges;

    private long copiedChanges;

    /** Counts the changes that the partition's own batches have not caused. */
    private long revision;

    private record Key(RunId run, long end) {
        static Key of(Chunk chunk) {
            return new Key(chunk.range().run(), chunk.range().to());
        }
    }

    /** The changes for one {@link ChunkDatabase#write}. */
    record Write(
            long changes, List<ChunkRange> deleted, List<Chunk> taken, List<Chunk> added, ChunkDatabase.Index index) {}

    /** Adds the contents of a database that was just opened. */
    synchronized void restore(ChunkDatabase.Index index) {
        held = index.ranges();
        sharedBytes = index.sharedBytes();
    }

    /** Adds the chunks that are not held yet. Shared chunks must precede the chunks that reference them. */
    private void add(List<Chunk> chunks) {
        for (Chunk chunk : chunks) {
            if (!held.covers(chunk.range()) && chunk.dependencies().stream().allMatch(held::covers)) {
                held.add(chunk.range());
                sharedBytes += chunk.range().run().isShared() ? chunk.bytes().length : 0;
                Chunk replaced = unwritten.put(Key.of(chunk), chunk);
                count(chunk, 1);
                if (replaced != null) {
                    count(replaced, -1);
                }
                changes++;
            }
        }
    }

    private synchronized void count(Chunk chunk, long sign) {
        unwrittenBytes += sign * chunk.bytes().length;
        unwrittenHeapBytes += sign * HeapSize.of(chunk.bytes());
    }

    synchronized void addSpilled(List<Chunk> chunks) {
        add(chunks);
        spilledChanges = changes;
    }

    synchronized boolean isSpillWritten() {
        return writtenChanges >= spilledChanges;
    }

    synchronized boolean areCopiesWritten() {
        return writtenChanges >= copiedChanges;
    }

    synchronized void addCopies(List<Chunk> chunks) {
        add(chunks);
        copiedChanges = changes;
        revision++;
    }

    /** Deletes the chunks of these positions. Removing the last queue's chunk removes the shared ones too. */
    synchronized void release(ChunkRanges garbage) {
        garbage.list().forEach(this::release);
        if (!held.isEmpty() && held.messages() == 0) {
            held.list().forEach(this::release);
            sharedBytes = 0;
        }
    }

    private void release(ChunkRange range) {
        held.remove(range);
        deletions.add(range);
        changes++;
    }

    /** Deletes a shared chunk unless a held chunk references it. Returns whether it is gone. */
    synchronized boolean releaseIfUnused(ChunkDatabase.SharedChunk shared) {
        if (held.covers(shared.range()) && !held.intersects(shared.referrers())) {
            release(shared.range());
            sharedBytes -= shared.bytes();
        }
        return !held.covers(shared.range());
    }

    /** Returns the shared chunks that the database may not have yet. */
    synchronized List<Chunk> unwrittenShared() {
        return unwritten.values().stream()
                .filter(chunk -> chunk.range().run().isShared())
                .toList();
    }

    /** Forgets everything that was written, because the database is damaged. */
    synchronized void forgetWritten() {
        List<Chunk> kept = new ArrayList<>(unwritten.values());
        kept.removeIf(chunk -> !isHeld(chunk));
        kept.sort(Comparator.comparing(chunk -> !chunk.range().run().isShared()));
        unwritten.clear();
        unwrittenBytes = 0;
        unwrittenHeapBytes = 0;
        deletions.clear();
        restore(ChunkDatabase.Index.empty());
        addCopies(kept);
    }

    private boolean isHeld(Chunk chunk) {
        return held.covers(chunk.range().startingAt(chunk.range().to() - 1));
    }

    /** Returns the changes that are not written yet, or null if there are none. */
    synchronized @Nullable Write nextWrite() {
        if (changes == writtenChanges) {
            return null;
        }
        List<Chunk> taken = List.copyOf(unwritten.values());
        return new Write(
                changes,
                List.copyOf(deletions),
                taken,
                taken.stream().filter(this::isHeld).toList(),
                new ChunkDatabase.Index(held.copy(), sharedBytes));
    }

    synchronized void written(Write write) {
        deletions.subList(0, write.deleted.size()).clear();
        for (Chunk chunk : write.taken) {
            if (unwritten.remove(Key.of(chunk), chunk)) {
                count(chunk, -1);
            }
        }
        writtenChanges = write.changes;
    }

    /** Returns the unwritten chunk with the range's first position, or null. */
    synchronized @Nullable Chunk findUnwritten(ChunkRange range) {
        Map.Entry<Key, Chunk> next = unwritten.higherEntry(new Key(range.run(), range.from()));
        Chunk chunk = next == null ? null : next.getValue();
        return chunk != null
                        && chunk.range().run().equals(range.run())
                        && chunk.range().from() <= range.from()
                ? chunk.startingAt(range.from())
                : null;
    }

    /** See {@link ChunkRanges#reach}. */
    synchronized long reach(ChunkRange range) {
        return held.reach(range);
    }

    synchronized boolean holdsAny(ChunkRanges ranges) {
        return held.intersects(ranges);
    }

    synchronized ChunkRanges lacking(ChunkRanges wanted) {
        return wanted.minus(held);
    }

    synchronized ChunkRanges unreferenced(ChunkRanges referenced) {
        return held.minus(referenced);
    }

    synchronized boolean isEmpty() {
        return held.isEmpty();
    }

    synchronized long sharedBytes() {
        return sharedBytes;
    }

    long unwrittenBytes() {
        return unwrittenBytes;
    }

    long unwrittenHeapBytes() {
        return unwrittenHeapBytes;
    }

    synchronized long changes() {
        return changes;
    }

    synchronized long writtenChanges() {
        return writtenChanges;
    }

    synchronized long revision() {
        return revision;
    }
}
