package io.covey.bucket.chunk;

import java.util.List;

/**
 * The immutable unit in which spilled messages are stored and copied. A chunk of a queue's run has one position per
 * message. A chunk of a {@linkplain RunId#isShared shared} run has one position in total.
 *
 * @param range the positions for which the chunk is stored. It may leave out the first entries in {@code bytes}
 * @param bytes encoded by {@link ChunkFormat}; must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // too large to copy
public record Chunk(ChunkRange range, byte[] bytes) {
    /** Returns the chunk with these bytes, for all of its positions. */
    public static Chunk of(RunId run, long to, byte[] bytes) {
        return new Chunk(new ChunkRange(run, run.isShared() ? to - 1 : ChunkFormat.firstPosition(bytes), to), bytes);
    }

    /** Returns this chunk without the positions before the given one. */
    public Chunk startingAt(long position) {
        return position <= range.from() ? this : new Chunk(range.startingAt(position), bytes);
    }

    /** Returns the shared chunks that a node must store before this one. */
    public List<ChunkRange> dependencies() {
        return range.run().isShared() ? List.of() : ChunkFormat.dependencies(this);
    }

    /** Returns the queue entries that reference this shared chunk. It can be deleted together with the last of them. */
    public ChunkRanges referrers() {
        return ChunkFormat.referrers(bytes);
    }
}
