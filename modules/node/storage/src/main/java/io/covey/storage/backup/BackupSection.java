package io.covey.storage.backup;

import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.storage.StorageException;
import io.covey.storage.chunk.ChunkCodec;
import io.covey.storage.chunk.ChunkCopy;
import io.covey.storage.chunk.ChunkSupplier;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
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
        this(partition, BackupFile.part(partition, state), state.spilled().referenced());
    }

    private BackupSection(int partition, byte[] bucket, ChunkRanges referenced) {
        this.partition = partition;
        this.bucket = bucket;
        this.referenced = referenced;
        ended = referenced.isEmpty();
    }

    /** Encodes the section without its chunks, in parts that {@link #decode} takes concatenated. Call it before {@link #next}. */
    public List<byte[]> encode() {
        byte[] snapshot = Objects.requireNonNull(bucket);
        ByteWriter head = new ByteWriter(Long.BYTES).i32(snapshot.length);
        referenced.write(head);
        return List.of(head.toByteArray(), snapshot);
    }

    /** Restores a section from the result of {@link #encode}. */
    public static BackupSection decode(int partition, byte[] encoded) {
        ByteReader in = new ByteReader(encoded);
        byte[] snapshot = Arrays.copyOfRange(encoded, encoded.length - in.i32(), encoded.length);
        return new BackupSection(partition, snapshot, ChunkRanges.read(in));
    }

    /**
     * Returns the next piece, or null after the last. Blocks.
     *
     * @param suppliers where to look for chunks; those of the first call for chunks are kept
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
