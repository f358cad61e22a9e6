package io.covey.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.RunId;
import io.covey.storage.chunk.ChunkSupplier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Every chunk that was ever spilled. It is the oracle for a disk's contents, and serves as an intact peer. */
public final class ExpectedChunks implements ChunkSupplier {
    private final Map<Position, Chunk> chunks = new HashMap<>();

    private record Position(int partition, RunId run, long position) {}

    public void add(int partition, Chunk chunk) {
        ChunkRange range = chunk.range();
        for (long position = range.from(); position < range.to(); position++) {
            assertThat(chunks.put(new Position(partition, range.run(), position), chunk))
                    .as("an earlier chunk for %s", range)
                    .isNull();
        }
    }

    private Chunk first(int partition, ChunkRange range) {
        return Objects.requireNonNull(chunks.get(new Position(partition, range.run(), range.from())))
                .startingAt(range.from());
    }

    @Override
    public List<Chunk> fetch(int partition, List<ChunkRange> ranges, long bytesMax) {
        List<Chunk> found = new ArrayList<>();
        for (ChunkRange range : ranges) {
            for (long position = range.from(); position < range.to(); ) {
                Chunk chunk = first(partition, range.startingAt(position));
                found.add(chunk);
                position = chunk.range().to();
            }
        }
        return found;
    }

    @Override
    public void hold(int partition) {}

    /** Returns the wanted positions that the supplier cannot deliver. Fails if it delivers wrong bytes. */
    public ChunkRanges unreadable(int partition, ChunkRanges wanted, ChunkSupplier supplier) {
        ChunkRanges unreadable = new ChunkRanges();
        for (Chunk chunk : fetch(partition, wanted.list(), Long.MAX_VALUE)) {
            if (!delivers(supplier, partition, chunk.range())
                    || !chunk.dependencies().stream().allMatch(shared -> delivers(supplier, partition, shared))) {
                unreadable.add(chunk.range());
            }
        }
        return unreadable;
    }

    private boolean delivers(ChunkSupplier supplier, int partition, ChunkRange range) {
        try {
            List<Chunk> found = supplier.fetch(partition, List.of(range), 1);
            for (Chunk chunk : found) {
                assertThat(chunk.range()).isEqualTo(range);
                assertThat(Arrays.mismatch(
                                chunk.bytes(), first(partition, range).bytes()))
                        .as("the first wrong byte of %s", range)
                        .isEqualTo(-1);
            }
            return !found.isEmpty();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
