package io.covey.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.ReorderBuffer;
import io.covey.bucket.batch.ReplicaPosition;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.chunk.Chunk;
import io.covey.local.SpillHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A replica whose snapshot has arrived but is not decoded yet, with the batches that it has logged and confirmed since
 * (ADR 0026). Any thread may {@link #build} it; everything else is confined to the partition thread.
 */
public final class PendingReplica {
    private ReplicaPosition position;
    private final long bucketBytes;
    private final ReplicaVersion base;
    private final ReorderBuffer reorderBuffer = new ReorderBuffer();
    private final Queue<AppliedBatch> unapplied = new ConcurrentLinkedQueue<>();
    private final AtomicLong unappliedBytes = new AtomicLong();
    private Consumer<List<Chunk>> chunkStore = chunks -> {};
    private SpillHost.@Nullable OnDisk onDisk;

    // Guarded by this object.
    private Supplier<Bucket> bucket;
    private boolean decoded;
    private final List<Chunk> spilled = new ArrayList<>();
    private @Nullable Throwable failure;

    /**
     * @param bucketBytes the bucket's estimated size in memory
     * @param decoder decodes the snapshot
     */
    public PendingReplica(ReplicaPosition position, long bucketBytes, Supplier<Bucket> decoder) {
        this.bucketBytes = bucketBytes;
        this.position = position;
        this.base = position.version();
        this.bucket = decoder;
    }

    /** Returns the state after the last confirmed batch. */
    public ReplicaPosition position() {
        return position;
    }

    /** Returns the state of the snapshot. Thread-safe. */
    public ReplicaVersion base() {
        return base;
    }

    long bucketBytes() {
        return bucketBytes;
    }

    public ReorderBuffer reorderBuffer() {
        return reorderBuffer;
    }

    /** Returns what the owner had on disk when this replica last fetched a tail, or null if that is unknown. */
    public SpillHost.@Nullable OnDisk onDisk() {
        return onDisk;
    }

    /** Returns the estimated size of the batches that wait for the bucket. */
    public long unappliedBytes() {
        return unappliedBytes.get();
    }

    /**
     * Adds the next batch. The log must have it before it is confirmed.
     *
     * @param chunks receives the chunks that the batches spill, before the bucket can be used
     */
    public void add(AppliedBatch next, Consumer<List<Chunk>> chunks) {
        chunkStore = chunks;
        position.advance(next.batch(), next.step());
        unappliedBytes.addAndGet(next.sizeBytes());
        unapplied.add(next);
    }

    /**
     * Adopts the owner's position after a tail, which has the senders that a copy from this node's disk does not know
     * yet.
     */
    public synchronized void adopt(ReplicaCodec.Tail tail) {
        ReplicaPosition next = tail.position();
        onDisk = tail.onDisk() == null ? onDisk : tail.onDisk();
        if (!next.version().equals(position.version())) {
            throw new ReplicaDivergedException(
                    "a copy at " + position.version() + " does not match its owner's replica");
        }
        position = next;
    }

    /**
     * Decodes the snapshot, and applies the batches so far. {@link #finish} reports a failure.
     *
     * @param equal an unused bucket in the state of the snapshot, which saves the decoding, or null
     */
    public synchronized void build(@Nullable Bucket equal) {
        if (failure != null) {
            return;
        }
        try {
            Bucket built = decoded || equal == null ? bucket.get() : equal;
            bucket = () -> built; // releases the snapshot
            decoded = true;
            for (AppliedBatch next = unapplied.poll(); next != null; next = unapplied.poll()) {
                if (!built.replicate(next.batch(), next.step())) {
                    throw new ReplicaDivergedException("a logged batch does not follow " + built.version());
                }
                spilled.addAll(built.takeChunks());
                unappliedBytes.addAndGet(-next.sizeBytes());
            }
        } catch (RuntimeException | Error internalError) {
            failure = internalError;
        }
    }

    /**
     * Returns the bucket with all confirmed batches. Blocks if it is not built yet.
     *
     * @throws IllegalStateException if the snapshot cannot be decoded, or a batch has failed
     */
    synchronized Bucket finish() {
        build(null);
        if (failure != null) {
            throw new IllegalStateException("cannot build a replica from its snapshot", failure);
        }
        if (!spilled.isEmpty()) {
            chunkStore.accept(List.copyOf(spilled));
            spilled.clear();
        }
        return bucket.get();
    }
}
