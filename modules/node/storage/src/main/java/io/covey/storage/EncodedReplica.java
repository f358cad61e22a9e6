package io.covey.storage;

import io.covey.bucket.Bucket;
import io.covey.bucket.SnapshotHeader;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.chunk.Chunk;
import io.covey.protocol.ByteReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A verified snapshot and the logged batches that follow it. They give the replica's version without the cost of
 * decoding it, which a node can skip if the cluster has a newer replica (ADR 0026). One thread adds the batches; after
 * that the object is immutable.
 */
public final class EncodedReplica {
    private final ByteReader snapshot;
    private final Function<ByteReader, Bucket> decoder;
    private final List<AppliedBatch> batches = new ArrayList<>();
    private ReplicaVersion version;
    private int format;
    private long timeMillis;
    private long bytes;
    private boolean holdsChunks;

    /**
     * @param snapshot the verified content of a snapshot file
     * @throws io.covey.bucket.model.UnknownFormatException if a newer release wrote the snapshot
     */
    public EncodedReplica(ByteReader snapshot, Function<ByteReader, Bucket> decoder) {
        SnapshotHeader header = SnapshotHeader.read(snapshot.duplicate());
        this.snapshot = snapshot;
        this.decoder = decoder;
        this.version = header.version();
        this.format = header.format();
        this.timeMillis = header.timeMillis();
        this.bytes = snapshot.remaining();
    }

    /** Adds the batch that directly follows {@link #version}. */
    public void add(AppliedBatch next) {
        batches.add(next);
        version = ReplicaVersion.after(next.step());
        format = next.step().format();
        timeMillis = Math.max(timeMillis, next.step().timeOf(next.batch()));
        bytes += next.sizeBytes();
        holdsChunks |= next.mayWriteChunks();
    }

    /** Records that the chunks of the batches so far are in the chunk store. */
    public void markChunksSynced() {
        holdsChunks = false;
    }

    /** Returns whether the batches may be the only copy of some chunks, so that they must be replayed. */
    public boolean holdsChunks() {
        return holdsChunks;
    }

    /** Returns the state after the last batch. */
    public ReplicaVersion version() {
        return version;
    }

    /** Returns the format version after the last batch. */
    public int format() {
        return format;
    }

    /** Returns the cluster time of the last batch. */
    public long timeMillis() {
        return timeMillis;
    }

    /** Returns the estimated heap size of this object. */
    public long bytes() {
        return bytes;
    }

    /** Returns a new bucket in the state of the snapshot. */
    public Bucket decodeSnapshot() {
        return decoder.apply(snapshot.duplicate());
    }

    /**
     * Applies the batches to the result of {@link #decodeSnapshot}.
     *
     * @param chunks receives the chunks that the batches write
     * @throws IllegalStateException if the bucket rejects one
     */
    public void replay(Bucket bucket, Consumer<List<Chunk>> chunks) {
        for (AppliedBatch next : batches) {
            if (!bucket.replicate(next.batch(), next.step())
                    || !bucket.version().equals(next.step().after())) {
                throw new IllegalStateException("a logged batch does not follow " + bucket.version());
            }
            chunks.accept(bucket.takeChunks());
        }
    }
}
