package io.covey.storage;

import io.covey.bucket.Bucket;
import io.covey.bucket.Chunk;
import io.covey.bucket.ChunkRanges;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Produces one partition's section of a {@link BackupFile} in pieces: the bucket, and then its chunks. */
public final class BackupSection {
    private static final int PIECE_BYTES = 1 << 20;

    private final int partition;
    private final ChunkRanges referenced;
    private byte @Nullable [] bucket;
    private boolean ended;
    private @Nullable ChunkCopy copy;

    /** Copies the bucket's state. Call it on the bucket's thread. */
    public BackupSection(int partition, Bucket state) {
        this.partition = partition;
        bucket = BackupFile.part(partition, state);
        referenced = state.spilled().referenced();
        ended = referenced.isEmpty();
    }

    /**
     * Returns the next piece, or null after the last. Blocks.
     *
     * @param suppliers where to look for chunks; the same in each call
     * @throws StorageException if no supplier has some of the queued messages
     */
    public byte @Nullable [] next(List<ChunkSupplier> suppliers) {
        byte[] first = bucket;
        bucket = null;
        if (first != null || ended) {
            return first;
        }
        ChunkCopy running = copy == null ? new ChunkCopy(partition, referenced, suppliers, range -> false) : copy;
        copy = running;
        List<Chunk> chunks = running.next(PIECE_BYTES);
        if (!running.unavailable().isEmpty()) {
            IOException failure = running.failure();
            throw new StorageException("queued messages of partition " + partition + " are missing or damaged on disk"
                    + (failure == null ? "" : ": " + failure.getMessage()));
        }
        ended = chunks.isEmpty();
        return ChunkCodec.encode(chunks);
    }
}
