package io.covey.cluster.replication;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.ReplicaPosition;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.chunk.Chunk;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.DaemonThreads;
import io.covey.cluster.PendingReplica;
import io.covey.cluster.ReplicaCodec;
import io.covey.cluster.UnloggedReplica;
import io.covey.grid.GridMember;
import io.covey.storage.RecoveredReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The destination's side of a planned migration: gets a copy of the bucket while the partition keeps serving, so that the
 * migration itself carries only the latest batches (ADR 0026). The copy is this member's backup, or the bucket from its
 * disk, or a snapshot from the owner. Only a future owner decodes it first. If anything fails, the migration carries the whole bucket.
 * Thread-safe.
 */
final class ReplicaPrefetcher {
    private static final long TIMEOUT_SECONDS = 10;

    /** A copy outlives the owner's offer, because a migration fails if its tail finds no copy. */
    private static final long COPY_KEPT_NANOS = 3 * ReplicaTails.OFFER_NANOS;

    /** Tails are fetched until one has at most this many batches, or {@link #ROUNDS_MAX} times. */
    private static final int SHORT_TAIL_BATCHES = 32;

    private static final int ROUNDS_MAX = 5;

    /** How many further partitions a returning node prepares concurrently. Each holds its tail in memory. */
    private static final int AHEAD_MAX = 3;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.ReplicaPrefetcher");

    private final PartitionHost host;
    private final ReplicaTransfers transfers;
    private final Map<Integer, Copy> copies = new ConcurrentHashMap<>();
    private final Map<Integer, CompletableFuture<Optional<Fetched>>> ahead = new ConcurrentHashMap<>();
    private volatile int preparing = -1;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, task -> DaemonThreads.create(task, "covey-replica-prefetch"));

    /** What this member has of a partition before it migrates here. */
    private interface Copy {
        /** Applies the tail, and returns the replica. Runs on the partition thread. */
        BucketHolder complete(ReplicaCodec.Tail tail);
    }

    /** A copy that is not a replica yet, and what the log needs to catch up with it. */
    private record Fetched(PendingReplica replica, UnloggedReplica unlogged, Consumer<List<Chunk>> chunks)
            implements Copy {
        ReplicaVersion version() {
            return replica.position().version();
        }

        void add(ReplicaCodec.Tail tail) {
            for (AppliedBatch next : unapplied(tail, version())) {
                if (!version().precedes(next.step())) {
                    throw new HazelcastException("a batch of the tail does not follow " + version());
                }
                replica.add(next, chunks);
                unlogged.tail().add(next);
            }
            replica.adopt(tail);
        }

        @Override
        public BucketHolder complete(ReplicaCodec.Tail tail) {
            add(tail);
            return new BucketHolder(null, replica, unlogged);
        }
    }

    ReplicaPrefetcher(PartitionHost host, ReplicaTransfers transfers) {
        this.host = host;
        this.transfers = transfers;
    }

    /** Prepares for a partition's migration to this member, and runs {@code done} whether or not that has succeeded. */
    void prepare(int partition, boolean forBackup, Runnable done) {
        try {
            thread.execute(() -> {
                try {
                    preparing = partition;
                    prepare(partition, forBackup);
                } catch (ExecutionException | TimeoutException | RuntimeException failure) {
                    LOG.info(
                            "cannot copy a partition before its migration, which will pause it for longer; partition={}"
                                    + " cause={}",
                            partition,
                            failure.toString());
                } catch (InterruptedException stopping) {
                    Thread.currentThread().interrupt();
                } finally {
                    preparing = -1;
                    done.run();
                }
            });
        } catch (RejectedExecutionException stopped) {
            done.run();
        }
    }

    boolean isPreparing(int partition) {
        return preparing == partition || ahead.containsKey(partition) || copies.containsKey(partition);
    }

    private void prepare(int partition, boolean forBackup)
            throws ExecutionException, InterruptedException, TimeoutException {
        PartitionLocator locator = host.locator();
        Member owner = locator == null ? null : locator.member().replica(partition, 0);
        if (locator == null || owner == null || owner.localMember()) {
            return;
        }
        Session session = new Session(locator.member(), owner, partition);
        Optional<BucketHolder> backup = session.onPartitionThread(() -> Optional.ofNullable(locator.holder(partition))
                .filter(holder -> host.isReplica(locator.member().original(), partition)));
        if (backup.isEmpty()) {
            CompletableFuture<Optional<Fetched>> begun = ahead.remove(partition);
            if (forBackup) {
                prepareAhead(locator.member(), partition);
            }
            Fetched copy = begun == null || begun.isCompletedExceptionally()
                    ? first(session)
                    : begun.get().orElse(null);
            if (copy != null) {
                catchUp(session, copy, forBackup);
            }
        } else if (session.onPartitionThread(backup.get()::isLarge)) {
            offerBackup(session, backup.get());
        }
    }

    private void offerBackup(Session session, BucketHolder backup)
            throws ExecutionException, InterruptedException, TimeoutException {
        session.query(ReplicaQuery.Kind.OFFER, null); // makes the owner record its tail from now on
        session.onPartitionThread(() -> Optional.ofNullable(backup.pending()))
                .ifPresent(pending -> transfers.builder().build(session.partition, pending));
        // A backup that cannot log the tail would fail the migration, after Hazelcast has removed it from memory.
        Optional<ReplicaVersion> version = session.onPartitionThread(() -> Optional.ofNullable(backup.bucket())
                .filter(bucket -> host.storage().isWritable(session.partition, bucket))
                .map(Bucket::replicaVersion));
        if (version.isPresent()) {
            offer(session, version.get(), tail -> {
                // After a failure, the journal rejects the partition's next batch.
                var unused = host.catchUp(session.partition, backup, unapplied(tail, backup.version()));
                return backup;
            });
        }
    }

    /** Starts on the next replicas from this member's disk, if it gets all partitions. Hazelcast migrates them in order. */
    private void prepareAhead(GridMember here, int current) {
        if (here.dataMembers() > host.backupCount() + 1) {
            return;
        }
        for (int partition = current + 1; partition <= current + AHEAD_MAX; partition++) {
            Member owner = host.storage().spares().contains(partition) ? here.replica(partition, 0) : null;
            if (owner != null && !host.isReplica(here.original(), partition) && !ahead.containsKey(partition)) {
                Session session = new Session(here, owner, partition);
                CompletableFuture<Optional<Fetched>> copy = new CompletableFuture<>();
                keepBriefly(ahead, partition, copy);
                DaemonThreads.create(() -> fetchFirst(session, copy), "covey-replica-ahead")
                        .start();
            }
        }
    }

    private void fetchFirst(Session session, CompletableFuture<Optional<Fetched>> result) {
        try {
            result.complete(Optional.ofNullable(first(session)));
        } catch (ExecutionException | InterruptedException | TimeoutException | RuntimeException | Error failure) {
            result.completeExceptionally(failure);
        }
    }

    private void catchUp(Session session, Fetched copy, boolean forBackup)
            throws ExecutionException, InterruptedException, TimeoutException {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            // Otherwise a backup would reach its limit soon, and be built on the partition thread.
            if (!forBackup || copy.replica.unappliedBytes() > transfers.unappliedBytesMax() / 2) {
                copy.replica.build(null);
            }
            byte[] bytes = fetchAfter(session, copy.version());
            if (!ReplicaCodec.isTail(bytes)) {
                throw new IllegalStateException("the partition changes faster than this node can copy it");
            }
            ReplicaCodec.Tail tail = ReplicaCodec.readTail(bytes);
            copy.add(tail);
            if (tail.batches().size() <= SHORT_TAIL_BATCHES) {
                break;
            }
        }
        offer(session, copy.version(), copy);
    }

    private byte[] fetchAfter(Session session, @Nullable ReplicaVersion copy)
            throws ExecutionException, InterruptedException, TimeoutException {
        return transfers.streamed().resolve(session.query(ReplicaQuery.Kind.FETCH, copy));
    }

    /** Returns a recent copy, or null if the owner sends the bucket with the migration. */
    private @Nullable Fetched first(Session session) throws ExecutionException, InterruptedException, TimeoutException {
        RecoveredReplica onDisk = host.storage().spares().peek(session.partition);
        ReplicaVersion recovered = onDisk == null ? null : onDisk.version();
        byte[] bytes = fetchAfter(session, recovered); // after a failure, the next attempt still has the spare
        if (host.storage().spares().take(session.partition) != onDisk) {
            throw new IllegalStateException("the replica from this node's disk is no longer available");
        }
        Consumer<List<Chunk>> chunks = host.spill().store().of(session.partition)::add;
        if (onDisk != null && recovered != null && ReplicaCodec.isTail(bytes)) {
            PendingReplica replica = new PendingReplica(
                    ReplicaPosition.at(recovered),
                    Math.max(BucketHolder.LARGE_BYTES, onDisk.bytes()),
                    () -> Objects.requireNonNull(onDisk.bucket()));
            Fetched copy = new Fetched(replica, new UnloggedReplica(recovered, null, new ArrayList<>()), chunks);
            copy.add(ReplicaCodec.readTail(bytes));
            transfers.count(ReplicaTransfers.Kind.OWN_DISK);
            return copy;
        }
        if (!ReplicaCodec.isPositioned(bytes)) {
            return null;
        }
        transfers.count(ReplicaTransfers.Kind.PREFETCH);
        ReplicaCodec.Positioned whole = ReplicaCodec.readPositioned(bytes);
        return new Fetched(
                whole.unbuilt(host.limits()),
                new UnloggedReplica(whole.snapshot().version(), whole.snapshot(), new ArrayList<>()),
                chunks);
    }

    private void offer(Session session, ReplicaVersion version, Copy copy)
            throws ExecutionException, InterruptedException, TimeoutException {
        keepBriefly(copies, session.partition, copy);
        session.query(ReplicaQuery.Kind.OFFER, version);
    }

    private <T> void keepBriefly(Map<Integer, T> byPartition, int partition, T copy) {
        byPartition.put(partition, copy);
        // The timer must not reference the copy, which would keep its snapshot in memory.
        int identity = System.identityHashCode(copy);
        var unused = thread.schedule(
                () -> byPartition.computeIfPresent(
                        partition, (key, present) -> System.identityHashCode(present) == identity ? null : present),
                COPY_KEPT_NANOS,
                TimeUnit.NANOSECONDS);
    }

    /**
     * Completes the copy with the tail that a migration has carried. Runs on the partition thread.
     *
     * @throws HazelcastException if that is impossible. Hazelcast then repeats the migration
     */
    BucketHolder complete(ReplicaCodec.Tail tail) {
        Copy copy = copies.remove(tail.partition());
        BucketHolder replica = copy == null ? null : copy.complete(tail);
        if (replica == null || !tail.end().equals(replica.version())) {
            throw new HazelcastException(
                    "bucket migration failed: this node's copy does not match the owner's; partition="
                            + tail.partition());
        }
        return replica;
    }

    private static List<AppliedBatch> unapplied(ReplicaCodec.Tail tail, @Nullable ReplicaVersion reached) {
        return tail.batches().stream()
                .filter(each -> reached != null
                        && each.step().after().number() > reached.version().number())
                .toList();
    }

    void close() {
        thread.shutdownNow();
    }

    /** The blocking calls of one preparation. */
    private record Session(GridMember here, Member owner, int partition) {
        byte[] query(ReplicaQuery.Kind kind, @Nullable ReplicaVersion copy)
                throws ExecutionException, InterruptedException, TimeoutException {
            return (byte[]) here.toObject(here.invokeOnce(owner.getAddress(), new ReplicaQuery(kind, partition, copy))
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        }

        <T> T onPartitionThread(Supplier<T> task) throws ExecutionException, InterruptedException, TimeoutException {
            return CompletableFuture.supplyAsync(task, job -> here.onPartitionThread(partition, job))
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }
}
