package io.covey.testkit.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.ReplicaPosition;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.testkit.check.History;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One member's part in the copies of ADR 0026.
 *
 * <p>As an owner, it keeps tails, so that a migration carries only the batches since an earlier copy. As a new backup, it
 * decides about each batch twice: with the bucket, and with only the {@link ReplicaPosition} of its snapshot. The
 * decisions must agree, and the snapshot with the logged batches must give the same bucket.
 */
final class BackgroundCopies {
    /** Small enough that some tails overflow, and their migrations carry the whole bucket. */
    private static final long TAIL_BYTES_MAX = 16 << 10;

    private static final int BATCHES_BEFORE_BUILD = 20;

    private final Map<Integer, RecentBatches> tails = new HashMap<>();
    private final Map<Integer, Pending> pending = new HashMap<>();

    /** A copy that a destination has fetched before a migration. */
    record Prefetched(ReplicaVersion version, Supplier<Bucket> decoded) {}

    private record Pending(
            Bucket built, ReplicaPosition position, Supplier<Bucket> snapshot, List<AppliedBatch> logged) {}

    /** Copies an owned bucket, and records its tail from now on. */
    Prefetched prefetch(int partition, Bucket bucket, Function<byte[], Bucket> decoder) {
        tails.putIfAbsent(partition, new RecentBatches());
        byte[] snapshot = bucket.serialize().toByteArray();
        return new Prefetched(bucket.replicaVersion(), () -> decoder.apply(snapshot));
    }

    /** Adds a batch that the owner has applied, or that its sender has retried. */
    void applied(int partition, Batch batch, ReplicationStep step) {
        RecentBatches tail = tails.get(partition);
        if (tail != null) {
            tail.add(new AppliedBatch(batch.forLog(), step), TAIL_BYTES_MAX);
        }
    }

    /** Returns what the destination makes of a migration: its copy with the tail, or else a new snapshot. */
    Supplier<Bucket> migrate(int partition, Bucket bucket, Prefetched copy, Function<byte[], Bucket> decoder) {
        RecentBatches recent = tails.remove(partition);
        List<AppliedBatch> tail = recent == null ? null : recent.between(copy.version, bucket.replicaVersion());
        if (tail == null) {
            byte[] snapshot = bucket.serialize().toByteArray();
            return () -> decoder.apply(snapshot);
        }
        ByteWriter out = new ByteWriter(256);
        ListCodec.write(tail, (to, batch) -> batch.write(to), out);
        long digest = bucket.digest();
        return () -> replay(
                copy.decoded.get(), ListCodec.read(new ByteReader(out.toByteArray()), AppliedBatch::read), digest);
    }

    private static Bucket replay(Bucket copy, List<AppliedBatch> batches, long digest) {
        if (!batches.stream().allMatch(next -> copy.replicate(next.batch(), next.step())) || copy.digest() != digest) {
            throw new History.InvariantViolated(
                    "[deterministic replicas] a snapshot with its tail differs from the bucket at " + copy.version());
        }
        var unused = copy.takeChunks(); // copied in the background, as after a snapshot
        return copy;
    }

    /** Returns the bucket of a snapshot that has arrived at a backup. */
    Bucket received(int partition, Supplier<Bucket> snapshot) {
        Bucket built = snapshot.get();
        ByteWriter position = new ByteWriter(256);
        built.position().write(position);
        pending.put(
                partition,
                new Pending(
                        built,
                        ReplicaPosition.read(new ByteReader(position.toByteArray())),
                        snapshot,
                        new ArrayList<>()));
        return built;
    }

    /** Replicates a batch to a backup, and returns whether it may confirm the batch. */
    boolean replicate(int partition, Bucket replica, Batch batch, ReplicationStep step) {
        Pending copy = pending.get(partition);
        if (copy == null || copy.built != replica || !copy.position.version().equals(replica.replicaVersion())) {
            pending.remove(partition); // replaced, or changed as the owner
            return replica.replicate(batch, step);
        }
        ReplicaPosition.Relation relation = copy.position.relate(batch, step);
        boolean held = replica.replicate(batch, step);
        if (relation == ReplicaPosition.Relation.NEXT) {
            copy.position.advance(batch, step);
            copy.logged.add(new AppliedBatch(batch.forLog(), step));
        }
        // The bucket forgets the batches of a departed sender, so only the position still knows that it has them.
        boolean agrees = held == (relation != ReplicaPosition.Relation.UNRELATED)
                || !held
                        && step.after().number() <= replica.version().number()
                        && relation == ReplicaPosition.Relation.CONTAINED;
        if (!agrees || !copy.position.version().equals(replica.replicaVersion())) {
            throw new History.InvariantViolated("[durable before ack] a backup that is not built yet takes a batch as "
                    + relation + ", but its bucket " + (held ? "confirms" : "rejects") + " it");
        }
        if (copy.logged.size() >= BATCHES_BEFORE_BUILD) {
            pending.remove(partition);
            replay(copy.snapshot.get(), copy.logged, replica.digest());
        }
        return held;
    }

    /** The model of a replica's tail: its latest batches, with which an older copy on another node catches up. */
    private static final class RecentBatches {
        /** The batches by the batch count of the version that they follow. A retry can fill a gap. */
        private final TreeMap<Long, AppliedBatch> batches = new TreeMap<>();

        private long bytes;

        /** Adds a batch that the replica has, and evicts the oldest ones beyond the limit. */
        void add(AppliedBatch applied, long bytesMax) {
            AppliedBatch replaced = batches.put(applied.step().before().number(), applied);
            bytes += applied.sizeBytes() - (replaced == null ? 0 : replaced.sizeBytes());
            while (bytes > bytesMax) {
                bytes -= batches.pollFirstEntry().getValue().sizeBytes();
            }
        }

        /** Returns the batches that lead from one state to another, or null if any is missing or the states have diverged. */
        @Nullable
        List<AppliedBatch> between(ReplicaVersion from, ReplicaVersion to) {
            List<AppliedBatch> tail = new ArrayList<>();
            ReplicaVersion reached = from;
            while (!reached.equals(to)) {
                AppliedBatch next = batches.get(reached.version().number());
                if (next == null || !reached.precedes(next.step())) {
                    return null;
                }
                tail.add(next);
                reached = ReplicaVersion.after(next.step());
            }
            return tail;
        }
    }
}
