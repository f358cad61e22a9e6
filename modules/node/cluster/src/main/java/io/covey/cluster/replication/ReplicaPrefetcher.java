package io.covey.cluster.replication;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.DaemonThreads;
import io.covey.cluster.ReplicaCodec;
import io.covey.cluster.ReplicaTail;
import io.covey.cluster.UnloggedReplica;
import io.covey.grid.GridMember;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.format.EncodedSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The destination's side of a planned migration: gets a copy of the bucket while the partition keeps serving, so that the
 * migration itself carries only the latest batches (ADR 0026). The copy is this member's backup, or the bucket from its
 * disk, or a snapshot from the owner. If anything fails, the migration carries the whole bucket. Thread-safe.
 */
final class ReplicaPrefetcher {
    private static final long TIMEOUT_SECONDS = 10;

    /** A copy outlives the owner's offer, because a migration fails if its tail finds no copy. */
    private static final long COPY_KEPT_NANOS = 3 * ReplicaTail.OFFER_NANOS;

    /** Tails are fetched until one has at most this many batches, or {@link #ROUNDS_MAX} times. */
    private static final int SHORT_TAIL_BATCHES = 32;

    private static final int ROUNDS_MAX = 5;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.ReplicaPrefetcher");

    private final PartitionHost host;
    private final ReplicaTransfers transfers;
    private final Map<Integer, Copy> copies = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, task -> DaemonThreads.create(task, "covey-replica-prefetch"));

    /** What this member has of a partition before it migrates here. */
    private interface Copy {
        /** Applies the tail, and returns the replica. Runs on the partition thread. */
        BucketHolder complete(ReplicaCodec.Tail tail);
    }

    /** A bucket that is not a replica yet, with the snapshot and the batches that it was built from. */
    private record Fetched(Bucket bucket, EncodedSnapshot snapshot, List<AppliedBatch> applied) implements Copy {
        @Override
        public BucketHolder complete(ReplicaCodec.Tail tail) {
            applied.addAll(apply(bucket, tail));
            return new BucketHolder(bucket, null, new UnloggedReplica(snapshot, applied));
        }
    }

    ReplicaPrefetcher(PartitionHost host, ReplicaTransfers transfers) {
        this.host = host;
        this.transfers = transfers;
    }

    /** Prepares for a partition's migration to this member, and runs {@code done} whether or not that has succeeded. */
    void prepare(int partition, Runnable done) {
        try {
            thread.execute(() -> {
                try {
                    prepare(partition);
                } catch (ExecutionException | TimeoutException | RuntimeException failure) {
                    LOG.info(
                            "cannot copy a partition before its migration, which will pause it for longer; partition={}"
                                    + " cause={}",
                            partition,
                            failure.toString());
                } catch (InterruptedException stopping) {
                    Thread.currentThread().interrupt();
                } finally {
                    done.run();
                }
            });
        } catch (RejectedExecutionException stopped) {
            done.run();
        }
    }

    private void prepare(int partition) throws ExecutionException, InterruptedException, TimeoutException {
        PartitionLocator locator = host.locator();
        Member owner = locator == null ? null : locator.member().replica(partition, 0);
        if (locator == null || owner == null || owner.localMember()) {
            return;
        }
        Session session = new Session(locator.member(), owner, partition);
        Optional<BucketHolder> backup = session.onPartitionThread(() -> Optional.ofNullable(locator.holder(partition))
                .filter(holder -> host.isReplica(locator.member().original(), partition)));
        if (backup.isEmpty()) {
            fetch(session);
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
                for (AppliedBatch missed : unapplied(tail, backup.version())) {
                    BackupBatchOperation.holds(
                            host, session.partition, backup, new EncodedBatch(missed.batch()), missed.step());
                }
                var unused = host.flush(); // after a failure, the journal rejects the partition's next batch
                return backup;
            });
        }
    }

    private void fetch(Session session) throws ExecutionException, InterruptedException, TimeoutException {
        Fetched copy = first(session);
        for (int round = 0; copy != null && round < ROUNDS_MAX; round++) {
            byte[] bytes = session.query(ReplicaQuery.Kind.FETCH, copy.bucket.replicaVersion());
            if (!ReplicaCodec.isTail(bytes)) {
                throw new IllegalStateException("the partition changes faster than this node can copy it");
            }
            List<AppliedBatch> batches = apply(copy.bucket, ReplicaCodec.readTail(bytes));
            copy.applied.addAll(batches);
            if (batches.size() <= SHORT_TAIL_BATCHES) {
                break;
            }
        }
        if (copy != null) {
            offer(session, copy.bucket.replicaVersion(), copy);
        }
    }

    /** Returns a recent copy, or null if the owner sends the bucket with the migration. */
    private @Nullable Fetched first(Session session) throws ExecutionException, InterruptedException, TimeoutException {
        RecoveredReplica onDisk = host.storage().spares().take(session.partition);
        byte[] bytes = transfers
                .streamed()
                .resolve(session.query(ReplicaQuery.Kind.FETCH, onDisk == null ? null : onDisk.version()));
        // A replica that the owner cannot bring up to date is never decoded.
        Bucket spare = onDisk != null && ReplicaCodec.isTail(bytes) ? onDisk.bucket() : null;
        if (spare != null) {
            apply(spare, ReplicaCodec.readTail(bytes));
            transfers.count(ReplicaTransfers.Kind.OWN_DISK);
            EncodedSnapshot snapshot = new EncodedSnapshot(
                    spare.replicaVersion(), spare.snapshot().toByteArray(), 0, spare.distinctBytes());
            return new Fetched(spare, snapshot, new ArrayList<>());
        }
        if (!ReplicaCodec.isPositioned(bytes)) {
            return null;
        }
        transfers.count(ReplicaTransfers.Kind.PREFETCH);
        ReplicaCodec.Positioned whole = ReplicaCodec.readPositioned(bytes);
        return new Fetched(whole.decode(host.limits()), whole.snapshot(), new ArrayList<>());
    }

    private void offer(Session session, ReplicaVersion version, Copy copy)
            throws ExecutionException, InterruptedException, TimeoutException {
        int partition = session.partition;
        copies.put(partition, copy);
        // The timer must not reference the copy, which would keep its snapshot in memory.
        int identity = System.identityHashCode(copy);
        var unused = thread.schedule(
                () -> copies.computeIfPresent(
                        partition, (key, present) -> System.identityHashCode(present) == identity ? null : present),
                COPY_KEPT_NANOS,
                TimeUnit.NANOSECONDS);
        session.query(ReplicaQuery.Kind.OFFER, version);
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

    /** Applies the batches that the bucket lacks, and returns them. Their chunks are copied later, like any others. */
    private static List<AppliedBatch> apply(Bucket bucket, ReplicaCodec.Tail tail) {
        List<AppliedBatch> batches = unapplied(tail, bucket.replicaVersion());
        for (AppliedBatch next : batches) {
            if (!bucket.replicate(next.batch(), next.step())) {
                throw new HazelcastException("a batch of the tail does not follow " + bucket.version());
            }
        }
        var unused = bucket.takeChunks();
        return batches;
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
