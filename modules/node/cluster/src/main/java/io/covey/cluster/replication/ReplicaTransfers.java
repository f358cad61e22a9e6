package io.covey.cluster.replication;

import com.hazelcast.cluster.Address;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.ReplicaCodec;
import io.covey.cluster.ReplicaTail;
import io.covey.cluster.transfer.NamedPayloads;
import io.covey.cluster.transfer.StreamedSnapshots;
import io.covey.grid.GridMember;
import io.covey.protocol.SplicedBytes;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the form in which a replica travels to another member, and turns what arrives into a replica (ADR 0026).
 *
 * <p>It is a tail if the destination of a planned migration has {@linkplain ReplicaPrefetcher prefetched} a copy, and
 * otherwise a snapshot. Either is {@linkplain StreamedSnapshots streamed} if it is large and has one receiver.
 */
public final class ReplicaTransfers {
    /** The unapplied batches of all pending replicas may use this fraction of the heap. */
    private static final int HEAP_PER_UNAPPLIED_BYTE = 16;

    /** Until a snapshot is decoded, it shares no payloads with other buckets. They may take this fraction of the heap. */
    private static final int HEAP_PER_UNSHARED_PAYLOAD_BYTE = 1_024;

    /** Twelve buckets may move concurrently, in about five copies each. So each may contain this fraction of the heap in large payloads. */
    private static final int HEAP_PER_INLINE_PAYLOAD_BYTE = 128;

    /** Snapshots that wait for their receivers may use this fraction of the heap. */
    private static final int HEAP_PER_STREAMED_BYTE = 16;

    private static final byte[] NOTHING = {};

    private final PartitionHost host;
    private final ReplicaBuilder builder;
    private final ReplicaPrefetcher prefetcher;
    private final StreamedSnapshots streamed;
    private final NamedPayloads named;
    private final ReplicaTails tails;
    private final long unappliedBytesMax;
    private final long payloadBytesMax;
    private final AtomicLongArray counts = new AtomicLongArray(Kind.values().length);

    /** How this member has received a replica, or the copy for one. */
    public enum Kind {
        /** A snapshot that was decoded on the partition thread. */
        SMALL,
        /** A snapshot that paused its partition while it was sent, and is decoded in the background. */
        SNAPSHOT,
        /** A snapshot that was fetched before a migration. */
        PREFETCH,
        /** The bucket on this member's disk, brought up to date before a migration. */
        OWN_DISK,
        /** The last batches, which completed a copy. */
        TAIL
    }

    ReplicaTransfers(PartitionHost host, NamedPayloads.PayloadSource peers, int partitions, long heapBytes) {
        this.streamed = new StreamedSnapshots(peers, System::nanoTime, heapBytes / HEAP_PER_STREAMED_BYTE);
        this.named = new NamedPayloads(host.limits(), heapBytes / HEAP_PER_INLINE_PAYLOAD_BYTE, peers);
        this.host = host;
        this.builder = new ReplicaBuilder(host, partitions);
        this.prefetcher = new ReplicaPrefetcher(host, this);
        this.tails = new ReplicaTails(host, partitions);
        this.unappliedBytesMax = heapBytes / HEAP_PER_UNAPPLIED_BYTE / partitions;
        this.payloadBytesMax = heapBytes / HEAP_PER_UNSHARED_PAYLOAD_BYTE;
    }

    ReplicaBuilder builder() {
        return builder;
    }

    ReplicaPrefetcher prefetcher() {
        return prefetcher;
    }

    StreamedSnapshots streamed() {
        return streamed;
    }

    ReplicaTails tails() {
        return tails;
    }

    /** Returns the size of the tails on disk. */
    public long tailBytes() {
        return tails.fileBytes();
    }

    /** Returns whether this member is preparing a copy of the partition, which may continue its files. */
    public boolean isPreparing(int partition) {
        return prefetcher.isPreparing(partition);
    }

    /** Drops the snapshots of failed transfers, and the tails that no node needs. Call it periodically. */
    public void expire() {
        tails.expire();
        streamed.expire();
    }

    /** Returns the size of the batches that a pending replica may confirm before it must be built. */
    long unappliedBytesMax() {
        return unappliedBytesMax;
    }

    void count(Kind kind) {
        counts.incrementAndGet(kind.ordinal());
    }

    /** Returns how often this member has received a replica in this way. */
    public long received(Kind kind) {
        return counts.get(kind.ordinal());
    }

    /** Returns a chunk of a stream or a payload that this member has offered, or no bytes if it no longer has it. */
    byte[] chunk(String id, int offset) {
        return StreamedSnapshots.isId(id) ? streamed.chunk(id, offset) : named.chunk(id, offset);
    }

    private boolean hasManyPayloads(Bucket bucket) {
        return bucket.distinctPayloadBytes() > payloadBytesMax;
    }

    /** Encodes a whole bucket. Call it on the partition thread, or while no batch can run. */
    SplicedBytes encode(Bucket bucket) {
        return hasManyPayloads(bucket) ? named.encode(bucket) : ReplicaCodec.positioned(bucket);
    }

    /** Encodes a replica that Hazelcast sends. */
    SplicedBytes encode(BucketHolder holder, Bucket bucket) {
        PartitionLocator locator = host.locator();
        int partition = holder.partition();
        // A migration has one receiver, which reads the bytes once. A split-brain merge does not.
        UUID destination =
                locator == null || partition < 0 ? null : locator.member().migrationDestination(partition);
        boolean migrating = destination != null;
        ReplicaTails.Offer offer = migrating ? tails.takeOffer(partition) : null;
        SplicedBytes tail = offer != null && offer.destination().equals(destination)
                ? tail(partition, bucket, offer.copy(), false)
                : null;
        // Hazelcast removes the destination's replica first, so a stream that broke off would leave it without one.
        boolean streams = migrating
                && host.chunkExchange().replicas(Objects.requireNonNull(locator).member(), partition).stream()
                        .noneMatch(each -> each.getUuid().equals(destination));
        return encode(bucket, tail, streams);
    }

    /** Returns the tail if there is one, and otherwise a snapshot. */
    private SplicedBytes encode(Bucket bucket, @Nullable SplicedBytes tail, boolean mayStream) {
        SplicedBytes bytes = tail == null ? encode(bucket) : tail;
        long size = tail == null && !hasManyPayloads(bucket) ? bucket.distinctBytes() : bytes.length();
        return mayStream && size >= BucketHolder.LARGE_BYTES ? streamed.offer(bytes) : bytes;
    }

    private @Nullable SplicedBytes tail(int partition, Bucket bucket, ReplicaVersion from, boolean describesDisk) {
        ReplicaTail.Batches batches = tails.of(partition).between(from, bucket.replicaVersion());
        return batches == null ? null : ReplicaCodec.tail(partition, batches, bucket, describesDisk);
    }

    /** Returns the replica that a result of {@link #encode} describes. */
    BucketHolder decode(byte[] received) {
        byte[] bytes = streamed.resolve(received);
        if (ReplicaCodec.isTail(bytes)) {
            BucketHolder replica = prefetcher.complete(ReplicaCodec.readTail(bytes));
            count(Kind.TAIL);
            builder.replicaArrived();
            return replica;
        }
        ReplicaCodec.Positioned snapshot = ReplicaCodec.isPositioned(bytes) ? ReplicaCodec.readPositioned(bytes) : null;
        if (snapshot == null || snapshot.snapshot().bucketBytes() < BucketHolder.LARGE_BYTES) {
            count(Kind.SMALL);
            return new BucketHolder(snapshot == null ? named.decode(bytes) : snapshot.decode(host.limits()));
        }
        count(Kind.SNAPSHOT);
        builder.replicaArrived();
        return snapshot.toPending(host.limits());
    }

    /** Makes the destination of a planned migration prefetch the partition. The result completes when it is ready. */
    public CompletableFuture<?> prepare(GridMember here, int partition, Address destination, int replicaIndex) {
        // Hazelcast also migrates replica indexes beyond the backup count, which hold no bucket.
        return replicaIndex >= 0 && replicaIndex <= host.backupCount()
                ? here.invokeOnce(destination, ReplicaQuery.prepare(partition, replicaIndex))
                : CompletableFuture.completedFuture(NOTHING);
    }

    /** Responds with the batches after a copy, or with a snapshot if they are not all here or there is no copy. */
    void serveFetch(int partition, @Nullable ReplicaVersion copy, Consumer<Object> respond) {
        onOwned(partition, respond, holder -> {
            Bucket bucket = holder.bucket();
            if (bucket == null || !holder.isLarge()) {
                return NOTHING;
            }
            holder.setPartition(partition);
            tails.expectMigration(partition);
            SplicedBytes tail = copy == null ? null : tail(partition, bucket, copy, true);
            // A snapshot with many payloads is decoded on arrival, so it travels with the migration.
            return tail == null && hasManyPayloads(bucket)
                    ? NOTHING
                    : encode(bucket, tail, true).toByteArray();
        });
    }

    /** Records the tail from now on, and which copy the destination has. */
    void serveOffer(int partition, UUID destination, @Nullable ReplicaVersion copy, Consumer<Object> respond) {
        onOwned(partition, respond, holder -> {
            holder.setPartition(partition);
            tails.expectMigration(partition);
            if (copy != null) {
                tails.offer(partition, destination, copy);
            }
            return NOTHING;
        });
    }

    private void onOwned(int partition, Consumer<Object> respond, Function<BucketHolder, byte[]> task) {
        PartitionLocator locator = host.locator();
        if (locator == null) {
            respond.accept(NOTHING);
            return;
        }
        var unused = CompletableFuture.supplyAsync(
                        () -> {
                            BucketHolder holder =
                                    locator.member().isOwner(partition) ? locator.holder(partition) : null;
                            return holder == null ? NOTHING : task.apply(holder);
                        },
                        job -> locator.member().onPartitionThread(partition, job))
                .whenComplete((bytes, failure) -> respond.accept(failure == null ? bytes : failure));
    }

    public void close() {
        builder.close();
        prefetcher.close();
        tails.close();
    }
}
