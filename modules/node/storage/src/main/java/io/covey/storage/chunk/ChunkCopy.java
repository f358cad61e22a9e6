package io.covey.storage.chunk;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the chunks for a set of positions, and the shared chunks that they reference, from whichever supplier has
 * them. Not thread-safe.
 */
public final class ChunkCopy {
    /** The size of one request, which bounds how long it delays other traffic between two nodes. */
    private static final int REQUEST_BYTES = 1 << 20;

    private static final int REQUEST_RANGES = 256;

    private final int partition;
    private final ChunkRanges wanted;
    private final ChunkRanges unavailable = new ChunkRanges();
    private final ChunkRanges copiedShared = new ChunkRanges();
    private final List<ChunkSupplier> suppliers;
    private final Predicate<ChunkRange> present;
    private final ArrayDeque<Chunk> fetched = new ArrayDeque<>();
    private @Nullable IOException failure;

    /** @param present tests whether the target already has a shared chunk */
    public ChunkCopy(int partition, ChunkRanges wanted, List<ChunkSupplier> suppliers, Predicate<ChunkRange> present) {
        this.partition = partition;
        this.wanted = wanted.copy();
        this.suppliers = new ArrayList<>(suppliers);
        this.present = present;
    }

    /**
     * Returns the next chunks, each after the shared chunks that it references. Returns an empty list at the end.
     * Blocks.
     *
     * @param bytesMax the size after which no further queue's chunk is added
     */
    public List<Chunk> next(long bytesMax) {
        List<Chunk> chunks = new ArrayList<>();
        long bytes = 0;
        while (bytes < bytesMax && (!fetched.isEmpty() || !wanted.isEmpty())) {
            Chunk chunk = fetched.poll();
            if (chunk == null) {
                fetchWanted();
                continue;
            }
            int before = chunks.size();
            if (addShared(chunk, chunks)) {
                chunks.add(chunk);
            } else {
                unavailable.add(chunk.range());
            }
            for (Chunk added : chunks.subList(before, chunks.size())) {
                bytes += added.bytes().length;
            }
        }
        return chunks;
    }

    private void fetchWanted() {
        List<ChunkRange> ranges = wanted.first(REQUEST_RANGES);
        List<Chunk> chunks = fetch(ranges);
        if (chunks.isEmpty()) {
            ranges.forEach(wanted::remove);
            ranges.forEach(unavailable::add);
        }
        for (Chunk chunk : chunks) {
            wanted.remove(chunk.range());
            fetched.add(chunk);
        }
    }

    private boolean addShared(Chunk chunk, List<Chunk> out) {
        while (true) {
            List<ChunkRange> needed = chunk.dependencies().stream()
                    .filter(range -> !copiedShared.covers(range) && !present.test(range))
                    .toList();
            List<Chunk> shared = needed.isEmpty() ? List.of() : fetch(needed);
            if (shared.isEmpty()) {
                return needed.isEmpty();
            }
            shared.forEach(each -> copiedShared.add(each.range()));
            out.addAll(shared);
        }
    }

    /** Asks the suppliers in turn. One that fails is not asked again, and one that has nothing is asked last. */
    private List<Chunk> fetch(List<ChunkRange> ranges) {
        for (ChunkSupplier supplier : List.copyOf(suppliers)) {
            try {
                List<Chunk> chunks = supplier.fetch(partition, ranges, REQUEST_BYTES);
                check(chunks, ranges);
                if (!chunks.isEmpty()) {
                    return chunks;
                }
                suppliers.remove(supplier);
                suppliers.add(supplier);
            } catch (IOException cause) {
                failure = cause;
                suppliers.remove(supplier);
            }
        }
        return List.of();
    }

    /** Rejects chunks that were not requested, which would be stored without ever completing the copy. */
    private static void check(List<Chunk> chunks, List<ChunkRange> ranges) throws IOException {
        ChunkRanges requested = new ChunkRanges();
        ranges.forEach(requested::add);
        for (Chunk chunk : chunks) {
            ChunkRange range = chunk.range();
            if (range.to() <= range.from() || requested.reach(range) == range.from()) {
                throw new IOException("received " + range + ", which was not requested");
            }
            checkHeader(chunk);
        }
    }

    private static void checkHeader(Chunk chunk) throws IOException {
        ChunkRange range = chunk.range();
        try {
            if (Chunk.of(range.run(), range.to(), chunk.bytes()).range().from() > range.from()) {
                throw new IOException("received other messages instead of " + range);
            }
            var unused = range.run().isShared() ? chunk.referrers() : chunk.dependencies();
        } catch (RuntimeException invalid) {
            throw new IOException("cannot decode " + range + ": " + invalid, invalid);
        }
    }

    /** Returns the positions that no supplier had. */
    public ChunkRanges unavailable() {
        return unavailable;
    }

    /** Returns the last failure of a supplier, or null if all have responded. */
    public @Nullable IOException failure() {
        return failure;
    }
}
